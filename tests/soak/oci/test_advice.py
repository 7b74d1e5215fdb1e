# SPDX-License-Identifier: GPL-3.0-or-later
"""Oracle's design for routers, with default security lists and connection sync: the vendor calls its customers."""

import oci
import pytest

from lab.connections import held
from lab.control import Flow, LabError
from lab.topology import ocid
from tests.lab.oci.story import CUSTOMER1, ORACLE, POD1, VENDOR, VENDOR_NETWORK
from tests.lab.support.advice import follow
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on

PORT = 5666
CALL, CALL_BACK = Flow("vendor", "customer1", CUSTOMER1), Flow("customer1", "vendor", VENDOR)


def admit_only_the_calls(network):
    """Leave the default rules in the routers' subnets, and add a stateful one for the vendor."""
    models = oci.core.models
    ports = models.TcpOptions(destination_port_range=models.PortRange(min=PORT, max=PORT))
    for subnet in ("transit", "pod1", "pod2"):
        (list_id,) = network.get_subnet(ocid("subnet", subnet)).data.security_list_ids
        found = network.get_security_list(list_id).data
        ingress, egress = (
            [rule for rule in rules if not rule.is_stateless]
            for rules in (found.ingress_security_rules, found.egress_security_rules)
        )
        if subnet == "transit":
            ingress.append(models.IngressSecurityRule(source=VENDOR_NETWORK, protocol="6", tcp_options=ports))
        details = models.UpdateSecurityListDetails(ingress_security_rules=ingress, egress_security_rules=egress)
        network.update_security_list(list_id, details)


def connects(flow, port):
    try:
        with held(flow, 1, port):
            return True
    except LabError:
        return False


@on(ORACLE)
@pytest.mark.parametrize("is_followed", [True, False], ids=["with the advice", "without it"])
def test_the_advised_rules_save_the_vendors_calls_in_a_power_cut_and_admit_nothing_else(cluster, lab, is_followed):
    cluster.spoil()
    old, new = cluster.holder, cluster.standby
    cluster.settings["cloudvip_sync_connections"] = True
    cluster.run("site.yml")
    admit_only_the_calls(lab.network())
    said = cluster.play("playbooks/status.yml")
    assert (said.returncode, "would not survive a failover" in said.output) == (2, True), said.output

    if is_followed:
        follow(cluster, said.output)
        assert "All is well" in cluster.run("playbooks/status.yml").output
        assert [port for port in (80, PORT, 40000) if connects(CALL_BACK, port)] == []
        assert not connects(CALL, 80)

    with held(CALL, 20, PORT) as connections:
        cluster.wait_for_connections(20)
        cluster.control.nemesis("kill", old)
        wait_until("a takeover", lambda: lab.holders()[POD1] == new)
        survived = connections.survival().survived

    assert survived == (20 if is_followed else 0)
