# SPDX-License-Identifier: GPL-3.0-or-later
"""With the real firewalld: what the owner does to the zones after a run, and which policies a run needs."""

from __future__ import annotations

import re

import pytest

from tests.integration.roles.firewall.daemons import real_host
from tests.integration.roles.firewall.hosts import FAR, NODE, PEER, STRANGER
from tests.integration.roles.firewall.probes import Probe, passing
from tests.integration.roles.firewall.test_ban_examples import BANNED, HEARTBEAT, ROUTER, SERVER, clients
from tests.integration.roles.firewall.test_placement import AUTO, BOTH, INWARDS, OUTWARDS

pytestmark = [pytest.mark.root]
SLOW = pytest.mark.slow
POLICY = '<policy target="{}" priority="-1"><ingress-zone name="{}"/><egress-zone name="{}"/></policy>'


@pytest.fixture
def node(tmp_path):
    with real_host(tmp_path, "firewalld").make() as host:
        yield host


def configure(host, **files):
    """Write zones and policies, each named as DIRECTORY_NAME, and reload."""
    for name, text in files.items():
        (host.etc / "firewalld" / f"{name.replace('_', '/')}.xml").write_text(text)
    host.run("firewall-cmd", "--reload")


def delete_zones(host, *names):
    for name in names:
        host.run("firewall-cmd", "--permanent", f"--delete-zone={name}")
    host.boot()


def test_the_owners_zone_for_bans_works_and_can_be_deleted(node):
    configure(node, zones_banned='<zone target="DROP"><source address="203.0.113.7"/></zone>')
    node.open(SERVER)
    node.boot()
    node.run("firewall-cmd", "--zone=banned", f"--add-source={BANNED}")
    assert clients(node) == {PEER}

    delete_zones(node, "banned")

    assert passing(node, [HEARTBEAT]) == {HEARTBEAT}
    assert clients(node) == BOTH


@SLOW
def test_the_zones_of_a_routers_interfaces_can_be_deleted_and_only_those_interfaces_are_routed(node):
    configure(node, zones_lan='<zone><interface name="near"/></zone>', zones_wan='<zone><interface name="far"/></zone>')
    node.open(ROUTER)
    assert (clients(node, FAR), node.open(ROUTER)["changed"]) == (BOTH, False)
    for interfaces, routed in ((["near", "other"], set()), (["far", "near"], BOTH)):
        assert "msg" not in node.open({**ROUTER, "interfaces": interfaces})
        assert clients(node, FAR) == routed

    delete_zones(node, "lan", "wan")

    assert passing(node, [HEARTBEAT]) == {HEARTBEAT}


@SLOW
def test_an_upgrade_takes_the_names_of_the_owners_zones_out_of_the_files_without_a_reload(node, last_release):
    configure(node, zones_lan='<zone><interface name="near"/></zone>', zones_wan='<zone><interface name="far"/></zone>')
    node.open(ROUTER, last_release)

    assert ["--reload"] not in node.open(ROUTER)["commands"]

    assert (clients(node), clients(node, FAR)) == (BOTH, BOTH)
    delete_zones(node, "lan", "wan")
    assert passing(node, [HEARTBEAT]) == {HEARTBEAT}


@pytest.mark.parametrize("is_rebooted", [pytest.param(False, marks=SLOW), True])
def test_the_ports_stay_open_when_their_interface_moves_into_the_zone_drop(node, is_rebooted):
    node.open(SERVER)
    if is_rebooted:
        node.boot()

    node.run("firewall-cmd", "--zone=drop", "--change-interface=near")

    # firewalld 0.9 applies the zone's target before the policies, so it needs a run.
    if is_rebooted and node.run("firewall-cmd", "--version").startswith("0."):
        node.open(SERVER)
    assert (clients(node), passing(node, [HEARTBEAT])) == (BOTH, {HEARTBEAT})


@SLOW
def test_a_firewalld_that_has_failed_is_refused(node):
    (node.etc / "firewalld/policies/own.xml").write_text(
        POLICY.format("CONTINUE", "ANY", "HOST").replace("</p", '<rule><source ipset="gone"/><drop/></rule></p')
    )
    with pytest.raises(AssertionError):
        node.boot()

    assert "state FAILED" in node.open(SERVER)["msg"]


@SLOW
@pytest.mark.parametrize("is_permanent", [True, False])
def test_a_port_that_the_owner_admits_for_good_gets_no_rule_so_that_its_limit_holds(node, is_permanent):
    rule = '--add-rich-rule=rule port port="443" protocol="tcp" accept limit value="1/h"'
    node.run("firewall-cmd", rule)
    if is_permanent:
        node.run("firewall-cmd", "--permanent", rule)

    node.open(SERVER)
    node.boot()

    # nftables admits a burst of five.
    assert [clients(node) for _ in range(4)][-1] == (set() if is_permanent else BOTH)


@SLOW
def test_a_gateway_that_forwards_only_outwards_stays_one(node):
    for zone, interface in (("internal", "near"), ("external", "far")):
        node.run("firewall-cmd", "--permanent", f"--zone={zone}", f"--add-interface={interface}")
    configure(node, policies_out=POLICY.format("ACCEPT", "internal", "external"))

    node.open(AUTO)
    node.boot()
    assert passing(node, [OUTWARDS, INWARDS]) == {OUTWARDS}

    node.open({**AUTO, "yields_forwarding": False})
    assert "write `cloudvip_forwarding: own`" in node.open(AUTO)["msg"]
    assert passing(node, [OUTWARDS, INWARDS]) == {OUTWARDS, INWARDS}


@SLOW
def test_the_heartbeat_leaves_a_node_that_filters_outgoing_packets(node):
    configure(node, policies_own=POLICY.format("DROP", "HOST", "ANY"))
    outgoing = [Probe(NODE, who, "udp", 5406, 4) for who in (PEER, STRANGER)]

    node.open(SERVER)

    assert (passing(node, outgoing), node.open(SERVER)["changed"]) == ({outgoing[0]}, False)


@SLOW
def test_forwarding_that_would_lift_a_ban_of_the_owners_zone_is_refused_with_commands_that_help(node):
    configure(node, zones_banned=f'<zone target="DROP"><source address="{BANNED}"/></zone>')
    everything = {**ROUTER, "interfaces": []}

    refusal = node.open(everything).get("msg", "")
    for commands in re.findall("firewall-cmd --permanent.*", refusal):
        node.run("sh", "-ec", f"{commands}; firewall-cmd --reload")

    assert "msg" not in node.open(everything)
    node.boot()
    assert clients(node, FAR) == {PEER}
