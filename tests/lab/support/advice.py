# SPDX-License-Identifier: GPL-3.0-or-later
"""A user of Oracle Cloud who adds the security rules that a playbook has printed."""

import re

from lab.cloud.names import COMPARTMENT_ID
from lab.topology import ocid
from tests.unit.plugins.plugin_utils._security.cloud import parsed

_STEP = r"a security group that has only ([\w, ]+): (.*)"


def _payload(text):
    rule = parsed(text)
    end = "source" if rule.direction == "ingress" else "destination"
    found = {"direction": rule.direction.upper(), "protocol": rule.protocol, "isStateless": rule.is_stateless}
    found |= {end: rule.peer, f"{end}Type": "CIDR_BLOCK"}
    if rule.protocol == "1":
        return found | {"icmpOptions": {"type": 3, "code": 4}}
    spans = {"destinationPortRange": rule.ports, "sourcePortRange": rule.source_ports}
    options = {key: {"min": span[0], "max": span[1]} for key, span in spans.items() if span}
    return found | {{"6": "tcpOptions", "17": "udpOptions"}[rule.protocol]: options}


def follow(cluster, output):
    """Create each advised security group of the nodes' VNICs, with its rules."""
    network, status = cluster.lab.network(), cluster.control.status()
    steps = dict.fromkeys(re.findall(_STEP, output))
    assert steps, output
    for members, texts in steps:
        details = {"compartmentId": COMPARTMENT_ID, "vcnId": ocid("vcn", status.topology), "displayName": members}
        group = network.create_network_security_group(details).data.id
        rules = [_payload(text) for text in texts.split("; ")]
        network.add_network_security_group_security_rules(group, {"securityRules": rules})
        for node, interface in map(str.split, members.split(", ")):
            (vnic_id,) = (each.vnic_id for each in status.node(node).vnics if each.interface == interface)
            network.update_vnic(vnic_id, {"nsgIds": [*network.get_vnic(vnic_id).data.nsg_ids, group]})
