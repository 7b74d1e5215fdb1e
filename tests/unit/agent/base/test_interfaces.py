# SPDX-License-Identifier: GPL-3.0-or-later
"""Planning and applying the addresses, routes and rules of the interfaces that the agent configures itself."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from cloudvip.base import process
from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Finding, Level
from cloudvip.base.interfaces import (
    PRIORITY,
    InterfaceConfigurator,
    KernelLink,
    KernelRoute,
    KernelState,
    PolicyRule,
    VipInterface,
    parse,
    plan,
)
from cloudvip.base.netdev import NetdevError
from cloudvip.clouds.oci.examine import ocid
from cloudvip.core.maintenance import MaintenancePeriod
from cloudvip.policy import health
from cloudvip.report.doctor import doctor
from cloudvip.report.doctor.node import ExaminedNode

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import POD1, FakeClock
from tests.unit.agent.fresh_process import PACKAGE

MAC = "02:00:17:00:00:07"
POD2 = VipInterface(MAC, "10.0.2.5", 28, "10.0.2.1", 7000, ("10.0.2.9",), 9000)
POD3 = VipInterface("02:00:17:00:00:08", "10.0.3.5", 28, "10.0.3.1", 7001, (), 9000)
LINK = KernelLink("ens7", MAC, 9000, True, frozenset({("10.0.2.5", 28), ("10.0.2.9", 32)}))
ROUTES = frozenset(
    {KernelRoute(7000, "10.0.2.0/28", "", "ens7", "10.0.2.5"), KernelRoute(7000, "default", "10.0.2.1", "ens7", "")}
)
RULES = frozenset({PolicyRule("10.0.2.5", 7000, PRIORITY), PolicyRule("10.0.2.9", 7000, PRIORITY)})
CONFIGURED = KernelState((LINK,), ROUTES, RULES)
# The state after the mover has removed the VIP.
RELEASED = CONFIGURED._replace(links=(LINK._replace(addresses=frozenset({("10.0.2.5", 28)})),))
BARE = KernelState((KernelLink("ens7", MAC, 1500, False, frozenset()),), frozenset(), frozenset())

ALL = [
    "link set dev ens7 mtu 9000",
    "link set dev ens7 up",
    "address replace 10.0.2.5/28 dev ens7",
    "route replace 10.0.2.0/28 dev ens7 src 10.0.2.5 table 7000 protocol kernel",
    "route replace default via 10.0.2.1 dev ens7 table 7000 protocol kernel",
    "rule add from 10.0.2.5 lookup 7000 priority 7000 protocol kernel",
    "rule add from 10.0.2.9 lookup 7000 priority 7000 protocol kernel",
]


class FakeKernel:
    """A fake `ip` command for one network namespace in memory. The command lines in `stuck` fail."""

    def __init__(self, current: KernelState) -> None:
        self.links = {link.name: link for link in current.links}
        self.routes = set(current.routes)
        self.rules = set(current.rules)
        self.stuck: set[str] = set()
        self.batches: list[list[str]] = []

    def __call__(self, argv: Sequence[str], data: bytes = b"") -> bytes:
        if "-batch" in argv:
            self.batches.append(data.decode().splitlines())
            failed = [line for line in self.batches[-1] if line in self.stuck or self._apply(line)]
            if failed:
                raise process.ProcessError("ip failed with status 1: RTNETLINK answers: Operation not permitted")
            return b""
        if "-6" in argv:
            return b"[]"
        if "route" in argv:
            table = argv[argv.index("table") + 1] if "table" in argv else None
            return json.dumps([r for r in self._show_routes() if table in ("all", r.get("table"))]).encode()
        return json.dumps(self._show_links() if "address" in argv else self._show_rules()).encode()

    def _show_links(self) -> list[dict[str, Any]]:
        return [
            {
                "ifname": link.name,
                "address": link.mac.upper(),
                "mtu": link.mtu,
                "flags": ["BROADCAST"] + ["UP"] * link.up,
                "group": link.group,
                "addr_info": [{"local": a, "prefixlen": p} for a, p in sorted(link.addresses)],
            }
            for link in self.links.values()
        ]

    def _show_routes(self) -> list[dict[str, Any]]:
        own = [
            {"dst": r.destination, "table": str(r.table), "dev": r.interface}
            | ({"gateway": r.gateway} if r.gateway else {})
            | ({"prefsrc": r.source} if r.source else {})
            for r in sorted(self.routes)
        ]
        return [{"dst": "default", "gateway": "172.20.136.129", "dev": "ens3"}, *own]

    def _show_rules(self) -> list[dict[str, Any]]:
        own = [
            {"priority": r.priority, "src": r.source}
            | ({"table": "main", "suppress_ifgroup": "7000"} if r.table == 254 else {"table": str(r.table)})
            for r in sorted(self.rules)
        ]
        return [{"priority": 0, "src": "all", "table": "local"}, *own]

    def _apply(self, line: str) -> bool:
        """Apply one line of a batch, and return whether it failed."""
        if m := re.fullmatch(r"link set dev (\S+) (?:mtu (\d+)|up)", line):
            link = self.links[m[1]]
            self.links[m[1]] = link._replace(mtu=int(m[2])) if m[2] else link._replace(up=True)
        elif m := re.fullmatch(r"link set dev (\S+) group (\S+)", line):
            self.links[m[1]] = self.links[m[1]]._replace(group=m[2])
        elif m := re.fullmatch(r"address (\w+) (\S+)/(\d+) dev (\S+)", line):
            link, entry = self.links[m[4]], frozenset({(m[2], int(m[3]))})
            changed = link.addresses | entry if m[1] == "replace" else link.addresses - entry
            self.links[m[4]] = link._replace(addresses=changed)
        elif m := re.fullmatch(
            r"route (\w+) (\S+)(?: via (\S+))? dev (\S+)(?: src (\S+))? table (\d+)( protocol kernel)?", line
        ):
            route = KernelRoute(int(m[6]), m[2], m[3] or "", m[4], m[5] or "")
            self.routes = {r for r in self.routes if (r.table, r.destination) != (route.table, route.destination)}
            self.routes |= {route} if m[1] == "replace" else set()
        else:
            m = re.fullmatch(
                r"rule (\w+) from (\S+) lookup (\w+)( suppress.*)? priority (\d+)( protocol kernel)?", line
            )
            assert m, line
            rule = PolicyRule(m[2], 254 if m[3] == "main" else int(m[3]), int(m[5]))
            self.rules = self.rules | {rule} if m[1] == "add" else self.rules - {rule}
        return False


@pytest.mark.parametrize(
    ("current", "expected"),
    [
        (CONFIGURED._replace(links=(LINK._replace(mtu=1500),)), ALL[:1]),
        (CONFIGURED._replace(links=(LINK._replace(up=False),)), ALL[1:2]),
        (CONFIGURED._replace(links=(LINK._replace(addresses=frozenset({("10.0.2.9", 32)})),)), ALL[2:3]),
        (CONFIGURED._replace(routes=frozenset(r for r in ROUTES if r.gateway)), ALL[3:4]),
        (CONFIGURED._replace(routes=frozenset(r for r in ROUTES if not r.gateway)), ALL[4:5]),
        (CONFIGURED._replace(rules=frozenset({PolicyRule("10.0.2.5", 7000, PRIORITY)})), ALL[6:]),
    ],
)
def test_only_the_missing_addresses_routes_and_ip_rules_of_an_interface_are_planned(
    current: KernelState, expected: list[str]
) -> None:
    assert plan([POD2], current) == expected


def test_a_routers_deleted_subnet_route_comes_back_with_the_mark_of_the_address_that_cloudvip_has_added():
    router = POD2._replace(via_main_table=("10.0.0.0/8",))
    of_vips = {route._replace(table=7500, source="") for route in ROUTES}

    assert ALL[3] in plan([router], CONFIGURED._replace(routes=frozenset(of_vips)))


def test_a_removed_vip_loses_its_routing_rule_once_it_is_released() -> None:
    pod = POD2._replace(vips=())

    assert plan([pod], CONFIGURED) == []
    assert plan([pod], RELEASED) == ["rule delete from 10.0.2.9 lookup 7000 priority 7000"]


def test_a_changed_gateway_is_replaced_in_one_step() -> None:
    assert plan([POD2._replace(gateway="10.0.2.14")], CONFIGURED) == [
        "route replace default via 10.0.2.14 dev ens7 table 7000 protocol kernel"
    ]


def test_an_interface_removed_from_the_configuration_stays_until_its_vip_is_released() -> None:
    assert plan([], CONFIGURED) == []
    assert plan([], RELEASED) == [
        "rule delete from 10.0.2.5 lookup 7000 priority 7000",
        "rule delete from 10.0.2.9 lookup 7000 priority 7000",
        "address delete 10.0.2.5/28 dev ens7",
        "route delete 10.0.2.0/28 dev ens7 src 10.0.2.5 table 7000",
        "route delete default via 10.0.2.1 dev ens7 table 7000",
    ]


def test_a_removed_interface_still_in_use_does_not_delay_the_cleanup_of_another() -> None:
    other = KernelLink("ens8", POD3.mac, 9000, True, frozenset({("10.0.3.5", 28)}))
    rule = PolicyRule("10.0.3.5", 7001, PRIORITY)
    current = CONFIGURED._replace(links=(LINK, other), rules=RULES | {rule})

    assert plan([], current) == ["rule delete from 10.0.3.5 lookup 7001 priority 7000"]


def test_an_interface_that_gets_another_routing_table_keeps_its_address() -> None:
    lines = plan([POD2._replace(table=7003)], CONFIGURED)

    assert not [line for line in lines if line.startswith(("address", "link"))]
    assert lines[0] == "route replace 10.0.2.0/28 dev ens7 src 10.0.2.5 table 7003 protocol kernel"
    assert lines[-1] == "route delete default via 10.0.2.1 dev ens7 table 7000"


def test_foreign_routing_tables_ip_rules_and_interfaces_are_ignored() -> None:
    links = [{"ifname": "ens3", "mtu": 9000, "flags": ["UP"], "addr_info": [{"local": "10.0.2.5", "prefixlen": 28}]}]
    routes = [
        {"dst": "default", "gateway": "10.9.9.1", "dev": "ens3"},
        {"dst": "default", "gateway": "10.9.9.1", "dev": "ens3", "table": "100"},
        {"dst": "127.0.0.1", "dev": "lo", "table": "local", "prefsrc": "127.0.0.1"},
    ]
    rules = [{"priority": 100, "src": "10.9.9.9", "table": "100"}, {"priority": 32766, "src": "all", "table": "main"}]

    current = parse(links, routes, rules)

    assert (current.routes, current.rules) == (frozenset(), frozenset())
    assert plan([], current) == []


def test_an_unexpected_ip_rule_that_points_at_a_cloudvip_routing_table_is_deleted() -> None:
    rules = [{"priority": 9, "src": "10.9.0.0", "srclen": 16, "table": "7042"}]

    assert plan([], parse([], [], rules)) == ["rule delete from 10.9.0.0/16 lookup 7042 priority 9"]


@pytest.mark.parametrize("text", ["", "{", "[{}]", '["x"]'])
def test_unparsable_output_of_ip_raises_netdev_error(text: str) -> None:
    with pytest.raises(NetdevError, match="the output of ip is not understood"):
        InterfaceConfigurator(FakeClock(), lambda *_: text.encode()).read([POD2])


def test_a_late_interface_is_waited_for_without_delaying_the_others() -> None:
    kernel = FakeKernel(BARE)

    class Clock(FakeClock):
        def sleep(self, seconds: float) -> None:
            super().sleep(seconds)
            assert len(kernel.batches) == 1
            if len(self.sleeps) == 3:
                kernel.links["ens8"] = KernelLink("ens8", POD3.mac, 1500, False, frozenset())

    clock = Clock()
    done = InterfaceConfigurator(clock, kernel).apply([POD3, POD2], 30)

    assert done[: len(ALL)] == ALL
    assert "address replace 10.0.3.5/28 dev ens8" in done
    assert len(clock.sleeps) == 3


def test_an_interface_that_never_appears_fails_at_the_timeout_and_the_others_are_configured() -> None:
    kernel, clock = FakeKernel(BARE), FakeClock()

    with pytest.raises(
        NetdevError, match=r"^no interface has the MAC address 02:00:17:00:00:08 \(10\.0\.3\.5\); is it"
    ):
        InterfaceConfigurator(clock, kernel).apply([POD3, POD2], 30)

    assert kernel.batches == [ALL]
    assert 29.5 <= clock.monotonic() <= 31


def test_a_failed_command_is_reported_with_the_error_of_ip_and_the_others_are_applied() -> None:
    kernel, clock = FakeKernel(BARE), FakeClock()
    kernel.stuck = {ALL[0]}

    with pytest.raises(NetdevError, match=r"^not done: ip link set dev ens7 mtu 9000 \(ip failed .*not permitted\)$"):
        InterfaceConfigurator(clock, kernel).apply([POD2], 30)

    assert kernel.rules == RULES
    assert len(kernel.batches) == 2
    assert clock.sleeps == []


@pytest.fixture
def kernel(monkeypatch: pytest.MonkeyPatch) -> FakeKernel:
    """A fake kernel that receives the agent's `ip` commands."""
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    kernel = FakeKernel(BARE)
    original = process.run

    def run(argv: Sequence[str], *arguments: Any, **options: Any) -> bytes:
        return kernel(argv, *arguments) if argv[0] == "ip" else original(argv, *arguments, **options)

    monkeypatch.setattr(process, "run", run)
    return kernel


Command = Callable[..., tuple[int, str, str]]


@pytest.fixture
def command(bench: Bench) -> Command:
    """Runs `cloudvip` on a node that configures POD2's interface."""
    configure(bench, POD2)
    return bench.cloudvip


def configure(bench: Bench, *interfaces: VipInterface) -> None:
    bench.amend(interfaces=[interface._asdict() for interface in interfaces])


def test_the_interfaces_command_lists_pending_changes_without_applying_them(
    command: Command, kernel: FakeKernel
) -> None:
    code, output, errors = command("interfaces")

    assert (code, errors) == (1, "")
    assert output.splitlines() == [
        "ens7: 10.0.2.5/28, table 7000, VIPs 10.0.2.9",
        *(f"not done: ip {line}" for line in ALL),
    ]
    assert kernel.batches == []


def test_in_maintenance_the_periodic_timer_configures_the_interfaces_only_once_per_boot(command, kernel, bench):
    bench.mover.maintenance.enter(MaintenancePeriod("", 0))
    assert command("interfaces", "apply", "--periodic")[1]
    configure(bench, POD2._replace(table=7001))

    assert command("interfaces", "apply", "--periodic") == (0, "", "")
    assert len(kernel.batches) == 1
    assert command("interfaces", "apply")[1]


def test_interfaces_apply_prints_its_changes_and_is_idempotent(command: Command, kernel: FakeKernel) -> None:
    assert command("interfaces", "apply") == (0, "".join(f"ip {line}\n" for line in ALL), "")
    assert command("interfaces", "apply") == (0, "", "")
    assert command("interfaces") == (0, "ens7: 10.0.2.5/28, table 7000, VIPs 10.0.2.9\n", "")
    assert len(kernel.batches) == 1


def test_the_interfaces_command_fails_and_names_a_missing_interface(command: Command, kernel: FakeKernel) -> None:
    kernel.links.clear()

    assert command("interfaces")[0] == 1
    code, output, errors = command("interfaces", "apply")

    assert (code, output) == (1, "")
    assert errors == f"cloudvip: no interface has the MAC address {MAC} (10.0.2.5); is it attached?\n"


def own(bench: Bench) -> list[Finding]:
    """Return doctor's findings about the interfaces that the agent configures."""
    return [finding for finding in doctor(bench.mover) if finding.subject == "own interfaces"]


@pytest.mark.usefixtures("kernel")
def test_doctor_names_everything_that_an_interface_lacks_and_the_remedy(bench: Bench) -> None:
    configure(bench, POD2)

    findings = own(bench)

    assert [finding.text for finding in findings] == [f"not done: ip {line}" for line in ALL]
    assert {(f.level, f.remedy) for f in findings} == {(Level.FAILURE, "cloudvip interfaces apply")}


def test_doctor_reports_a_missing_interface_with_a_vip_only_once(bench: Bench, kernel: FakeKernel) -> None:
    pod = POD2._replace(vips=(POD1["address"],))
    kernel.links["ens8"] = KernelLink("ens8", POD3.mac, 1500, False, frozenset())
    configure(bench, pod, POD3)
    InterfaceConfigurator(FakeClock(), kernel).apply([pod, POD3], 0)
    # The kernel keeps the interface's rules.
    del kernel.links["ens7"]
    bench.ip.missing.add("ens5")

    assert [finding.subject for finding in doctor(bench.mover) if "no interface has" in finding.text] == ["ens5"]
    assert [finding.level for finding in own(bench)] == [Level.OK]


def test_doctor_reports_ok_for_an_interface_that_cloudvip_has_configured_and_nothing_if_there_is_none(
    bench: Bench, kernel: FakeKernel
) -> None:
    assert own(bench) == []

    configure(bench, POD2)
    InterfaceConfigurator(FakeClock(), kernel).apply([POD2], 0)

    assert [(f.level, f.text) for f in own(bench)] == [(Level.OK, "have their addresses, rules and tables (7000)")]


@pytest.mark.parametrize("before", [[POD2._replace(vips=("10.0.2.9", "10.0.2.10"))], [POD2, POD3]])
def test_routes_and_ip_rules_left_from_a_removed_vip_or_interface_are_only_a_warning(bench, kernel, before):
    kernel.links["ens8"] = KernelLink("ens8", POD3.mac, 1500, False, frozenset())
    InterfaceConfigurator(FakeClock(), kernel).apply(before, 0)
    configure(bench, POD2)

    assert {finding.level for finding in own(bench)} == {Level.WARNING, Level.OK}


def test_a_foreign_route_or_rule_that_may_divert_the_replies_of_a_vip_is_a_failure(bench, kernel):
    configure(bench, POD2)
    InterfaceConfigurator(FakeClock(), kernel).apply([POD2], 0)
    kernel.routes.add(KernelRoute(7000, "10.9.0.0/16", "", "ens3", ""))
    kernel.rules |= {PolicyRule("10.0.2.9", 7001, 5), PolicyRule("all", 7001, 6)}

    assert [finding.level for finding in own(bench)] == [Level.FAILURE] * 3


@pytest.mark.parametrize("in_maintenance", [False, True])
def test_the_health_service_configures_a_new_interface_before_it_checks_the_node(
    bench, kernel, monkeypatch, in_maintenance
):
    def step(*_):
        if bench.mover.config().file.objects("interfaces"):
            raise InterruptedError
        configure(bench, POD2)
        os.utime(bench.config_file, (1, 1))

    for name in ("NetlinkWatcher", "Upkeep", "active_engine"):
        monkeypatch.setattr(health, name, Mock())
    monkeypatch.setattr(health, "HealthLoop", lambda *_: Mock(step=step))
    if in_maintenance:
        bench.mover.maintenance.enter(MaintenancePeriod("", 0))

    with pytest.raises(InterruptedError):
        health.watch(bench.mover)

    assert kernel.batches == ([] if in_maintenance else [ALL])


def test_doctor_fails_if_replies_leave_by_another_interface(bench: Bench, monkeypatch: pytest.MonkeyPatch) -> None:
    """This happens if a VPN has taken the default route, or if a foreign rule has a higher priority."""
    bench.amend(router=False)
    bench.mover.claim("main", 5)
    original = process.run

    def run(argv: Sequence[str], *arguments: Any, **options: Any) -> bytes:
        way = b'[{"dst": "198.51.100.1", "dev": "tun0"}]'
        return way if argv[0] == "ip" else original(argv, *arguments, **options)

    monkeypatch.setattr(process, "run", run)

    found = [finding for finding in doctor(bench.mover) if finding.subject.startswith("answers of ")]

    assert found
    assert {finding.level for finding in found} == {Level.FAILURE}
    assert all(finding.text.startswith("leave by tun0 and not by ens") for finding in found)


@pytest.mark.parametrize(
    ("files", "warned"),
    [
        ({}, True),
        ({"00-oci-utils.conf": "[vnic]\n; enabled = true\n"}, True),
        ({"00-oci-utils.conf": "[vnic]\nenabled = true\n", "zz-cloudvip.conf": "[vnic]\nenabled = false\n"}, True),
        ({".mine.conf.bak": "[vnic]\nenabled = True\n", "zz-cloudvip.conf": "[vnic]\nenabled = false\n"}, True),
        ({"00-oci-utils.conf": "[vnic]\n; enabled = true\n", "zz-cloudvip.conf": "[vnic]\nenabled = false\n"}, False),
        ({"00-oci-utils.conf": "not a configuration"}, True),
    ],
)
def test_doctor_warns_where_ocid_configures_vnics(
    bench: Bench, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, files: dict[str, str], warned: bool
) -> None:
    """ocid is the daemon of oci-utils on Oracle Linux."""
    folder = tmp_path / "oci-utils.conf.d"
    folder.mkdir()
    for name, text in files.items():
        (folder / name).write_text(text)
    monkeypatch.setattr("cloudvip.clouds.oci.examine._OCID_DIRECTORY", str(folder))
    monkeypatch.setattr(process, "run", lambda *_, **__: b"")
    node = ExaminedNode(bench.mover, bench.mover.config(), Deadline(FakeClock(), 60))

    assert [finding.level for finding in ocid(node)] == [Level.WARNING] * warned


def test_doctor_is_silent_where_ocid_does_not_run(bench: Bench, monkeypatch: pytest.MonkeyPatch) -> None:
    def run(*_: object, **__: object) -> bytes:
        raise process.ProcessError("systemctl failed with status 3")

    monkeypatch.setattr(process, "run", run)

    assert list(ocid(ExaminedNode(bench.mover, bench.mover.config(), Deadline(FakeClock(), 60)))) == []


# A user namespace lets the program run without privileges, if the kernel allows unprivileged namespaces.
NAMESPACES = ["unshare", "--user", "--map-root-user", "--net"]
PROGRAM = """
import json, subprocess, sys
from cloudvip.base.clock import Clock
from cloudvip.base.interfaces import InterfaceConfigurator, VipInterface

def rules():
    return subprocess.check_output(["ip", "-json", "-4", "rule", "show"]).decode()

def route(source):
    return json.loads(subprocess.check_output(["ip", "-json", "route", "get", "198.51.100.1", "from", source]))[0]

def addresses():
    found = json.loads(subprocess.check_output(["ip", "-json", "-4", "address", "show", "dev", "ens7"]))
    return sorted(a["local"] + "/" + str(a["prefixlen"]) for a in found[0]["addr_info"])

pod, interfaces = VipInterface(*json.loads(sys.argv[1])), InterfaceConfigurator(Clock())
applied = [interfaces.apply([pod], 0) for _ in range(2)]
routes = [route(source) for source in ("10.0.2.5", "10.0.2.9")]
configured = addresses()
main = subprocess.check_output(["ip", "-4", "route", "show", "10.0.2.0/28"]).decode()
in_use = [interfaces.apply([], 0), rules()]
subprocess.check_call(["ip", "address", "delete", "10.0.2.9/32", "dev", "ens7"])
removed = [interfaces.apply([], 0) for _ in range(2)]
print(json.dumps([applied, routes, configured, main, in_use, removed, addresses(), rules()]))
"""


def in_namespaces(script: str, program: str, argument: str) -> Any:
    """Run a Python program in the network that a shell script sets up, and return the JSON that it prints."""
    done = subprocess.run(
        [*NAMESPACES, "sh", "-c", script, "sh", sys.executable, "-c", program, argument],
        env={**os.environ, "PYTHONPATH": str(PACKAGE.parent)},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def test_an_interface_that_comes_up_late_is_waited_for_and_not_touched() -> None:
    """At boot, the network manager may configure the interface after cloudvip has started."""
    kernel = FakeKernel(BARE)
    shared = POD2._replace(mtu=None)

    class Clock(FakeClock):
        def sleep(self, seconds: float) -> None:
            super().sleep(seconds)
            kernel.links["ens7"] = kernel.links["ens7"]._replace(up=True)

    done = InterfaceConfigurator(Clock(), kernel).apply([shared], 30)

    assert [line for line in done if line.startswith("route")] == [
        "route replace 10.0.2.0/28 dev ens7 table 7000 protocol kernel",
        "route replace default via 10.0.2.1 dev ens7 table 7000 protocol kernel",
    ]
    assert not [line for line in done if "mtu" in line or "address" in line or line.endswith("up")]


def test_an_interface_without_a_known_gateway_gets_no_default_route():
    assert plan([POD2._replace(gateway="")], BARE) == [line for line in ALL if "default" not in line]


def test_of_the_ip_rules_that_oci_utils_creates_only_those_for_vips_are_deleted():
    rules = "6994:\tfrom 10.0.2.9 lookup ort4\n6995:\tfrom 10.0.2.7 lookup ort4\n6996:\tfrom 10.0.2.9 lookup vpn\n"
    run = Mock(return_value=rules.encode())

    InterfaceConfigurator(FakeClock(), run).delete_oci_utils_rules({"10.0.2.9"})

    assert run.call_args.args[1] == b"rule delete from 10.0.2.9 lookup ort4 priority 6994\n"
