# SPDX-License-Identifier: GPL-3.0-or-later
"""Let NetworkManager, netplan or ifupdown configure a node's interfaces, as in a cloud's image."""

import ipaddress
import json
import shlex
from collections.abc import Callable
from typing import NamedTuple

from lab.control import Vnic
from lab.topology import METADATA_ADDRESS
from tests.lab.support.lab import wait_until

SUBNET = "10.0.0.64/28"
# The lab's nodes have no udev, and the lab configures their interfaces. This script writes udev's records for the
# interfaces and removes their addresses, so that a network manager takes them over.
LINKS = """\
mkdir -p /run/udev/data
for link in /sys/class/net/*; do
  echo I:1 >/run/udev/data/n$(cat $link/ifindex)
done
for name; do
  ip address flush dev $name
  ip link set dev $name down
done
"""
LINKS_UNIT = """\
[Unit]
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target

[Service]
Type=oneshot
ExecStart=/bin/sh /usr/local/sbin/lab-links {}

[Install]
WantedBy=sysinit.target
"""


def address(vnic):
    return f"{vnic.address}/{ipaddress.ip_network(vnic.subnet).prefixlen}"


def keyfiles(gateway, *vnics: Vnic):
    """Return NetworkManager's files, by path."""
    files = {}
    for vnic in vnics:
        name = vnic.interface
        files[f"/etc/NetworkManager/system-connections/{name}.nmconnection"] = (
            f"[connection]\nid={name}\ntype=ethernet\ninterface-name={name}\n[ipv6]\nmethod=ignore\n"
            f"[ipv4]\nmethod=manual\naddress1={address(vnic)}"
            + (f",{gateway}\ndns={METADATA_ADDRESS}\n" if vnic is vnics[0] else "\n")
        )
    return files


def netplan(gateway, primary, *others: Vnic):
    """Return netplan's file for the primary interface, and those of systemd-networkd for the others."""
    link = {"addresses": [address(primary)], "routes": [{"to": "default", "via": gateway}]}
    plan = {"network": {"version": 2, "ethernets": {primary.interface: link}}}
    files = {"/etc/netplan/50-cloud-init.yaml": json.dumps(plan)}
    for vnic in others:
        name = vnic.interface
        files[f"/etc/systemd/network/20-{name}.network"] = f"[Match]\nName={name}\n[Network]\nAddress={address(vnic)}\n"
    return files


def stanzas(gateway, *vnics: Vnic):
    """Return ifupdown's files, by path."""
    files = {}
    for vnic in vnics:
        name = vnic.interface
        files[f"/etc/network/interfaces.d/{name}"] = (
            f"auto {name}\niface {name} inet static\n  address {address(vnic)}\n"
            + (f"  gateway {gateway}\n" if vnic is vnics[0] else "")
        )
    return files


class Manager(NamedTuple):
    """A network manager: its package, its service, the mode of its files, and the function that renders them.

    `configures` is a command that succeeds if the manager has configured an interface, and `leaves` one that succeeds
    if the interface is unmanaged.
    """

    package: str
    service: str
    mode: str
    files: Callable[..., dict[str, str]]
    configures: str
    leaves: str


MANAGERS = {
    "vr1": Manager(
        "network-manager", "NetworkManager", "0600", keyfiles,
        configures="nmcli -g GENERAL.STATE device show {} | grep -x '100 (connected)'",
        leaves="nmcli -g GENERAL.STATE device show {} | grep -x '10 (unmanaged)'",
    ),
    "vr2": Manager(
        "netplan.io", "systemd-networkd", "0644", netplan,
        configures="networkctl --no-legend list {} | grep ' configured$'",
        leaves="networkctl --no-legend list {} | grep ' unmanaged$'",
    ),
    "vr3": Manager(
        "ifupdown", "networking", "0644", stanzas, configures="ifquery --state {}", leaves="! ifquery --state {}"
    ),
}  # fmt: skip


def hand_over(cluster, node, manager):
    """Install a network manager on a node, and reboot so that it configures the interfaces."""
    apt = "DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends"
    cluster.sh(node, f"apt-get update && {apt} {manager.package}")
    vnics = cluster.control.status().node(node).vnics
    gateway = str(ipaddress.ip_network(vnics[0].subnet)[1])
    files = {
        "/usr/local/sbin/lab-links": LINKS,
        "/etc/systemd/system/lab-links.service": LINKS_UNIT.format(" ".join(vnic.interface for vnic in vnics)),
        # Debian's cloud-init would form an ordering cycle with the manager and the inventory's firewalld.
        "/etc/cloud/cloud-init.disabled": "",
        **manager.files(gateway, *vnics),
    }
    for path, text in files.items():
        cluster.sh(node, f"printf %s {shlex.quote(text)} >{path} && chmod {manager.mode} {path}")
    cluster.sh(node, f"systemctl enable lab-links {manager.service}")
    reboot(cluster, node, manager)


def reboot(cluster, node, manager):
    """Reboot a node, and wait until its network manager has configured all interfaces except the new POD's."""
    cluster.control.nemesis("stop", node)
    cluster.control.nemesis("start", node)
    names = [vnic.interface for vnic in cluster.control.status().node(node).vnics if vnic.subnet != SUBNET]
    look = " && ".join(manager.configures.format(name) for name in names)
    wait_until(f"the interfaces of {node}", lambda: "all" in cluster.sh(node, f"{look} && echo all", check=False), 60)
