# SPDX-License-Identifier: GPL-3.0-or-later
"""The first run: in check mode, and on nodes whose addresses another program has served so far."""

from __future__ import annotations

from unittest.mock import ANY

import oci
import pytest

from lab.cloud.names import COMPARTMENT_ID, COMPARTMENT_NAME, TENANCY_ID
from lab.probe import Probe, plan_targets
from tests.lab.conftest import ENGINES, Lab
from tests.lab.inventories import extra
from tests.lab.test_playbook import INVENTORY, NEW, NODES, VIPS, ids, interfaces_with, vips
from tests.lab.turns import turn
from tests.lab.web import WANTED, install_service, pid

pytestmark = pytest.mark.thorough
OWNER = "vr2"
EVERYBODY = f"ANY {{instance.compartment.id = '{COMPARTMENT_ID}'}}"
WIDE = f"allow dynamic-group OCIVIP to manage virtual-network-family in compartment {COMPARTMENT_NAME}"
INTERFACES = {"transit": "ens3", "pod1": "ens5", "pod2": "ens6"}


@pytest.fixture
def served(bare: Lab) -> Lab:
    """As the tutorials leave it: ephemeral addresses on one node, a policy and a group that are far too wide."""
    vnics = {v.interface: v.vnic_id for v in bare.control.status().node(OWNER).vnics}
    network, identity, models = bare.network(), bare.identity(), oci.identity.models
    for vip in VIPS:
        interface = INTERFACES[str(vip["name"])]
        details = oci.core.models.CreatePrivateIpDetails(vnic_id=vnics[interface], ip_address=vip["address"])
        network.create_private_ip(details)
        bare.sh(OWNER, f"ip address add {vip['address']}/{vip['prefix']} dev {interface}")
    bare.sh(OWNER, "sysctl --write net.ipv4.ip_forward=1")
    for vnic_id in vnics.values():
        network.update_vnic(vnic_id, oci.core.models.UpdateVnicDetails(skip_source_dest_check=True))
    identity.create_dynamic_group(
        models.CreateDynamicGroupDetails(
            compartment_id=TENANCY_ID,
            name="OCIVIP",
            description="All",
            matching_rule=EVERYBODY,
        )
    )
    identity.create_policy(
        models.CreatePolicyDetails(
            compartment_id=COMPARTMENT_ID, name="OCIVIP_policy", description="All", statements=[WIDE]
        )
    )
    return bare


@pytest.mark.rotate("engine")
@pytest.mark.parametrize("engine", ENGINES)
def test_check_mode_changes_nothing_and_shows_the_configuration_but_not_the_program(lab: Lab, engine: str) -> None:
    lab.up("pair")
    lab.reset()

    play = lab.converge("inventory/lab-pair", *ENGINES[engine], "--check", "--diff")

    assert all(play.changed.values())
    assert ids(lab) == {}
    assert lab.sh("n1", "command -v corosync; command -v keepalived", check=False) == ""
    assert sum(line.startswith(("+", "-")) for line in play.output.splitlines()) < 600
    assert '+          "address": "10.10.1.50",' in play.output
    assert "+import " not in play.output


@pytest.mark.parametrize("engine", ENGINES)
def test_check_mode_predicts_a_first_run_on_nodes_that_have_the_engine_installed(lab, engine):
    lab.down()
    lab.run("up", "--topology", "pair", "--preinstalled")

    play = lab.converge("inventory/lab-pair", *ENGINES[engine], "--check", "--diff")

    assert all(play.changed.values())
    assert ids(lab) == {}


@turn("adoption")
def test_a_cluster_of_the_tutorials_make_is_adopted_without_the_loss_of_a_packet(served: Lab) -> None:
    before = ids(served)
    targets = plan_targets(served.control.status())
    for node in NODES:
        install_service(served, node)
        # A new machine has no package lists, unlike the lab's image.
        served.sh(node, "find /var/lib/apt/lists -type f -delete")
    process, services = pid(served, OWNER), extra(cloudvip_services=WANTED["cloudvip_services"])
    with Probe(targets) as probe:
        play = served.converge(
            INVENTORY, *services, *vips(NEW), "-e", "oci_dynamic_group=OCIVIP", "-e", "oci_policy=OCIVIP_policy"
        )
    measured = {t.name: probe.measure(t) for t in targets}
    assert all(m.sent > 500 for m in measured.values())
    assert {name: m.lost for name, m in measured.items() if m.lost} == {}
    assert ids(served) == {**before, NEW["address"]: ANY}
    assert f"interfaces ens5, ens6 of {OWNER} now configured by cloudvip" in play.output
    assert {node: pid(served, node) for node in NODES} == {**dict.fromkeys(NODES, 0), OWNER: process}
    assert set(served.holders().values()) == {OWNER}
    assert all(interfaces_with(served, str(vip["address"])) == [OWNER] for vip in (*VIPS, NEW))
    assert {p["lifetime"] for p in served.control.raw_status()["private_ips"]} == {"RESERVED"}
    # Other servers may need them: they are used, and stay as they are.
    (policy,) = served.identity().list_policies(COMPARTMENT_ID).data
    assert (policy.name, policy.statements) == ("OCIVIP_policy", [WIDE])
    (listed,) = served.identity().list_dynamic_groups(TENANCY_ID).data
    # The list omits the matching rule, as Oracle's does.
    group = served.identity().get_dynamic_group(listed.id).data
    assert (group.name, group.matching_rule) == ("OCIVIP", EVERYBODY)
