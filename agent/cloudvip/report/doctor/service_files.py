# SPDX-License-Identifier: GPL-3.0-or-later
"""Fingerprint the files of a service, so that a change or a difference between nodes shows."""

import contextlib
import glob
import hashlib
import os
import re
from typing import Dict, Iterable, Optional, Sequence, Tuple

_PATH = re.compile(r"/etc/[\w@.+/-]+")
_MAX_BYTES = 1 << 20
# The limits of a service's `files`, which every status reads.
MAX_FILES = 2000
MAX_MEGABYTES = 64
# The digest, which is empty for a missing file, and the time of the last change, by path.
Fingerprints = Dict[str, Tuple[str, float]]


def settings_in(path: str) -> str:
    """Return the beginning of a file without comments, indentation and empty lines. Raises OSError."""
    with open(path, encoding="latin-1") as stream:
        return "".join(
            line.strip() + "\n" for line in stream.read(_MAX_BYTES).split("\n") if re.match(r"\s*[^#;\s]", line)
        )


def unit_fingerprints(unit_files: Sequence[str], test: str) -> Fingerprints:
    """Fingerprint the settings in a unit's own files, and in the files in /etc that these or the test name."""
    texts = [test, *(settings_in(path) for path in unit_files if os.path.isfile(path))]
    found: Fingerprints = {}
    for path in (*unit_files, *_PATH.findall("\n".join(texts))):
        with contextlib.suppress(OSError):
            if not os.path.exists(path):
                found[path] = "", os.stat(os.path.dirname(path)).st_ctime
            elif os.path.isfile(path):
                # Generators write their units anew at each boot.
                changed_at = 0.0 if path.startswith("/run/") else os.stat(path).st_ctime
                found[path] = _digest(settings_in(path).encode("latin-1")), changed_at
    return found


def listed_fingerprints(patterns: Iterable[str]) -> Optional[Fingerprints]:
    """Fingerprint the content of a service's `files`; None if they exceed the limits. Raises OSError."""
    # A pattern may match nothing, but a plain path has to exist.
    waiting = [path for each in patterns for path in (glob.glob(each) if re.search(r"[*?[]", each) else [each])]
    found: Fingerprints = {path: ("", 0.0) for path in waiting if not os.path.exists(path)}
    room = MAX_MEGABYTES << 20
    # The list grows during the loop. The limit also ends a cycle of symbolic links.
    for path in waiting:
        if os.path.isdir(path):
            waiting.extend(os.path.join(path, name) for name in os.listdir(path))
        elif os.path.isfile(path):
            room -= os.path.getsize(path)
            with open(path, "rb") as stream:
                found[path] = _digest(stream.read() if room >= 0 else b""), os.stat(path).st_ctime
        if room < 0 or len(waiting) > MAX_FILES:
            return None
    return found


def _digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:8]
