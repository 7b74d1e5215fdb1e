# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe: its analysis of synthetic samples, and complete runs over loopback."""

from __future__ import annotations

import contextlib
import socket
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from lab import echo, probe
from lab.control import FloatingIp, LabError, Machine, Status, Vnic
from lab.probe import NS_PER_MS, NS_PER_S, Outage, Sample, Target

TICK = 10 * NS_PER_MS


def samples(line: str) -> list[Sample]:
    """One character is one packet, 10 ms apart: a letter is the host that answered 1 ms later, `.` is a loss."""
    return [
        Sample(n, n * TICK) if host == "." else Sample(n, n * TICK, n * TICK + NS_PER_MS, host)
        for n, host in enumerate(line)
    ]


@pytest.mark.parametrize(
    ("line", "outages", "hosts"),
    [
        ("", [], ""),
        ("aaaa", [], "a"),
        ("aabb", [], "ab"),
        ("aa.aa", [(20, 30, 1, "a", "a")], "a"),
        ("aa...bb", [(20, 50, 3, "a", "b")], "ab"),
        ("..bb", [(0, 20, 2, None, "b")], "b"),
        ("a.b..a", [(10, 20, 1, "a", "b"), (30, 50, 2, "b", "a")], "aba"),
        ("aa..", [(20, None, 2, "a", None)], "a"),
        ("....", [(0, None, 4, None, None)], ""),
    ],
)
def test_each_run_of_lost_packets_is_an_outage_with_the_hosts_before_and_after_it(
    line: str, outages: list[tuple[int, int | None, int, str, str]], hosts: str
) -> None:
    measured = probe.analyse(samples(line))
    assert [
        (o.start // NS_PER_MS, None if o.end is None else o.end // NS_PER_MS, o.lost, o.before, o.after)
        for o in measured.outages
    ] == outages
    assert measured.hosts == tuple(hosts)
    assert (measured.sent, measured.lost) == (len(line), line.count("."))


@pytest.mark.parametrize(
    ("line", "longest"), [("aaa", None), ("a.b..a", 20.0), ("a.b....", 30.0), ("...b.", 30.0)], ids=str
)
def test_the_longest_outage_is_reported_in_milliseconds(line: str, longest: float | None) -> None:
    outage = probe.analyse(samples(line)).longest
    assert (outage.ms if outage else None) == longest


def test_an_answer_that_takes_more_than_a_second_counts_as_lost() -> None:
    in_time = Sample(1, TICK, TICK + NS_PER_S, "a")
    too_late = Sample(2, 2 * TICK, 2 * TICK + NS_PER_S + 1, "a")
    measured = probe.analyse([in_time, too_late, Sample(3, 3 * TICK, 3 * TICK + 1, "a")])
    assert (measured.lost, measured.late) == (1, 1)
    assert measured.longest == Outage(2 * TICK, 3 * TICK, 3 * TICK, 1, "a", "a")


@pytest.mark.parametrize(("gap_ms", "late"), [(10, True), (50, False)], ids=["a hung node", "a starved machine"])
def test_an_answer_is_late_only_if_the_probe_itself_ran_for_more_than_a_second(gap_ms: int, late: bool) -> None:
    sent = range(0, 2 * NS_PER_S, gap_ms * NS_PER_MS)
    sample = probe.make_sample(0, sent, [(1700 * NS_PER_MS, "a")], TICK)
    assert (sample.late, sample.ok) == (late, not late)


def test_a_measurements_resolution_is_the_longest_gap_between_sent_probes() -> None:
    assert probe.analyse([Sample(0, 0, 1, "a"), Sample(1, TICK, None), Sample(2, 5 * TICK, None)]).resolution_ms == 40


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("a" * 60, True),
        ("a" * 39 + "." + "a" * 20, False),
        ("a" * 9 + "." + "a" * 50, True),
        ("a" * 50 + "." * 10, True),
        ("a" * 20, False),
        ("", False),
    ],
    ids=["all answered", "lost in the window", "lost before it", "still on their way", "too short", "nothing sent"],
)
def test_a_target_is_steady_only_if_a_full_window_of_packets_was_answered(line: str, expected: bool) -> None:
    assert probe.steady(samples(line), len(line) * TICK, 200 * NS_PER_MS) is expected


def test_the_check_for_steady_replies_ignores_samples_from_before_its_start_time() -> None:
    line = samples("a" * 60)
    assert probe.steady(line, 60 * TICK, 200 * NS_PER_MS, 20 * TICK)
    assert not probe.steady(line, 60 * TICK, 200 * NS_PER_MS, 21 * TICK)


def machine(name: str, **addresses: str) -> Machine:
    vnics = tuple(Vnic(f"eth{n}", f"{name}-{n}", a, s.replace("_", ".")) for n, (s, a) in enumerate(addresses.items()))
    return Machine(name, f"ocid-{name}", "RUNNING", vnics)


NODE = machine("n1", transit="10.0.1.5", pod="10.0.2.5")
NEIGHBOUR, OUTSIDE = machine("neighbour", pod="10.0.2.9"), machine("outside", isv="10.0.9.9")


@pytest.mark.parametrize(
    ("subnet", "clients", "source"),
    [
        ("pod", (OUTSIDE, NEIGHBOUR), "neighbour"),
        ("transit", (NEIGHBOUR, OUTSIDE), "outside"),
        ("transit", (NEIGHBOUR,), "neighbour"),
    ],
    ids=["a neighbour", "away from the nodes", "whoever is there"],
)
def test_a_vip_is_probed_from_its_own_subnet_or_else_preferably_from_outside_the_nodes_subnets(
    subnet: str, clients: tuple[Machine, ...], source: str
) -> None:
    status = Status("t", (NODE,), clients, (FloatingIp("ip", "10.0.7.7", "n1-0", subnet, "vip"),), ())
    assert probe.plan_targets(status) == [Target("vip", "vip", source, "10.0.7.7")]


def test_probing_a_vip_fails_with_an_error_if_no_client_namespace_can_reach_it():
    with pytest.raises(LabError, match=r"no client .* 10\.0\.7\.7"):
        probe.plan_targets(Status("t", (NODE,), (), (FloatingIp("ip", "10.0.7.7", "n1-0", "pod", "vip"),), ()))
    with pytest.raises(LabError, match=r"no-such-client .* is the lab up"):
        probe.client_socket("no-such-client")


def test_without_a_cloud_a_vip_is_probed_from_every_client_that_has_a_route_to_it() -> None:
    vip = FloatingIp("ip", "10.0.7.7", None, "pod", "", {"neighbour": "n1", "outside": None})
    status = Status("t", (NODE,), (NEIGHBOUR, OUTSIDE), (vip,), (), "none")
    assert probe.plan_targets(status) == [
        Target("vip", "10.0.7.7", "neighbour", "10.0.7.7"),
        Target("flow", "outside → 10.0.7.7", "outside", "10.0.7.7"),
    ]


# -- complete runs over loopback ---------------------------------------------------------------------------------------


def udp(_: str = "", family: int = socket.AF_INET) -> socket.socket:
    return socket.socket(family, socket.SOCK_DGRAM)


@contextlib.contextmanager
def echo_server(address: str, name: str, port: int = 0, kind: type = socket.socket) -> Iterator[int]:
    stop = threading.Event()
    with kind(socket.AF_INET, socket.SOCK_DGRAM) as sock:
        echo.bind(sock, address, port)
        thread = threading.Thread(target=echo.serve, args=(sock, name, stop))
        thread.start()
        try:
            yield sock.getsockname()[1]
        finally:
            stop.set()
            thread.join()


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 20
    tick = threading.Event()
    while not condition():
        assert time.monotonic() < deadline, "did not happen within 20 s"
        tick.wait(0.01)


def test_the_echo_server_survives_a_failed_send_and_replies_from_the_destination_address():
    class Firewalled(socket.socket):
        def sendmsg(self, buffers, *more):
            if buffers[0].startswith(b"refused"):
                raise PermissionError
            return super().sendmsg(buffers, *more)

    with echo_server("0.0.0.0", "vr9", kind=Firewalled) as port, udp() as client:
        client.settimeout(5)
        for payload in (b"refused", b"0 17"):
            client.sendto(payload, ("127.0.0.9", port))
        assert client.recvfrom(2048) == (b"0 17 vr9", ("127.0.0.9", port))


def test_the_probe_records_which_host_answers_before_and_after_an_outage() -> None:
    moving = Target("vip", "moving", "c1", "127.0.0.21")
    still = Target("vip", "still", "c2", "127.0.0.22")
    with contextlib.ExitStack() as stack:
        port = stack.enter_context(echo_server("127.0.0.22", "host-s"))
        first = stack.enter_context(contextlib.ExitStack())
        first.enter_context(echo_server("127.0.0.21", "host-a", port))
        running = stack.enter_context(probe.Probe([moving, still], interval_ms=5, port=port, socket_for=udp))
        wait_until(lambda: len(running.samples(moving)) > 20)
        first.close()
        lost_from = time.monotonic_ns()
        wait_until(lambda: len(running.samples(moving, lost_from)) > 20)
        with echo_server("127.0.0.21", "host-b", port):
            back_from = time.monotonic_ns()
            # On a busy machine the probe may send nothing for a while, which `steady` would take for no loss.
            wait_until(lambda: len(running.samples(moving, back_from)) > 20)
            wait_until(lambda: running.steady(moving, time.monotonic_ns(), 50 * NS_PER_MS))
            running.stop()
    measured = running.measure(moving)
    assert measured.hosts == ("host-a", "host-b")
    assert measured.duplicates == ()
    assert measured.longest is not None
    assert (measured.longest.before, measured.longest.after) == ("host-a", "host-b")
    assert measured.lost >= 20
    assert (running.measure(still).lost, running.measure(still).hosts) == (0, ("host-s",))


def test_replies_are_expected_until_the_probe_has_sent_for_200_ms_or_has_stopped() -> None:
    target = Target("vip", "t", "c", "127.0.0.71")
    with (
        echo_server(target.address, "host") as port,
        probe.Probe([target], port=port, socket_for=udp) as running,
    ):
        now = time.monotonic_ns()
        wait_until(lambda: not running.expects_replies(now))
        assert len(running.samples(target, now)) > 20
    assert not running.expects_replies(time.monotonic_ns())


def test_an_answer_from_another_address_does_not_count() -> None:
    target = Target("vip", "t", "c", "127.0.0.31")
    with udp() as server:
        # A plain socket receives the probe's packets, so that the test can reply from another address.
        server.bind(("0.0.0.0", 0))
        server.settimeout(10)
        with probe.Probe([target], port=server.getsockname()[1], socket_for=udp) as running:
            payload, peer = server.recvfrom(512)
            with udp() as other:
                other.bind(("127.0.0.32", 0))
                other.sendto(payload + b" stranger", peer)
                other.sendto(b"nonsense", peer)
            wait_until(lambda: len(running.samples(target)) > 5)
    assert running.measure(target).hosts == ()


def test_a_failed_probe_raises_instead_of_returning_incomplete_samples() -> None:
    class Dead(socket.socket):
        def recvfrom(self, *_: Any, **__: Any) -> Any:
            raise OSError("the network is down")

    target = Target("vip", "t", "c", "127.0.0.61")
    with echo_server(target.address, "host") as port:
        running = probe.Probe([target], port=port, socket_for=lambda _, family: Dead(family, socket.SOCK_DGRAM))
        running.start()
        with pytest.raises(LabError, match=r"the probe failed: .*the network is down"):
            wait_until(lambda: running.steady(target, time.monotonic_ns(), 50 * NS_PER_MS))
        running.stop()
    with pytest.raises(LabError, match="the network is down"):
        running.measure(target)


def test_answers_from_two_hosts_to_one_packet_are_reported_as_duplicates() -> None:
    target = Target("vip", "t", "c", "127.0.0.41")
    with udp() as server:
        server.bind((target.address, 0))
        server.settimeout(10)
        with probe.Probe([target], port=server.getsockname()[1], socket_for=udp) as running:
            payload, peer = server.recvfrom(512)
            for name in (b" a", b" b"):
                server.sendto(payload + name, peer)
            wait_until(lambda: bool(running.measure(target).duplicates))
    assert running.measure(target).duplicates == ((0, ("a", "b")),)


def test_send_errors_count_as_losses_and_do_not_affect_other_targets() -> None:
    with echo_server("127.0.0.51", "host") as port:
        # 255.255.255.255 needs SO_BROADCAST: sendto refuses.
        refused, well = Target("vip", "r", "c", "255.255.255.255"), Target("vip", "w", "c", "127.0.0.51")
        with probe.Probe([refused, well], port=port, socket_for=udp) as running:
            wait_until(lambda: len(running.samples(well)) > 5)
    assert running.measure(well).lost == 0
    assert running.measure(refused).lost == running.measure(refused).sent > 5
