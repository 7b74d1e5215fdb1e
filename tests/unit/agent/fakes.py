# SPDX-License-Identifier: GPL-3.0-or-later
"""Sample VIPs, and a fake clock, log, cloud driver and `ip` command, for the tests of the mover."""

from __future__ import annotations

import datetime
import json
import re
import socket
import threading
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import Any

import pytest
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.log import Log
from cloudvip.base.model import Presence, Vip
from cloudvip.base.process import ProcessError
from cloudvip.clouds.driver import AssignResult, Driver, Location
from cloudvip.core.api import ask_api
from cloudvip.policy.failed_claims import settle_unanswered
from cloudvip.report.status import status_and_verdict

from lab.topology import ocid

TOKEN_LIFETIME = 1200

VNICS = {name: ocid("vnic", f"vr1/{name}") for name in ("ens3", "ens5")}
SUBNETS = {"ens3": ocid("subnet", "transit"), "ens5": ocid("subnet", "pod1")}
MACS = {"lo": "00:00:00:00:00:00", "ens3": "02:00:17:00:00:03", "ens5": "02:00:17:00:00:05"}
OTHER_VNIC = ocid("vnic", "vr2/ens5")


def vip(name: str, address: str, interface: str) -> dict[str, Any]:
    """Return a VIP in the format of config.json."""
    return {
        "name": name,
        "address": address,
        "prefix": 28,
        "interface": interface,
        "mac": MACS[interface],
        "vnic_id": VNICS[interface],
        "private_ip_id": f"ocid1.{'ipv6' if ':' in address else 'privateip'}.oc99.lab.{name}",
        "subnet_id": SUBNETS[interface],
    }


TRANSIT = vip("transit", "172.20.136.140", "ens3")
POD1 = vip("pod1", "10.0.0.4", "ens5")
POD1_V6 = vip("pod1-v6", "2001:db8::4", "ens5")
ADDED = vip("pod9", "10.0.0.9", "ens5")
# The groups after a run has changed the group `main`.
REGROUPED = {"renamed": {"edge": [TRANSIT, POD1]}, "split": {"main": [TRANSIT], "edge": [POD1]}}


def until(condition: Callable[[], object], seconds: float = 10) -> None:
    """Wait in real time for another thread or process, and fail after `seconds`."""
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.005)


class FakeClock(Clock):
    """A clock that advances only when `sleep` is called.

    sleeps: the duration of every sleep.
    frozen: the value of uptime(). Tests raise it to simulate a frozen node.
    over: once this event is set, `sleep` blocks forever. Otherwise a polling thread that a test leaves behind would
    spin and occupy a CPU.
    """

    def __init__(self, now: float | None = None) -> None:
        self._now = datetime.datetime.now(tz=datetime.UTC).timestamp() if now is None else now
        self._elapsed = 0.0
        self._lock = threading.Lock()
        self.sleeps: list[float] = []
        self.frozen = 0.0
        self.over = threading.Event()

    def now(self) -> float:
        return self._now + self._elapsed

    def monotonic(self) -> float:
        return self._elapsed

    def uptime(self) -> float:
        return self.frozen

    def sleep(self, seconds: float) -> None:
        if self.over.is_set():
            threading.Event().wait()
        with self._lock:
            self.sleeps.append(seconds)
            self._elapsed += seconds

    def uniform(self, low: float, high: float) -> float:
        return max(low, high)


class FakeLog(Log):
    """Collects the log lines in `lines`."""

    def __init__(self) -> None:
        self.lines: list[str] = []

    def info(self, text: str) -> None:
        self.lines.append(f"info: {text}")

    def warning(self, text: str) -> None:
        self.lines.append(f"warning: {text}")


class FakeDriver(Driver):
    """A fake cloud driver that calls `meanwhile` before it sends its requests.

    sent: the addresses whose requests were not aborted. elsewhere: the addresses that another node has.
    told: for each announcement to the neighbours, the number of seconds for which it is to be repeated.
    """

    def __init__(self, note: str = "") -> None:
        self.sent: list[str] = []
        self.elsewhere: set[str] = set()
        self.meanwhile: Callable[[], object] | None = None
        self.abort_reason: Callable[[], str] = str
        self.note = note
        self.told: list[float] = []

    def assign(
        self, vips: Sequence[Vip], deadline: Deadline, abort_reason: Callable[[], str]
    ) -> Iterator[AssignResult]:
        del deadline
        self.abort_reason = abort_reason
        if self.meanwhile:
            self.sent.clear()
            self.meanwhile()
        for item in vips:
            refusal = abort_reason()
            if not refusal:
                self.sent.append(item.address)
            error = CloudError(ErrorKind.FATAL, refusal) if refusal else None
            yield AssignResult(item, 0.0, 1, "REQ", error, self.note)

    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> dict[str, Location]:
        del deadline
        return {v.address: Location(Presence.ELSEWHERE if v.address in self.elsewhere else Presence.HERE) for v in vips}

    def announce(self, vips: Sequence[Vip], held: Callable[[], Collection[str]], seconds: float) -> None:
        assert {vip.address for vip in vips} == set(held())
        self.told.append(seconds)


class FakeIp:
    """A fake `ip` command that works on interfaces in memory.

    broken: every call fails with this text. stuck: addresses that only `lo` can add or remove.
    meanwhile: called once, right before the next change. batches: the batches of commands received.
    """

    def __init__(self) -> None:
        self.addresses: dict[str, dict[str, int]] = {
            "ens3": {"172.20.136.131": 28},
            "ens5": {"10.0.0.5": 28},
        }
        self.no_carrier: set[str] = set()
        self.missing: set[str] = set()
        self.stuck: set[str] = set()
        self.broken = ""
        self.meanwhile: Callable[[], object] | None = None
        self.batches: list[list[str]] = []

    def __call__(self, argv: Sequence[str], data: bytes) -> bytes:
        if self.broken:
            raise ProcessError(self.broken)
        if list(argv) == ["ip", "-json", "address", "show"]:
            return self._show()
        meanwhile, self.meanwhile = self.meanwhile, None
        if meanwhile:
            meanwhile()
        assert list(argv) == ["ip", "-force", "-batch", "-"]
        lines = data.decode().splitlines()
        self.batches.append(lines)
        done = [self._apply(line) for line in lines]
        if not all(done):
            raise ProcessError("ip failed with status 1: RTNETLINK answers: Cannot assign requested address")
        return b""

    def _show(self) -> bytes:
        return json.dumps(
            [
                {
                    "ifname": name,
                    "address": MACS[name],
                    "flags": ["BROADCAST", "UP"] + ([] if name in self.no_carrier else ["LOWER_UP"]),
                    "addr_info": [
                        {"family": "inet6" if ":" in a else "inet", "local": a, "prefixlen": p}
                        | ({"scope": "host", "noprefixroute": True} if name == "lo" else {})
                        for a, p in addresses.items()
                    ],
                }
                for name, addresses in self.addresses.items()
                if name not in self.missing
            ]
        ).encode()

    def _apply(self, line: str) -> bool:
        match = re.fullmatch(r"address (replace|delete) (\S+)/(\d+) dev (\S+)( .+)?", line)
        assert match, line
        verb, address, prefix, interface = match[1], match[2], int(match[3]), match[4]
        v6, v4 = (128, " nodad preferred_lft 0 noprefixroute"), (32, " noprefixroute")
        lingers = interface == "lo" and re.match(r" valid_lft \d+ preferred_lft 0 ", match[5] or "")
        v4 = (32, " scope host noprefixroute") if interface == "lo" else v4
        is_secondary = match[5] == " broadcast +"
        assert verb == "delete" or lingers or is_secondary or (prefix, match[5]) == (v6 if ":" in address else v4), line
        here = self.addresses.setdefault(interface, {}) if interface == "lo" else self.addresses[interface]
        if verb == "replace":
            if address in self.stuck and interface != "lo":
                return False
            here[address] = prefix
            return True
        if here.get(address) != prefix or (address in self.stuck and interface != "lo"):
            return False
        del here[address]
        return True


def shown_state(arguments: Sequence[str], state: str) -> bytes:
    """The output of `systemctl show` for a unit that has been in this state since the boot."""
    return (state if "--value" in arguments else f"ActiveState={state}").encode()


def break_resolver(patch: pytest.MonkeyPatch) -> None:
    """Make the lookup of the name localhost fail. Numeric addresses still work."""
    resolve = socket.getaddrinfo

    def broken(host: str, port: int, *rest: int, **more: int) -> object:
        if host == "localhost":
            raise socket.gaierror(-3, "Temporary failure in name resolution")
        return resolve(host, port, *rest, **more)

    patch.setattr(socket, "getaddrinfo", broken)


def status(mover):
    """Return the data that `cloudvip status --json` prints."""
    return status_and_verdict(mover)[0]


def ask_about_failed_claim(mover):
    """Do what the health service does every 20 s while the last claim of `main` has got no answer."""
    date = mover.record("main").read().last_claim.date
    settle_unanswered(mover, {"main": date}, ask_api(mover, mover.config(), 5))
