# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a role's sysctl file with the kernel, and find the lines of other files that override it."""

import fnmatch
import glob
import os
import re
from typing import Iterator, List, NamedTuple, Optional, Sequence

from cloudvip.base.config import read_optional_text
from cloudvip.base.findings import Finding, defect, warning
from cloudvip.base.netdev import swap_dots_and_slashes

_KERNEL = "/proc/sys/"
# Of files with the same name, only the one in the first of these directories counts.
_DIRECTORIES = ("/etc/sysctl.d", "/run/sysctl.d", "/usr/local/lib/sysctl.d", "/usr/lib/sysctl.d")
# `sysctl -p`, `sysctl --system` and each start of tuned apply this file after all others. systemd-sysctl reads it only
# through the link 99-sysctl.conf.
_LAST = "/etc/sysctl.conf"
_TUNED = "/etc/systemd/system/multi-user.target.wants/tuned.service"
_ASSIGNMENT = re.compile(r"\s*-?(\w[^\s=]*)\s*=\s*(.*?)\s*")
_ALIASES = {"net.ipv4.conf.all.forwarding": "net.ipv4.ip_forward"}


class _Line(NamedTuple):
    """An assignment in a sysctl file. `key` has dots as separators, and may be a glob pattern."""

    path: str
    number: int
    key: str
    value: str

    def __str__(self) -> str:
        return f"line {self.number} of {self.path} ({self.key} = {self.value})"

    def sets(self, key: str) -> bool:
        # For systemd-sysctl, a pattern does not apply to a key that any file names.
        return _ALIASES.get(self.key, self.key) == key or (self.path == _LAST and fnmatch.fnmatchcase(key, self.key))


def command(assignments: Sequence[str], has_routing: bool) -> str:
    """Return the command that makes these settings. A router may have stopped forwarding because it lacks its table."""
    opens_router = has_routing and any(each.endswith(("ip_forward=1", "forwarding=1")) for each in assignments)
    return "cloudvip router apply && " * opens_router + "sysctl -w " + " ".join(assignments)


def differences(path: str, text: str, has_routing: bool = False) -> Iterator[Finding]:
    """Report the settings of the file `path` that are not in force, or that another file would override."""
    later = [line for each in _files_after(os.path.basename(path)) for line in _lines(each, read_optional_text(each))]
    for own in _lines(path, text):
        value = read_optional_text(_KERNEL + swap_dots_and_slashes(own.key)).strip()
        last = next((line for line in reversed(later) if line.sets(own.key)), own)
        # Ignore the settings of a missing interface, which links.py reports.
        finding = _finding(own, value, last, has_routing) if value else None
        if finding:
            yield finding


def _finding(own: _Line, value: str, last: _Line, has_routing: bool) -> Optional[Finding]:
    """Judge one setting. value: the kernel's; last: the line that wins when all files are loaded."""
    is_overridden = last.value != own.value
    if value != own.value:
        text = f"is {value} in the kernel, and the playbook has set {own.value}"
        remedy = command([f"{own.key}={own.value}"], has_routing)
        if is_overridden:
            text, remedy = f"{text}; {last} overrides that", f"comment out that line, then: {remedy}"
        return defect(own.key, text, remedy)
    if not is_overridden:
        return None
    if last.path != _LAST or os.path.lexists(_TUNED):
        return defect(own.key, f"has to be {own.value}, and {last} will override that at boot", "comment out that line")
    return warning(
        own.key, f"has to be {own.value}, and {last} would override that at sysctl -p", "comment out that line"
    )


def _files_after(name: str) -> List[str]:
    """Return the sysctl files that are applied after the one with this name, in their order."""
    paths = {os.path.basename(path): path for each in reversed(_DIRECTORIES) for path in glob.glob(each + "/*.conf")}
    return [*(paths[other] for other in sorted(paths) if other > name), _LAST]


def _lines(path: str, text: str) -> Iterator[_Line]:
    for number, line in enumerate(text.split("\n"), 1):
        found = _ASSIGNMENT.fullmatch(line)
        if found:
            key, value = found.groups()
            # A key's first separator decides whether it is written with dots or with slashes.
            yield _Line(path, number, swap_dots_and_slashes(key) if re.match(r"\w+/", key) else key, value)
