# SPDX-License-Identifier: GPL-3.0-or-later
"""Pairs in Oracle Cloud that their owners have built with pcs, and whose VIP ocivip or IPaddr2 serves."""

import contextlib
import re
import shlex
import textwrap

import oci

from bench.rig import CLI_ENVIRONMENT, Node, Rig
from lab.cloud.names import ocid
from tests.lab.oci.story import WIDE, permit_all_instances
from tests.lab.support.lab import ROOT, wait_until
from tests.lab.support.recipe import Recipe

VIP, SECOND_VIP = "10.10.1.50", "10.10.1.51"
DISK = "/var/tmp/cloudvip-existing-disk"
# Pacemaker's names of the inventory's nodes.
NAMES = {"n1": "db-a", "n2": "db-b", "n3": "db-c"}
_CONFIGURATION = "cibadmin --query --scope configuration; cat /etc/corosync/corosync.conf"
# The daemons, but not the short-lived children that they fork.
_DAEMONS = "pid=$(systemctl show --value -p MainPID pacemaker); echo $pid; pgrep --parent $pid; pgrep --exact corosync"
_NETWORK = "ip route; systemctl show -p MainPID systemd-networkd"
# The fence device may fail its monitor while the API is down.
ACTIONS = r"journalctl -u pacemaker | grep -oP 'Result of (start|stop|promote|demote) operation for (?!fence)\S+' || :"
PREPARE = """set -e
apt-get install --yes --no-install-recommends jq libxml2-utils
systemctl enable --now firewalld pcsd
firewall-cmd --permanent --add-service=high-availability
firewall-cmd --permanent --add-port=7/udp
firewall-cmd --reload
echo hacluster:lab-secret | chpasswd
pcs cluster destroy
"""
_NETWORKD = """set -e
address=$(ip -4 -o address show dev ens3 | awk '{print $4}')
printf '[Match]\\nName=ens3\\n[Network]\\nAddress=%s\\nGateway=10.10.1.1\\n' $address >/etc/systemd/network/own.network
# The nodes have no udev, for whose entry systemd-networkd waits.
mkdir -p /run/udev/data && echo I:1 >/run/udev/data/n$(cat /sys/class/net/ens3/ifindex)
systemctl start systemd-networkd
/lib/systemd/systemd-networkd-wait-online --interface=ens3 --timeout=30
"""
_SET_UP = """set -e
pcs host auth db-a addr=10.10.1.11 db-b addr=10.10.1.12 -u hacluster -p lab-secret
pcs cluster setup owners db-a addr=10.10.1.11 db-b addr=10.10.1.12 --start --enable --wait
pcs cluster cib /run/new.xml
add() {{ pcs -f /run/new.xml "$@"; }}
add property set stonith-enabled=false
add resource defaults update resource-stickiness=100
"""
_WITH_OCIVIP = """
add resource create database ocf:pacemaker:Stateful promotable
add resource create disk ocf:heartbeat:Filesystem device={device} directory=/srv fstype=ext4 --group files
add resource create old ocf:heartbeat:ocivip secondary_private_ip={vip} cidr_netmask=24 interface_alias=1 \\
  op start timeout=180s op stop timeout=180s op monitor interval=120s timeout=180s --group files
add resource create share ocf:pacemaker:Dummy --group files
add constraint colocation add files with Promoted database-clone
add constraint order promote database-clone then start files
pcs cluster cib-push /run/new.xml --config
"""
_WITH_IPADDR2 = """
add resource create old ocf:heartbeat:IPaddr2 ip={vip} cidr_netmask=24
add resource create source ocf:heartbeat:IPsrcaddr ipaddress={vip} cidr_netmask=24
add resource create share ocf:pacemaker:Dummy
add resource group add files old source share
add constraint location files prefers db-a=1
CIB_file=/run/new.xml cibadmin --create --scope constraints --xml-text '<rsc_location id="current" rsc="files">
  <rule id="lags" score="-INFINITY"><expression id="is" attribute="lagging" operation="defined"/></rule></rsc_location>'
pcs cluster cib-push /run/new.xml --config
"""


@contextlib.contextmanager
def untouched(cluster):
    """Assert that the block changes neither the cluster's configuration, daemons and routes, nor any resource."""
    command = f"{_CONFIGURATION}; {_DAEMONS}; {ACTIONS}; {_NETWORK}"
    before = cluster.everywhere(command)
    yield
    assert cluster.everywhere(command) == before


def documented(heading, shell):
    """Return the scripts that a section of the manual has for a shell."""
    section = (ROOT / "docs/existing-pacemaker.md").read_text().split(f"## {heading}")[1].split("\n## ")[0]
    blocks = map(textwrap.dedent, re.findall(r"```sh\n(.*?) *```", section, re.DOTALL))
    return [f"set -e\n{block}" for block in blocks if block.startswith(shell[:3])]


def _open_the_subnet(lab):
    """Let the nodes reach each other, also from the VIP, as the owner of a cluster has to."""
    network, models = lab.network(), oci.core.models
    found = network.get_security_list(network.get_subnet(ocid("subnet", "app")).data.security_list_ids[0]).data
    rules = [models.IngressSecurityRule(source=f"10.10.1.{host}/32", protocol="all") for host in (11, 12, 13, 50)]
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
    cluster.everywhere(f"{PREPARE}printf %s {shlex.quote(settings)} >>/etc/default/pacemaker")
    cluster.sh("n1", (_SET_UP + _WITH_OCIVIP).format(device=device, vip=VIP))
    wait_until("the group", lambda: cluster.succeeds("n1", "crm_resource --resource share --locate | grep db-"), 300)


def build_with_ipaddr2(cluster):
    """Build a cluster with a group of the VIP, its use as the source address, and a service, on n1."""
    _open_the_subnet(cluster.lab)
    cluster.everywhere(_NETWORKD + PREPARE)
    cluster.sh("n1", (_SET_UP + _WITH_IPADDR2).format(vip=VIP))
    wait_until("the group", lambda: cluster.succeeds("n1", "crm_resource --resource share --locate | grep db-a"), 120)


OWNERS = Recipe(
    "owners",
    "lab-pair",
    "--topology pair --preinstalled",
    {"cloudvip_engine": "existing_pacemaker", "cloudvip_fencing": "oci", "firewall_provider": "auto"},
    prepare=build_with_pcs,
)
IPADDR2 = Recipe(
    "ipaddr2",
    "lab-pair",
    "--topology pair --nodes 3 --preinstalled",
    {
        "cloudvip_engine": "existing_pacemaker",
        "firewall_provider": "auto",
        "cloudvip_vips": [{"name": "app", "address": f"{VIP}/24"}, {"name": "second", "address": f"{SECOND_VIP}/24"}],
    },
    prepare=build_with_ipaddr2,
)
