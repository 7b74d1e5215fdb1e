# SPDX-License-Identifier: GPL-3.0-or-later
"""The consent to firewall rules that could not be tried: one code for a cluster, and for one plan only."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.action import Action
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.ban_daemons import EXEMPTIONS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.firewall import refuse_conflicting_rules

from tests.unit.plugins.properties.inventories import NODES, Nodes, Task, consent_in, inventory

TRANSIT = {"name": "transit", "address": "10.0.0.50/24"}
POD = {"name": "pod1", "address": "10.7.0.50/24", "subnet_id": "ocid1.subnet.oc1..new"}


class TaskWithoutCopy(Task):
    """The preflight on a node whose firewall needs a rule for each port and for forwarding, and cannot be tried."""

    succeeded = staticmethod(Action.succeeded)

    def load_role(self, _role):
        self.variables |= {"firewall_provider": "auto", "firewall_pcs": False}

    def in_play(self, nodes):
        return nodes

    def command(self, _argv):
        return {"stdout": "inactive\n" * (3 + len(EXEMPTIONS)) + "\n"}

    def module(self, _name, options, check_mode):
        assert check_mode
        if options["forward"] and options["yields_forwarding"]:
            return {"failed": True, "msg": "cloudvip_forwarding is auto", "untried_rules": []}
        if (options["ports"] or options["forward"]) and not options["add_untried"]:
            return {"failed": True, "msg": "the rules", "untried_rules": ["a rule"]}
        return {"provider": "nftables", "has_ufw": False, "notices": [], "changed": True}


def refusal(nodes, text, node=NODES[0], **extra):
    task = TaskWithoutCopy(text, nodes.facts, extra)
    task.node = node
    task.variables["ansible_facts"] = {"cloudvip_vnic": nodes.facts[node]}
    model = nodes.plan(text)
    try:
        refuse_conflicting_rules(task, model)
    except RefusalError as error:
        return str(error)
    return ""


def shop(*ports, **settings):
    return inventory({**TRANSIT, "ports": [{"port": port, "from": "0.0.0.0/0"} for port in ports]}, **settings)


@pytest.fixture
def nodes(tmp_path):
    return Nodes(tmp_path)


def test_the_printed_code_holds_for_all_nodes_but_for_no_other_ports_and_only_on_the_command_line(nodes):
    consent = consent_in(refusal(nodes, shop(443)))

    assert [refusal(nodes, shop(443), node, **consent) for node in NODES] == ["", ""]
    assert refusal(nodes, shop(443, 22), **consent)
    assert refusal(nodes, shop(443, confirm=consent["cloudvip_confirm"]))


def test_a_code_is_used_up_by_the_next_change(nodes):
    consent = consent_in(refusal(nodes, shop(443)))

    nodes.apply(shop(80))

    assert refusal(nodes, shop(443), **consent)


def test_a_new_pod_is_refused_before_it_is_attached_and_its_code_holds_afterwards(nodes):
    routed = inventory(TRANSIT, cloud="oci", pods=[POD], forwarding="routed")

    of_auto = refusal(nodes, inventory(TRANSIT, cloud="oci", pods=[POD]))
    consent = consent_in(refusal(nodes, routed))

    assert (of_auto, refusal(nodes, routed, **consent)) == ("cloudvip_forwarding is auto", "")
    for number, fact in enumerate(nodes.facts.values(), 1):
        fact["vnics"][2] |= {"private_ip": f"10.7.0.1{number}", "subnet_cidr": "10.7.0.0/24"}
    assert "unattached" not in nodes.plan(routed)
    assert consent_in(refusal(nodes, routed)) == consent
