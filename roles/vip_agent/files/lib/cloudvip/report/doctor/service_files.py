# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and fingerprint the configuration files of a service, so that a change or a difference between nodes shows."""

import contextlib
import hashlib
import os
import re
from typing import Dict, Iterable, Tuple

_PATH = re.compile(r"/etc/[\w@.+/-]+")
_MAX_FILES, _MAX_BYTES = 500, 1 << 20


def settings_in(path: str) -> str:
    """Return the beginning of a file without comments, indentation and empty lines. Raises OSError."""
    with open(path, encoding="latin-1") as stream:
        return "".join(
            line.strip() + "\n" for line in stream.read(_MAX_BYTES).split("\n") if re.match(r"\s*[^#;\s]", line)
        )


def fingerprints(unit: str, unit_files: Iterable[str], test: str) -> Dict[str, Tuple[str, float]]:
    """Return the digest and the time of the last change of the unit's files, /etc/UNIT, and all they name in /etc."""
    own = sorted(os.path.join(place, name) for place, _folders, names in os.walk("/etc/" + unit) for name in names)
    waiting = [*unit_files, *_PATH.findall(test), *own]
    found: Dict[str, Tuple[str, float]] = {}
    while waiting and len(found) < _MAX_FILES:
        path = waiting.pop(0)
        with contextlib.suppress(OSError):
            if not os.path.exists(path):
                found[path] = "", os.stat(os.path.dirname(path)).st_ctime
            elif path not in found and os.path.isfile(path):
                text = settings_in(path)
                # Generators write their units anew at each boot.
                changed_at = 0.0 if path.startswith("/run/") else os.stat(path).st_ctime
                found[path] = hashlib.sha256(text.encode("latin-1")).hexdigest()[:8], changed_at
                waiting += _PATH.findall(text)
    return found
