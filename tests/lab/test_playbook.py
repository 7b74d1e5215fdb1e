# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook on a cluster that runs: repairs, refusals, and changes of its VIPs and nodes."""

import re

import oci
import pytest
import yaml

from lab.cloud.names import COMPARTMENT_ID
from lab.probe import Probe, plan_targets
from tests.lab.conftest import ROOT
from tests.lab.inventories import extra
from tests.lab.scene import Scene

pytestmark = pytest.mark.thorough
INVENTORY = "inventory/lab"
NODES = ("vr1", "vr2", "vr3")
VIPS = yaml.safe_load((ROOT / INVENTORY / "group_vars/vrouters.yml").read_text())["cloudvip_vips"]
NEW = {"name": "pod1b", "address": "10.0.0.12", "prefix": 28}
PERMISSIONS = ["PRIVATE_IP_READ", "PRIVATE_IP_UPDATE", "VNIC_READ", "VNIC_ASSIGN", "VNIC_UNASSIGN"]
one_change = pytest.mark.rotate(pool="changes")


def vips(*more):
    """The options that give the playbook the inventory's VIPs and `more`."""
    return extra(cloudvip_vips=[*VIPS, *more])


def ids(lab):
    return {f.address: f.id for f in lab.control.status().floating}


def interfaces_with(lab, address):
    """The nodes that have the address on an interface."""
    return [node for node in NODES if address in lab.addresses(node)]


def probed(lab, address, *arguments, playbook="site.yml"):
    """Run a playbook under a 10 ms probe of all but the VIP that comes or goes. Returns target -> lost packets."""
    targets = [t for t in plan_targets(lab.control.status()) if t.address != address]
    with Probe(targets) as probe:
        lab.converge(INVENTORY, *arguments, playbook=playbook)
    measured = {t.name: probe.measure(t) for t in targets}
    assert all(m.sent > 500 for m in measured.values())
    return {name: m.lost for name, m in measured.items() if m.lost}


@pytest.fixture
def scene(lab):
    """The cluster under a probe, for a test that changes it: the next test gets a restored one."""
    lab.cluster("vrouters", INVENTORY)
    lab.standing = ""
    with Scene(lab) as scene:
        yield scene


def test_a_run_repairs_manual_changes_on_the_nodes_and_check_mode_then_predicts_nothing(cluster):
    one, other = sorted(set(NODES) - set(cluster.holders().values()))
    units = "pacemaker firewalld cloudvip-token.timer cloudvip-interfaces.timer cloudvip-history.path"
    files = (
        "/etc/sysctl.d/zz-cloudvip.conf /etc/apt/apt.conf.d/52cloudvip-updates "
        "/etc/firewalld/policies/cloudvip-peers.xml /etc/systemd/system/corosync.service.d/cloudvip.conf"
    )
    look = (
        f"systemctl show -p Id,ActiveState,UnitFileState {units}; cat {files}; "
        "sysctl net.ipv4.ip_forward; apt-mark showmanual"
    )
    before = {node: cluster.sh(node, look) for node in (one, other)}
    cluster.sh(one, f"systemctl disable {units} && echo | tee --append {files}")
    cluster.sh(other, "systemctl stop 'cloudvip-*.timer' && sysctl net.ipv4.ip_forward=0 && apt-mark auto pcs procps")

    cluster.converge(INVENTORY)

    assert {node: cluster.sh(node, look) for node in before} == before
    preview = cluster.converge(INVENTORY, "--check", "--diff")
    assert preview.changed == dict.fromkeys(NODES, 0), preview.output


@pytest.mark.rotate("address")
@pytest.mark.parametrize("address", ["192.0.2.9", "10.0.0.10"], ids=["in no subnet", "a client's"])
def test_an_address_that_cannot_be_a_vip_is_refused_before_anything_is_touched(cluster, address):
    before = cluster.control.raw_status()["private_ips"]

    play = cluster.play(INVENTORY, *vips({**NEW, "address": address}))

    assert play.returncode != 0
    assert "cloudvip_vips" in play.output
    assert address in play.output
    assert set(play.changed.values()) == {0}
    assert cluster.control.raw_status()["private_ips"] == before


@pytest.mark.rotate("permission")
@pytest.mark.parametrize("permission", PERMISSIONS)
def test_the_policy_has_five_permissions_and_doctor_names_one_that_is_taken_away(cluster, permission):
    identity, details = cluster.identity(), oci.identity.models.UpdatePolicyDetails
    (policy,) = identity.list_policies(COMPARTMENT_ID).data
    assert sorted(re.findall(r"request.permission='(\w+)'", " ".join(policy.statements))) == sorted(PERMISSIONS)
    fewer = [re.sub(rf"(, )?request.permission='{permission}'(?(1)|(, )?)", "", s) for s in policy.statements]

    identity.update_policy(policy.id, details(statements=fewer))
    try:
        play = cluster.play(INVENTORY, playbook="playbooks/doctor.yml")
    finally:
        identity.update_policy(policy.id, details(statements=policy.statements))

    assert play.returncode != 0
    assert f"dynamic group {permission}; nothing else is lacking" in play.output


@one_change
def test_a_vip_comes_and_goes_and_the_others_lose_no_packet(lab, scene):
    holder, absent = scene.holder, vips({**NEW, "state": "absent"})

    lab.converge(INVENTORY, *vips(NEW))
    assert lab.holders()[NEW["address"]] == holder
    assert interfaces_with(lab, NEW["address"]) == [holder]

    lab.converge(INVENTORY, *absent, playbook="playbooks/vips.yml")
    assert ids(lab) == scene.vips
    assert interfaces_with(lab, NEW["address"]) == []

    # vips.yml must leave the same state as site.yml would.
    again = lab.converge(INVENTORY, *absent)
    assert set(again.changed.values()) == {0}, again.output
    assert scene.lost() == {}


@one_change
def test_a_vip_that_cannot_be_claimed_stays_pending_and_harms_no_other(lab, scene):
    holder, address = scene.holder, NEW["address"]
    known = "|".join(map(re.escape, scene.vips.values()))
    # The trial would take a 404 for a missing permission, and end the run before the first claim.
    scene.fault("status", service="api", method="PUT", path=f"/privateIps/(?!{known})", status=400, node=holder)

    play = lab.play(INVENTORY, *extra(vip_agent_verify_timeout=6), *vips(NEW))

    assert address in play.output.rpartition("fatal")[2]
    status = scene.status(holder)
    assert "400 InvalidParameter" in status[address]["pending"]
    assert {(status[vip]["pending"], status[vip]["cloud"]) for vip in scene.vips} == {(None, "here")}
    assert address not in scene.configured(holder)
    scene.control.clear_faults()
    assert scene.audit(holder).code == 0
    assert address in scene.configured(holder)
    assert scene.moves() == [f"cv-{holder}-ens5"]
    assert scene.lost() == {}
    # The scene probes only the VIPs that it began with, and would not find the cluster well with another one.
    lab.converge(INVENTORY, *vips({**NEW, "state": "absent"}), playbook="playbooks/vips.yml")


@one_change
def test_a_vip_changes_groups_and_none_loses_a_packet(lab, scene):
    grouped = [{**vip, "group": "edge"} if vip["name"] == "pod1" else vip for vip in VIPS]

    lab.converge(INVENTORY, *extra(cloudvip_vips=grouped))
    assert "cloudvip-edge" in lab.sh("vr1", "crm_resource --list-raw")
    lab.converge(INVENTORY)

    assert (scene.lost(), scene.moves()) == ({}, [])


@one_change
def test_a_node_that_is_rebuilt_under_its_name_joins_and_moves_nothing(lab, scene):
    lab.sh(
        scene.others[0],
        "systemctl stop pacemaker corosync cloudvip-token.timer && rm -rf /var/lib/pacemaker/cib/* "
        "/var/lib/corosync/* /etc/corosync/authkey /etc/corosync/corosync.conf /etc/cloudvip /run/cloudvip "
        "/usr/lib/cloudvip /usr/lib/ocf/resource.d/cloudvip /usr/sbin/cloudvip",
    )

    lab.converge(INVENTORY)

    scene.well()
    assert (scene.lost(), scene.moves()) == ({}, [])
