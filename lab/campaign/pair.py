# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the two-node cluster for the random fault tests, and carry out each fault or admin action on it.

The dummy unit `proxy` runs on both nodes, and a health check watches it. The web server `app` runs on the node with the
VIPs, which move if it fails. The VIPs fail back to n1.
"""

from __future__ import annotations

import json
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Literal, NamedTuple

from lab import app, defects, engines
from lab.campaign.model import Action, Defect, EngineName, Phase, Step
from lab.control import Act, Control, LabError
from lab.drill import HEAL
from lab.playbooks import Playbooks
from lab.shell import attempt, exec_in

Cloud = Literal["oci", "none"]
NODES = ("n1", "n2")


class _Site(NamedTuple):
    """`network` has the VIPs, and `side_network` one more for a while. `link` does not carry the heartbeat."""

    topology: str
    inventory: str
    network: str
    side_network: str
    link: str


_UPLINK = "eth1"
_IN_OCI = _Site("pair-links", "inventory/lab-pair", "10.10.1", "10.10.2", "ens5")
_BRIDGED = _Site("uplinks", "inventory/lab-l2", "10.20.3", "10.20.1", _UPLINK)
_LAB = str(Path(sys.executable).with_name("lab"))
# The last octet of the first VIP. VIPs that are added later count up from it; nodes and clients have lower addresses.
_FIRST_VIP = 101
# Timeout of a command.
_COMMAND_SECONDS = 150.0
# How long to wait for a boot or a join.
_WAIT_SECONDS = 90.0
# The polling interval.
_POLL_SECONDS = 0.5
_INSTALL = """
cat >/etc/systemd/system/proxy.service <<END
[Service]
ExecStart=/usr/bin/sleep infinity
RuntimeDirectory=proxy
[Install]
WantedBy=multi-user.target
END
echo 'grep -qx valid /etc/app.conf && test ! -e /run/app-broken' >/etc/app-test
systemctl enable --now proxy
"""
# A script that moves the VIPs' interface into a bridge, as on a hypervisor. A veth port, which imitates a virtual
# machine, keeps the bridge's carrier up when the uplink fails. It uses `ip`, because systemd-networkd cannot manage a
# bridge without udev.
_BRIDGE = """
systemctl mask --now systemd-networkd.socket systemd-networkd systemd-networkd-wait-online
ip address flush dev {uplink}
cat >/etc/systemd/system/bridge.service <<END
[Unit]
Before=network.target network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip link set eth0 up ; ip address replace 10.20.1.1{number}/24 dev eth0
ExecStart=ip route replace default via 10.20.1.1
ExecStart=ip link add br0 up address $(cat /sys/class/net/{uplink}/address) type bridge
ExecStart=ip link add vnet0 up master br0 type veth peer name guest0 ; ip link set guest0 arp off up
ExecStart=ip link set {uplink} up master br0 ; ip address add 10.20.3.1{number}/24 dev br0
[Install]
WantedBy=multi-user.target
END
systemctl enable --now bridge
"""
_DENIAL = {"effect": "status", "status": 404, "service": "api", "method": "PUT"}
# A prefix that runs a command in a transient systemd unit. `cloudvip move` forks into the background, and stopping the
# unit kills all of its processes with SIGKILL.
_MOVE = "systemd-run --unit=move --collect --property=KillSignal=SIGKILL"
_SCRIPTS: Mapping[Action, str] = {
    "stop proxy": "systemctl stop proxy",
    "start proxy": "systemctl start proxy",
    "mend service": f"{app.MEND} /run/app-broken",
    "crash service": app.CRASH,
    "break files": "mv /etc/app.conf /etc/app.conf.old",
    "mend files": "mv /etc/app.conf.old /etc/app.conf",
    "poll status": "systemd-run --unit=poll --collect sh -c 'while sleep 2; do cloudvip status; done >/dev/null 2>&1'",
    "end polling": "systemctl stop poll",
    "stop engine": "systemctl stop pacemaker corosync",
    "maintenance off --force": "cloudvip maintenance off --force",
    "move": "cloudvip move main",
    # Kill the move command once `app` has stopped, which shows that Pacemaker or keepalived has received the request to
    # move the VIPs.
    "kill move": f"""
        {_MOVE} cloudvip move main
        while systemctl is-active move && systemctl is-active app; do sleep 0.02; done
        systemctl stop move
    """,
    "kill move --stand-aside": f"""
        {_MOVE} --service-type=oneshot --remain-after-exit cloudvip move main --stand-aside
        systemctl stop move
    """,
}
_DEFECTS: Mapping[Defect, defects.Scripts] = {
    "a stopped health service": defects.STOPPED_HEALTH_SERVICE,
    "a frozen health service": defects.FROZEN_HEALTH_SERVICE,
    "a full /run": defects.FULL_RUN,
}
# For each old failure: the fault that causes it, and the repair.
_CAUSES: Mapping[Defect, tuple[Action, Action]] = {
    "an old failed start": ("break service", "mend service"),
    "an old failed claim": ("deny claims", "allow claims"),
}


def peer_of(node: str) -> str:
    return NODES[1 - NODES.index(node)]


class Pair:
    """Builds a two-node cluster with the working directory's playbooks, and injects faults.

    The methods raise LabError.
    """

    def __init__(self, control: Control, engine: EngineName, cloud: Cloud) -> None:
        """Without a cloud, the VIPs are on a bridge, on another interface than the heartbeat, for `cut uplink`."""
        self.control = control
        self.engine_name = engine
        self.engine = engines.ENGINES[engine](exec_in)
        self._cloud = cloud
        self._site = _IN_OCI if cloud == "oci" else _BRIDGED
        self.vips = [f"{self._site.network}.{_FIRST_VIP}"]
        # A VIP of the same group on the other link, and its `state` in the inventory once it has been added.
        self.side_vip = f"{self._site.side_network}.{_FIRST_VIP}"
        self.side_state: Literal["", "present", "absent"] = ""
        # Without the bridge, the VIPs' link has the heartbeat too.
        self.link_fault: Action = "cut uplink" if self._site is _BRIDGED else "linkdown"
        self._router_id = 1
        self._faults: dict[str, Act] = {}
        self._cloud_faults: dict[str, Mapping[str, object]] = {}

    def build(self) -> None:
        """Recreate the lab with freshly installed nodes, and build the cluster on them."""
        if not Path(self._site.inventory).is_dir():
            raise LabError(f"there is no {self._site.inventory} here: run this at the top of a checkout")
        for arguments in (
            ["down"],
            ["up", "--preinstalled", "--cloud", self._cloud, "--topology", self._site.topology],
        ):
            done = subprocess.run([_LAB, *arguments], capture_output=True, text=True, check=False)
            if done.returncode != 0:
                raise LabError(f"lab {' '.join(arguments)}: {done.stderr.strip()}")
        for node in NODES:
            _sh(node, app.INSTALL + _INSTALL)
            if self._site is _BRIDGED:
                _sh(node, _BRIDGE.format(uplink=_UPLINK, number=node[-1]))
        self._cloud_faults.clear()
        self.side_state = ""
        self.converge()

    def converge(self, absent: str = "") -> None:
        """Run site.yml. If `absent` names a node, the playbook skips it."""
        self._playbooks(absent).build()

    def verdict(self) -> str:
        return self._playbooks().verdict()

    def _playbooks(self, absent: str = "") -> Playbooks:
        each_vip = {"preferred_node": NODES[0], "ports": [{"port": app.PORT, "from": f"{self._site.network}.0/24"}]}
        vips = [{"name": f"vip{vip.rpartition('.')[2]}", "address": f"{vip}/24", **each_vip} for vip in self.vips]
        if self.side_state:
            vips.append({"name": "side", "address": f"{self.side_vip}/24", "state": self.side_state})
        variables: dict[str, object] = {
            "cloudvip_engine": self.engine_name,
            "cloudvip_vips": vips,
            "cloudvip_checks": [{"name": "proxy", "type": "script", "command": "/usr/bin/test -d /run/proxy"}],
            "cloudvip_services": [{"name": "app", "unit": "app", "test": "/bin/sh /etc/app-test", "check": app.CHECK}],
            "cloudvip_failback_delay": 20,
            "cloudvip_forwarding": "none",
        }
        if self.engine_name == "keepalived":
            variables["cloudvip_virtual_router_ids"] = {"main": self._router_id}
        if absent:
            variables["cloudvip_absent_nodes"] = absent
        return Playbooks(["-i", self._site.inventory, "-e", json.dumps(variables)])

    def holder(self) -> str | None:
        """Return the node to which the network delivers the first VIP."""
        status = self.control.status()
        return next((status.holder(ip) for ip in status.floating if ip.address == self.vips[0]), None)

    def runs_programs(self, node: str) -> bool:
        """Return whether the unit `proxy` is active on a node and the web server `app` responds there.

        Always false while a fault is injected into `app` on that node, even if it still responds.
        """
        script = f"systemctl is-active --quiet proxy && test ! -e /run/app-broken && {app.ASK}"
        return attempt(exec_in, node, ["sh", "-c", script]) == node

    def wait_for_members(self) -> None:
        """Wait until both nodes have joined Pacemaker's cluster, so that it has quorum.

        Does nothing with keepalived.
        """
        if self.engine_name == "pacemaker":
            _wait("the nodes have not joined", lambda: self.engine.whole(NODES))

    def perform(self, step: Step, node: str) -> None:
        """Carry out one fault or admin action on a node.

        lab.campaign.player handles the actions `repair` (end all faults), `verdict` (verify the status report),
        `fail over` and the lost links itself.
        """
        if step.during:
            self._begin_slow_move(step.during)
        match step.action:
            case "break service":
                _sh(node, f"touch /run/app-broken; {app.behave(step.behaviour)}")
            case "kill" | "stop" | "freeze" | "hang" | "linkdown":
                self._faults[node] = step.action
                self._inject(step.action, node)
            case "revive":
                self._inject(HEAL[self._faults[node]], node)
                booted = ["systemctl", "is-active", "multi-user.target"]
                _wait(f"{node} has not booted", lambda: attempt(exec_in, node, booted))
            case "partition":
                self.control.nemesis("partition", node, direction=step.direction)
            case "reconnect":
                self.control.nemesis("heal", node)
            case "break cloud" | "mend cloud":
                self._set_cloud_fault("all", step.fault)
            case "deny claims":
                # Run `cloudvip status` first, as monitoring would, so that the node caches successful API responses.
                # The test is whether cloudvip notices the revoked cloud permission despite that cache.
                attempt(exec_in, node, ["cloudvip", "status"])
                self._set_cloud_fault(node, {**_DENIAL, "node": node})
            case "allow claims":
                self._set_cloud_fault(node, {})
            case "cut uplink" | "mend uplink":
                self.control.nemesis("linkdown" if step.action == "cut uplink" else "linkup", node, interface=_UPLINK)
            case "reset damping":
                for each in NODES:
                    _sh(each, "cloudvip reset-damping")
            case "add VIP":
                self.vips.append(f"{self._site.network}.{_FIRST_VIP + len(self.vips)}")
                self.converge(absent=peer_of(node))
            case "change router ID":
                self._router_id += 1
                self.converge(absent=peer_of(node))
            case "maintenance on" | "maintenance off":
                # If a service has failed to start on the peer, `cloudvip maintenance` is refused until `cloudvip
                # reset-damping` clears that failure.
                attempt(exec_in, peer_of(node), ["cloudvip", "reset-damping"])
                # Retry, because `cloudvip maintenance on` and `off` are refused during a failback, and until a recent
                # failure has expired.
                _wait("still refused", lambda: _sh(node, f"cloudvip {step.action}"))
            case _:
                _sh(node, _SCRIPTS[step.action])

    def plant(self, defect: Defect, standby: str) -> None:
        """Give the standby a harmless defect. Afterwards its peer serves the VIPs, as before."""
        if defect in _DEFECTS:
            _sh(standby, _DEFECTS[defect].damage)
            return
        holder = peer_of(standby)
        (cause, repair) = _CAUSES[defect]
        # An earlier failure would pass for the new one.
        self.perform(Step("reset damping"), standby)
        self.perform(Step(cause), standby)
        try:
            # Let the service's `test` pass, because the status would report that failure instead of the failed start.
            _sh(standby, "rm -f /run/app-broken")
            # The move is meant to fail. Without --force, it would be refused before the standby has tried.
            _sh(holder, "cloudvip move main --force || true")
            _wait(f"nothing has failed on {standby}", lambda: _has_failed_before(standby))
            _wait(f"{holder} does not serve again", lambda: self.holder() == holder and self.runs_programs(holder))
        finally:
            self.perform(Step(repair), standby)

    def remove(self, defect: Defect, node: str) -> None:
        """Repair a planted defect. The record of an old failure needs no repair, because a takeover replaces it."""
        if defect in _DEFECTS:
            _sh(node, _DEFECTS[defect].repair)

    def move_there_and_back(self) -> None:
        """Let the holder release the group once. An administrator's move also keeps the group from failing back."""
        self.perform(Step("reset damping"), NODES[0])
        for _ in NODES:
            _wait("the move is still refused", lambda: _sh(self.holder() or NODES[0], _SCRIPTS["move"]))

    @property
    def vips_beside_the_link(self) -> list[str]:
        """The VIPs that do not need the link that `set_link` unplugs."""
        return [self.side_vip] if self._site is _BRIDGED else self.vips

    def set_link(self, nodes: Sequence[str], *, is_up: bool) -> None:
        for node in nodes:
            self.control.nemesis("linkup" if is_up else "linkdown", node, interface=self._site.link)

    def _begin_slow_move(self, phase: Phase) -> None:
        """Begin a planned move of the VIPs, and return while the clustered service is still starting or stopping.

        That one start or stop is slowed down, so that a fault can be injected during it.
        """

        def is_under_way() -> bool:
            if any(attempt(exec_in, node, ["test", "-e", f"{app.FAULTS}/delaying"]) is not None for node in NODES):
                return True
            # Ignore errors and retry: `cloudvip move` is refused during a failback, and until a recent failure has
            # expired.
            attempt(exec_in, self.holder() or NODES[0], ["cloudvip", "move", "main", "--temporary", "--wait", "1"])
            return False

        for node in NODES:
            _sh(node, app.behave(phase))
        _wait(f"no {phase} has begun", is_under_way)
        for node in NODES:
            _sh(node, app.MEND)

    def _inject(self, act: Act, node: str) -> None:
        if self._site is _BRIDGED and act in ("linkdown", "linkup"):
            self.control.nemesis(act, node, interface=_UPLINK)
        self.control.nemesis(act, node)

    def _set_cloud_fault(self, scope: str, fault: Mapping[str, object]) -> None:
        """Replace the injected cloud API fault for `scope`, which is a node's name or "all".

        The lab can only clear all faults at once, so those of the other scopes are added again.
        """
        self._cloud_faults[scope] = fault
        self.control.clear_faults()
        for each in filter(None, self._cloud_faults.values()):
            self.control.add_fault(each)


def _sh(node: str, script: str) -> str:
    return exec_in(node, ["sh", "-ec", script], _COMMAND_SECONDS)


def _has_failed_before(node: str) -> bool:
    return bool(json.loads(_sh(node, "cloudvip status --json || true") or "{}").get("has_failed_before"))


def _wait(failure: str, condition: Callable[[], object]) -> None:
    """Wait until `condition` is true and raises no LabError. Raises LabError with `failure` and the last error."""
    deadline = time.monotonic() + _WAIT_SECONDS
    cause = ""
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except LabError as error:
            cause = f": {error}"
        time.sleep(_POLL_SECONDS)
    raise LabError(f"{failure} after {_WAIT_SECONDS:.0f} s{cause}")
