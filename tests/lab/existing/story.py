# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair in Oracle Cloud that its owner has built with pcs, and whose VIP the agent ocivip serves."""

import shlex

import oci

from bench.rig import CLI_ENVIRONMENT, Node, Rig
from lab.cloud.names import ocid
from tests.lab.oci.story import WIDE, permit_all_instances
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import Recipe

VIP, SECOND_VIP = "10.10.1.50", "10.10.1.51"
DISK = "/var/tmp/cloudvip-existing-disk"
# Pacemaker's names of the inventory's nodes.
NAMES = {"n1": "db-a", "n2": "db-b"}
_PREPARE = """set -e
apt-get install --yes --no-install-recommends jq libxml2-utils
systemctl enable --now firewalld pcsd
firewall-cmd --permanent --add-service=high-availability
firewall-cmd --permanent --add-port=7/udp
firewall-cmd --reload
echo hacluster:lab-secret | chpasswd
pcs cluster destroy
"""
_BUILD = """set -e
pcs host auth db-a addr=10.10.1.11 db-b addr=10.10.1.12 -u hacluster -p lab-secret
pcs cluster setup owners db-a addr=10.10.1.11 db-b addr=10.10.1.12 --start --enable --wait
pcs cluster cib /run/new.xml
add() {{ pcs -f /run/new.xml "$@"; }}
add property set stonith-enabled=false
add resource defaults update resource-stickiness=100
add resource create database ocf:pacemaker:Stateful promotable
add resource create disk ocf:heartbeat:Filesystem device={device} directory=/srv fstype=ext4 --group files
add resource create old ocf:heartbeat:ocivip secondary_private_ip={vip} cidr_netmask=24 interface_alias=1 \\
  op start timeout=180s op stop timeout=180s op monitor interval=120s timeout=180s --group files
add resource create share ocf:pacemaker:Dummy --group files
add constraint colocation add files with Promoted database-clone
add constraint order promote database-clone then start files
pcs cluster cib-push /run/new.xml --config
"""


def _open_the_subnet(lab):
    """Let the nodes reach each other, as the owner of a cluster has to."""
    network, models = lab.network(), oci.core.models
    found = network.get_security_list(network.get_subnet(ocid("subnet", "app")).data.security_list_ids[0]).data
    rules = [models.IngressSecurityRule(source=f"10.10.1.{host}/32", protocol="all") for host in (11, 12)]
    details = models.UpdateSecurityListDetails(ingress_security_rules=[*found.ingress_security_rules, *rules])
    network.update_security_list(found.id, details)


def build_with_pcs(cluster):
    """Build a cluster with a promotable clone, and with a group of a disk, the VIP and a service on its leader."""
    lab = cluster.lab
    _open_the_subnet(lab)
    permit_all_instances(lab, "OCIVIP", WIDE)
    device = lab.shell(f"truncate --size 64M {DISK}; mkfs.ext4 -qF {DISK}; losetup --find --show {DISK}").strip()
    settings = "".join(f"{name}={value}\n" for name, value in CLI_ENVIRONMENT.items())
    for node in cluster.nodes:
        Rig.install_cli(Node(node))
    cluster.everywhere(f"{_PREPARE}printf %s {shlex.quote(settings)} >>/etc/default/pacemaker")
    cluster.sh("n1", _BUILD.format(device=device, vip=VIP))
    wait_until("the group", lambda: cluster.succeeds("n1", "crm_resource --resource share --locate | grep db-"), 300)


OWNERS = Recipe(
    "owners",
    "lab-pair",
    "--topology pair --preinstalled",
    {"cloudvip_engine": "existing_pacemaker", "cloudvip_fencing": "oci", "firewall_provider": "auto"},
    prepare=build_with_pcs,
)
