# SPDX-License-Identifier: GPL-3.0-or-later
"""The main job: two routers like Oracle Linux 9 with bare VNICs, from inventory/prod. The tests run in this order."""

import platform
import re
import subprocess
import sys

import pytest
import yaml

from lab.topology import load, ocid
from tests.lab.conftest import ENVIRONMENT, ROOT, wait_until
from tests.lab.inventories import extra
from tests.lab.moves import without_loss
from tests.lab.routers import leftovers
from tests.lab.sites import ask
from tests.lab.standing import spoiled_on_failure
from tests.lab.testbed import Cluster

VENDOR, VENDOR_NETWORK, CUSTOMER1 = "172.20.136.20", "172.20.136.16/28", "172.16.1.10"
TRANSIT, POD1, POD2, POD3, POD3_CLIENT = "172.20.136.140", "10.0.0.4", "10.0.0.36", "10.0.0.68", "10.0.0.74"
PLACEHOLDERS = {
    "ADDRESS_OF_VR1": "172.20.136.131",
    "ADDRESS_OF_VR2": "172.20.136.132",
    "TRANSIT_ADDRESS": TRANSIT,
    "POD1_ADDRESS": POD1,
    "POD2_ADDRESS": POD2,
    "CUSTOMER1_NETWORK": "172.16.1.0/24",
}
# The route rules that Terraform makes in a real tenancy, by subnet. The PODs' own tables lead back to their VIPs.
ROUTES = {
    "vendor": {"172.16.0.0/22": TRANSIT, "10.0.0.0/25": TRANSIT},
    "customer1": {"0.0.0.0/0": POD1},
    "pod1": {VENDOR_NETWORK: POD1},
    "pod2": {VENDOR_NETWORK: POD2},
}


def write_topology(path):
    topology = yaml.safe_load((ROOT / "lab/topologies/customers.yml").read_text())
    for subnet, rules in ROUTES.items():
        topology["subnets"][subnet]["routes"] = [{"to": to, "via": via} for to, via in rules.items()]
    topology["clients"]["pod3-client"] = {"vnics": {"eth0": {"subnet": "pod3", "address": POD3_CLIENT}}}
    topology["flows"] = [{"from": "vendor", "to": "customer1"}]
    path.write_text(yaml.safe_dump(topology, sort_keys=False))
    return str(path)


def cli_settings(wheels, endpoint):
    """Download Oracle's CLI for the nodes' Python and glibc, because the package of el9-shaped is only a stand-in."""
    fetch = [sys.executable, "molecule/oci_cli/fetch_wheels.py", wheels, "3.11", platform.machine(), "2.36"]
    subprocess.run(fetch, cwd=ROOT, env={**ENVIRONMENT, "PYTHONPATH": str(ROOT)}, check=True)
    return {
        "oci_cli_wheel_dir": str(wheels),
        "oci_cli_endpoint": endpoint,
        "oci_cli_federation_endpoint": f"{endpoint}/v1/x509",
    }


def write_inventory(directory, with_cli):
    """Copy inventory/prod without its third node, fill in its placeholders, and add the lab's keys and endpoint."""
    (directory / "group_vars").mkdir(parents=True)
    for name in ("hosts.yml", "group_vars/vrouters.yml"):
        text = re.sub(r"(?im)^.*vr3.*\n", "", (ROOT / "inventory/prod" / name).read_text())
        (directory / name).write_text(re.sub(r"CHANGE_ME_(\w+)", lambda found: PLACEHOLDERS[found[1]], text))
    prod, access = (yaml.safe_load((ROOT / f"inventory/{n}/group_vars/all.yml").read_text()) for n in ("prod", "lab"))
    prod |= {key: value for key, value in access.items() if key.startswith(("ansible_ssh_", "cloudvip_oci_"))}
    prod |= (
        cli_settings(directory.parent / "wheels", access["cloudvip_oci_endpoint"])
        if with_cli
        else {"cloudvip_oci_cli": False}
    )
    (directory / "group_vars/all.yml").write_text(yaml.safe_dump(prod))
    return directory


@pytest.fixture(scope="module")
def first_run(lab, tmp_path_factory, request):
    directory = tmp_path_factory.mktemp("routers")
    inventory = write_inventory(directory / "prod", not request.config.getoption("--without-oci-cli"))
    routers = Cluster(lab, directory, inventory, "pacemaker")
    lab.down()
    lab.run("up", "--topology", write_topology(directory / "topology.yml"), "--nodes", "2", "--release", "el9-shaped")
    assert [address for node in routers.nodes for address in lab.addresses(node) if address.startswith("10.")] == []
    return routers, routers.run("site.yml")


@pytest.fixture
def routers(first_run, lab, request):
    routers, _play = first_run
    with spoiled_on_failure(lab, routers.nodes, request):
        yield routers


def is_served_by(routers, node):
    """Whether this node answers the vendor at every VIP, and packets pass between the vendor and the PODs."""
    expected = {("vendor", vip): node for vip in routers.lab.holders()}
    expected |= {("vendor", CUSTOMER1): "customer1", ("customer1", VENDOR): "vendor", ("customer1", POD1): node}
    if "cloudvip_pods" in routers.settings:
        expected |= {("vendor", POD3_CLIENT): "pod3-client", ("pod3-client", VENDOR): "vendor"}
    return all(ask(*question) == answer for question, answer in expected.items())


def test_the_first_run_serves_the_vips_and_the_customer(routers, first_run, request):
    _routers, play = first_run

    assert "All is well" in play.output
    assert "WARNING" not in play.output
    assert set(routers.lab.holders()) == {TRANSIT, POD1, POD2}
    assert is_served_by(routers, routers.holder)
    has_cli = routers.command("vr1", "oci --version")[0] == 0
    assert has_cli is not request.config.getoption("--without-oci-cli")


def test_an_idle_run_changes_nothing(routers):
    holder = routers.holder

    play = routers.run("site.yml")

    assert (play.changed, routers.holder) == ({"vr1": 0, "vr2": 0}, holder), play.output
    assert "WARNING" not in play.output


def test_a_pod_is_added_and_the_others_lose_no_packet(routers):
    holder, subnet = routers.holder, load("customers").subnet("pod3").id
    route = {"route_table_id": ocid("routetable", "pod3"), "destination": VENDOR_NETWORK}
    routers.settings["cloudvip_pods"] = [
        {"name": "pod3", "address": f"{POD3}/28", "subnet_id": subnet, "routes": [route]}
    ]

    with without_loss(routers.lab):
        routers.run("site.yml")

    assert routers.lab.holders()[POD3] == holder
    assert is_served_by(routers, holder)


def test_the_standby_reboots_without_loss_and_could_take_over(routers):
    with without_loss(routers.lab):
        routers.reboot(routers.standby)
        routers.wait_until_well()


def test_the_rebooted_standby_serves_everything_after_a_power_cut_of_the_holder(routers):
    standby = routers.standby

    old = routers.cut_the_power()

    try:
        wait_until(f"{standby} to serve everything", lambda: is_served_by(routers, standby))
    finally:
        routers.lab.control.nemesis("start", old)
    routers.wait_until_well()
    assert routers.holder == standby


def test_teardown_leaves_nothing_on_the_nodes_or_in_the_cloud(routers):
    lab = routers.lab
    # A teardown refuses to delete a VIP to which somebody else's route rule leads.
    for subnet in ROUTES:
        lab.network().update_route_table(ocid("routetable", subnet), {"routeRules": []})

    routers.run("playbooks/teardown.yml", *extra(cloudvip_teardown="vrouters"))

    assert (lab.holders(), leftovers(lab, routers.nodes)) == ({}, "")
    assert [len(node.vnics) for node in lab.control.status().nodes] == [3, 3]
    assert [address for node in routers.nodes for address in lab.addresses(node) if address.startswith("10.")] == []
