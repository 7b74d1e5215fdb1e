"""A simulated node: its interfaces, its state files and its sockets."""

import json
import re
import struct
from types import SimpleNamespace

from cloudvip.base.log import Log
from cloudvip.base.process import ProcessError
from cloudvip.core.evidence import persist_evidence

from tests.unit.agent.faults import cases
from tests.unit.agent.faults.cases import FIRST, KEEPS_RUN, LINKS, MISSING, NO_ADDRESS, NO_CARRIER
from tests.unit.agent.faults.disk import SimulatedState
from tests.unit.agent.supervision.cases import DIES, Unit
from tests.unit.agent.supervision.cases import Fault as ServiceFault
from tests.unit.agent.supervision.systemd import Systemd

LINK_EVENT, ADDRESS_EVENT = 0x1, 0x10
_MESSAGE_TYPES = {LINK_EVENT: 16, ADDRESS_EVENT: 20}
# Seconds that a run of `ip` takes.
_IP = 0.004


class Socket:
    """A netlink socket, a raw one that is connected to `peer`, or the end of a pair that sends to `twin`."""

    def __init__(self, node, peer=None):
        self._node, self.peer, self.groups, self.queue = node, peer, 0, []
        self.twin = None
        self.unit = node.cluster.simulation.process.unit
        node.sockets.append(self)

    def bind(self, address):
        self.groups = address[1]

    def setblocking(self, *_):
        pass

    setsockopt = setblocking

    def close(self):
        self._node.sockets = [each for each in self._node.sockets if each is not self]

    def send(self, message, _flags):
        if self.twin:
            self._node.receive(lambda each: each is self.twin, message)
        elif self._node.hears(self.peer):
            # The reader skips an IP header.
            self.peer.receive(lambda each: each.peer is self._node, b"\x45" + bytes(19) + message)

    def recv(self, *_):
        if not self.queue:
            raise BlockingIOError
        return self.queue.pop(0)


class Node(Log):
    """A node, which is also the log of its processes. addresses: the VIPs and marks on each interface."""

    def __init__(self, cluster, name, directory):
        self.cluster, self.name, self._simulation = cluster, name, cluster.simulation
        self.interfaces = sorted({FIRST, *(vip.interface for vip in cluster.case.vips)})
        self.run = directory / name
        self.state = SimulatedState(self._simulation, self.run, self._written)
        self.durable = SimulatedState(self._simulation, directory / f"{name}-disk")
        self.durable.wipe()
        self.power_off()

    def power_off(self):
        self._simulation.kill(self.name)
        self.is_on, self.sockets, self.selecting = False, [], []
        self.addresses = {name: set() for name in ("lo", *self.interfaces)}
        self._expiries = {}
        # A soft reboot keeps /run, except for the claims, which end with the engine.
        self.state.wipe("claimed-" if self.has(KEEPS_RUN) else "")
        units = [Unit(name, ready_after=self.cluster.case.start_seconds) for name in self.cluster.case.served]
        self.systemd = Systemd(self._simulation, self.name, units, None)
        self.systemd.on_change = self.cluster.observe
        self._break_services()

    def _break_services(self):
        """Let the services die before they serve, from their next start on, while the node has that defect."""
        for name, service in self.systemd.services.items():
            service.fault = ServiceFault(name, DIES, 0.5) if self.has(cases.BROKEN_SERVICE) else None

    def spawn(self, function, is_thread=False):
        is_own = self._simulation.node == self.name
        return self._simulation.spawn(
            self.name, function, self._simulation.process.unit if is_own and is_thread else ""
        )

    def _written(self, name):
        if name == "events":
            self.spawn(lambda: (self._simulation.sleep(0.3), persist_evidence(self.state, self.durable)))
        elif name.startswith("claimed-"):
            self.cluster.observe()
        else:
            self.cluster.engine.file_written(name)

    def info(self, text):
        self._simulation.log(self.name, re.sub(r" \w+_ms=\d+|operation=|group=|outcome=", "", text)[:250])

    warning = info

    def own_address(self, interface):
        return f"10.0.{interface[3]}.1{self.name[1]}"

    def mac(self, interface):
        return f"02:00:00:00:0{self.name[1]}:0{interface[3]}"

    def has(self, *kinds, subject=""):
        """Return the present fault of one of these kinds, or None."""
        found = (each for each in self.cluster.faults if self.name in each.nodes and each.kind in kinds)
        return next((each for each in found if each.subject == subject), None)

    def has_link(self, interface):
        return self.is_on and not self.has(*LINKS, subject=interface)

    def has_address(self, address):
        return any(address in each for each in self.addresses.values())

    def hears(self, peer):
        return self.has_link(FIRST) and peer.has_link(FIRST) and self.cluster.side(self) == self.cluster.side(peer)

    def fault_changed(self, fault):
        """Show the beginning or the end of a fault on the interfaces."""
        if fault.kind == MISSING and not self.has_link(fault.subject):
            self.addresses[fault.subject].clear()
        if fault.kind in LINKS:
            self._notify(LINK_EVENT)
        if fault.kind == cases.BROKEN_SERVICE:
            self._break_services()

    def missed_changes(self):
        return [each for each in self.cluster.faults if each.kind == cases.MISSED and self.name in each.nodes]

    def admits(self, vip, clients):
        """Return whether the node's firewall, forwarding and customers' rules let these clients of a VIP pass."""
        if clients == cases.ROUTED:
            return not (self.has(cases.NO_FORWARDING, subject=vip.address) or self.has(cases.MISSED))
        return clients != cases.OF_PORT or not self.has(cases.CLOSED_PORT, cases.CLOSED_PORTS, subject=vip.address)

    def receive(self, is_for, packet):
        for socket in filter(is_for, self.sockets):
            socket.queue.append(packet)
            self._simulation.wake(self.selecting)

    def _notify(self, event, is_arrival=False):
        # A bare header counts as a change of the interfaces. An arriving VIP needs its address to be recognised.
        vip = struct.pack("=B7xHH4B", 2, 8, 2, *map(int, self.cluster.case.vips[0].address.split(".")))
        message = struct.pack("=IH10x", 16, _MESSAGE_TYPES[event]) + vip * is_arrival
        self.receive(lambda each: each.groups & event, message)

    def select(self, sockets, _writers, _errors, seconds):
        end = self._simulation.now + seconds
        while not (ready := [each for each in sockets if each.queue]) and self._simulation.now < end:
            self._simulation.wait(self.selecting, end - self._simulation.now)
        return ready, [], []

    def ip(self, argv, data):
        self._simulation.sleep(_IP)
        if argv[1:] == ["-json", "address", "show"]:
            present = ("lo", *(name for name in self.interfaces if not self.has(MISSING, subject=name)))
            return json.dumps([self._link(name) for name in present]).encode()
        done = [self._change(line) for line in data.decode().splitlines()]
        self._notify(ADDRESS_EVENT, is_arrival=not re.search(rb"delete \S+ dev (?!lo)", data))
        self.cluster.observe()
        if not all(done):
            raise ProcessError("ip failed with status 1: RTNETLINK answers: Permission denied")
        return b""

    def _link(self, name):
        addresses = [{"local": address, "prefixlen": 32} for address in sorted(self.addresses[name])]
        if name == "lo":
            ours = [{**each, "scope": "host", "noprefixroute": True} for each in addresses]
            return {"ifname": name, "flags": ["LOWER_UP"], "addr_info": ours}
        return {
            "ifname": name,
            "address": self.mac(name),
            "flags": [] if self.has(NO_CARRIER, subject=name) else ["LOWER_UP"],
            "addr_info": [{"local": self.own_address(name), "prefixlen": 24}, *addresses],
        }

    def _change(self, line):
        found = re.match(r"address (\w+) (\S+)/32 dev (\w+)(?: valid_lft (\d+))?", line)
        verb, address, interface, lifetime = found.groups()
        if self.has(MISSING, subject=interface):
            return False
        self._expiries.pop((interface, address), []).clear()
        if verb == "delete":
            was_there = address in self.addresses[interface]
            self.addresses[interface].discard(address)
            return was_there
        if interface != "lo" and self.has(NO_ADDRESS, subject=address):
            return False
        self.addresses[interface].add(address)
        if lifetime:
            loopback = self.addresses[interface]
            expiry = self._simulation.after(int(lifetime), lambda: (loopback.discard(address), self.cluster.observe()))
            self._expiries[interface, address] = expiry
        return True

    def config(self):
        """Return the node's config.json."""
        case, nodes = self.cluster.case, self.cluster.nodes
        unknown = {each.subject for each in self.missed_changes()}
        vips = {name: [self._vip(v) for v in each if v.address not in unknown] for name, each in case.groups.items()}
        generation = {"number": 1, "digest": "old"} if unknown else {"number": 2, "digest": "new"}
        has_generations = any(each.kind == cases.MISSED for each in case.defects)
        return {
            "version": 1,
            "cloud": case.cloud,
            "node": self.name,
            "router": False,
            **({"generation": generation} if has_generations else {}),
            "groups": {name: {"revision": f"r{len(each)}", "vips": each} for name, each in vips.items()},
            "nodes": {node.mac(interface): node.name for node in nodes for interface in node.interfaces},
            "vrrp": {name: number for number, name in enumerate(vips, 1)},
            "services": {name: [{"unit": name}] for name in case.served},
            "lingering": [name for name in vips if name not in case.served],
            "site": {"addresses": {node.name: node.own_address(FIRST) for node in nodes}},
        }

    def _vip(self, vip):
        own = {"primary": self.own_address(vip.interface)} if self.cluster.case.cloud == "none" else {"id": vip.address}
        known = {"address": vip.address, "prefix": 24, "interface": vip.interface, "mac": self.mac(vip.interface)}
        return {"name": vip.address, **known, **own}


def netlink_module(current):
    """Return a stand-in for the module `socket`. current: returns the calling process's node."""

    def socketpair():
        reader, writer = Socket(current()), Socket(current())
        writer.twin = reader
        return reader, writer

    constants = dict.fromkeys(("AF_NETLINK", "SOCK_RAW", "SOL_SOCKET", "MSG_DONTWAIT"), 0)
    return SimpleNamespace(socket=lambda *_: Socket(current()), socketpair=socketpair, **constants)
