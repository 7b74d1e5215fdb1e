# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the changes that would take service away or open something, and that no written value asks for.

A stale checkout, a forgotten file of variables and a truncated list of customers are all valid inventories. Only the
applied model shows the gap.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from ipaddress import ip_network
from typing import Any, NamedTuple, cast

from .._base.losses import LossKind
from .._base.problems import Problems, read_entries
from .._base.settings import TABLE, Settings
from .._base.types import Model
from .._model import filters
from .._model.open_ports import read_port_range
from .._model.services import service_entries
from .._model.vips import VipEntry, parse_vips
from .difference import Change, difference
from .entries import Kind, ModelEntry

# The number of networks that one run removes without consent. A generated list may lose any number by accident.
MOST_REMOVED_NETWORKS = 5


class Omission(NamedTuple):
    """A change that needs the user's consent. `reason` says what the inventory lacks."""

    change: Change
    reason: str


@dataclass(frozen=True)
class Inventory:
    """A cluster's valid input as the user has written it, which the model does not show.

    :param is_written: whether a node has a value for a setting, by the names of the setting and of the node
    :param emptied: the names of the VIPs whose `networks` is a literal `[]`, and not the result of a template
    """

    raw_vips: object
    settings: Settings
    is_written: Callable[[str, str], bool]
    emptied: Collection[str] = ()

    @cached_property
    def vips(self) -> dict[str, VipEntry]:
        """The VIPs and PODs by address, also the absent ones."""
        return {str(vip.address): vip for vip in parse_vips(self.raw_vips, self.settings, Problems())}

    @cached_property
    def generated(self) -> set[str]:
        """The addresses of the generated VIPs, also of those that an entry of the user's replaces."""
        return {str(vip.address) for vip in parse_vips([], replace(self.settings, pods=[]), Problems())}

    @cached_property
    def networks(self) -> dict[str, Mapping[str, Any]]:
        """The keys of each network, by its identity as an `ModelEntry`."""
        return {
            f"{address} {network.destination}": network.raw
            for address, vip in self.vips.items()
            for network in vip.router_settings.networks
        }

    def keys_of(self, entry: ModelEntry) -> Mapping[str, Any]:
        """Return the keys that the user has written for a VIP, a network or a service."""
        if entry.kind is Kind.VIP:
            return self.vips[entry.identity].raw
        if entry.kind is Kind.NETWORK:
            return self.networks[entry.identity]
        services = (each for _label, each in service_entries(self.settings.services, Problems()))
        return next(each for each in services if str(each["name"]).lower() == entry.name and not _is_absent(each))


def _is_absent(entry: Mapping[str, Any]) -> bool:
    return str(entry.get("state")).lower() == "absent"


def _has(keys: Mapping[str, Any], key: str) -> bool:
    # Before ansible-core 2.19, a template turns null into an empty string.
    return keys.get(key) not in (None, "")


def omissions(applied: Model, wanted: Model, inventory: Inventory) -> list[Omission]:
    """Return the changes from the applied model to the wanted one that need the user's consent."""
    changes = difference(applied, wanted)
    judge = _Judge(applied, wanted, inventory, changes)
    found = (Omission(change, judge.reason(change)) for change in changes if change.loss is not LossKind.HARMLESS)
    return [omission for omission in found if omission.reason]


@dataclass(frozen=True)
class _Judge:
    """Decides for each change whether the inventory asks for it. The methods return what it lacks, or else ""."""

    applied: Model
    wanted: Model
    inventory: Inventory
    changes: Sequence[Change]

    def reason(self, change: Change) -> str:
        entry = change.entry
        if not change.key:
            removals = {
                Kind.VIP: self._removed_vip,
                Kind.NETWORK: self._removed_network,
                Kind.SERVICE: self._removed_service,
                Kind.CHECK: self._removed_check,
            }
            return removals[entry.kind](entry)
        if change.key == "router":
            return self._ended_forwarding(change)
        if entry.kind in (Kind.CLUSTER, Kind.NODE):
            return self._changed_setting(change)
        if entry.kind is Kind.SUBNET:
            return self._changed_subnet(change)
        return self._changed_key(change)

    def _removed_vip(self, vip: ModelEntry) -> str:
        # The cloud may have given the address of a deleted VIP to a new node. No entry can name it then.
        of_nodes = {port["private_ip"] for member in self.wanted["members"].values() for port in member["vnics"]}
        if vip.identity in {*self.inventory.vips, *self.inventory.generated, *of_nodes}:
            return ""
        return "no entry has this address"

    def _removed_network(self, network: ModelEntry) -> str:
        vip = self.inventory.vips.get(network.values["VIP"])
        if vip is None:
            return "its VIP is missing" if self._is_vip_missing(network.values["VIP"]) else ""
        if self._loses_all_networks(vip):
            return ""
        if not _has(vip.raw, "networks"):
            return f"VIP {vip.name} has no value for `networks`"
        if self._removed_networks > MOST_REMOVED_NETWORKS:
            return f"more than {MOST_REMOVED_NETWORKS} networks are missing"
        return ""

    def _is_vip_missing(self, address: str) -> bool:
        return bool(self._removed_vip(ModelEntry(Kind.VIP, address, "", {})))

    def _loses_all_networks(self, vip: VipEntry) -> bool:
        """Return whether the user has written that the VIP is to have no networks."""
        return vip.state == "absent" or vip.name in self.inventory.emptied

    @cached_property
    def _removed_networks(self) -> int:
        """The number of networks that go only because their own lines are missing."""
        removed = (each.entry for each in self.changes if each.entry.kind is Kind.NETWORK and not each.after)
        vips = (self.inventory.vips.get(network.values["VIP"]) for network in removed)
        return sum(1 for vip in vips if vip and not self._loses_all_networks(vip))

    def _removed_service(self, service: ModelEntry) -> str:
        return "" if service.identity in self.wanted.get("absent_services", ()) else "cloudvip_services lacks it"

    def _removed_check(self, _check: ModelEntry) -> str:
        return self._unset("checks", self.wanted["nodes"][0])

    def _unset(self, name: str, node: str) -> str:
        return "" if self.inventory.is_written(name, node) else f"cloudvip_{name} is not set"

    def _changed_setting(self, change: Change) -> str:
        # `cloudvip_forwarding: auto` keeps what routers forward, and `unnamed_forwarding` refuses whatever else it
        # could open.
        if change.key == "forwarding" or change.new not in (TABLE[change.key].default, "", [], {}):
            return ""
        return self._unset(change.key, change.entry.identity or self.wanted["nodes"][0])

    def _ended_forwarding(self, change: Change) -> str:
        """Judge routers that stop forwarding. If they lose a VIP, a route or a network, that change is judged."""
        had_declared = self.applied.get("has_routes") or self.applied.get("routing", {}).get("subnets")
        loses_vip = any(each.entry.kind is Kind.VIP and not each.after for each in self.changes)
        if change.new or had_declared or loses_vip or self.wanted["forwarding"] == "none":
            return ""
        return "no VIP group has several subnets any more, and cloudvip_forwarding is not none"

    def _changed_subnet(self, change: Change) -> str:
        """Judge the end of SNAT or isolation. The key passes to the subnet's other VIPs when its own VIP goes."""
        if change.new:
            return ""
        subnet = ip_network(change.entry.identity)
        present = [vip for vip in self.inventory.vips.values() if vip.state == "present" and vip.address in subnet]
        had = {each["vip"] for each in self.applied["routing"]["subnets"] if dict(each)[change.key]}
        heirs = [vip for vip in present if str(vip.address) in had] or present
        if any(_has(vip.raw, change.key) for vip in heirs):
            return ""
        return f"VIP {heirs[0].name} has no value for `{change.key}`"

    def _changed_key(self, change: Change) -> str:
        keys = self.inventory.keys_of(change.entry)
        if not _has(keys, change.key):
            return f"it has no value for `{change.key}`"
        if change.key in ("ports", *filters.PEER_KEYS) and isinstance(change.old, list):
            return _incomplete_rule(change.key, keys[change.key], change.old, change.new)
        return ""


def _incomplete_rule(key: str, raw: object, old: list[dict[str, str]], new: object) -> str:
    """Return the key whose default has turned one of the old rules into another, as a reason; otherwise ""."""
    if not isinstance(new, list):
        return ""
    lost = [rule for rule in old if rule not in new]
    end = filters.PEER_KEYS.get(key)
    for _label, entry in read_entries(key, raw, filters.KEYS, "", Problems()):
        written = cast("Mapping[str, Any]", entry)
        ports = read_port_range(written["port"], key, Problems()) if _has(written, "port") else ""
        protocol = str(written.get("protocol") or "tcp").lower()
        had = [rule for rule in old if (rule["protocol"], rule["ports"]) == (protocol, ports)]
        if not _has(written, "protocol") and not had and any(rule["ports"] == ports for rule in lost):
            return f"the rule for {ports} has no value for `protocol`"
        if end and end not in written and had and all(rule["peer"] != filters.EVERYONE for rule in had):
            return f"the rule for {ports or protocol} has no value for `{end}`"
    return ""
