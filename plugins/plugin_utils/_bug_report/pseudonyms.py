# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Replace addresses and cloud IDs in text with consistent pseudonyms that still show which addresses share a subnet.

Pseudonyms are numbered in order of appearance, so they cannot be reversed. They do not look like real addresses.
"""

from __future__ import annotations

import ipaddress
import re
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable

Network = ipaddress.IPv4Network | ipaddress.IPv6Network

# IP version -> the prefix length of the networks that get a pseudonym. The host part of an address is kept.
_NAMED_PREFIX = {4: 24, 6: 64}
_LARGEST_KEPT_HOST = 0xFFFF
# A shorter ID cannot be told from a count or a status code.
_SHORTEST_ID = 4
_WELL_KNOWN = tuple(
    ipaddress.ip_network(network)
    for network in (
        "0.0.0.0/8",
        "127.0.0.0/8",
        "::/96",
        "fe80::/128",
        # Multicast, broadcast and netmasks.
        "224.0.0.0/3",
        "ff00::/8",
        # The clouds' metadata, DNS and time services.
        "169.254.0.0/16",
        "fd00:ec2::/64",
        "fd00:c1::/64",
        "fe80::a9fe:a9fe/128",
        # The marker addresses that a keepalived master puts on `lo`, and the example addresses in messages.
        "192.0.2.0/24",
    )
)
# The null, broadcast and VRRP virtual router MAC addresses, which are not replaced.
_WELL_KNOWN_MACS = ("00:00:00:00:00:00", "ff:ff:ff:ff:ff:ff", "00:00:5e:00:")

# Word boundaries. A word may also follow a literal \n or \t, as in the JSON strings of the journal.
_START = r"(?:(?<![0-9a-z])|(?<=\\[nt]))"
_END = r"(?![0-9a-z])"
_GROUP = r"[0-9a-f]{1,4}"
_QUAD = r"\d{1,3}(?:\.\d{1,3}){3}"
_GROUPS = rf"(?:{_GROUP}(?::{_GROUP}){{0,6}})?"
_AWS_TYPES = "i|eni|eni-attach|subnet|vpc|vpce|sg|sgr|rtb|rtbassoc|eipalloc|eipassoc|igw|nat|acl|ami|vol|pl|pcx"
# The letter of a preceding \n or \t is not part of the type.
_ANY_TYPE = r"(?!(?<=\\)[nt][a-z])[a-z]{1,16}"
# At one position, the first pattern that matches wins.
_PATTERNS = {
    "request": rf"(?:request[-_ ]?id['\"]?[ :=]+['\"]?|\brequests=)[\w/,-]+|{_START}req-[0-9a-f-]{{36}}",
    "version": rf"(?:\bversion[ :=]+|\bv){_QUAD}|{_QUAD}(?=\.el\d)",
    # keepalived.conf has variables for the interfaces, whose names contain an address or a MAC address.
    "variable": r"\$(?:address|mac)_[0-9a-fx_]+",
    "ocid": r"ocid1(?:\.[\w-]*){3,4}\.[\w-]+",
    "arn": r"arn:aws[\w-]*:[\w-]+:[\w-]*:\w*:[\w+=.@/*-]*[\w*]",
    "uuid": rf"{_START}(?:[0-9a-f]{{8}}(?:-[0-9a-f]{{4}}){{3}}-[0-9a-f]{{12}}|[0-9a-f]{{32}}){_END}",
    "resource": rf"{_START}(?:(?:{_AWS_TYPES})-[0-9a-f]{{8}}|{_ANY_TYPE}-[0-9a-f]{{17}}){_END}",
    "principal": rf"{_START}(?-i:A(?:ROA|IDA|IPA|KIA|SIA)[A-Z0-9]{{16,17}}){_END}",
    "account": rf"{_START}(?<!\d\.)\d{{12}}{_END}(?!\.\d)",
    # Six hex pairs are a MAC address, and sixteen are the fingerprint of an API key.
    "mac": rf"{_START}(?:(?:[0-9a-f]{{2}}:){{15}}|(?:[0-9a-f]{{2}}:){{5}})[0-9a-f]{{2}}{_END}(?!:[0-9a-f]{{1,4}}:)",
    "hostname": rf"{_START}(?:ip|ec2|host)(?:-\d{{1,3}}){{4}}(?!\d)",
    "address": (
        rf"(?:(?<!\d)(?<!\d\.){_QUAD}(?!\.?\d)"
        rf"|{_START}(?:{_GROUP}(?::{_GROUP}){{7}}|{_GROUPS}::{_GROUPS}){_END}(?!\.\d))(?:/\d{{1,3}}(?!\.?\d))?"
    ),
}


def _any_of(words: Iterable[str]) -> str:
    return "|".join(map(re.escape, sorted(filter(None, words), key=len, reverse=True))) or "(?!)"


class Pseudonyms:
    """Assigns and remembers the pseudonyms of addresses and IDs within one report."""

    def __init__(self, kept: Iterable[str] = (), ids: Iterable[str] = ()) -> None:
        """Never replace the strings in `kept`, such as version numbers that look like an address.

        :param ids: further IDs, which have no recognisable form
        """
        patterns = {"kept": rf"(?<![\w.])(?:{_any_of(kept)})(?![.:]?\w)", **_PATTERNS}
        patterns["id"] = rf"{_START}(?:{_any_of(each for each in ids if len(each) >= _SHORTEST_ID)}){_END}"
        alternatives = "|".join(f"(?P<{kind}>{pattern})" for kind, pattern in patterns.items())
        self._pattern = re.compile(rf"(?:{alternatives})(?P<gap> {{2,}})?", re.IGNORECASE | re.ASCII)
        self._numbers: dict[str, dict[Hashable, int]] = defaultdict(dict)
        self._named: dict[Network, str] = {}
        self._wide: dict[Network, str] = {}
        self._replacers: dict[str, Callable[[str], str]] = {
            "ocid": lambda text: f"{text.rpartition('.')[0]}.{self._name('id', text)}",
            "resource": lambda text: f"{text.rpartition('-')[0]}-{self._name('id', text)}",
            "uuid": lambda text: self._name("uuid", text.replace("-", "").lower()),
            "principal": lambda text: f"{text[:4]}-{self._name('id', text)}",
            "account": lambda text: self._name("account", text),
            "mac": lambda text: text if text.lower().startswith(_WELL_KNOWN_MACS) else self._name("mac", text.lower()),
            "id": lambda text: self._name("id", text),
            "arn": self._arn,
            "variable": self._variable,
            "hostname": self._hostname,
            "address": self._address,
        }

    def replace(self, text: str) -> str:
        """Return the text with a pseudonym in place of each address and ID."""
        return self._pattern.sub(self._replacement, text)

    def wide_networks(self) -> list[str]:
        """Return a line for each large network, listing the renamed subnets in it: pseudonyms hide that relation."""
        lines = []
        for wide, written in self._wide.items():
            inside = [name for network, name in self._named.items() if network.network_address in wide]
            lines += [f"{written} contains {', '.join(inside)}"] if len(inside) > 1 else []
        return lines

    def _replacement(self, found: re.Match[str]) -> str:
        kind = next((kind for kind in self._replacers if found[kind]), None)
        if kind is None:
            return found[0]
        new = self._replacers[kind](found[kind])
        # Pad the pseudonym to keep the columns of a table aligned.
        return f"{new}  ".ljust(len(found[0])) if found["gap"] else new

    def _name(self, kind: str, original: Hashable) -> str:
        numbers = self._numbers[kind]
        return f"{kind}{numbers.setdefault(original, len(numbers) + 1)}"

    def _arn(self, text: str) -> str:
        *service, account, resource = text.split(":", 5)
        # Keep the ARN of an AWS-managed policy, which has a word in place of the account number.
        if account.isalpha():
            return text
        *kind, path = resource.split("/", 1)
        parts = [*kind, *(self._part_of_arn(part) for part in path.split("/"))]
        return ":".join([*service, self.replace(account), "/".join(parts)])

    def _part_of_arn(self, part: str) -> str:
        """Return the pseudonym of one segment of an ARN's path. Unknown words are replaced: they may name a person."""
        if self._pattern.fullmatch(part) or part in ("*", "root") or part.startswith("cloudvip"):
            return self.replace(part)
        return self._name("name", part)

    def _hostname(self, text: str) -> str:
        prefix, _dash, address = text.partition("-")
        return f"{prefix}-{self._address(address.replace('-', '.')).replace('.', '-')}"

    def _variable(self, text: str) -> str:
        kind, _underscore, value = text.partition("_")
        usual = ":".join(re.findall("..", value)) if kind == "$mac" else value.replace("_", ".").replace("x", ":")
        return f"{kind}_{self.replace(usual)}"

    def _address(self, text: str) -> str:
        written, slash, length = text.partition("/")
        try:
            address = ipaddress.ip_address(written)
        except ValueError:
            return text
        if any(address in network for network in _WELL_KNOWN):
            return text
        prefix = _NAMED_PREFIX[address.version]
        network = ipaddress.ip_network((address, prefix), strict=False)
        name = "fe80" if address.is_link_local else self._name("public" if address.is_global else "net", network)
        self._named[network] = name
        host = int(address) - int(network.network_address)
        if address.version == 4:
            new = f"{name}.{host}"
        elif host > _LARGEST_KEPT_HOST:
            # A long IPv6 host part may contain the MAC address (EUI-64), so replace it too.
            new = f"{name}::{self._name('host', host)}"
        else:
            new = f"{name}::{host:x}" if host else f"{name}::"
        if slash and int(length) < prefix:
            wide = ipaddress.ip_network((address, int(length)), strict=False)
            self._wide.setdefault(wide, f"{new}/{length}")
        return f"{new}{slash}{length}"
