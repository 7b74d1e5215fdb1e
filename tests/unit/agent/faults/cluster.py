"""A simulated cluster, on which the agent's real code runs: the mover, the engine's part and the health service."""

import contextlib
import json
import random
from functools import partial
from types import SimpleNamespace

from cloudvip.core.config_file import parse
from cloudvip.core.mover import Mover
from cloudvip.core.record_file import RECORD, RecordFile
from cloudvip.engines.exchange import decode
from cloudvip.engines.registry import ENGINES
from cloudvip.policy import examiner, health
from cloudvip.report import doctor

from tests.unit.agent.faults.cases import CHECK, CLIENTS, DEAD, MISSED, OF_OTHER_PORTS, ROUTED, SPLIT, UNASSIGNED
from tests.unit.agent.faults.disk import os_module
from tests.unit.agent.faults.machinery import HEALTH, CopyCrashError, Machinery
from tests.unit.agent.faults.network import Cloud, PlainNetwork
from tests.unit.agent.faults.node import Node, netlink_module
from tests.unit.agent.supervision.simulation import Condition, Simulation

_CHECK = {"name": "check", "type": "tcp", "host": "127.0.0.1", "port": 80, "timeout": 1, "fall": 2}
_BOOT_SECONDS = 5


class Cluster:
    """The nodes of a case. faults: the faults and defects that last now.

    clients: for each VIP and each of its CLIENTS, (time, whether they are served) for each change of that.
    answers: the same for each VIP, of those of its clients that no firewall or route concerns.
    turns: for each group, (time, node) whenever another node than the last one has begun a claim.
    """

    def __init__(self, case, engine, monkeypatch, directory):
        self.case, self.simulation, self._monkeypatch, self.faults = case, Simulation(), monkeypatch, []
        self.clients = {(vip, kind): [(0, False)] for vip in case.vips for kind in CLIENTS}
        self.answers = {vip: self.clients[vip, OF_OTHER_PORTS] for vip in case.vips}
        self.turns, self._claimed = {group: [] for group in case.groups}, set()
        self.problems = []
        self.nodes = [Node(self, name, directory) for name in case.nodes]
        self._by_name = {node.name: node for node in self.nodes}
        self.commands = {"ip": lambda *arguments: self.current().ip(*arguments), "systemctl": self._systemctl}
        self.commands["systemd-run"] = self._examine
        self._file = directory / "checks.json"
        self._file.write_text(json.dumps({"checks": [_CHECK]}))
        self.machinery = Machinery(self)
        self._replace_system()
        self.network = Cloud(self) if case.cloud == "oci" else PlainNetwork(self)
        self.engine = engine(self)
        for fault in case.faults + case.defects:
            self.simulation.after(fault.since, lambda fault=fault: self._change(fault, self.faults.append))
            self.simulation.after(fault.until, lambda fault=fault: self._change(fault, self.faults.remove))
        for node in self.nodes:
            self._boot(node)

    def patch(self, name, fake):
        self._monkeypatch.setattr(f"cloudvip.{name}", fake, raising=not name.endswith(("open", "detach")))

    def current(self):
        """Return the node of the calling process."""
        return self._by_name[self.simulation.node]

    def mover(self):
        node, file = self.current(), str(self._file)
        return Mover(file, node.state, log=node, connect=self.network.driver, checks_file=file)

    def _replace_system(self):
        simulation, current = self.simulation, self.current
        self._configs = configs = {node: parse(node.config(), "config.json") for node in self.nodes}
        threading, jitter = SimpleNamespace(Condition=lambda: Condition(simulation)), random.Random(0)
        serving = doctor.links.examine, self.machinery.examine
        trying = (self.machinery.try_firewall,)
        steps = *serving, *trying, vars(doctor)["_checks"], doctor.cloud.examine, doctor.claims.examine
        decoded, read = {}, RecordFile.read

        def read_once(file):
            name, state = RECORD + vars(file)["_group"], vars(file)["_state"]
            return state.cached(name, read, file) if state.read(name) else read(file)

        def decode_once(message, groups):
            # Most messages repeat the previous one.
            return decoded.get(message) or decoded.setdefault(message, decode(message, groups))

        for name, fake in {
            "base.clock.Clock.uniform": lambda _, low, high: jitter.uniform(low, high),
            "base.clock.StallGuard.__enter__": lambda guard: guard,
            "base.clock.StallGuard.stalled": lambda _: "",
            "base.crash.report": _raise,
            "base.crash.start_thread": self._start_thread,
            "base.netlink.select": SimpleNamespace(select=lambda *arguments: current().select(*arguments)),
            "base.netlink.socket": netlink_module(current),
            "base.process.detach": lambda work: current().spawn(work),
            "base.process.run": self.machinery.run,
            "base.state.os": os_module(current),
            "base.systemd.time": simulation,
            "base.systemd.notify": lambda _: None,
            "base.systemd.Unit.forbid": lambda *_: None,
            "base.systemd.Unit.permit": lambda *_: None,
            "base.systemd.unit_of_process": lambda _: "engine",
            "base.netdev.without_uplink": lambda *_: (),
            "clouds.l2.driver.detach": lambda work: current().spawn(work),
            "clouds.l2.driver.L2Driver.examine": lambda *_: iter(()),
            "core.checks.run_checks": self._run_checks,
            "core.checks.run_checks_as_user": self._run_checks,
            "core.linger.would_answer_arp": lambda *_: False,
            "core.node.LocalNode.config": lambda _: configs[current()],
            "core.node.State": lambda *_, **__: current().durable,
            "engines.services.threading": threading,
            "engines.worker.threading": threading,
            "core.record_file.RecordFile.read": read_once,
            "engines.keepalived.exchange.decode": decode_once,
            "engines.pacemaker.exchange.decode": decode_once,
            "policy.health._configure_interfaces": lambda _: None,
            "policy.health.os": SimpleNamespace(stat=lambda _: SimpleNamespace(st_mtime_ns=configs[current()])),
            "policy.health.Upkeep": lambda *_: SimpleNamespace(step=lambda *_: None),
            "policy.firewall_watch.FIREWALL": trying,
            "policy.firewall_watch.try_firewall": self.machinery.try_in_no_time,
            "policy.firewall_watch.declaring_groups": lambda config: set(config.groups),
            "policy.fitness.SERVING": serving,
            "policy.health.active_engine": lambda _: ENGINES[self.engine.name],
            "policy.health_loop.is_playbook_running": lambda _: False,
            "report.doctor.FIREWALL": trying,
            "report.doctor._STEPS": steps,
            "report.doctor.links.sysctl": lambda _: "",
            "report.status.service_states": lambda *_: {},
            "report.status.quorum": lambda _: SimpleNamespace(text="", remedy="", survives_loss=None),
        }.items():
            self.patch(name, fake)

    def _start_thread(self, work, on_crash=None):
        def run():
            try:
                work()
            except CopyCrashError:
                on_crash("unexpected CopyCrashError")

        is_vital = on_crash and self.simulation.process.unit
        return self.current().spawn(partial(self.machinery.supervise, run) if is_vital else run, is_thread=True)

    def _run_checks(self, checks, _seconds=None):
        return {check.name: "connection refused" for check in checks if self.current().has(CHECK)}

    def _systemctl(self, argv, _data):
        node, arguments = self.current(), [each for each in argv[1:] if each != "--"]
        if arguments[-1] == "keepalived.service":
            return self.commands["keepalived"](node) or b""
        if arguments[0] == "start":
            # A program that binds its VIPs would exit. An interface may just have gone, which the next monitor mends.
            group = arguments[-1].removesuffix(".service")
            vips = [vip for vip in self.case.groups[group] if not node.has(MISSED, subject=vip.address)]
            is_quiet = all(not 0 <= self.simulation.now - at < 15 for at in self.case.changes)
            if is_quiet and node.state.has_claim(group) and not all(node.has_address(v.address) for v in vips):
                self.problems.append((self.simulation.now, f"a service cannot bind its VIPs on {node.name}"))
        return node.systemd(arguments, 10)

    def _examine(self, argv, _data):
        def run():
            self.simulation.sleep(1)
            with contextlib.suppress(OSError):
                examiner.write_verdict(self.mover(), argv[argv.index("--verdict") + 1], "--readiness" in argv)

        self.current().spawn(run)

    def _boot(self, node):
        node.is_on = True
        self.machinery.start(node, HEALTH, lambda: health.watch(self.mover()))
        self.engine.boot(node)

    def begin(self, fault):
        self._change(fault, self.faults.append)

    def end(self, fault):
        self._change(fault, self.faults.remove)

    def _change(self, fault, update):
        update(fault)
        self.simulation.log("", f"{'BEGINS' if fault in self.faults else 'ENDS'}: {fault}")
        for node in (self._by_name[name] for name in fault.nodes):
            node.fault_changed(fault)
            self.machinery.changed(node, fault)
            if fault.kind == MISSED:
                self._configure(node)
            if fault.kind == UNASSIGNED and fault in self.faults:
                self.network.unassign(fault.subject)
            if node.has(DEAD):
                node.power_off()
            elif fault.kind == DEAD:
                self.simulation.after(_BOOT_SECONDS, lambda node=node: self._power_on(node))
        self.engine.faults_changed()
        self.observe()

    def _configure(self, node):
        """Give a node its present configuration, and have a holder apply it, as a run does."""
        self._configs[node] = parse(node.config(), "config.json")
        for group in (group for group in self.case.groups if node in self.holders(group)):
            node.spawn(lambda group=group: self.mover().apply(group, 60))

    def _power_on(self, node):
        if not (node.is_on or node.has(DEAD)):
            self._boot(node)

    def has_had(self, node, since, kinds, subject=None):
        """Return whether a node has had a fault or defect of one of these kinds at any time since then."""
        return any(
            each.kind in kinds and subject in (None, each.subject) and node.name in each.nodes
            for each in self.case.faults + self.case.defects
            if each.since <= self.simulation.now and since <= each.until
        )

    def side(self, node):
        """Return a value that is equal for the nodes on one side of all splits."""
        return [node.name in fault.nodes for fault in self.faults if fault.kind == SPLIT]

    def holders(self, group):
        return [node for node in self.nodes if node.is_on and node.state.has_claim(group)]

    def answerer(self, vip):
        """Return the node whose kernel answers for a VIP, or None."""
        node = self.network.receiver(vip)
        return node if node and node.has_link(vip.interface) and node.has_address(vip.address) else None

    def server(self, vip):
        """Return the node that serves the clients of a VIP, or None."""
        node = self.answerer(vip)
        return node if node and (vip.group not in self.case.served or node.systemd.services[vip.group].serves) else None

    def _is_apart(self, vip):
        """Return whether a VIP lingers on one node while another has the rest. A customer needs two on one router."""
        node, others = self.answerer(vip), self.case.groups[vip.group]
        return not node.state.has_claim(vip.group) and any(self.answerer(each) not in (None, node) for each in others)

    def observe(self):
        now = self.simulation.now
        for vip in self.case.vips:
            server, changed = self.server(vip), []
            for kind in CLIENTS:
                changes = self.clients[vip, kind]
                is_served = bool(server) and server.admits(vip, kind) and not (kind == ROUTED and self._is_apart(vip))
                if is_served != changes[-1][1]:
                    changes.append((now, is_served))
                    changed.append(f"{'up' if is_served else 'down'} for {kind}")
            if changed:
                text = changed[0].split()[0] if len(changed) == len(CLIENTS) else ", ".join(changed)
                self.simulation.log("", f"{vip.address} is {text}")
        claimed = {(group, node.name) for group in self.turns for node in self.holders(group)}
        for group, name in claimed - self._claimed:
            if name not in (last for _at, last in self.turns[group][-1:]):
                self.turns[group].append((now, name))
        self._claimed = claimed


def _raise(error):
    raise error
