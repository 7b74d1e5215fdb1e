"""A model of keepalived with the profile `balanced`. The real consumer reads its state changes."""

from types import SimpleNamespace

from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived.instances import keepalived_instances
from cloudvip.engines.keepalived.adverts import Adverts
from cloudvip.engines.keepalived.consumer import Consumer

from tests.unit.agent.faults.cases import CHECK, FIRST
from tests.unit.agent.faults.node import Socket

_ADVERT, _ADVERTS = 0.1, 12
# Seconds until keepalived follows a health check, and its delay at a start.
_CHECK_DELAY, _START_DELAY = 3, 3


class _Instance:
    def __init__(self, node, planned):
        self.node, self.group, self.planned, self.state, self.timer = node, planned["name"], planned, "", []

    def weight(self, prefix):
        """Return the number in a track file. keepalived takes anything else for 0."""
        try:
            return int((self.node.run / f"{prefix}{self.group}.json").read_text())
        except (OSError, ValueError):
            return 0

    @property
    def priority(self):
        return max(1, self.planned["priority"] + self.weight("unhealthy-"))

    @property
    def skew(self):
        # With equal priorities, one node is still the first.
        return (256 - self.priority) / 256 * _ADVERT + int(self.node.name[1]) / 1e4


class _Consumer(Consumer):
    """Reads a list instead of the FIFO."""

    def __init__(self, mover, lines):
        super().__init__(mover, keepalived="/nonexistent")
        self._lines = lines

    def _read(self):
        lines, self._lines[:] = list(self._lines), []
        return lines, True


class Keepalived:
    name = "keepalived"

    def __init__(self, cluster):
        self._cluster, self._simulation, current = cluster, cluster.simulation, cluster.current
        self._instances, self._lines, self._polling, self._failing = {}, {}, {}, set()
        by_address = {node.own_address(FIRST): node for node in cluster.nodes}
        poll = SimpleNamespace(register=lambda *_: None, poll=lambda _: self._poll(current()))
        for name, fake in {
            "consumer.select": SimpleNamespace(poll=lambda: poll, POLLIN=1),
            "consumer.signal": SimpleNamespace(signal=lambda *_: None, SIGHUP=1),
            "consumer.repair": lambda _: None,
            "exchange.connect": lambda _own, peer: Socket(current(), by_address[peer]),
            "exchange.select": SimpleNamespace(select=lambda *arguments: current().select(*arguments)),
            "exchange.has_socket": lambda: True,
            "exchange.router_ids": dict,
            "steering.listen": self._listen,
            "adverts.listen": self._listen,
            "consumer.os": SimpleNamespace(mkfifo=lambda *_: None, open=lambda *_: 0, O_RDONLY=0, O_NONBLOCK=0),
            "ping.answers_elsewhere": self._ping,
        }.items():
            cluster.patch("engines.keepalived." + name, fake)
        cluster.commands["keepalived"] = self._restart
        cluster.patch("engines.keepalived.engine.KeepalivedEngine.preempts", lambda _: False)

    def boot(self, node):
        self._lines[node], self._polling[node] = [], []
        self._cluster.machinery.start(node, "vrrp", lambda: _Consumer(self._cluster.mover(), self._lines[node]).run())
        self._start(node)

    def _restart(self, node):
        for each in self._instances.get(node, ()):
            self._leave(each, "STOP")
        self._start(node)
        self._elect()

    def _start(self, node):
        planned = keepalived_instances(self._model(), node.name, _ADVERT, _ADVERTS)
        self._instances.pop(node, None)

        def start():
            self._simulation.sleep(_START_DELAY)
            self._instances[node] = [_Instance(node, each) for each in planned]
            self._elect()

        node.spawn(start)

    def _model(self):
        nodes = self._cluster.nodes
        groups = [
            {
                "name": name,
                "virtual_router_id": number,
                "preferred_node": None,
                "vips": [
                    {"bindings": {n.name: {"interface": v.interface, "mac": n.mac(v.interface)} for n in nodes}}
                    for v in vips
                ],
            }
            for number, (name, vips) in enumerate(self._cluster.case.groups.items(), 1)
        ]
        return {
            "nodes": [node.name for node in nodes],
            "interfaces": {node.name: FIRST for node in nodes},
            "addresses": {node.name: node.own_address(FIRST) for node in nodes},
            "groups": groups,
        }

    def faults_changed(self):
        self._instances = {node: each for node, each in self._instances.items() if node.is_on}
        failing = {node for node in self._cluster.nodes if node.has(CHECK)}
        self._simulation.after(_CHECK_DELAY, lambda: (setattr(self, "_failing", failing), self._elect()))
        self._elect()

    def file_written(self, name):
        if name.startswith(("weight-", "address-", "unhealthy-")):
            self._simulation.after(0.001, self._elect)

    def _all(self):
        return [each for instances in self._instances.values() for each in instances]

    def _peers(self, instance, state):
        others = (each for each in self._all() if each is not instance and each.group == instance.group)
        return [each for each in others if each.state == state and instance.node.hears(each.node)]

    def _elect(self):
        for each in self._all():
            is_down = not all(map(each.node.has_link, (FIRST, *each.planned.get("tracked", ()))))
            is_faulty = is_down or each.node in self._failing or each.weight("weight-") or each.weight("address-")
            if is_faulty and each.state != "FAULT":
                self._leave(each, "FAULT")
            elif not is_faulty and each.state in ("", "FAULT"):
                self._enter(each, "BACKUP")
        for each in (each for each in self._all() if each.state == "MASTER"):
            for rival in self._peers(each, "MASTER"):
                if each.state == "MASTER" and rival.skew < each.skew:
                    self._enter(each, "BACKUP")
                    self._write(rival, "MASTER_RX_LOWER_PRI")
        for each in (each for each in self._all() if each.state == "BACKUP"):
            if self._peers(each, "MASTER"):
                each.timer.clear()
            elif not each.timer:
                self._await_master(each, _ADVERT * _ADVERTS + each.skew)

    def _leave(self, instance, state):
        # A master says goodbye with the priority 0, after which the backups wait only for their skew time.
        for backup in self._peers(instance, "BACKUP") if instance.state == "MASTER" else ():
            self._await_master(backup, backup.skew)
        self._enter(instance, state)

    def _await_master(self, instance, seconds):
        instance.timer.clear()
        instance.timer = self._simulation.after(seconds, lambda: self._promote(instance))

    def _promote(self, instance):
        if instance in self._all():
            self._enter(instance, "MASTER")
            self._elect()

    def _enter(self, instance, state):
        instance.state, loopback = state, instance.node.addresses["lo"]
        instance.timer.clear()
        (loopback.add if state == "MASTER" else loopback.discard)(instance.planned["marker"].removesuffix("/32"))
        self._write(instance, state)

    def _write(self, instance, word):
        self._lines[instance.node].append(f'INSTANCE "{instance.group}" {word} 1'.encode())
        self._simulation.wake(self._polling[instance.node])

    def _poll(self, node):
        if not self._lines[node]:
            self._simulation.wait(self._polling[node], 2)

    def _listen(self, routers, seconds):
        node, end, senders = self._cluster.current(), self._simulation.now + seconds, {}
        while not senders and self._simulation.now < end:
            self._simulation.sleep(_ADVERT)
            masters = (
                e.planned for e in self._all() if e.state == "MASTER" and e.node is not node and node.hears(e.node)
            )
            senders = {e["virtual_router_id"]: e["source"] for e in masters if e["virtual_router_id"] in routers}
        return Adverts(senders, senders)

    def _ping(self, addresses):
        node = self._cluster.current()
        own = {address for address in addresses if node.has_address(address)}
        vips = [vip for vip in self._cluster.case.vips if vip.address in addresses and vip.address not in own]
        self._simulation.sleep(0.1)
        return any(self._cluster.answerer(vip) and node.has_link(vip.interface) for vip in vips)
