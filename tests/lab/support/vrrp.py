# SPDX-License-Identifier: GPL-3.0-or-later
"""Observe keepalived's groups from outside of the nodes, so that a frozen node is visible too."""

import json
import socket
import time
from typing import NamedTuple

from pyroute2 import IPRoute
from pyroute2.netlink.rtnl.ifaddrmsg import IFA_F_PERMANENT

from lab.fabric import ns
from tests.lab.support.engines import CONFIG


class Holders(NamedTuple):
    """The nodes that have a group: in the cloud, as VRRP masters, with all its addresses, and with any of them."""

    cloud: set
    masters: set
    complete: set
    partial: set

    @property
    def agreed(self):
        return len(self.cloud) == 1 and self.cloud == self.masters == self.complete == self.partial


class VrrpGroups:
    """An instance is valid until a power cut, which replaces a node's network namespace."""

    def __init__(self, cluster):
        self._lab = cluster.lab
        self._namespaces = {node: cluster.lab.netns(node) for node in cluster.nodes}
        config = json.loads(cluster.sh(cluster.nodes[0], f"cat {CONFIG}"))
        self.router_ids = config["vrrp"]
        self._vips = {name: {vip["address"] for vip in group["vips"]} for name, group in config["groups"].items()}

    def holders(self):
        """Return the Holders of each group, by name. A master has a marker address on lo."""
        nodes = [(node, _addresses(netns)) for node, netns in self._namespaces.items()]
        cloud = self._lab.holders()
        return {
            name: Holders(
                {cloud[vip] for vip in vips},
                {node for node, addresses in nodes if f"192.0.2.{self.router_ids[name]}" in addresses},
                {node for node, addresses in nodes if addresses >= vips},
                {node for node, addresses in nodes if addresses & vips},
            )
            for name, vips in self._vips.items()
        }

    def wait_for_agreement(self, what, seconds=10):
        """Wait until each group has had one holder for a second. Return the seconds until each agreement began."""
        began, since = time.monotonic(), {}
        while True:
            now, groups = time.monotonic(), self.holders()
            since = {name: since.get(name, now) for name, holders in groups.items() if holders.agreed}
            disputed = {name: holders for name, holders in groups.items() if name not in since}
            if not disputed and now - max(since.values()) >= 1:
                return [at - began for at in since.values()]
            assert not disputed or now - began <= seconds, what
            time.sleep(0.05)


def _addresses(netns):
    """Return a node's addresses, except lingering VIPs. keepalived's markers are on lo too, but have no lifetime."""
    with ns.enter(netns), IPRoute() as inside:
        found = inside.get_addr(family=socket.AF_INET)
        return {each.get_attr("IFA_LOCAL") for each in found if each["index"] != 1 or each["flags"] & IFA_F_PERMANENT}
