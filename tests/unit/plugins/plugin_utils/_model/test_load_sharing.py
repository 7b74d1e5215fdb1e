# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers with several VIP groups: a layout that loses traffic when the groups are apart is refused."""

from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory import role_inputs
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.ban_daemons import EXEMPTIONS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.firewall import FirewallPlanner

from tests.unit.plugins.properties.inventories import Nodes


@pytest.fixture
def plan(monkeypatch, tmp_path):
    monkeypatch.setattr(role_inputs, "yaml_load", lambda _text: {"argument_specs": {}})
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    return lambda vips, **more: Nodes(tmp_path).plan(yaml.safe_dump({"cloudvip_vips": vips, **more}))


def routes(*destinations):
    return {"routes": [{"route_table_id": "ocid1.routetable.a", "destination": each} for each in destinations]}


def pod(number, **keys):
    networks = [{"name": f"customer{number}", "destination": f"172.16.{number}.0/24"}]
    return {"name": f"pod{number}", "address": f"10.{number}.0.50/24", "networks": networks, "snat": True, **keys}


TRANSIT = {"name": "transit", "address": "10.0.0.50/24"}
ROUTED = TRANSIT | routes("172.16.0.0/22")
SECOND = {"name": "transit2", "address": "10.0.0.51/24", "group": "b"}
APART = pod(2, group="b")
FILTERED = APART | {"snat": False, "networks": [{**APART["networks"][0], "inbound": []}]}


@pytest.mark.parametrize(
    "vips",
    [
        [ROUTED, pod(1), APART],
        [TRANSIT, pod(1), APART],
        [TRANSIT, pod(1), FILTERED],
        [TRANSIT | {"snat": True}, pod(1), APART | {"snat": False}],
        [TRANSIT, APART | {"isolated": True}],
        [TRANSIT | {"group": "a"}, pod(1, isolated=True), pod(2, isolated=True)],
        [ROUTED, pod(1), APART, SECOND],
    ],
)
def test_a_pod_whose_traffic_enters_through_another_group_is_refused_with_the_way_out(plan, vips):
    with pytest.raises(RefusalError, match=r"\(pod2\).group = .* have a VIP in the subnet of transit, and lead the"):
        plan(vips)


def test_a_new_pod_is_refused_before_its_interfaces_are_attached(plan):
    with pytest.raises(RefusalError, match="pass different routers"):
        plan([ROUTED, pod(1)], cloudvip_pods=[pod(3, group="b", subnet_id="ocid1.subnet.a")])


def test_snat_on_a_subnet_that_two_groups_share_is_refused(plan):
    with pytest.raises(RefusalError, match="do without snat on transit"):
        plan([TRANSIT | {"snat": True}, pod(1), APART, SECOND])


@pytest.mark.parametrize(
    "vips",
    [
        [TRANSIT, pod(1), APART, SECOND],
        [ROUTED, pod(1), APART, SECOND | routes("172.16.2.0/24")],
        # A service's VIP, and a NAT gateway, beside the routed group.
        [ROUTED, pod(1), pod(2), SECOND],
        [TRANSIT, pod(1), SECOND | {"snat": True} | routes("0.0.0.0/0")],
        # Routers whose packets leave by the interface on which they have arrived.
        [TRANSIT, pod(1), APART | routes("172.16.2.0/24")],
        [TRANSIT, APART],
    ],
)
def test_groups_that_work_on_different_nodes_are_accepted(plan, vips):
    assert not {"split_paths", "asymmetric_paths"} & plan(vips).keys()


def test_a_split_without_snat_and_filters_is_refused_only_with_firewalld(plan):
    model = plan([ROUTED, pod(1), APART | {"snat": False}])

    def planned(state):
        inputs = {"firewall_provider": "none", "firewall_pcs": False}
        states = {"stdout": f"active\ninactive\n{state}\n" + "inactive\n" * len(EXEMPTIONS) + "\n"}
        task = SimpleNamespace(
            node="n1", variable=inputs.get, variables={"ansible_facts": {}}, command=lambda _: states
        )
        return FirewallPlanner(task, model).final_plan()

    assert planned("inactive")["router"]
    with pytest.raises(RefusalError, match=r"(?s)firewalld drops the answers.*have a VIP in the subnet of transit"):
        planned("active")


def test_the_refusal_of_connection_sync_does_not_lead_into_a_split(plan):
    with pytest.raises(RefusalError, match="each of their groups needs a transit VIP"):
        plan([ROUTED, pod(1), APART], cloudvip_sync_connections=True)
