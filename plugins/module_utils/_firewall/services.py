# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Detect a node's firewall from the states of its systemd units; pure functions."""

import os
import re
from typing import Dict, List, Mapping, NamedTuple, Optional, Sequence, Tuple

from .. import _systemctl

SAVED = {
    "netfilter-persistent.service": {4: "/etc/iptables/rules.v4", 6: "/etc/iptables/rules.v6"},
    "iptables.service": {4: "/etc/sysconfig/iptables"},
    "ip6tables.service": {6: "/etc/sysconfig/ip6tables"},
}
NFTABLES = "nftables.service"
FIREWALLD = "firewalld.service"
Units = Mapping[str, Mapping[str, str]]


class NftCommand(NamedTuple):
    """How nftables.service loads its rules. options: those of nft that change the meaning of a file."""

    path: str
    options: Sequence[str] = ()

    @property
    def directories(self) -> List[str]:
        """The directories in which nft looks for an include with a relative path."""
        given = [value for name, value in zip(self.options[::2], self.options[1::2]) if name == "-I"]
        return [*given, os.path.dirname(self.path), "/etc"]


def units(output: str) -> Dict[str, Dict[str, str]]:
    """Parse ``systemctl show`` into the properties of each unit, keyed by the unit's real name, not an alias."""
    return {unit["Id"]: unit for unit in _systemctl.properties(output) if "Id" in unit}


def active(known: Units, unit: str) -> bool:
    return known.get(unit, {}).get("ActiveState") == "active"


def saved_rule_files(known: Units) -> List[Tuple[int, str]]:
    """Return (IP version, path) for each file from which an active service loads iptables rules."""
    return [file for unit, files in SAVED.items() if active(known, unit) for file in files.items()]


def detect(known: Units, files: Sequence[object]) -> str:
    """Return the firewall that a node uses: firewalld, iptables, nftables or none.

    :param files: the results of `saved_rule_files` that exist on disk
    """
    if active(known, FIREWALLD):
        return "firewalld"
    if files:
        return "iptables"
    if known.get(NFTABLES, {}).get("UnitFileState", "").startswith("enabled"):
        return "nftables"
    return "none"


def nft_command(known: Units) -> Optional[NftCommand]:
    """Return how nftables.service loads its rules, or None if it names no file."""
    command = known.get(NFTABLES, {}).get("ExecStart", "")
    file = re.search(r" (?:-f ?|--file[ =])(\S+)", command)
    options: List[str] = []
    for short, long in (("-I", "--includepath"), ("-D", "--define")):
        options += (
            word for value in re.findall(rf" (?:{short} ?|{long}[ =])(\S+)", command) for word in (short, value)
        )
    return NftCommand(file.group(1), options) if file else None
