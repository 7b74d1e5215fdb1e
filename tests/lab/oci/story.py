# SPDX-License-Identifier: GPL-3.0-or-later
"""Two routers like Oracle Linux 9 from inventory/prod, and the three of `make demo`, which adopt existing addresses."""

import os
import platform
import re
import subprocess
import sys

import oci
import yaml

from lab.cloud.names import COMPARTMENT_ID, COMPARTMENT_NAME, TENANCY_ID
from lab.topology import ocid
from tests.lab.support.advice import follow
from tests.lab.support.inventories import extra
from tests.lab.support.lab import ENVIRONMENT, ROOT
from tests.lab.support.recipe import Recipe, topology
from tests.lab.support.traffic import ask
from tests.lab.support.web import SERVICE, install_service

VENDOR, VENDOR_NETWORK, CUSTOMER1, CUSTOMER3 = "172.20.136.20", "172.20.136.16/28", "172.16.1.10", "100.64.3.10"
TRANSIT, POD1, POD2, POD3 = "172.20.136.140", "10.0.0.4", "10.0.0.36", "10.0.0.68"
PLACEHOLDERS = {
    "ADDRESS_OF_VR1": "172.20.136.131",
    "ADDRESS_OF_VR2": "172.20.136.132",
    "TRANSIT_ADDRESS": TRANSIT,
    "POD1_ADDRESS": POD1,
    "POD2_ADDRESS": POD2,
    "CUSTOMER1_NETWORK": "172.16.1.0/24",
}
# CI has no time to install Oracle's CLI.
HAS_CLI = os.environ.get("CLOUDVIP_TEST_OCI_CLI") != "no"
WHEELS = ROOT / ".cache/oci-cli-wheels"
ACCESS = yaml.safe_load((ROOT / "inventory/lab/group_vars/all.yml").read_text())
CLI = {
    "oci_cli_wheel_dir": str(WHEELS),
    "oci_cli_endpoint": ACCESS["cloudvip_oci_endpoint"],
    "oci_cli_federation_endpoint": f"{ACCESS['cloudvip_oci_endpoint']}/v1/x509",
}
NEW_POD = {
    "name": "pod3",
    "address": f"{POD3}/28",
    "routes": [{"route_table_id": ocid("routetable", "pod3"), "destination": VENDOR_NETWORK}],
}
DEMO_VIPS = yaml.safe_load((ROOT / "inventory/lab/group_vars/vrouters.yml").read_text())["cloudvip_vips"]
NEW_VIP = {"name": "pod1b", "address": "10.0.0.12", "prefix": 28}
OWNER = "vr2"
EVERYBODY = f"ANY {{instance.compartment.id = '{COMPARTMENT_ID}'}}"
WIDE = f"allow dynamic-group OCIVIP to manage virtual-network-family in compartment {COMPARTMENT_NAME}"


def fill_in(inventory):
    """Remove the third node from inventory/prod, fill in its placeholders, and add the lab's keys and endpoint."""
    for file in (inventory / "hosts.yml", inventory / "group_vars/vrouters.yml"):
        text = re.sub(r"(?im)^.*vr3.*\n", "", file.read_text())
        file.write_text(re.sub(r"CHANGE_ME_(\w+)", lambda found: PLACEHOLDERS[found[1]], text))
    file = inventory / "group_vars/all.yml"
    access = {key: value for key, value in ACCESS.items() if key.startswith(("ansible_ssh_", "cloudvip_oci_"))}
    file.write_text(yaml.safe_dump(yaml.safe_load(file.read_text()) | access))


def fetch_cli(_cluster):
    """Download Oracle's CLI for the nodes' Python and glibc, because the package of el9-shaped is only a stand-in."""
    if HAS_CLI:
        fetch = [sys.executable, "molecule/oci_cli/fetch_wheels.py", WHEELS, "3.11", platform.machine(), "2.36"]
        subprocess.run(fetch, cwd=ROOT, env={**ENVIRONMENT, "PYTHONPATH": str(ROOT)}, check=True)


def configure_vnics_by_hand(lab):
    for node in lab.control.status().nodes:
        lab.sh(node.name, "systemctl is-system-running --wait", check=False)
        for vnic in node.vnics[1:]:
            address = f"{vnic.address}/{vnic.subnet.partition('/')[2]}"
            lab.sh(node.name, f"ip link set {vnic.interface} up && ip address add {address} dev {vnic.interface}")


def permit_all_instances(lab, name, statement):
    """Create a dynamic group of all instances, and a policy for it."""
    identity, models = lab.identity(), oci.identity.models
    group = {"compartment_id": TENANCY_ID, "name": name, "matching_rule": EVERYBODY}
    identity.create_dynamic_group(models.CreateDynamicGroupDetails(**group, description="All"))
    policy = {"compartment_id": COMPARTMENT_ID, "name": f"{name}_policy", "statements": [statement]}
    identity.create_policy(models.CreatePolicyDetails(**policy, description="All"))


def follow_the_tutorials(cluster):
    """Imitate a cluster from Oracle's tutorials: ephemeral addresses on one node, a service, and a very wide policy."""
    network, models = cluster.lab.network(), oci.core.models
    configure_vnics_by_hand(cluster.lab)
    for vip, vnic in zip(DEMO_VIPS, cluster.control.status().node(OWNER).vnics, strict=True):
        network.create_private_ip(models.CreatePrivateIpDetails(vnic_id=vnic.vnic_id, ip_address=vip["address"]))
        network.update_vnic(vnic.vnic_id, models.UpdateVnicDetails(skip_source_dest_check=True))
        cluster.sh(OWNER, f"ip address add {vip['address']}/{vip['prefix']} dev {vnic.interface}")
    cluster.sh(OWNER, "sysctl --write net.ipv4.ip_forward=1")
    permit_all_instances(cluster.lab, "OCIVIP", WIDE)
    for node in cluster.nodes:
        install_service(cluster, node)
    # A new machine has no package lists, unlike the lab's image.
    cluster.everywhere("find /var/lib/apt/lists -type f -delete")


def add_the_pod_and_its_rules(cluster):
    """Run vips.yml, and add the rules that it prints for the new customer, for the port of the echo servers."""
    output = cluster.run("playbooks/vips.yml").output
    assert "the customers in customer3 (172.16.3.0/24) can open no connection" in output
    assert ("All is well" in output, ask("customer3", VENDOR)) == (True, None)
    follow(cluster, output.replace("TCP PORT", "UDP 7").replace("SERVER_NETWORK", VENDOR_NETWORK))


def remove_the_new_vip(cluster):
    vip, service = ({**entry, "state": "absent"} for entry in (NEW_VIP, *SERVICE["cloudvip_services"]))
    return cluster.run("playbooks/vips.yml", *extra(cloudvip_vips=[*DEMO_VIPS, vip], cloudvip_services=[service]))


ORACLE = Recipe(
    "oracle",
    "prod",
    f"{topology('production')} --release el9-shaped",
    CLI if HAS_CLI else {"cloudvip_oci_cli": False},
    edit=fill_in,
    prepare=fetch_cli,
)
_POD_WITH_CUSTOMER = {
    **NEW_POD,
    "subnet_id": ocid("subnet", "pod3"),
    "mtu": 1500,
    "networks": [
        {
            "name": "customer3",
            "destination": "172.16.3.0/24",
            "mapped_to": "100.64.3.0/24",
            "inbound": [{"port": 7, "protocol": "udp", "from": VENDOR_NETWORK}],
        }
    ],
    "routes": [{"route_table_id": ocid("routetable", "customer3"), "destination": VENDOR_NETWORK}],
}
WITH_POD = ORACLE.then("oracle-pod", converge=add_the_pod_and_its_rules, cloudvip_pods=[_POD_WITH_CUSTOMER])
ADOPTED = Recipe(
    "adopted",
    "lab",
    "--topology vrouters",
    {**SERVICE, "cloudvip_vips": [*DEMO_VIPS, NEW_VIP], "oci_dynamic_group": "OCIVIP", "oci_policy": "OCIVIP_policy"},
    prepare=follow_the_tutorials,
)
DEMO = ADOPTED.then("demo", converge=remove_the_new_vip, cloudvip_vips=DEMO_VIPS, cloudvip_services=[])
