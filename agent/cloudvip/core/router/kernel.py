# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring the kernel's routes, nftables table and forwarding settings in line with the router's configuration."""

import contextlib
import os
import re
from ipaddress import IPv4Network
from typing import Any, Iterable, List, Mapping, Optional, Sequence, Set

from cloudvip.base import nftables, process
from cloudvip.base.clock import Deadline
from cloudvip.base.model import Vip
from cloudvip.base.netdev import Interface, NetdevError, places, swap_dots_and_slashes, sysctl
from cloudvip.core.mover import Mover
from cloudvip.core.router import gate, migrations, routes, rules
from cloudvip.core.router.drop_log import with_log
from cloudvip.core.router.owners import RangeOwner, lost_ranges, owners_of
from cloudvip.core.router.purge import purge_ranges
from cloudvip.core.router.settings import Routing, routing_of
from cloudvip.core.router.syntax import Chains

# State file of the loaded nftables table: the text given to nft, nft's listing afterwards (None if that failed), the
# ruleset's generation at that listing, the isolated VIPs, and the rules that the holder and the standbys share.
# Until this file exists, each start of cloudvip-router.service closes the gate.
_LOADED = "router-table"
# State file with the customers whose connections the kernel may track.
_OWNERS = "router-owners"
# State file that identifies the claim for which the previous holder's connections are all committed to the kernel.
SETTLED = "router-settled"
_LOCK = "router."
_NO_TABLE = re.compile("Error: (Could not process rule: )?No such file or directory")
_CONNTRACK = "/proc/sys/net/netfilter/nf_conntrack_"
# A conntrack entry takes about 320 bytes, so a full table takes 2 % of the memory.
_MEMORY_PER_ENTRY = 16384
# The kernel's largest default, for which conntrackd's cache is sized.
_MOST_ENTRIES = 262144


def claimed_at(mover: Mover, group: str) -> Optional[float]:
    """Return the time of the group's complete claim, which identifies that claim; None without one."""
    claim = mover.state.held(group)
    return min(claim.since.values(), default=0.0) if claim else None


def claimed_name(mover: Mover, group: str) -> str:
    """Return the name under which this node has claimed a group. During a run, that may be the group's former name.

    Raises ConfigError.
    """
    config = mover.config()
    if group in config.groups and not mover.state.has_claim(group):
        for claim in map(mover.state.claim, config.former_groups):
            if claim and {vip.address for vip in config.groups[group].vips} <= {vip.address for vip in claim.vips}:
                return claim.group
    return group


def is_settled(mover: Mover, group: str) -> bool:
    """Return whether this node holds the group and has committed the previous holder's tracked connections."""
    at = claimed_at(mover, group)
    return at is not None and (mover.state.read(SETTLED) or {}).get("claimed_at") == at


def has_table(mover: Mover, routing: Routing, interfaces: Sequence[Interface]) -> bool:
    """Return whether the kernel has the nftables table that the configuration needs. Raises ProcessError if unknown."""
    loaded = mover.state.read(_LOADED) or {}
    common = rules.chains_of(routing, interfaces, _isolated(mover, routing, interfaces), False)
    if not common:
        return True
    listed = _listed(loaded)
    return bool(listed) and common == loaded.get("lasting") and loaded.get("listed") in (listed, None)


def await_apply(mover: Mover, deadline: Deadline) -> None:
    """Wait until no process is changing the router's kernel state, or until the deadline. Raises OSError."""
    while mover.state.is_locked(_LOCK) and deadline.remaining() > 0:
        mover.clock.sleep(0.1)


def exempts_ipsec(mover: Mover) -> bool:
    """Return whether the loaded table leaves IPsec traffic untranslated."""
    return "rt ipsec " in ((mover.state.read(_LOADED) or {}).get("listed") or "")


def _isolated(mover: Mover, routing: Routing, interfaces: Sequence[Interface]) -> List[Vip]:
    """Return the VIPs to isolate, including those removed from the configuration but still on an interface."""
    configured = {vip.address for vip in routing.vips}
    before = map(Vip.from_json, (mover.state.read(_LOADED) or {}).get("isolated", ()))
    return routing.isolated + [vip for vip in before if vip.address not in configured and places(interfaces, vip)]


def _listed(loaded: Mapping[str, Any]) -> str:
    """Return nft's listing of our table; empty if the table does not exist. Raises ProcessError if nft fails.

    With thousands of networks that takes a second, so the stored listing serves until any table changes.
    """
    if loaded.get("listed") and loaded.get("generation") and loaded["generation"] == nftables.generation():
        return str(loaded["listed"])
    try:
        argv = ["nft", "--stateless", "list", "table", *rules.TABLE.split()]
        return process.run(argv, timeout=rules.SECONDS).decode("utf-8", "replace")
    except process.ProcessError as error:
        # A node that needs no table may not have nft.
        if isinstance(error.__cause__, FileNotFoundError) or _NO_TABLE.search(str(error)):
            return ""
        raise


def apply(mover: Mover, only_table: bool = False) -> List[str]:
    """Set the router's nftables table, forwarding sysctls and routes as configured, and return the changes.

    Any exception leaves a router without a table closed, until a later call succeeds.
    only_table: leave the routes and sysctls alone. Raises ConfigError, OSError, NetdevError and ProcessError.
    """
    try:
        return _apply(mover, only_table)
    except Exception:
        # The first error names the cause, so a second one must not replace it.
        with contextlib.suppress(NetdevError, OSError):
            _close_without_table(mover)
        raise


def _apply(mover: Mover, only_table: bool) -> List[str]:
    with mover.state.lock(_LOCK, wait=True):
        config = mover.config()
        interfaces = mover.netdev.read()
        routing = routing_of(config)
        lost = list(lost_ranges(_stored_owners(mover), owners_of(routing)))
        # Load the table first, so that a new customer is isolated before it has a route.
        done = _put_table(mover, routing, interfaces, lost)
        done += _end_connections(mover, routing, interfaces, lost)
        if only_table:
            return done
        if config.router:
            done += _set_sysctls(["ip_forward", *_forwarding(routing.interface_names(interfaces))], "1")
            done += _raise_conntrack_limit()
        return done + _put_routes(mover, routing, interfaces)


def _close_without_table(mover: Mover) -> None:
    """Close the gate unless the kernel has a table of ours, even an outdated one. Raises NetdevError and OSError."""
    if _is_table_in_place(mover):
        return
    if gate.put(mover.netdev, gate.read(mover.netdev) | {gate.NO_FORWARDING}):
        mover.log.warning(f"router: nothing is forwarded until the table {rules.TABLE} is loaded")


def _is_table_in_place(mover: Mover) -> bool:
    try:
        return f"table {rules.TABLE}\n".encode("ascii") in process.run(["nft", "list", "tables"])
    except process.ProcessError:
        # A table outlasts the program nft.
        return bool((mover.state.read(_LOADED) or {}).get("table"))


def remove(mover: Mover) -> List[str]:
    """Remove the router's routes, nftables table and XFRM policies, and return the changes. Raises as apply() does."""
    with mover.state.lock(_LOCK, wait=True):
        mover.state.remove(_OWNERS)
        return _put_routes(mover, Routing(), []) + _put_table(mover, Routing(), [], [])


def disable_forwarding(mover: Mover) -> List[str]:
    """Disable forwarding on the VIPs' interfaces before the table for SNAT or isolation is removed for good.

    Return the changes. Raises as apply() does.
    """
    config = mover.config()
    routing = routing_of(config)
    interfaces = mover.netdev.read()
    names = set(routing.interface_names(interfaces)) if routing.is_gated else set()
    if routing.cluster and routing.other_networks(interfaces):
        # Keep forwarding on the node's first interface, where the replies for containers and VPNs arrive.
        nics = config.site.get("members", {}).get(config.node, {}).get("vnics")
        names.discard(nics[0]["interface"] if nics else routing.cluster.interface)
    return _set_sysctls(_forwarding(sorted(names)), "0")


def _put_table(
    mover: Mover, routing: Routing, interfaces: Sequence[Interface], lost: Sequence[IPv4Network]
) -> List[str]:
    """Load the nftables table, set the gate's XFRM policies, and return the changes.

    A policy is set only while the table marks the packets that it matches, or while there is no table.
    lost: the ranges that are taken from their customers.
    """
    ip = mover.netdev
    isolated = _isolated(mover, routing, interfaces)
    is_waiting = routing.sync is not None and not is_settled(mover, claimed_name(mover, routing.sync.group))
    has_gate = bool(isolated or routing.is_gated) and not migrations.is_service_running(mover.state)
    chains = all_chains(routing, interfaces, isolated, is_waiting, has_gate)
    policies = gate.policies(routing.snat_addresses) if has_gate else set()
    table = rules.table(chains)
    loaded = mover.state.read(_LOADED) or {}
    lasting = rules.chains_of(routing, interfaces, isolated, False)
    generation = nftables.generation()
    listed = _listed_before_loading(loaded)
    is_as_loaded = listed == loaded.get("listed")
    has_same_table = table == loaded.get("table")
    has_same_lasting = lasting == loaded.get("lasting")
    is_in_force = bool(listed) and is_as_loaded and has_same_lasting
    is_up_to_date = is_in_force and has_same_table
    done = []
    if (table or listed) and not is_up_to_date:
        if loaded and listed and not has_same_table:
            done += gate.put(ip, policies & gate.read(ip))
        if loaded and not has_same_lasting:
            done += _withdraw_routes(mover, routing, lost)
        _change(chains, table, listed if is_as_loaded else "")
        done.append(f"nft {'replace' if table else 'delete'} table {rules.TABLE}")
        _record_loaded(mover, chains, table, lasting, isolated)
    elif is_in_force and generation != loaded.get("generation"):
        # A full /run costs only the shortcut.
        with contextlib.suppress(OSError):
            mover.state.write(_LOADED, {**loaded, "generation": generation})
    return done + gate.put(ip, policies) + migrations.remove_rules(ip)


def all_chains(
    routing: Routing, interfaces: Sequence[Interface], isolated: Sequence[Vip], is_waiting: bool, has_gate: bool
) -> Chains:
    """Return the whole table: the chains of rules.chains_of(), with the IPsec exemption, clamp, drop log and marks."""
    # has_table() does not require the exemption, the clamp or the log, so that a table without them moves no group.
    chains = rules.exempt_ipsec(rules.chains_of(routing, interfaces, isolated, is_waiting))
    if chains and routing.interface_names(interfaces):
        chains.update(rules.clamping(routing, interfaces))
    if chains and routing.logs_drops:
        chains = with_log(chains, routing, interfaces)
    if has_gate:
        chains.update(rules.gate_chains(routing.snat_addresses))
    return chains


def check_table(chains: Chains) -> None:
    """Ask the kernel whether apply() could load these chains, and change nothing. Raises ProcessError."""
    _load(rules.DELETE + rules.table(chains), "--check")


def _listed_before_loading(loaded: Mapping[str, Any]) -> str:
    """Return the listing of the kernel's table. If nft fails, raise ProcessError only if a table has been loaded."""
    try:
        return _listed(loaded)
    except process.ProcessError:
        # Assume that a table loaded earlier is intact. Without one, the caller loads the table or fails closed.
        if loaded:
            raise
        return ""


def _record_loaded(mover: Mover, chains: Chains, table: str, lasting: Chains, isolated: Sequence[Vip]) -> None:
    """Store the table that has just been loaded, with its listing, against which later changes are detected."""
    loaded = {
        "table": table,
        "listed": None,
        "isolated": [vip.to_json() for vip in isolated],
        "lasting": lasting,
        "generation": nftables.generation(),
    }
    with contextlib.suppress(process.ProcessError):
        listed = _listed(loaded)
        # A firewall that is being restarted may already have replaced the table with a saved one.
        loaded["listed"] = listed if rules.signature(chains) in listed else ""
    mover.state.write(_LOADED, loaded)


def _change(chains: Chains, table: str, intact: str) -> None:
    """Update our table in place if there is an `intact` listing of it, or else replace it. Raises ProcessError."""
    if table and intact:
        # This fails if somebody has changed the table since it was listed.
        with contextlib.suppress(process.ProcessError):
            _load(rules.update(chains, intact))
            return
    _load(rules.DELETE + table)


def _load(script: str, *options: str) -> None:
    """Run nft's commands, without the exemption for IPsec if that rule is refused. Raises ProcessError."""
    try:
        process.run(["nft", *options, "--file", "-"], script.encode("utf-8"), rules.SECONDS)
    except process.ProcessError as error:
        # The rule needs Linux 4.20 and nft 0.9.1. Only some versions of nft quote the rule, but all name its line.
        lines = {str(n) for n, line in enumerate(script.splitlines(), 1) if rules.IPSEC_EXEMPTION in line}
        if rules.IPSEC_EXEMPTION not in str(error) and lines.isdisjoint(re.findall(r"stdin:(\d+):", str(error))):
            raise
        _load(script.replace(rules.IPSEC_EXEMPTION, ""), *options)


def _stored_owners(mover: Mover) -> List[RangeOwner]:
    return [RangeOwner(*fields) for fields in (mover.state.read(_OWNERS) or {}).get("owners", ())]


def _withdraw_routes(mover: Mover, routing: Routing, lost: Sequence[IPv4Network]) -> List[str]:
    """Delete the routes to former customers, which would be open once their filter has gone, and return the changes."""
    kept = {each.known_as for each in routing.networks if not any(map(IPv4Network(each.known_as).overlaps, lost))}
    # A failure must not keep the table from being loaded. _put_routes() tries again, and reports it.
    with contextlib.suppress(NetdevError):
        stale = {route for route in routes.read(mover.netdev) if route.destination not in kept}
        if stale:
            lines = (routes.commands("delete", stale, kind) for kind in (routes.ANNOUNCED, routes.FORWARDING))
            mover.netdev.batch([line for each in lines for line in each])
            return [f"ip route delete {route}" for route in sorted(stale)]
    return []


def _end_connections(
    mover: Mover, routing: Routing, interfaces: Sequence[Interface], lost: Sequence[IPv4Network]
) -> List[str]:
    """Delete the connections of the lost ranges before these get a route again, and return the changes."""
    count = purge_ranges(routing.local_networks(interfaces), lost) if lost else 0
    owners = [list(owner) for owner in owners_of(routing)]
    mover.state.update(_OWNERS, {"owners": owners} if owners else {})
    return [f"deleted {count} connections of former customers"] if count else []


def _put_routes(mover: Mover, routing: Routing, interfaces: Sequence[Interface]) -> List[str]:
    forwarded = routes.wanted(routing, interfaces)
    lines = []
    missing: Set[routes.StaticRoute] = set()
    stale: Set[routes.StaticRoute] = set()
    kinds = {routes.FORWARDING: forwarded, routes.ANNOUNCED: forwarded, routes.LAST_RESORT: routes.unreachable(routing)}
    for kind, wanted in kinds.items():
        present = routes.read(mover.netdev, kind)
        missing, stale = missing | (wanted - present), stale | (present - wanted)
        # `replace` would overwrite a foreign route with our metric. With `append`, the foreign route keeps precedence.
        lines += routes.commands("append", wanted - present, kind) + routes.commands("delete", present - wanted, kind)
    # Each read walks all routes, so look for replaced ones only if their successors are missing or unwanted.
    if missing or not kinds[routes.LAST_RESORT]:
        lines += migrations.route_removal(mover.netdev, forwarded)
    problem = mover.netdev.batch(lines) if lines else ""
    if problem:
        raise NetdevError(f"not all routes can be set; are their interfaces up?{problem[:300]}")
    return [
        f"ip route {verb} {route}" for verb, each in (("add", missing), ("delete", stale)) for route in sorted(each)
    ]


def _forwarding(interfaces: Iterable[str]) -> List[str]:
    return [f"conf/{name}/forwarding" for name in interfaces]


def _set_sysctls(settings: Iterable[str], value: str) -> List[str]:
    """Set the given sysctls below net.ipv4 to `value`, skip those that do not exist, and return the changes."""
    done = []
    for setting in settings:
        if sysctl(setting) not in ("", value):
            with open("/proc/sys/net/ipv4/" + setting, "w", encoding="ascii") as stream:
                stream.write(value)
            done.append(f"sysctl -w net.ipv4.{swap_dots_and_slashes(setting)}={value}")
    return done


def _raise_conntrack_limit() -> List[str]:
    """Raise nf_conntrack_max according to the memory if it has the kernel's default, and return the change.

    With up to 1 GB of memory, that default is at most 8,192 entries.
    """
    wanted = min(os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") // _MEMORY_PER_ENTRY, _MOST_ENTRIES)
    # The sysctl is missing until nf_conntrack is loaded, and read-only in a container.
    with contextlib.suppress(OSError):
        limit = _conntrack_setting("max")
        buckets = _conntrack_setting("buckets")
        # The default is the number of buckets, or four times that before Linux 5.15. Any other value is the user's.
        # The buckets stay as they are, because the kernel may drop packets while it resizes the table.
        if limit < wanted and limit in (buckets, 4 * buckets):
            with open(_CONNTRACK + "max", "w", encoding="ascii") as stream:
                stream.write(str(wanted))
            return [f"sysctl -w net.netfilter.nf_conntrack_max={wanted}"]
    return []


def _conntrack_setting(name: str) -> int:
    with open(_CONNTRACK + name, encoding="ascii") as stream:
        return int(stream.read())
