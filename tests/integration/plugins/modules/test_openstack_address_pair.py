# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules `openstack_address_pair` and `openstack_address_pair_info` with a real Neutron."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack import session
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.neutron import Neutron
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.resources import NeutronPort, Pair
from ansible_collections.cloudvip.ha.plugins.modules import openstack_address_pair_info
from ansible_collections.cloudvip.ha.plugins.modules.openstack_address_pair import main
from openstack.network.v2.network import Network

from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.tenant import NODE, Tenant, connecting

VIP, FOREIGN = "172.16.0.100", "172.16.0.50"


class Pairs:
    """Runs the module for a node, and reads and changes its port's address pairs directly in Neutron."""

    def __init__(self, tenant: Tenant, run: Run, network: Network | None = None) -> None:
        self.tenant, self.run, self.network = tenant, run, network or tenant.lan
        self.node = tenant.node(NODE, network)

    def __call__(
        self,
        *addresses: str,
        cloud: str = "controller",
        check: bool = False,
        connect: Callable[[AnsibleModule], Neutron] = session.connect,
        **entry: Any,
    ) -> dict[str, Any]:
        pairs = [{"address": address, "ports": [self.node], **entry} for address in addresses or (VIP,)]
        return self.run(main, connect, check=check, pairs=pairs, **self.tenant.access(cloud))

    @property
    def port(self) -> Any:
        return self.tenant.at(NODE, self.network)

    @property
    def addresses(self) -> list[str]:
        return [pair["ip_address"] for pair in self.port.allowed_address_pairs]

    def write(self, *pairs: str | dict[str, str]) -> None:
        stored = [{"ip_address": pair} if isinstance(pair, str) else pair for pair in pairs]
        self.tenant.plane.connect("admin").network.update_port(self.port.id, allowed_address_pairs=stored)


@pytest.fixture
def pairs(tenant: Tenant, run: Run) -> Pairs:
    return Pairs(tenant, run)


def test_a_vips_allowed_address_pair_is_added_and_removed_without_touching_other_pairs(pairs: Pairs) -> None:
    pairs.write(FOREIGN, "10.9.0.0/16", {"ip_address": VIP, "mac_address": "00:00:5e:00:01:0a"})

    predicted = pairs(check=True)
    assert len(pairs.addresses) == 3
    answer = pairs()

    assert predicted == answer
    assert answer["changed"] is True
    assert sorted(pairs.addresses) == ["10.9.0.0/16", VIP, VIP, FOREIGN]
    assert answer["ports"][pairs.port.id] == {
        "instance_id": pairs.node["instance_id"],
        "addresses": [NODE],
        "network_id": pairs.tenant.lan.id,
        "port_security": True,
        "pairs": ["10.9.0.0/16", VIP, f"{VIP} 00:00:5e:00:01:0a", FOREIGN],
        "added": [VIP],
        "removed": [],
    }

    revision = pairs.port.revision_number
    assert (pairs()["changed"], pairs.port.revision_number) == (False, revision)
    info = pairs.run(openstack_address_pair_info.main, ports=[pairs.node], **pairs.tenant.access())
    assert info["ports"][pairs.port.id]["pairs"] == answer["ports"][pairs.port.id]["pairs"]

    # A credential that may only read and change ports is enough.
    assert pairs(cloud="limited", state="absent")["ports"][pairs.port.id]["removed"] == [VIP]
    assert sorted(pairs.addresses) == ["10.9.0.0/16", VIP, FOREIGN]


def test_another_notation_of_an_address_counts_as_the_same_address(pairs: Pairs) -> None:
    pairs.write(f"{VIP}/32", "FD00:1:0::0100", "fd00:1::101/128")
    asked = VIP, "fd00:1::100", "FD00:1::0101"

    assert pairs(*asked)["changed"] is False
    assert pairs(*asked, state="absent")["changed"] is True
    assert pairs.addresses == []


def disturbed(disturb: Callable[[], object]) -> Callable[[AnsibleModule], Neutron]:
    """Return a connect function whose client calls `disturb` once, between reading the ports and writing."""
    disturbances = [disturb]

    class Disturbed(Neutron):
        def set_pairs(self, port: NeutronPort, pairs: Sequence[Pair]) -> None:
            while disturbances:
                disturbances.pop()()
            super().set_pairs(port, pairs)

    return connecting(Disturbed)


def test_four_concurrent_runs_that_add_different_vips_to_one_port_lose_no_address_pair(pairs: Pairs) -> None:
    addresses = [f"172.16.0.{100 + number}" for number in range(4)]

    def control(first: str, *others: str) -> None:
        # Between this controller's read and its write, all remaining controllers run.
        connect = disturbed(lambda: control(*others)) if others else session.connect
        assert pairs(first, connect=connect)["changed"] is True

    control(*addresses)

    assert sorted(pairs.addresses) == addresses


def test_check_mode_reports_that_a_read_only_credential_may_not_change_pairs(pairs: Pairs) -> None:
    (problem,) = pairs(cloud="reader", check=True)["problems"]

    assert "rule:update_port:allowed_address_pairs" in problem


def test_the_node_of_another_project_is_not_visible(pairs: Pairs) -> None:
    (problem,) = pairs(cloud="outsider")["problems"]

    assert "use credentials for the project of the instance" in problem
    assert pairs(cloud="outsider", state="absent")["changed"] is False


def test_a_node_whose_address_two_ports_have_is_identified_by_its_mac_address(pairs: Pairs) -> None:
    pairs.tenant.node(NODE, pairs.tenant.network())
    pairs.node["instance_id"] = ""

    (problem,) = pairs()["problems"]
    assert f"the node {NODE}: expected one port with this address; there are port " in problem
    assert f"port {pairs.port.id} (" in problem
    assert problem.endswith("Give its mac_address too")

    pairs.node["mac_address"] = pairs.port.mac_address.upper()
    assert pairs()["changed"] is True
    assert pairs.addresses == [VIP]


@pytest.mark.parametrize("distributed", [True, False])
def test_a_distributed_router_causes_a_notice_and_no_refusal(tenant: Tenant, run: Run, distributed: bool) -> None:
    pairs = Pairs(tenant, run, tenant.network({"cidr": "172.16.0.0/24"}, {"cidr": "172.16.1.0/24"}))
    admin = tenant.plane.connect("admin").network
    router = admin.create_router(is_distributed=distributed, project_id=tenant.project_id)
    (subnet,) = admin.subnets(network_id=pairs.network.id, cidr="172.16.0.0/24")
    admin.add_interface_to_router(router, subnet=subnet.id)

    notices = pairs(VIP, "172.16.1.100")["notices"]

    assert sorted(pairs.addresses) == [VIP, "172.16.1.100"]
    assert [text.partition(" (DVR)")[0] for text in notices] == [
        f"The subnet of {VIP} has the distributed router {router.id}"
    ] * distributed
    assert pairs(state="absent")["notices"] == []
