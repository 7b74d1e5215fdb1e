# SPDX-License-Identifier: GPL-3.0-or-later
"""All that the copy is made of."""

import hashlib
from typing import Collection, Dict, Iterator, List, NamedTuple, Sequence, Union

from cloudvip.base.netcopy import ipsets, legacy, messages, network, tables
from cloudvip.base.netcopy.ipsets import IpSet
from cloudvip.base.netcopy.messages import NETFILTER
from cloudvip.base.netcopy.network import Network
from cloudvip.base.netcopy.sets import Members, NftSet
from cloudvip.base.netcopy.tables import Table

# The router's table, which may have thousands of rules.
OWN_TABLE = "inet cloudvip"


class Snapshot(NamedTuple):
    """A node's network and firewall for some address families. The methods raise CopyError, OSError and ProcessError.

    read() leaves out what takes long and is not needed for a fingerprint. completed() adds it.
    """

    families: Sequence[int]
    network: Network
    tables: List[Table]
    ipsets: List[IpSet]
    legacy: Dict[str, str]

    @property
    def foreign_tables(self) -> List[Table]:
        return [table for table in self.tables if str(table) != OWN_TABLE]

    @property
    def address_sets(self) -> List[Union[NftSet, IpSet]]:
        return [each for each in self._sets() if each.address_length]

    def fingerprint(self, addresses: Collection[bytes]) -> str:
        """Return a digest of all that concerns packets with these addresses.

        The digest ignores bans of other addresses, and interfaces that have neither an address nor a route.
        """
        members = [sorted(each.members(addresses).items()) for each in self.address_sets]
        # Our own rules follow from the configuration, and change for a moment in each takeover.
        lasting = self._replace(tables=self.foreign_tables, network=self.network.without_unused_links())
        parts = (lasting, list(map(str, self.tables)), members)
        return hashlib.sha256(repr(parts).encode("utf-8", "replace")).hexdigest()

    def completed(self) -> "Snapshot":
        complete = []
        for table in self.tables:
            table = tables.with_rules(table) if str(table) == OWN_TABLE else table
            complete.append(
                tables.with_objects(table)._replace(sets=[each.with_small_content() for each in table.sets])
            )
        return self._replace(tables=complete, ipsets=[each.with_small_content() for each in self.ipsets])

    def members(self, addresses: Collection[bytes]) -> Members:
        """Ask the node which of these addresses its large sets contain."""
        return {each.key: each.members(addresses) for each in self._sets() if each.elements is None}

    def make(self, members: Members) -> None:
        """Make the copy in the calling thread's namespace, which has to be a new one."""
        network.make(self.network, self.families)
        messages.create(NETFILTER, ipsets.requests(self.ipsets, members), "the sets of ipset")
        interfaces = {link.name for link in self.network.links} | {"lo"}
        # Among chains of equal priority, the order of loading decides.
        for table in self.tables:
            tables.make(table, members, interfaces)
        legacy.make(self.legacy)

    def _sets(self) -> Iterator[Union[NftSet, IpSet]]:
        yield from (each for table in self.tables for each in table.sets)
        yield from self.ipsets


def read(families: Sequence[int]) -> Snapshot:
    """Read the calling thread's namespace. Raises CopyError, OSError and ProcessError."""
    found = [each if str(each) == OWN_TABLE else tables.with_rules(each) for each in tables.read_chains()]
    saved = legacy.read(families)
    kinds = {each.kind for table in found for rule in table.rules for each in rule.expressions}
    # Asking for ipsets would load their kernel module.
    uses_ipsets = kinds & {"set", "SET"} or any("-m set " in text or "-j SET " in text for text in saved.values())
    return Snapshot(families, network.read(families), found, ipsets.read() if uses_ipsets else [], saved)
