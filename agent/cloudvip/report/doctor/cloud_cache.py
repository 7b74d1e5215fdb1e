# SPDX-License-Identifier: GPL-3.0-or-later
"""Cache the results of doctor's cloud checks, so that status and metrics need not repeat the API calls.

Clouds rate-limit the calls of a whole account, and monitoring queries every node each minute. `cloudvip doctor` itself
always calls the cloud, and only clears this cache when it finds a failure.
"""

import contextlib
import hashlib
import json
import sys
from typing import Callable, Iterable, List

from cloudvip.base.findings import Finding, Level
from cloudvip.report.doctor.node import ExaminedNode

_FILE = "proof"
# Seconds for which a passed and a failed result are cached. Failures expire sooner, so that a repair shows quickly.
_PASSED, _FAILED = 600.0, 20.0


def cached(node: ExaminedNode, check: Callable[[ExaminedNode], Iterable[Finding]]) -> List[Finding]:
    """Return the warnings and failures of `check`, from the cache unless it has expired or its fingerprint differs."""
    state, clock = node.mover.state, node.mover.clock
    known = state.read(_FILE) or {}
    if known.get("of") == _fingerprint(node) and clock.monotonic() < known["until"]:
        return [Finding(Level(level), *rest) for level, *rest in known["findings"]]
    findings = [finding for finding in check(node) if finding.level is not Level.OK]
    failed = node.source_checks or any(finding.level is Level.FAILURE for finding in findings)
    record = {
        "of": _fingerprint(node),
        "until": clock.monotonic() + (_FAILED if failed else _PASSED),
        "findings": [(f.level.value, f.subject, f.text, f.remedy, f.temporary) for f in findings],
    }
    # Ignore write errors: prerequisites.py reports an unwritable runtime directory.
    with contextlib.suppress(OSError):
        state.write(_FILE, record)
    return findings


def clear(node: ExaminedNode) -> None:
    """Empty the cache."""
    with contextlib.suppress(OSError):
        node.mover.state.remove(_FILE)


def _fingerprint(node: ExaminedNode) -> str:
    # A new interpreter, configuration (which includes the agent's version) or cloud token invalidates the cache.
    basis = (sys.executable, node.config.file.values(), node.mover.state.read("token"))
    return hashlib.sha256(json.dumps(basis, sort_keys=True).encode("ascii")).hexdigest()
