# SPDX-License-Identifier: GPL-3.0-or-later
"""A project with one network in a real Neutron."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack import session
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.neutron import Neutron
from openstack.network.v2.network import Network
from openstack.network.v2.port import Port

from lab.openstack.instances import launch
from lab.openstack.plane import Plane

NODE = "172.16.0.11"


class Tenant:
    """The project `demo`, and a network with the range 172.16.0.0/24 and one instance, `NODE`."""

    def __init__(self, plane: Plane) -> None:
        self.plane = plane
        self.neutron = plane.connect("member").network
        self.project_id = str(plane.connect("member").current_project_id)
        self.cluster = "web"
        self.lan = self.network()
        self._node = self._launch(NODE, self.lan)

    def network(self, *subnets: dict[str, Any], owner: str = "member", **attributes: Any) -> Network:
        """Make a network with these subnets, by default with one of the usual range."""
        neutron = self.plane.connect(owner).network
        network: Network = neutron.create_network(name="lan", **attributes)
        for subnet in subnets or ({"cidr": "172.16.0.0/24"},):
            version = 6 if ":" in subnet["cidr"] else 4
            neutron.create_subnet(network_id=network.id, ip_version=version, **{"is_dhcp_enabled": False, **subnet})
        return network

    def node(self, address: str, network: Network | None = None, **attributes: Any) -> dict[str, Any]:
        """Launch an instance at the address, unless it is `NODE`, and return its instance ID and address."""
        if network is None and address == NODE:
            return dict(self._node)
        return self._launch(address, network or self.lan, **attributes)

    def _launch(self, address: str, network: Network, **attributes: Any) -> dict[str, Any]:
        port = launch(self.plane, network, address, **attributes)
        return {"instance_id": port.device_id, "address": address}

    def at(self, address: str, network: Network | None = None) -> Port | None:
        """Return the port with an address, as an administrator sees it."""
        found = self.plane.connect("admin").network.ports(
            network_id=(network or self.lan).id, fixed_ips=f"ip_address={address}"
        )
        return next(iter(found), None)

    def reserve(self, address: str, cloud: str = "member", **attributes: Any) -> Port:
        """Make a port that belongs to no device, as a person would."""
        fixed_ips = [{"ip_address": address}]
        port: Port = self.plane.connect(cloud).network.create_port(
            network_id=self.lan.id, fixed_ips=fixed_ips, **attributes
        )
        return port

    def access(self, cloud: str = "controller") -> dict[str, Any]:
        """Return the module options that authenticate as the given entry of clouds.yaml."""
        return {"config_file": str(self.plane.clouds), "cloud": cloud}


def connecting(kind: type[Neutron]) -> Callable[[AnsibleModule], Neutron]:
    """Return a connect function that gives a module this subclass of the Neutron client."""

    def connect(module: AnsibleModule) -> Neutron:
        neutron = session.connect(module)
        neutron.__class__ = kind
        return neutron

    return connect
