# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface by which the nodes talk: Vagrant's NAT interface, a heartbeat link, and a running cluster."""

from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.network import reboot_warnings
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import agent_fingerprint
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived.instances import keepalived_instances
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory import conflicts, review
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles import firewall_opening
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import site_changes
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.new_address import refuse_other_routes, units_to_stop

from tests.unit.plugins.models import installed, vip_model, vip_problems

WEB = {"name": "web", "address": "192.168.56.50/24"}
NAT, MANAGEMENT, LAN, HEARTBEAT = "10.0.2.15", "10.0.2.{}", "192.168.56.{}", "172.16.0.{}"


def machine(number, first=NAT, third=HEARTBEAT, gateway="10.0.2.254", names=("eth0", "eth1", "eth2")):
    vnics = []
    for index, (name, pattern) in enumerate(zip(names, (first, LAN, third), strict=True)):
        address = pattern.format(number)
        # All machines of a Vagrant box have one MAC address on their NAT interface.
        mac = f"08:00:27:00:0{index}:0{0 if pattern == NAT else number}"
        own = {"interface": name, "private_ip": address, "subnet_cidr": address.rpartition(".")[0] + ".0/24"}
        own |= {"vnic_id": mac, "mac": mac, "virtual_router_ip": None if index else gateway}
        vnics.append({**own, "addressed": True, "owned": False, "table": None})
    return {"instance_id": vnics[0]["mac"], "tenancy_id": "", "region": "", "vnics": vnics}


def pair(**shape):
    return {f"n{number}": machine(number, **shape) for number in (1, 2)}


def inputs(facts, **settings):
    return {"cluster": "lan", "nodes": list(facts), "cloud": "none", "vnics": facts, **settings}


def model(facts, **settings):
    return vip_model([WEB], **inputs(facts, **settings))


def running(facts, **settings):
    """Return the facts after a run with these settings."""
    return {node: {**fact, **installed(model(facts, **settings), node)} for node, fact in facts.items()}


def addresses(pattern, count=2):
    return {f"n{number}": pattern.format(number) for number in range(1, count + 1)}


@pytest.mark.parametrize("engine", ["pacemaker", "keepalived"])
@pytest.mark.parametrize(
    ("facts", "settings", "expected"),
    [
        pytest.param(pair(first=MANAGEMENT), {}, MANAGEMENT, id="the default route"),
        pytest.param(pair(), {}, LAN, id="equal addresses there"),
        pytest.param(pair(first=MANAGEMENT, gateway=None), {}, LAN, id="no default route"),
        pytest.param({"n1": machine(1, MANAGEMENT), "n2": machine(2), "n3": machine(3)}, {}, LAN, id="two are equal"),
        pytest.param(pair(), {"interface": "eth2"}, HEARTBEAT, id="a heartbeat link"),
        pytest.param(
            {"n1": machine(1), "n2": machine(2, names=("ens3", "ens4", "ens5"))},
            {"differing": {"interface": {"n1": "eth2", "n2": "ens5"}}},
            HEARTBEAT,
            id="a name for each node",
        ),
        pytest.param(pair(), {"differing": {"interface": {"n1": "", "n2": "eth2"}}}, HEARTBEAT, id="one node names it"),
    ],
)
def test_the_nodes_talk_and_open_their_firewalls_at_these_addresses(facts, settings, expected, engine):
    found = model(facts, engine=engine, **settings)

    assert found["addresses"] == addresses(expected, len(facts))
    assert firewall_opening.plan(found, "n1", {}, False)["peers"] == list(found["addresses"].values())[1:]


@pytest.mark.parametrize(("interface", "is_dedicated"), [("eth0", False), ("eth1", False), ("eth2", True)])
def test_keepalived_and_the_agent_know_a_heartbeat_link_from_a_link_that_the_node_needs(interface, is_dedicated):
    facts = pair(first=MANAGEMENT)
    found = model(facts, interface=interface, engine="keepalived")

    (instance,) = keepalived_instances(found, "n1", 1, 3)

    assert (instance["interface"], instance["is_heartbeat_link"]) == (interface, is_dedicated)
    assert agent_config(found, "n1", facts["n1"]["vnics"]).get("heartbeat_link", False) == is_dedicated


def test_a_running_cluster_keeps_its_addresses_without_the_variable_and_a_new_node_joins_it_there():
    facts = running(pair(first=MANAGEMENT), interface="eth2") | {"n3": machine(3, MANAGEMENT)}
    assert model(facts)["addresses"] == addresses(HEARTBEAT, 3)

    facts["n2"]["vnics"][2]["private_ip"] = "172.16.0.22"
    assert model(facts)["addresses"]["n2"] == "172.16.0.22"


def test_a_running_cluster_keeps_its_addresses_when_the_default_route_goes_or_moves():
    facts = running(pair(first=MANAGEMENT))
    for fact in facts.values():
        fact["vnics"][0]["virtual_router_ip"] = None
        fact["vnics"].reverse()

    assert model(facts)["addresses"] == addresses(MANAGEMENT)


def test_nodes_that_have_stored_equal_addresses_get_those_of_the_vips_interface():
    facts = {node: {**fact, "site": {"addresses": addresses(NAT)}} for node, fact in pair().items()}

    assert model(facts)["addresses"] == addresses(LAN)


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({"interface": "eht2"}, "an Ethernet interface of n1 with an IPv4 address, in a /30 or larger: eth1 or eth2"),
        ({"interface": "eth0"}, "but eth0 has the address 10.0.2.15 on n1 and n2"),
        ({"interface": ["eth1", "eth2"]}, "expected a text"),
        ({"differing": {"interface": {"n1": "eth2", "n2": "eth9"}}}, "cloudvip_interface of n2 = 'eth9'"),
        *(
            ({"interface": "eth2", "cloud": cloud}, "the nodes talk by their primary interface")
            for cloud in ("oci", "aws", "openstack")
        ),
    ],
)
def test_a_wrong_interface_is_refused_with_the_cause(settings, expected):
    assert expected in vip_problems([WEB], **inputs(pair(), **settings))[0]


def test_in_a_cloud_the_primary_interface_may_be_named():
    assert model(pair(first=MANAGEMENT), cloud="oci", interface="eth0")["addresses"] == addresses(MANAGEMENT)


def test_the_variable_is_asked_for_if_no_default_fits():
    problems = vip_problems([{"name": "web", "address": "10.0.2.50/24"}], **inputs(pair()))

    assert [each.startswith("cloudvip_interface is not set") and NAT in each for each in problems] == [True]


@pytest.mark.parametrize("key", [{"mtu": 1400}, {"isolated": True}])
def test_a_vip_may_not_change_the_interface_by_which_the_nodes_talk(key):
    (problem,) = vip_problems([WEB | key], **inputs(pair(), interface="eth1"))

    assert "eth1 is the interface by which the nodes talk" in problem
    assert vip_problems([WEB | key], **inputs(pair(), interface="eth2")) == []


def test_machines_of_one_vagrant_box_are_told_apart_from_one_machine_that_is_listed_twice():
    def refusals(facts):
        return conflicts.conflicts_with(conflicts.ClusterResources("lan", list, facts), [])

    assert refusals(pair()) == []
    assert "the same instance as n1" in refusals({"n1": machine(1), "n2": machine(1)})[0]


def test_router_ids_are_compared_in_the_subnet_in_which_the_nodes_talk():
    found = review.virtual_routers([WEB], "lan", pair(), cloud="none", interface="eth2")

    assert {each["subnet_cidr"] for each in found["vnics"]} == {"172.16.0.0/24"}


def test_a_run_warns_of_a_heartbeat_link_that_a_reboot_would_not_restore():
    facts = pair()
    facts["n1"]["vnics"][2]["transient"] = True

    assert list(reboot_warnings(model(facts), "n1", facts["n1"])) == []
    (warning,) = reboot_warnings(model(facts, interface="eth2"), "n1", facts["n1"])
    assert "eth2 of n1 would lack the address 172.16.0.1" in warning


def on_n1(facts, **answer):
    variables = {"ansible_facts": {"cloudvip_vnic": facts["n1"]}}
    return SimpleNamespace(node="n1", variables=variables, command=lambda _argv: answer, in_play=list)


@pytest.mark.parametrize(("route", "cause"), [("via 10.0.2.254 dev eth0", "its route there on eth0"), ("", "no route")])
def test_an_interface_that_does_not_lead_to_a_peer_is_refused(route, cause):
    facts = {"n1": machine(1), "n2": machine(2, third="172.16.9.{}")}
    found = model(facts, interface="eth2")

    with pytest.raises(RefusalError, match=rf"leads to n2 at 172\.16\.9\.2 \(eth2\), but n1 has {cause}"):
        refuse_other_routes(on_n1(facts, stdout=route), found)
    refuse_other_routes(on_n1(facts, stdout="172.16.9.2 from 172.16.0.1 via 172.16.0.254 dev eth2 uid 0"), found)


@pytest.mark.parametrize(("engine", "step"), [("pacemaker", "stop corosync"), ("keepalived", "stop keepalived")])
def test_another_interface_is_refused_with_the_steps_until_the_engine_has_stopped(engine, step):
    facts = running(pair(), engine=engine)
    wanted = model(facts, engine=engine, interface="eth2")

    with pytest.raises(RefusalError, match=rf"(?s)= 'eth2': expected eth1, .*{step}\n\d\. Run site\.yml"):
        units_to_stop(on_n1(facts, rc=0), wanted)

    assert units_to_stop(on_n1(facts, rc=3), wanted)
    assert "node n1: address 192.168.56.1 → 172.16.0.1" in site_changes(wanted, facts, agent_fingerprint())
