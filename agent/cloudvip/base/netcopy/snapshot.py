# SPDX-License-Identifier: GPL-3.0-or-later
"""All that the copy is made of."""

import hashlib
import time
from typing import Callable, Collection, Dict, Iterator, List, NamedTuple, Optional, Sequence, Union

from cloudvip.base.netcopy import indexes, ipsets, learning, legacy, messages, network, routes, state, tables
from cloudvip.base.netcopy.ipsets import IpSet
from cloudvip.base.netcopy.messages import CopyError
from cloudvip.base.netcopy.network import Network
from cloudvip.base.netcopy.sets import Members, NftSet
from cloudvip.base.netcopy.tables import Table

# The router's table, which may have thousands of rules.
OWN_TABLE = "inet cloudvip"
# Seconds for which tables are read again while they keep changing.
_SETTLING_SECONDS = 5.0


class _Excerpt(NamedTuple):
    """What the node's large sets and routing tables have for some addresses."""

    members: Members
    routes: List[bytes]


class FromNode(NamedTuple):
    """What one copy needs besides the snapshot.

    ask: returns the excerpt for further addresses, to any thread. It is None if nothing of the node is large.
    """

    accounts: List[bytes]
    addresses: Collection[bytes]
    excerpt: _Excerpt
    ask: Optional[Callable[[Collection[bytes]], _Excerpt]]


class Snapshot(NamedTuple):
    """A node's network and firewall for some address families. The methods raise CopyError.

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

        The digest ignores bans of other addresses, the other routes of a large routing table, and interfaces
        that have neither an address nor a route.
        """
        members = [sorted(_members(each, addresses).items()) for each in self.address_sets]
        in_use = self.network.with_routes_to(addresses).without_unused_links()
        # Our own rules follow from the configuration, and change for a moment in each takeover.
        lasting = self._replace(tables=self.foreign_tables, network=in_use)
        parts = (lasting, list(map(str, self.tables)), members)
        return hashlib.sha256(repr(parts).encode("utf-8", "replace")).hexdigest()

    def completed(self) -> "Snapshot":
        """Return the snapshot with all of its tables as they are now. Their parts have to be of the same moment."""
        idle = {str(table): table.idle for table in self.tables}

        def read_again() -> List[Table]:
            return [_whole(each).without_hooks(idle[str(each)]) for each in _chains() if str(each) in idle]

        found = _at_one_moment(read_again, _with_small_sets)
        with messages.step("read the sets of ipset"):
            used = [each.with_small_content() for each in _used_ipsets(found, self.legacy)]
        return self._replace(tables=found, ipsets=used)

    def members(self, addresses: Collection[bytes]) -> FromNode:
        """Ask the node, in whose namespace the calling thread has to be, for what a copy for these addresses needs."""
        accounts = state.read_accounts()
        if not (self.network.large_tables or self._large_sets()):
            return FromNode(accounts, addresses, _Excerpt({}, []), None)
        # Most nodes never need this module, which takes long to import.
        from concurrent.futures import ThreadPoolExecutor

        # The first question starts the only thread, which stays in this namespace until the executor is dropped.
        on_node = ThreadPoolExecutor(max_workers=1)

        def ask(asked: Collection[bytes]) -> _Excerpt:
            return on_node.submit(self._excerpt, asked).result()

        return FromNode(accounts, addresses, ask(addresses), ask)

    def make(self, from_node: FromNode) -> None:
        """Make the copy in the calling thread's namespace, which has to be a new one."""
        numbers = network.make(self.network, self.families)
        routes.make(from_node.excerpt.routes, numbers)
        state.make_accounts(from_node.accounts)
        ipsets.make(self.ipsets, from_node.excerpt.members)
        interfaces = {link.name for link in self.network.links} | {"lo"}
        # Among chains of equal priority, the order of loading decides.
        for table in self.tables:
            with messages.step(f"copy the table {table}"):
                tables.make(indexes.renumbered(table, numbers), from_node.excerpt.members, interfaces)
        legacy.make(self.legacy)
        ask = from_node.ask
        # Only a firewall can give a packet another address.
        if ask and (self.tables or self.legacy):
            learning.begin(self.tables, self.families, from_node.addresses, lambda more: self._add(ask(more), numbers))

    def _excerpt(self, addresses: Collection[bytes]) -> _Excerpt:
        members = {each.key: _members(each, addresses) for each in self._large_sets()}
        for table in self.tables:
            # A set that is gone answers like one without these addresses.
            gone = [each for each in table.sets if each.key in members and not each.exists()]
            if gone:
                raise CopyError(f"{gone[0]} of the table {table} was deleted while it was copied")
        return _Excerpt(members, [route for table in self.network.large_tables for route in table.routes_to(addresses)])

    def _add(self, excerpt: _Excerpt, numbers: Dict[int, int]) -> None:
        routes.make(excerpt.routes, numbers)
        ipsets.add_members(self.ipsets, excerpt.members)
        for table in self.tables:
            tables.add_members(table, excerpt.members)

    def _large_sets(self) -> List[Union[NftSet, IpSet]]:
        return [each for each in self._sets() if each.elements is None]

    def _sets(self) -> Iterator[Union[NftSet, IpSet]]:
        yield from (each for table in self.tables for each in table.sets)
        yield from self.ipsets


def read(families: Sequence[int]) -> Snapshot:
    """Read the calling thread's namespace. Raises CopyError."""
    found = _at_one_moment(lambda: [each if str(each) == OWN_TABLE else _whole(each) for each in _chains()])
    with messages.step("read the rules of iptables-legacy"):
        saved = legacy.read(families)
    with messages.step("read the sets of ipset"):
        used = _used_ipsets(found, saved)
    return Snapshot(families, network.read(families), found, used, saved)


def _at_one_moment(
    read_tables: Callable[[], List[Table]], fill: Optional[Callable[[Table], Table]] = None
) -> List[Table]:
    """Return tables whose parts belong together, although each part is a listing of its own. Raises CopyError.

    fill: adds the sets of addresses. A ban daemon may change those all the time, which is no reason to read again.
    """
    end = time.monotonic() + _SETTLING_SECONDS
    while True:
        before = _generation()
        try:
            found = read_tables()
            filled = list(map(fill, found)) if fill else found
            again = found if _generation() == before else read_tables()
            if again == found:
                return filled
            changed = sorted({str(each) for each in (*found, *again) if each not in found or each not in again})
            problem = CopyError(f"these tables change each time that they are read: {', '.join(changed)}")
        except CopyError as error:
            if _generation() == before:
                raise
            problem = error
        if time.monotonic() > end:
            raise problem


def _generation() -> bytes:
    with messages.step("read the generation of nftables"):
        return tables.generation()


def _chains() -> List[Table]:
    with messages.step("list the tables of nftables"):
        return tables.read_chains()


def _whole(table: Table) -> Table:
    return tables.with_objects(tables.with_rules(table))


def _with_small_sets(table: Table) -> Table:
    with messages.step(f"read the sets of the table {table}"):
        return table._replace(sets=[each.with_small_content() for each in table.sets])


def _members(listed: Union[NftSet, IpSet], addresses: Collection[bytes]) -> Dict[bytes, bytes]:
    with messages.step(f"look up addresses in {listed}"):
        return listed.members(addresses)


def _used_ipsets(found: Sequence[Table], saved: Dict[str, str]) -> List[IpSet]:
    kinds = {each.kind for table in found for rule in table.rules for each in rule.expressions}
    # Asking for ipsets would load their kernel module.
    is_used = kinds & {"set", "SET"} or any("-m set " in text or "-j SET " in text for text in saved.values())
    return ipsets.read() if is_used else []
