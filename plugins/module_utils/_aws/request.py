# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The desired state of a cluster's VIPs in AWS."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address
from typing import Any, NamedTuple

from .._cloud.ownership import CLUSTER_TAG
from .._cloud_errors import PlanError


class AwsVip(NamedTuple):
    """One entry of the option `vips` of the module `aws_vip`."""

    address: str
    interfaces: Sequence[str]
    group: str
    display_name: str
    tags: Mapping[str, str]
    public_ip: bool | None
    routes: Sequence[Mapping[str, str]]
    state: str
    label: str


@dataclass(frozen=True)
class AwsVipsRequest:
    """The options of the module `aws_vip`.

    :param own: the interface IDs of all current and former nodes; None if the caller does not know the former nodes
    :param stays: whether the user's addresses and routes are given back where they are instead of where they were
    """

    cluster: str
    interfaces: Sequence[str]
    vips: Sequence[AwsVip] = ()
    route_tables: Sequence[str] = ()
    forwarding: bool = False
    state: str = "present"
    own: Collection[str] | None = None
    stays: bool = False

    @classmethod
    def of(cls, params: Mapping[str, Any]) -> AwsVipsRequest:
        """Build a request from the module's options. Raises PlanError."""
        vips = []
        problems = []
        for entry in params["vips"]:
            address = entry["address"]
            named = {"label": entry["label"] or address, "display_name": entry["display_name"] or address}
            vip = AwsVip(**{**entry, **named, "interfaces": entry["interfaces"] or params["interfaces"]})
            try:
                vips.append(vip._replace(address=str(IPv4Address(address))))
            except ValueError:
                why = ": AWS cannot move an IPv6 address in one call" if ":" in address else ""
                if vip.state == params["state"] == "present":
                    problems.append(f"{vip.label}.address = {address!r}: expected an IPv4 address{why}")
        if problems:
            raise PlanError(problems)
        interfaces = list(dict.fromkeys([*params["interfaces"], *(each for vip in vips for each in vip.interfaces)]))
        return cls(params["cluster"], interfaces, vips, params["route_tables"], params["forwarding"], params["state"])

    @property
    def present(self) -> list[AwsVip]:
        """The VIPs that should exist after the run."""
        return [vip for vip in self.vips if vip.state == self.state == "present"]

    def may_remove(self, address: str) -> bool:
        """Return whether this run may remove a VIP's objects: only in a teardown, or if the request lists the VIP."""
        return self.state == "absent" or any(vip.address == address for vip in self.vips)

    def owns(self, interface: str) -> bool:
        """Return whether an interface is known to belong to a current or former node."""
        return interface in self.interfaces or interface in (self.own or ())

    def is_foreign(self, interface: str) -> bool:
        """Return whether an interface is known not to belong to the cluster. Always False if `own` is None."""
        return self.own is not None and not self.owns(interface)

    def tags(self, vip: AwsVip) -> dict[str, str]:
        """Return the tags for an object that the cluster creates for a VIP."""
        return {**{key: str(tag) for key, tag in vip.tags.items()}, "Name": vip.display_name, CLUSTER_TAG: self.cluster}
