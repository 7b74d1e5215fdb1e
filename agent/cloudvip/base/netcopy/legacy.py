# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the rules of iptables-legacy, and make them again in the copy. It has no trace, so its counters name a rule."""

import contextlib
import re
import socket
from typing import Dict, Iterator, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base import process
from cloudvip.base.netcopy import messages
from cloudvip.base.netcopy.fates import FirewallRule

# By family: the program, and the kernel's list of the tables in use.
_PROGRAMS = {
    socket.AF_INET.value: ("iptables-legacy", "ip_tables_names"),
    socket.AF_INET6.value: ("ip6tables-legacy", "ip6_tables_names"),
}
_COUNTERS = re.compile(r"(?m)^#.*\n| \[\d+:\d+\]$")
_POLICY = re.compile(r":(\S+) (\S+) \[(\d+):\d+\]")
_RULE = re.compile(r"\[(\d+):\d+\] -A (\S+) ?(.*)")
_LAST_WORD = re.compile(r"-j (DROP|REJECT|QUEUE|NFQUEUE)\b")
_EXTENSION = re.compile(r"-[mj] (\S+)")


class Entry(NamedTuple):
    """A rule, or with an empty text a chain's policy. packets: how many it has matched."""

    table: str
    chain: str
    text: str
    ends_packets: bool
    packets: int


def read(families: Sequence[int]) -> Dict[str, str]:
    """Return the saved rules by program, for the programs that have any. Raises ProcessError."""
    found = {}
    for program, names in (_PROGRAMS[family] for family in families):
        with contextlib.suppress(FileNotFoundError), open("/proc/thread-self/net/" + names, "rb") as stream:
            if stream.read():
                found[program] = _COUNTERS.sub("", _save(program))
    return found


def make(saved: Dict[str, str]) -> None:
    """Raises CopyError."""
    for program, text in saved.items():
        with messages.step(f"copy the rules of {program}"):
            process.run([program + "-restore"], text.encode("utf-8", "surrogateescape"))


class Counters:
    """Tells which rule of the copy has dropped the latest packet. The methods raise ProcessError."""

    def __init__(self, program: str) -> None:
        self._program = program
        self._entries = list(_entries(_save(program)))

    def last_drop(self) -> Tuple[Optional[FirewallRule], Sequence[str]]:
        """Return the rule that has dropped a packet since the last call, and the extensions that it may have passed."""
        before = self._entries
        self._entries = list(_entries(_save(self._program, "--counters")))
        matched = [now for now, then in zip(self._entries, before) if now.packets > then.packets]
        for entry in (each for each in matched if each.ends_packets):
            in_table = [each for each in matched if each.table == entry.table]
            chains = tuple(sorted({each.chain for each in in_table}))
            base = next((name for name in ("INPUT", "FORWARD", "OUTPUT") if name in chains), entry.chain)
            targets = {*chains, *(name for each in in_table for name in re.findall(r"-[jg] (\S+)", each.text))}
            passed = (each.text for each in self._entries if each.table == entry.table and each.chain in targets)
            rule = FirewallRule(self._program, entry.table, entry.chain, entry.text, base, tuple(sorted(targets)))
            return rule, _EXTENSION.findall(" ".join(passed))
        return None, ()


def program_of(family: int) -> str:
    return _PROGRAMS[family][0]


def _save(program: str, *options: str) -> str:
    return process.run([program + "-save", *options]).decode("utf-8", "surrogateescape")


def _entries(saved: str) -> Iterator[Entry]:
    table = ""
    for line in saved.splitlines():
        policy = _POLICY.match(line)
        rule = _RULE.match(line if line.startswith("[") else "[0:0] " + line)
        if line.startswith("*"):
            table = line[1:]
        elif policy:
            yield Entry(table, policy[1], "", policy[2] == "DROP", int(policy[3]))
        elif rule:
            yield Entry(table, rule[2], rule[3], bool(_LAST_WORD.search(rule[3])), int(rule[1]))
