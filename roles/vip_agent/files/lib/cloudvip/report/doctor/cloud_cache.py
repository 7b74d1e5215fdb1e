# SPDX-License-Identifier: GPL-3.0-or-later
"""Cache what the cloud has answered to the calls of a takeover, so that status and metrics need not repeat them.

A cloud limits the calls of a whole account, and monitoring asks every node each minute. `cloudvip doctor` always asks
the cloud, and neither reads nor writes this.
"""

import contextlib
import hashlib
import json
import sys
from typing import Callable, Iterable, List

from cloudvip.base.findings import Finding, Level
from cloudvip.report.doctor.node import Node

_FILE = "proof"
# Seconds for which a result counts. A failure is forgotten soon, so that a repair shows.
_PASSED, _FAILED = 600.0, 20.0


def cached(node: Node, ask: Callable[[Node], Iterable[Finding]]) -> List[Finding]:
    """What `ask` has found wrong lately with the same program, configuration and token. Else it is asked now."""
    state, clock = node.mover.state, node.mover.clock
    known = state.read(_FILE) or {}
    if known.get("of") == _fingerprint(node) and clock.monotonic() < known["until"]:
        node.primary = set(known["primary"])
        return [Finding(Level(level), *rest) for level, *rest in known["findings"]]
    findings = [finding for finding in ask(node) if finding.level is not Level.OK]
    failed = any(finding.level is Level.FAILURE for finding in findings)
    record = {
        "of": _fingerprint(node),
        "until": clock.monotonic() + (_FAILED if failed else _PASSED),
        "primary": sorted(node.primary),
        "findings": [(f.level.value, f.subject, f.text, f.remedy, f.temporary) for f in findings],
    }
    # A runtime directory that takes no file is a finding of its own.
    with contextlib.suppress(OSError):
        state.write(_FILE, record)
    return findings


def forget(node: Node) -> None:
    """Empty the cache."""
    with contextlib.suppress(OSError):
        node.mover.state.remove(_FILE)


def _fingerprint(node: Node) -> str:
    # The configuration names the program's version. A new token ends every older result.
    basis = (sys.executable, node.config.file.values(), node.mover.state.read("token"))
    return hashlib.sha256(json.dumps(basis, sort_keys=True).encode("ascii")).hexdigest()
