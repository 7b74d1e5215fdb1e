# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair in a plain network starts with Pacemaker, and gets keepalived, or ufw and unusual addresses."""

from lab import bmc
from tests.lab.support.cluster import other
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import Recipe, soak, topology
from tests.lab.support.traffic import ask

# The string SECOND is a prefix of each node's own address in that subnet, which would fool a substring match.
WEB, SECOND, ROUTED = "10.20.1.50", "10.20.9.1", "10.20.8.50"
VIPS = [
    {"name": "web", "address": f"{WEB}/24"},
    {"name": "second", "address": f"{SECOND}/24"},
    {"name": "routed", "address": f"{ROUTED}/32", "interface": "eth0"},
]
# The usual unit of a compose project.
STACK = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=touch /run/stack\nExecStop=rm -f /run/stack\n"
PREPARE_HOST = """
set -e
printf '{stack}' >/etc/systemd/system/stack.service
echo Address=10.20.9.1{number}/24 >>/etc/systemd/network/eth0.network
ip address add 10.20.9.1{number}/24 dev eth0
apt-get install --yes --no-install-recommends ufw
ufw allow 22/tcp; ufw allow 7/udp; ufw --force enable
{{ {ufw}; }} >/var/tmp/ufw-before
"""
UFW = "cat /etc/ufw/*.rules; iptables --list-rules"
READDRESS = """
set -e
sed -i s,={old}/,={new}/, /etc/systemd/network/eth0.network
ip address delete {old}/24 dev eth0
ip address add {new}/24 dev eth0
ip route replace default via 10.20.1.1
networkctl reload
"""
# As in VirtualBox, all machines have the same address and MAC address on the interface with the default route. Nothing
# is behind that interface here, so the package lists are fetched first, and the lab's networks get routes.
ADD_NAT = r"""
set -e
apt-get update
cat >/etc/systemd/system/nat.service <<UNIT
[Unit]
# Without udev, systemd-networkd would wait for the new interfaces.
After=systemd-networkd-wait-online.service
[Service]
Type=oneshot
ExecStart=ip link add nat0 up address 08:00:27:00:00:01 type veth peer name nat1
ExecStart=ip link set nat1 up
ExecStart=ip address add 10.0.2.15/24 dev nat0
ExecStart=ip route replace default via 10.0.2.2
[Install]
WantedBy=network-online.target
UNIT
cd /etc/systemd/network
sed -i /^Gateway=/d eth0.network
printf '[Route]\nGateway=10.20.1.1\nDestination=%s\n' 10.20.0.0/16 198.18.0.0/15 >>eth0.network
networkctl reload
systemctl enable --now nat
"""
IPMI = {"ip": "{{ bmc_address }}", "username": bmc.USER, "password": bmc.PASSWORD, "lanplus": True}


def prepare_hosts(cluster):
    for node in cluster.nodes:
        cluster.sh(node, PREPARE_HOST.format(stack=STACK, number=node[-1], ufw=UFW))


def add_nat(cluster):
    cluster.everywhere(ADD_NAT)


def readdress(cluster, node):
    """Swap between 10.20.1.1N and 10.20.1.2N, on the node and in the inventory. Return the old and the new address."""
    old = cluster.hosts[node]["ansible_host"]
    (new,) = {f"10.20.1.1{node[-1]}", f"10.20.1.2{node[-1]}"} - {old}
    cluster.spoil()
    cluster.sh(node, READDRESS.format(old=old, new=new))
    cluster.hosts[node]["ansible_host"] = new
    return old, new


def sole_holder(cluster):
    """Return the node that answers a client at the VIP, or None unless it is the only node with that address."""
    answering = ask("office", WEB)
    return answering if [answering] == cluster.carriers(WEB) else None


def move_to(cluster, node):
    cluster.wait_until_well()
    if cluster.holder != node:
        cluster.sh(other(node), "cloudvip move main")
    wait_until(f"{node} to serve", lambda: sole_holder(cluster) == node)
    cluster.wait_until_well()


# With the profile `fast`, a busy machine causes failovers.
PACEMAKER = Recipe(
    "lan-pacemaker",
    "lab-l2",
    "--cloud none --preinstalled",
    {"cloudvip_profile": "balanced", "firewall_provider": "none"},
)
KEEPALIVED = PACEMAKER.then("lan-keepalived", cloudvip_engine="keepalived", firewall_provider="firewalld")
BOTH = PACEMAKER, KEEPALIVED
_HOSTS = {
    "firewall_provider": "auto",
    "cloudvip_vips": [*VIPS, {"name": "db", "address": "10.20.1.51/24"}],
    "cloudvip_services": [{"name": "shop", "unit": "stack"}],
}
ORDINARY_HOSTS = (
    PACEMAKER.then("hosts-keepalived", prepare_hosts, cloudvip_engine="keepalived", **_HOSTS),
    soak(PACEMAKER.then("hosts-pacemaker", prepare_hosts, **_HOSTS)),
)
_VAGRANT = Recipe(
    "vagrant-pacemaker",
    "lab-l2",
    f"--cloud none --preinstalled {topology('heartbeat')}",
    {"cloudvip_profile": "balanced", "pacemaker_totem": {"netmtu": 1400, "token_retransmits_before_loss_const": 10}},
    prepare=add_nat,
)
VAGRANT = _VAGRANT, _VAGRANT.then("vagrant-keepalived", cloudvip_engine="keepalived")
