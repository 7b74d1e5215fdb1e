# SPDX-License-Identifier: GPL-3.0-or-later
"""Network managers that run on the nodes, each on one, as in a cloud's image: they configure the interfaces that have
VIPs, and cloudvip that of a POD whose VNIC somebody has attached. Neither spoils the other's work.

None of them sees to the answers of VIPs, so cloudvip does that on their interfaces too.
"""

from __future__ import annotations

import ipaddress
import json
import shlex
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from lab.control import Vnic
from lab.topology import METADATA_ADDRESS
from tests.lab.conftest import Asker, Lab, other, wait_until
from tests.lab.scene import Scene
from tests.lab.sites import NODES, ask
from tests.lab.test_playbook import INVENTORY, VIPS
from tests.lab.test_pods import POD3, SUBNET, attach, configured
from tests.lab.turns import turn

pytestmark = pytest.mark.thorough
on_the_routers = turn("network managers")
# Two servers that have a VIP on their second VNIC, and a client in neither of their subnets.
SERVERS, PAIR = str(Path(__file__).with_name("servers.yml")), "inventory/lab-pair"
SHOP: dict[str, Any] = {"name": "shop", "address": "10.10.2.50", "prefix": 24}
SHOP_ONLY = json.dumps({"cloudvip_vips": [SHOP]})
# The VIP of POD 1, the interface that it is on, and a client on the internet.
VIP, INTERFACE, CLIENT = "10.0.0.4", "ens5", "198.51.100.1"
IS_WELL = "cloudvip doctor >/dev/null && echo well"
MONITOR_SECONDS = 5
# Until a monitor has put back what is missing.
MENDED_MS = 6_000

# There is no udev in a node, and the lab configures its interfaces: after this they are known as by udev, and bare.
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


def address(vnic: Vnic) -> str:
    return f"{vnic.address}/{ipaddress.ip_network(vnic.subnet).prefixlen}"


def keyfiles(gateway: str, *vnics: Vnic) -> dict[str, str]:
    """For NetworkManager: what is to be in which file."""
    files = {}
    for vnic in vnics:
        name = vnic.interface
        files[f"/etc/NetworkManager/system-connections/{name}.nmconnection"] = (
            f"[connection]\nid={name}\ntype=ethernet\ninterface-name={name}\n[ipv6]\nmethod=ignore\n"
            f"[ipv4]\nmethod=manual\naddress1={address(vnic)}"
            + (f",{gateway}\ndns={METADATA_ADDRESS}\n" if vnic is vnics[0] else "\n")
        )
    return files


def netplan(gateway: str, primary: Vnic, *others: Vnic) -> dict[str, str]:
    """For netplan, which has the primary interface, and for systemd-networkd, which has the others besides."""
    link = {"addresses": [address(primary)], "routes": [{"to": "default", "via": gateway}]}
    plan = {"network": {"version": 2, "ethernets": {primary.interface: link}}}
    files = {"/etc/netplan/50-cloud-init.yaml": json.dumps(plan)}
    for vnic in others:
        name = vnic.interface
        files[f"/etc/systemd/network/20-{name}.network"] = f"[Match]\nName={name}\n[Network]\nAddress={address(vnic)}\n"
    return files


def stanzas(gateway: str, *vnics: Vnic) -> dict[str, str]:
    """For ifupdown."""
    files = {}
    for vnic in vnics:
        name = vnic.interface
        files[f"/etc/network/interfaces.d/{name}"] = (
            f"auto {name}\niface {name} inet static\n  address {address(vnic)}\n"
            + (f"  gateway {gateway}\n" if vnic is vnics[0] else "")
        )
    return files


class Manager(NamedTuple):
    """A package, its service, the mode of its files, and what is in them.

    configures, leaves: commands that succeed if it has configured an interface, and if it leaves it to others.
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


def hand_over(lab: Lab, node: str, manager: Manager) -> None:
    """Have a network manager configure a node's interfaces, from a boot on."""
    apt = "DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends"
    lab.sh(node, f"apt-get update && {apt} {manager.package}")
    vnics = lab.control.status().node(node).vnics
    gateway = str(ipaddress.ip_network(vnics[0].subnet)[1])
    files = {
        "/usr/local/sbin/lab-links": LINKS,
        "/etc/systemd/system/lab-links.service": LINKS_UNIT.format(" ".join(vnic.interface for vnic in vnics)),
        # Debian's cloud-init would form an ordering cycle with the manager and the inventory's firewalld.
        "/etc/cloud/cloud-init.disabled": "",
        **manager.files(gateway, *vnics),
    }
    for path, text in files.items():
        lab.sh(node, f"printf %s {shlex.quote(text)} >{path} && chmod {manager.mode} {path}")
    lab.sh(node, f"systemctl enable lab-links {manager.service}")
    reboot(lab, node, manager)


def reboot(lab: Lab, node: str, manager: Manager) -> None:
    """Boot a node, and wait until its network manager has configured the interfaces that it is to configure."""
    lab.control.nemesis("stop", node)
    lab.control.nemesis("start", node)
    names = [vnic.interface for vnic in lab.control.status().node(node).vnics if vnic.subnet != SUBNET]
    look = " && ".join(manager.configures.format(name) for name in names)
    wait_until(f"the interfaces of {node}", lambda: "all" in lab.sh(node, f"{look} && echo all", check=False), 60)


def build(lab: Lab) -> None:
    """Build the cluster of inventory/lab with a POD, on nodes of which each has a network manager."""
    for node, manager in MANAGERS.items():
        hand_over(lab, node, manager)
    attach(lab)
    for node in MANAGERS:
        lab.sh(node, "sh /usr/local/sbin/lab-links")
    wanted = json.dumps({"cloudvip_vips": [*VIPS, POD3]})
    lab.converge(INVENTORY, "-e", wanted)
    again = lab.converge(INVENTORY, "-e", wanted)
    assert set(again.changed.values()) == {0}, again.output


@pytest.fixture
def scene(lab: Lab) -> Iterator[Scene]:
    lab.built("network-managers", "vrouters", lambda: build(lab))
    with Scene(lab) as scene:
        yield scene


def hold(scene: Scene, node: str) -> None:
    """Have the group on a node."""
    old = scene.holder
    if old != node:
        scene.move(node)
        scene.wait_for_takeover(old)
        scene.settle()
        scene.well()
    assert scene.holder == node


def wait_for_monitor(scene: Scene, node: str) -> None:
    """Wait until a monitor has been: nobody mends what is taken off now, or sees that a link is down, for a while."""
    scene.sh(node, f"ip address delete {VIP}/32 dev {INTERFACE}")
    wait_until("a monitor", lambda: VIP in scene.configured(node), 2 * MONITOR_SECONDS)


@on_the_routers
@pytest.mark.timed
@pytest.mark.rotate("node", "command", "most_ms", keep=3)
@pytest.mark.parametrize(
    ("node", "command", "most_ms"),
    [
        ("vr1", "nmcli general reload && nmcli connection reload && systemctl restart NetworkManager", 0),
        # What the connection does not list comes off, and so the VIP.
        ("vr1", f"nmcli device reapply {INTERFACE}", MENDED_MS),
        ("vr1", f"nmcli connection up {INTERFACE}", MENDED_MS),
        ("vr2", "systemctl restart systemd-networkd && networkctl reload", 0),
        # The interface's own address comes off and on again, the VIP stays. netplan writes its file anew whenever
        # systemd is reloaded, and systemd-networkd takes that for a change.
        ("vr2", "systemctl daemon-reload && networkctl reload", 1_000),
        ("vr2", f"networkctl reconfigure {INTERFACE}", 1_000),
        ("vr2", "netplan apply", 1_000),
    ],
)
def test_a_manager_that_begins_anew_moves_nothing_and_does_not_touch_the_pod(
    scene: Scene, node: str, command: str, most_ms: int
) -> None:
    hold(scene, node)
    wait_for_monitor(scene, node)
    scene.since = time.monotonic_ns()
    scene.sh(node, command)
    scene.stays(MONITOR_SECONDS + 1)
    scene.well()
    assert scene.moves() == []
    names = {ip.address: ip.display_name or ip.address for ip in scene.control.status().floating}
    outages = scene.outages(scene.since)
    assert outages.pop(names[POD3["address"]]) == 0
    assert max(outages.values()) <= most_ms, outages


@on_the_routers
@pytest.mark.timed
def test_ifupdown_takes_the_links_down_and_the_vips_are_back_soon(scene: Scene) -> None:
    """A monitor that meets a link without a carrier has the group started anew, here or on another node."""
    hold(scene, "vr3")
    wait_for_monitor(scene, "vr3")
    scene.since = time.monotonic_ns()
    scene.sh("vr3", "systemctl restart networking")
    # A monitor comes in this time, and may have more to mend.
    time.sleep(MONITOR_SECONDS + 1)
    scene.well()
    assert max(scene.outages(scene.since).values()) <= MENDED_MS


@on_the_routers
@pytest.mark.rotate("node")
@pytest.mark.parametrize("node", MANAGERS)
def test_a_node_that_boots_has_all_that_it_needs_to_take_over(scene: Scene, pod1: Asker, node: str) -> None:
    if scene.holder == node:
        hold(scene, scene.others[0])
    reboot(scene.lab, node, MANAGERS[node])
    wait_until(f"cloudvip interfaces on {node}", lambda: configured(scene.lab, node), 60)
    scene.well()
    hold(scene, node)
    # The client is a neighbour of the node's on another interface than the one that it asks.
    assert pod1.ask(POD3["address"]) == node
    (asked,) = (v.interface for v in scene.control.status().node(node).vnics if v.subnet == SUBNET)
    scene.sh(node, MANAGERS[node].leaves.format(asked))
    (way,) = json.loads(scene.sh(node, f"ip -json route get {CLIENT} from {POD3['address']}"))
    assert way["dev"] == asked


def served_by(lab: Lab) -> str | None:
    """The node that the cloud delivers the servers' VIP to, if it also answers their client."""
    holder = lab.holders()[SHOP["address"]]
    return holder if ask("client", SHOP["address"]) == holder else None


@turn("VIP on a second VNIC")
@pytest.mark.rotate("names")
@pytest.mark.parametrize("names", [(), ("vr1", "vr2"), ("vr3", "vr3")], ids=["none", "NM-netplan", "ifupdown"])
def test_a_vip_on_the_second_vnic_serves_another_subnet_after_reboots_too(lab: Lab, names: tuple[str, ...]) -> None:
    """Without a manager, the lab gives the interfaces their addresses and nothing else, as cloud-init does."""
    lab.up(SERVERS)
    lab.reset()
    for node, name in zip(NODES, names, strict=False):
        hand_over(lab, node, MANAGERS[name])
    lab.converge(PAIR, "-e", SHOP_ONLY)
    again = lab.converge(PAIR, "-e", SHOP_ONLY)
    assert set(again.changed.values()) == {0}, again.output
    # In the second round, the node that has just booted takes over.
    for _ in NODES:
        old = wait_until("an answer from the VIP", lambda: served_by(lab), 60)
        lab.control.nemesis("stop", old)
        wait_until("a takeover", lambda old=old: served_by(lab) == other(old), 60)
        lab.control.nemesis("start", old)
        wait_until(f"{old} to be well", lambda old=old: lab.sh(old, IS_WELL, check=False), 90)
