# SPDX-License-Identifier: GPL-3.0-or-later
"""Probing with the `ping` command. Scripts imitate its variants, and send no packets."""

import os
import select
import socket
import subprocess
import sys
import time

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._ping import program

VIP = "192.0.2.50"
# Without a terminal, Python buffers its output as a C program does.
SCRIPT = """#!{python} -IS
import itertools, os, sys, time
interval = float(sys.argv[sys.argv.index("-i") + 1])
if interval < {shortest}:
    sys.exit("ping: -i interval too short: Operation not permitted")
if "-c" in sys.argv:
    print("1 packets transmitted, 1 packets received")
    sys.exit()
open(sys.argv[0] + ".pid", "w").write(str(os.getpid()))
for text in {lines!r}:
    print(text)
time.sleep({stays})
os._exit(1)
"""
REPLIES = {
    "iputils": "72 bytes from 192.0.2.50: icmp_seq={} ttl=64 time=400 ms",
    "busybox": "72 bytes from 192.0.2.50: seq={} ttl=64 time=400.000 ms",
    "macOS ping6": "72 bytes from 2001:db8::50, icmp_seq={} hlim=64 time=400.000 ms",
}
NOISE = ["Request timeout for icmp_seq 2", "From 192.0.2.9 icmp_seq=3 Destination Host Unreachable"]


@pytest.fixture
def install(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(program, "source_for", lambda _: "192.0.2.9")

    def install(name="ping", shortest=0, lines=(), stays=60):
        path = tmp_path / name
        path.write_text(SCRIPT.format(python=sys.executable, shortest=shortest, lines=list(lines), stays=stays))
        path.chmod(0o755)
        return program.PingCommand(str(path), 0.1, True)

    return install


def run_until(series, condition):
    deadline = time.monotonic() + 20
    while not condition():
        assert time.monotonic() < deadline
        series.send()
        select.select(series.descriptors(), [], [], 0.01)
        series.receive()


@pytest.mark.parametrize(("shortest", "chosen"), [(0.002, 0.02), (0.1, 0.1), (0.2, 0.2), (1, 1)])
def test_the_shortest_interval_that_the_installed_ping_command_permits_is_used(install, shortest, chosen):
    install(shortest=shortest)

    assert program.find(socket.AF_INET).interval == chosen


def test_busybox_ping_is_detected_as_not_supporting_payload_patterns(install, tmp_path):
    install()
    assert program.find(socket.AF_INET).has_patterns
    (tmp_path / "ping").write_text('#!/bin/sh\ncase "$*" in *"-p "???*) echo "ping: invalid number"; exit 1;; esac\n')

    assert program.find(socket.AF_INET) == (str(tmp_path / "ping"), 0.02, False)


def test_ipv6_uses_ping6_where_it_exists(install):
    ping, ping6 = install(), install("ping6")

    assert [program.find(family).path for family in (socket.AF_INET, socket.AF_INET6)] == [ping.path, ping6.path]


def test_the_error_message_of_an_unprivileged_ping_is_passed_on(install, tmp_path):
    install()
    (tmp_path / "ping").write_text("#!/bin/sh\necho PING; echo 'ping: permission denied' >&2; exit 1\n")

    with pytest.raises(program.CannotPingError, match="ping fails: ping: permission denied"):
        program.find(socket.AF_INET)


@pytest.mark.parametrize("reply", REPLIES.values(), ids=REPLIES)
def test_replies_are_read_while_the_ping_command_is_still_running(install, reply):
    series = program.ProgramSeries(install(lines=[reply.format(1), *NOISE, reply.format(4)]), VIP, b"token", 0)

    run_until(series, lambda: len(series.answered) == 2)
    series.close()

    assert (len(series.sent), list(series.answered)) == (4, [0, 3])
    assert series.round_trip() == pytest.approx(0.4)


def test_a_ping_process_that_exits_is_started_again(install):
    series = program.ProgramSeries(install(lines=[REPLIES["busybox"].format(0)], stays=0), VIP, b"token", 0)

    run_until(series, lambda: len(series.answered) == 2)
    series.close()


def test_pinging_stops_when_the_source_address_of_the_route_changes(install, monkeypatch):
    series = program.ProgramSeries(install(lines=[REPLIES["iputils"].format(1)]), VIP, b"token", 0)
    run_until(series, lambda: series.answered)

    monkeypatch.setattr(program, "source_for", lambda _: "198.51.100.9")

    run_until(series, lambda: not series.descriptors())
    series.send_unmeasured()
    assert series.descriptors() == []


def test_the_ping_process_ends_when_the_ansible_module_is_killed(install, tmp_path):
    found = install(lines=["started"])
    module = f"""
import select, sys
from {program.__package__} import program
program.source_for = lambda _: ""
series = program.ProgramSeries(program.PingCommand({found.path!r}, 1, True), {VIP!r}, b"", 0)
series.send()
select.select(series.descriptors(), [], [])
print(flush=True)
sys.stdin.read()
"""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([sys.executable, "-c", module], env={"PYTHONPATH": ":".join(sys.path)}, **pipes) as process:
        process.stdout.readline()
        ping = os.pidfd_open(int((tmp_path / "ping.pid").read_text()))
        process.kill()

    assert select.select([ping], [], [], 20)[0]
    os.close(ping)


@pytest.mark.parametrize(
    ("sequences", "expected"),
    [
        ([1, 2, 3, 4, 5, 6], []),
        ([1, 2, 5, 6], [[0.3, 0.5]]),
        ([1, 3, 2, 3, 4, 5, 6], []),
        ([1, 2], [[0.3, None]]),
        # Pings after the end do not count.
        ([1, 2, 3, 4, 5, 6, 9], []),
    ],
)
@pytest.mark.parametrize("first", [0, 65533])
def test_outages_are_derived_from_gaps_in_the_sequence_numbers_of_replies(install, sequences, expected, first):
    series = program.ProgramSeries(install(), VIP, b"token", 0)
    for n in sequences:
        series.record((first + n) % 65536, 0.4, n / 10 + 0.2)

    series.complete(0.45)

    assert series.outages() == [pytest.approx(outage) for outage in expected]
    assert series.resolution() == pytest.approx(0.1)


def test_a_target_stops_counting_as_answering_when_ping_prints_no_more_replies(install):
    series = program.ProgramSeries(install(), VIP, b"token", 0)
    for n in range(30):
        series.record(n, 0.0, n / 10)

    assert (series.is_answering(3.0), series.is_answering(3.5)) == (True, False)
