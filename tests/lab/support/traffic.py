# SPDX-License-Identifier: GPL-3.0-or-later
"""The clients' view of a cluster: single requests, probes and TCP connections."""

import contextlib
import json
import socket
import struct
import subprocess
import time

from lab import paths
from lab.connections import held
from lab.fabric import ns
from lab.probe import NS_PER_S, Probe, analyse, client_socket, plan_targets
from tests.lab.support.lab import wait_until


def ask(client, address, seconds=0.3, port=7):
    """Return the name of the host whose echo server answers a client at this address, or None."""
    with client_socket(client, socket.AF_INET6 if ":" in address else socket.AF_INET) as channel:
        channel.settimeout(seconds)
        channel.sendto(b"ask", (address, port))
        try:
            return channel.recv(2048).split()[-1].decode()
        except (TimeoutError, ConnectionRefusedError):
            return None


def held_connections(cluster, count):
    """Return a context manager that holds TCP connections open on the topology's first flow."""
    return held(cluster.control.status().flows[0], count)


def announce(lab, node, vip):
    """Send a gratuitous ARP for a VIP from this node."""
    mac = bytes.fromhex(json.loads(lab.sh(node, "ip -json link show eth0"))[0]["address"].replace(":", ""))
    address = socket.inet_aton(vip)
    packet = struct.pack("!HHBBH", 1, 0x0800, 6, 4, 1) + mac + address + bytes(6) + address
    with ns.enter(lab.netns(node)), socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as sender:
        sender.bind(("eth0", 0))
        sender.send(b"\xff" * 6 + mac + struct.pack("!H", 0x0806) + packet)


class Traffic:
    """A context manager that probes the VIPs and the flows, except the addresses in `without`."""

    def __init__(self, cluster, interval_ms=10, kinds=("vip", "flow"), without=()):
        targets = [t for t in plan_targets(cluster.control.status()) if t.kind in kinds and t.address not in without]
        assert targets
        self._probe, self.since = Probe(targets, interval_ms=interval_ms), 0

    def __enter__(self):
        self._probe.start()
        wait_until("the first probes", lambda: all(self._probe.samples(t, 0) for t in self._probe.targets))
        return self

    def __exit__(self, *_):
        self._probe.stop()

    def measured(self):
        """Return each target's Measurement from `since` until now, by name."""
        now, probe = time.monotonic_ns(), self._probe
        wait_until("the replies in flight", lambda: not probe.expects_replies(now))
        found = {t.name: analyse([s for s in probe.samples(t, self.since) if s.sent < now]) for t in probe.targets}
        assert all(each.sent for each in found.values())
        return found

    def lost(self):
        """Return the outages of each target that has lost a packet."""
        return {name: each.outages for name, each in self.measured().items() if each.lost}

    def answers(self):
        """Return whether every target has answered its latest probe."""
        return all(outage.end is not None for each in self.measured().values() for outage in each.outages)

    def back_after(self, since):
        """Return the seconds from `since` (monotonic ns) until the last target answered again."""
        ends = [outage.end for each in self.measured().values() for outage in each.outages]
        assert None not in ends, "a target does not answer"
        return max(0, max(ends, default=since) - since) / NS_PER_S

    def outages(self, since=0):
        """Return each target's longest outage from `since` (monotonic ns) on, in ms."""
        measured = self.measured().items()
        return {name: max((o.ms for o in each.outages if o.start >= since), default=0) for name, each in measured}

    def wait_for(self, node):
        """Wait until this node has answered every probe for half a second."""

        def answering():
            since = time.monotonic_ns() - NS_PER_S // 2
            return {s.by for t in self._probe.targets for s in self._probe.samples(t, since)[:-10]}

        wait_until(f"answers of {node}", lambda: answering() == {node})


@contextlib.contextmanager
def without_loss(cluster, without=()):
    """Assert that the present VIPs do not move during the block, and that they and the flows lose no packet."""
    holders = {address: node for address, node in cluster.lab.holders().items() if address not in without}
    with Traffic(cluster, without=without) as traffic:
        yield
        measured = traffic.measured()
    assert {name: each for name, each in measured.items() if each.lost} == {}
    assert min(each.sent for each in measured.values()) > 500
    assert holders.items() <= cluster.lab.holders().items()


def _dropped_by_source_check(cluster):
    """Return how many packets the emulated cloud's source check has dropped."""
    if cluster.control.status().cloud not in ("oci", "aws", "hetzner"):
        return 0
    argv = ["ip", "netns", "exec", paths.VCN_NETNS, "nft", "--json", "list", "counter", "inet", "cvl", "spoofed"]
    return json.loads(subprocess.run(argv, capture_output=True, check=True).stdout)["nftables"][-1]["counter"][
        "packets"
    ]


@contextlib.contextmanager
def without_a_gap(cluster, kinds=("vip", "flow")):
    """Assert that exactly one node answers each probe during a planned move.

    The cloud's source check drops an answer that the old holder sends at the moment of the switch, so that loss passes.
    """
    before = _dropped_by_source_check(cluster)
    with Traffic(cluster, kinds=kinds) as traffic:
        yield traffic
        measured = traffic.measured().values()
    assert all(each.sent > 40 and not each.duplicates for each in measured), measured
    outages = [outage for each in measured for outage in each.outages]
    assert sum(outage.lost for outage in outages) <= _dropped_by_source_check(cluster) - before, outages
    assert all(outage.before != outage.after and outage.ms < 100 for outage in outages), outages
