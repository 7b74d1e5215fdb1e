# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the failover times of keepalived as public tutorials configure it and as cloudvip does, on the same nodes."""

from __future__ import annotations

import functools
import json
import shlex
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

from bench.measures import turns
from bench.rig import CLI_ENVIRONMENT, COMMAND, CONFIG, Address, Bed, BenchError, Node, assign_argv
from bench.stats import Measure, Series
from lab.clock import poll
from lab.control import Machine
from lab.probe import NS_PER_MS, Probe, Sample, Target, analyse

COUNTS = (1, 3, 10)
"""The numbers of VIPs to fail over. Each case takes a prefix of the same VIP list, so no VIP is deleted in between."""
HOLDER = "n1"
SUCCESSOR = "n2"
TUTORIAL = "tutorial"
EQUAL = "equal timers"
BALANCED = "balanced"
FAST = "fast"
# The playbook's extra variables for each set of VRRP timers. EQUAL has VRRP's default timers, like the keepalived
# tutorials that cloudvip is compared with.
TIMERS: Mapping[str, Mapping[str, Any]] = {
    EQUAL: {"keepalived_advert_int": 1, "keepalived_down_timer_adverts": 3},
    BALANCED: {},
    FAST: {"cloudvip_profile": "fast"},
}
_LATENCY_MS = 150
_CLIENT = "client"
_KEEPALIVED = "/etc/keepalived/keepalived.conf"
# keepalived only runs a script as root if no other user can write to any part of its path.
_SCRIPT = "/root/claim-vips"
_STEADY_NS = 500 * NS_PER_MS
_BACK_NS = 200 * NS_PER_MS
_POLL_SECONDS = 0.1


@dataclass(frozen=True)
class Failovers:
    """The measured failovers of `vips` VIPs with one keepalived configuration (`contender`).

    `outages` has a tuple for each failover, with each VIP's outage in ms, shortest first.
    """

    contender: str
    vips: int
    outages: tuple[tuple[float, ...], ...]

    @property
    def first(self) -> Series:
        """For each failover, the outage in ms of the VIP that recovered first."""
        return Series(tuple(each[0] for each in self.outages), "ms")

    @property
    def last(self) -> Series:
        """For each failover, the outage in ms of the VIP that recovered last."""
        return Series(tuple(each[-1] for each in self.outages), "ms")

    def to_json(self) -> dict[str, Any]:
        return {
            "contender": self.contender,
            "vips": self.vips,
            "first": self.first.to_json(),
            "last": self.last.to_json(),
            "outages": self.outages,
        }


def outages(samples: Iterable[Sequence[Sample]]) -> tuple[float, ...]:
    """Return each VIP's outage in ms, shortest first, computed from the probe packets sent since the fault.

    Raises BenchError if a VIP had no outage, or did not recover on the standby node.
    """
    found = []
    for each in samples:
        ended = [o for o in analyse(each).outages if o.end is not None]
        longest = max(ended, key=lambda outage: outage.ms, default=None)
        if longest is None or longest.after != SUCCESSOR:
            raise BenchError(f"a VIP went on without {HOLDER}, or did not come back on {SUCCESSOR}")
        found.append(longest.ms)
    return tuple(sorted(found))


def measures(found: Iterable[Failovers]) -> list[Measure]:
    """Return the ratios of cloudvip's outages to those of the tutorials' keepalived that must stay below a limit."""
    by_name = {(each.contender, each.vips): each for each in found}

    def against(contender: str, vips: int) -> tuple[Failovers, Failovers]:
        return by_name[contender, vips], by_name[TUTORIAL, vips]

    baseline = "keepalived as in the tutorials"
    ten, their_ten = against(EQUAL, COUNTS[-1])
    balanced, their_one = against(BALANCED, COUNTS[0])
    fast, _ = against(FAST, COUNTS[0])
    return [
        Measure("outage of the first of 10 VIPs, equal timers", baseline, ten.first, their_ten.first, 0.75),
        Measure("outage of the tenth, equal timers", baseline, ten.last, their_ten.last, 0.25),
        Measure("outage of 1 VIP, profile balanced", baseline, balanced.first, their_one.first, 0.4),
        Measure("outage of 1 VIP, profile fast", baseline, fast.first, their_one.first, 0.25),
    ]


def tutorial_configuration(own: Machine, peer: Machine) -> str:
    """Return a keepalived.conf as in public tutorials for Oracle Cloud, with their implicit defaults spelled out."""
    state, priority = ("MASTER", 200) if own.name == HOLDER else ("BACKUP", 100)
    interface = own.vnics[0].interface
    tracked = "\n        ".join(vnic.interface for vnic in own.vnics)
    return f"""global_defs {{
    enable_script_security
    script_user root
}}
vrrp_instance bench {{
    state {state}
    priority {priority}
    advert_int 1
    virtual_router_id 51
    interface {interface}
    track_interface {{
        {tracked}
    }}
    unicast_src_ip {own.vnics[0].address}
    unicast_peer {{
        {peer.vnics[0].address}
    }}
    authentication {{
        auth_type PASS
        auth_pass bench
    }}
    notify_master {_SCRIPT}
}}
"""


def tutorial_script(vnic_id: str, addresses: Iterable[str]) -> str:
    """Return a keepalived notify script as in public tutorials: it moves one VIP after another with Oracle's CLI."""
    exports = [f"export {name}={shlex.quote(value)}" for name, value in CLI_ENVIRONMENT.items()]
    calls = [shlex.join(assign_argv(vnic_id, address)) for address in addresses]
    return "\n".join(["#!/bin/sh", *exports, *calls, ""])


def with_vips(config: str, addresses: Iterable[str]) -> str:
    """Return the text of cloudvip's config.json, with all VIPs except `addresses` removed from its only VIP group."""
    data = json.loads(config)
    (group,) = data["groups"].values()
    group["vips"] = [vip for vip in group["vips"] if vip["address"] in set(addresses)]
    group["revision"] = f"bench{len(group['vips'])}"
    return json.dumps(data)


def until(condition: Callable[[], bool], what: str, seconds: float = 60.0) -> None:
    """Wait until `condition` is true. Raises BenchError, which names `what`, after `seconds`."""
    if not poll(condition, seconds, _POLL_SECONDS):
        raise BenchError(f"{what}: not within {seconds:.0f} s")


class Pair(Bed):
    """Two nodes with keepalived, and the VIPs that fail over between them."""

    def __init__(self) -> None:
        super().__init__()
        self.machines: dict[str, Machine] = {}
        self.nodes: dict[str, Node] = {}
        self.vips: list[Address] = []
        self.configurations: dict[str, str] = {}
        """The text of cloudvip's config.json on each node. It does not depend on the VRRP timers."""
        self.keepalived: dict[str, dict[str, str]] = {}
        """The text of keepalived.conf, indexed by the name of the set of VRRP timers and then by the node."""
        self._adverts = (Path(__file__).parent / "adverts.py").read_text(encoding="utf-8")

    def build(self) -> None:
        """Reset the lab, run the playbook once per set of VRRP timers, and save each keepalived.conf.

        Raises BenchError.
        """
        self.fresh()
        for name, options in TIMERS.items():
            self.play("inventory_failover", "--extra-vars", json.dumps(options))
            self.keepalived[name] = {n: Node(n).sh(f"cat {_KEEPALIVED}") for n in (HOLDER, SUCCESSOR)}
        self.look()

    def look(self) -> None:
        """Read the nodes, their configurations and the VIPs from the running cluster."""
        self.nodes = {name: Node(name) for name in (HOLDER, SUCCESSOR)}
        self.configurations = {n: node.sh(f"cat {CONFIG}") for n, node in self.nodes.items()}
        status = self.control.status()
        self.machines = {name: status.node(name) for name in self.nodes}
        home, away = (self.machines[name].vnics[0].vnic_id for name in (SUCCESSOR, HOLDER))
        self.vips = [Address(ip.id, ip.address, home, away) for ip in status.floating]
        self.vips.sort(key=lambda vip: vip.address)

    def install(self) -> dict[str, str]:
        """Install Oracle's CLI on both nodes. Return the versions of the CLI and of keepalived."""
        here = self.delivered()
        vip = self.vips[0]
        for node in self.nodes.values():
            release = self.install_cli(node)
            # Call the CLI once, untimed, so that Python compiles its bytecode. The call assigns the VIP to the VNIC
            # that already has it, so nothing moves.
            node.time(assign_argv(str(here[vip.id]), vip.address), CLI_ENVIRONMENT)
        keepalived = self.nodes[HOLDER].sh("dpkg-query -W -f '${Version}' keepalived")
        return {"oci-cli": release, "keepalived": keepalived}

    def fail_over(self, count: int) -> tuple[float, ...]:
        """Freeze the holder of the first `count` VIPs, and thaw it once the other node serves them.

        Returns each VIP's outage in ms, the shortest first. Raises BenchError.
        """
        vips = self.vips[:count]
        targets = [Target("vip", vip.address, _CLIENT, vip.address) for vip in vips]

        def answered(window: int, since: int) -> bool:
            now = time.monotonic_ns()
            return all(probe.steady(target, now, window, since) for target in targets)

        with Probe(targets) as probe:
            since = time.monotonic_ns()
            until(lambda: answered(_STEADY_NS, since), f"answers of {count} VIPs on {HOLDER}")
            with self.latency(_LATENCY_MS, SUCCESSOR):
                # Inject the fault midway between two adverts, the average case, so that the detection time does not
                # vary by chance.
                middle = self.hear()
                time.sleep(max(0, middle - time.monotonic_ns()) / 1e9)
                fault = time.monotonic_ns()
                # To the other hosts, a freeze looks like a power cut: the node's traffic stops, and so do its
                # processes.
                self.control.nemesis("freeze", HOLDER)
                silent = time.monotonic_ns()
                try:
                    until(lambda: answered(_BACK_NS, silent), f"answers of {count} VIPs on {SUCCESSOR}", 120)
                    back = time.monotonic_ns()
                finally:
                    self.control.nemesis("thaw", HOLDER)
        return outages([s for s in probe.samples(target, fault) if s.sent < back] for target in targets)

    def held(self, count: int) -> bool:
        """Return whether the cloud has the first `count` VIPs assigned to the node that is master before a failover."""
        here = self.delivered()
        return all(here[vip.id] == vip.away for vip in self.vips[:count])

    def hear(self) -> int:
        """Wait until the backup node has received two VRRP adverts.

        Return the time (monotonic ns) halfway between the second advert and the next one.
        """
        heard = json.loads(self.nodes[SUCCESSOR].sh(f"python3 -IS -c {shlex.quote(self._adverts)}"))
        middle: int = heard["at"] + heard["interval"] // 2
        return middle


class Contender(Protocol):
    """One of the keepalived configurations that the benchmark compares, applied to both nodes."""

    name: str

    def start(self) -> None:
        """Install this keepalived configuration on the nodes. No other configuration is running at this point."""
        ...

    def begin(self, count: int) -> None:
        """Start keepalived so that HOLDER is master and serves the first `count` VIPs, and SUCCESSOR is its backup."""
        ...

    def stop(self) -> None:
        """Stop keepalived on both nodes, and remove the VIPs from their interfaces."""
        ...


class Tutorial:
    """keepalived as public tutorials configure it, without cloudvip.

    Both nodes always have the VIPs on an interface.
    """

    name = TUTORIAL

    def __init__(self, pair: Pair) -> None:
        self._pair = pair

    def start(self) -> None:
        machines = self._pair.machines
        for own, peer in ((HOLDER, SUCCESSOR), (SUCCESSOR, HOLDER)):
            configuration = tutorial_configuration(machines[own], machines[peer])
            self._pair.nodes[own].sh(f"cat > {_KEEPALIVED}", configuration.encode())
            self._addresses(own, "replace")

    def begin(self, count: int) -> None:
        vips = self._pair.vips[:count]
        addresses = [vip.address for vip in vips]
        until(self._idle, "the end of the last claim")
        for name, node in self._pair.nodes.items():
            script = tutorial_script(self._pair.machines[name].vnics[0].vnic_id, addresses)
            node.sh(f"cat > {_SCRIPT} && chmod 755 {_SCRIPT}", script.encode())
        # Make HOLDER the VRRP master, and restart keepalived on SUCCESSOR so that it is a backup again. Starting
        # keepalived also starts the unit cloudvip-vrrp; stop that, because this configuration must run without
        # cloudvip.
        self._pair.nodes[HOLDER].sh("systemctl start keepalived && systemctl stop cloudvip-vrrp")
        self._pair.nodes[SUCCESSOR].sh("systemctl restart keepalived && systemctl stop cloudvip-vrrp")
        self._pair.hear()
        until(self._idle, f"the end of {HOLDER}'s first claim")
        # After being frozen and resumed, the old master still considers itself master and runs no notify script. So
        # move the VIPs back to it through the cloud's API.
        self._pair.put_away(vips)

    def stop(self) -> None:
        # Stop keepalived on the backup node first, or that node would become master and take the VIPs.
        for name in (SUCCESSOR, HOLDER):
            self._pair.nodes[name].sh("systemctl stop keepalived")
            self._addresses(name, "delete")
        until(self._idle, "the end of the last claim")

    def _addresses(self, name: str, command: str) -> None:
        interface = self._pair.machines[name].vnics[0].interface
        commands = [f"ip address {command} {vip.address}/32 dev {interface}" for vip in self._pair.vips]
        self._pair.nodes[name].sh(" && ".join(commands))

    def _idle(self) -> bool:
        count = f"pgrep --count --exact {Path(_SCRIPT).name} || test $? -eq 1"
        return all(node.sh(count).strip() == "0" for node in self._pair.nodes.values())


class Cloudvip:
    """keepalived as cloudvip's playbook configures it, with one set of VRRP timers."""

    def __init__(self, pair: Pair, name: str) -> None:
        self.name = name
        self._pair = pair

    def start(self) -> None:
        for name, node in self._pair.nodes.items():
            node.sh(f"cat > {_KEEPALIVED}", self._pair.keepalived[self.name][name].encode())

    def begin(self, count: int) -> None:
        addresses = [vip.address for vip in self._pair.vips[:count]]
        for name, node in self._pair.nodes.items():
            configuration = with_vips(self._pair.configurations[name], addresses)
            node.sh(f"cat > {CONFIG}", configuration.encode())
        # The node whose keepalived starts first becomes master. It stays master when it is frozen and resumed, and then
        # takes its VIPs back.
        for name in (HOLDER, SUCCESSOR):
            self._pair.nodes[name].sh("systemctl start keepalived")
        until(lambda: self._taken_up(count), f"{count} VIPs on {HOLDER}")

    def _taken_up(self, count: int) -> bool:
        self._pair.nodes[HOLDER].sh(f"{COMMAND} apply")
        return self._pair.held(count)

    def stop(self) -> None:
        for name, node in self._pair.nodes.items():
            (group,) = json.loads(self._pair.configurations[name])["groups"]
            node.sh(f"systemctl stop keepalived cloudvip-vrrp && {COMMAND} release {group}")


def failovers(pair: Pair, repetitions: int) -> list[Failovers]:
    """Run `repetitions` failovers for each keepalived configuration and number of VIPs, in alternating order."""
    found: dict[tuple[str, int], list[tuple[float, ...]]] = defaultdict(list)

    def work(contender: Contender) -> None:
        contender.start()
        for count in COUNTS:
            contender.begin(count)
            found[contender.name, count].append(pair.fail_over(count))
        contender.stop()

    ours = [Cloudvip(pair, name) for name in TIMERS]
    # keepalived is still running from the last playbook run, so stop it before the first measurement.
    ours[-1].stop()
    contenders: list[Contender] = [Tutorial(pair), *ours]
    turns(repetitions, *(functools.partial(work, contender) for contender in contenders))
    return [Failovers(name, count, tuple(each)) for (name, count), each in found.items()]
