# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip doctor`: the findings on a healthy node, and for each single fault."""

from __future__ import annotations

import json
import os
import re
import time
from collections.abc import Callable, Iterable
from dataclasses import replace
from ipaddress import IPv4Network
from pathlib import Path
from typing import Any

import pytest
from cloudvip.base.clock import Clock
from cloudvip.base.findings import PLAYBOOK, Finding, Level
from cloudvip.base.fitness import Fitness
from cloudvip.base.model import Outcome
from cloudvip.clouds.oci.permissions import statement
from cloudvip.engines.engine import EngineStatus
from cloudvip.report.doctor import doctor

from lab.cloud import addresses
from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from lab.cloud.state import Ipv6
from lab.cloud.testing import Running
from lab.topology import ocid
from tests.unit.agent.conftest import Bench
from tests.unit.agent.emulated import READ, UPDATE, Node, holders, private_ip
from tests.unit.agent.fakes import POD1, TRANSIT, break_resolver
from tests.unit.agent.tapped import Fault
from tests.unit.plugins.world import amend

POD1_ADDRESS = str(POD1["address"])


@pytest.fixture(autouse=True)
def kernel(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The part of /proc/sys that doctor reads, of a node that does not forward."""
    settings = tmp_path / "ipv4"
    for name in ("all", "ens3", "ens5"):
        (settings / "conf" / name).mkdir(parents=True)
        (settings / "conf" / name / "rp_filter").write_text("2\n" if name == "all" else "0\n")
    (settings / "ip_forward").write_text("0\n")
    monkeypatch.setattr("cloudvip.base.netdev._IPV4", f"{settings}/")
    return settings


def trouble(node: Node) -> list[Finding]:
    """Return the findings that are not OK, and assert that each has a remedy."""
    findings = [f for f in doctor(node.mover) if f.level is not Level.OK]
    assert all(f.remedy for f in findings)
    return findings


def only(node: Node) -> Finding:
    """Return the only finding that is not OK."""
    findings = trouble(node)
    assert len(findings) == 1, findings
    return findings[0]


def test_a_healthy_node_passes_every_check(node: Node) -> None:
    findings = doctor(node.mover)

    assert {f.level for f in findings} == {Level.OK}
    assert [f.subject for f in findings] == [
        "configuration",
        "ens3",
        "ens5",
        "cluster",
        "metadata service",
        "token",
        *("ListPrivateIps", "GetPrivateIp", "UpdatePrivateIp") * 2,
        "clock",
        f"holder of {TRANSIT['address']}",
        f"holder of {POD1_ADDRESS}",
        "addresses",
    ]


def test_doctor_makes_three_calls_per_subnet_and_moves_no_vip(node: Node, tmp_path: Path) -> None:
    other = Node(node.lab, "vr2", tmp_path)
    other.mover.claim("main", 20)
    node.lab.events.clear()

    assert trouble(node) == []

    assert holders(node.lab) == {other.vnic("ens3"), other.vnic("ens5")}
    # The fifth GET tests whether the API accepts the renewed token.
    assert (node.calls("GET", "/20160918/"), node.calls("PUT", "/20160918/")) == (5, 2)


def test_doctor_waits_for_permissions_but_not_for_an_engine_that_is_not_installed_yet(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("cloudvip.report.doctor.engine_status", lambda *_: EngineStatus(""))
    grant(node.lab)
    meanwhile(node, monkeypatch, lambda: grant(node.lab, *V4))

    assert [f.subject for f in doctor(node.mover, wait=300) if f.level is not Level.OK] == ["cluster"]
    assert len(node.clock.sleeps) == 2


def test_an_invalid_checks_file_is_a_failure(node: Node) -> None:
    node.checks_file.write_text("{}")

    finding = only(node)

    assert (finding.level, finding.subject) == (Level.FAILURE, "health checks")
    assert f"{node.checks_file}.checks: missing" in finding.text


def test_an_unreachable_metadata_service_fails_its_own_check_and_the_token_check(node: Node) -> None:
    node.mover.claim("main", 20)
    node.lab.fault(effect="drop", service="imds")

    metadata, token = trouble(node)

    assert (metadata.level, metadata.subject) == (Level.FAILURE, "metadata service")
    assert "metadata service" not in metadata.text
    assert "Bearer Oracle" in metadata.remedy
    assert (token.level, token.subject) == (Level.FAILURE, "token")


def test_an_error_status_of_the_metadata_service_is_reported(node: Node) -> None:
    node.lab.fault(effect="status", status=404, service="imds", path="instance/id")

    assert "404" in only(node).text


def test_metadata_of_another_instance_is_a_failure(node: Node) -> None:
    node.configure(instance_id=ocid("instance", "vr2"))

    finding = only(node)

    assert (finding.level, finding.subject) == (Level.FAILURE, "metadata service")
    assert ocid("instance", "vr1") in finding.text
    assert ocid("instance", "vr2") in finding.text


def test_a_vnic_of_another_instance_is_a_failure(node: Node) -> None:
    node.vips[1]["vnic_id"] = ocid("vnic", "vr2/ens5")
    node.configure()

    finding = only(node)

    assert (finding.level, finding.subject) == (Level.FAILURE, "ens5")
    assert "is not a VNIC of this instance" in finding.text


@pytest.mark.parametrize("has_link", [False, True])
def test_a_detached_vnic_is_one_failure(router: Node, has_link: bool) -> None:
    cloud = router.lab.cloud
    router.check_source("ens5", True)
    doctor(router.mover)
    attachment = next(each for each in cloud.attachments.values() if each.vnic_id == router.vnic("ens5"))
    router.lab.do(cloud.detach_vnic(attachment.id))
    router.ip.missing.update(() if has_link else ["ens5"])

    finding = only(router)

    assert (finding.level, finding.subject, finding.remedy) == (Level.FAILURE, "ens5", f"attach it, or {PLAYBOOK}")


def test_a_broken_resolver_is_a_warning_although_the_cached_addresses_work(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    node.configure(endpoint=node.lab.url.replace("127.0.0.1", "localhost"))
    assert trouble(node) == []
    break_resolver(monkeypatch)

    finding = only(node)

    assert (finding.level, finding.subject) == (Level.WARNING, "DNS")
    assert "cannot resolve localhost" in finding.text


def test_a_vnic_whose_mac_address_differs_from_the_configuration_is_a_failure(node: Node) -> None:
    node.vips[1]["mac"] = "02:00:17:99:99:99"
    node.configure()

    findings = trouble(node)

    assert {(f.level, f.subject) for f in findings} == {(Level.FAILURE, "ens5")}
    assert "no interface has the MAC address 02:00:17:99:99:99" in findings[0].text
    assert f"has the MAC address {node.macs[POD1['mac']]}" in findings[1].text


def test_a_vip_outside_the_subnet_of_its_vnic_is_a_failure(node: Node) -> None:
    node.vips[1]["vnic_id"] = node.vnic("ens3")
    node.vips[1]["mac"] = node.vips[0]["mac"]
    node.vips[1]["interface"] = "ens3"
    node.configure()

    finding = only(node)

    assert (finding.level, finding.subject) == (Level.FAILURE, "ens3")
    assert "10.0.0.4 is not in the VNIC's subnet 172.20.136.128/28" in finding.text


@pytest.mark.parametrize("address", ["10.9.0.9/24", "2001:db8:0:a02::9/64"])
def test_a_vip_in_any_block_of_a_subnet_is_in_the_subnet(node: Node, lab: Running, address: str) -> None:
    key = ocid("subnet", "pod1")
    lab.cloud.subnets[key] = replace(lab.cloud.subnets[key], further_cidrs=(IPv4Network("10.9.0.0/24"),))
    address, prefix = address.split("/")
    create = lab.cloud.create_ipv6 if ":" in address else lab.cloud.create_private_ip
    made = lab.do(create(vnic_id=node.vnic("ens5"), address=address))
    node.vips[1] |= {"address": address, "prefix": int(prefix), "private_ip_id": made.id}
    node.configure()

    assert [finding.text for finding in trouble(node) if finding.subject in ("ens5", "program")] == []


def test_a_range_that_has_taken_the_place_of_a_vips_private_ip_is_not_claimed(node: Node, lab: Running) -> None:
    key = node.vips[1]["private_ip_id"]
    before = lab.cloud.private_ips[key].vnic_id
    amend(lab.cloud, key, prefix_length=30)
    node.vips[1]["private_ip_id"] = ocid("privateip", "deleted")
    node.configure()

    node.mover.claim("main", 20)

    assert lab.cloud.private_ips[key].vnic_id == before
    assert any(f"is part of the range {key}" in finding.text for finding in trouble(node))


def test_a_renamed_interface_is_a_warning(node: Node) -> None:
    node.vips[1]["interface"] = "eth1"
    node.configure()

    finding = only(node)

    assert (finding.level, finding.subject, finding.text) == (
        Level.WARNING,
        "ens5",
        "was called eth1 when it was configured",
    )


@pytest.mark.parametrize(("everywhere", "here", "strict"), [(1, 0, True), (0, 1, True), (2, 1, False), (1, 2, False)])
def test_a_strict_rp_filter_is_a_warning(node: Node, kernel: Path, everywhere: int, here: int, strict: bool) -> None:
    (kernel / "conf/all/rp_filter").write_text(f"{everywhere}\n")
    for name in ("ens3", "ens5"):
        (kernel / "conf" / name / "rp_filter").write_text(f"{here if name == 'ens5' else 2}\n")

    findings = trouble(node)

    assert [(f.level, f.subject) for f in findings] == [(Level.WARNING, "ens5")] * strict
    assert all("net.ipv4.conf.ens5.rp_filter=2" in f.remedy for f in findings)


def test_a_strict_rp_filter_suits_a_node_with_one_interface(node: Node, kernel: Path) -> None:
    (kernel / "conf/all/rp_filter").write_text("1\n")
    only = {"mac": "02:00:17:00:00:03", "private_ip": "172.20.136.131", "interface": "ens3"}
    node.routing = {"node": "vr1", "site": {"members": {"vr1": {"vnics": [only]}}}}
    node.configure()

    assert [f for f in doctor(node.mover) if "reverse-path" in f.text] == []


def test_a_token_that_cannot_be_renewed_is_a_failure_even_while_the_old_one_is_valid(node: Node) -> None:
    node.mover.claim("main", 20)
    node.lab.fault(effect="status", status=503, service="federation")
    node.clock.sleep(20)

    finding = only(node)

    assert (finding.level, finding.subject) == (Level.FAILURE, "token")
    assert "the present one has 20 min left" in finding.text


def test_without_a_token_the_holders_of_the_vips_are_reported_as_unknown(node: Node) -> None:
    node.lab.fault(effect="status", status=503, service="federation")

    findings = trouble(node)

    assert [f.subject for f in findings] == ["token", f"holder of {TRANSIT['address']}", f"holder of {POD1_ADDRESS}"]
    assert "no valid one" in findings[0].text
    assert all("any other node or instance may have it" in f.text for f in findings[1:])


V4 = {
    READ: {"ListPrivateIps": {READ}, "GetPrivateIp": {READ}},
    UPDATE: {"UpdatePrivateIp": {UPDATE, "VNIC_ASSIGN", "VNIC_UNASSIGN"}},
    "VNIC_ASSIGN": {"UpdatePrivateIp": {UPDATE, "VNIC_ASSIGN", "VNIC_UNASSIGN"}},
    "VNIC_UNASSIGN": {"UpdatePrivateIp": {UPDATE, "VNIC_ASSIGN", "VNIC_UNASSIGN"}},
    "VNIC_READ": {"GetVnic": {"VNIC_READ"}},
}
V6 = {
    "IPV6_READ": {"ListIpv6s": {"IPV6_READ", "SUBNET_READ"}, "GetIpv6": {"IPV6_READ"}},
    "SUBNET_READ": {"ListIpv6s": {"SUBNET_READ"}},
    "IPV6_UPDATE": {"UpdateIpv6": {"IPV6_UPDATE"}},
    "VNIC_ASSIGN": {"UpdateIpv6": {"VNIC_ASSIGN", "VNIC_UNASSIGN"}},
    "VNIC_UNASSIGN": {"UpdateIpv6": {"VNIC_ASSIGN", "VNIC_UNASSIGN"}},
}


def grant(lab: Running, *permissions: str) -> None:
    """Let the nodes have these permissions and no others."""
    for policy in list(lab.cloud.iam.policies):
        lab.call(lab.cloud.iam.delete_policy, policy)
    if permissions:
        statements = [f"allow dynamic-group nodes to {{{', '.join(permissions)}}} in compartment id {COMPARTMENT_ID}"]
        lab.call(lab.cloud.iam.create_policy, COMPARTMENT_ID, "nodes", "nodes", statements)


def refused(findings: Iterable[Finding]) -> dict[str, set[str]]:
    """The permissions that may be lacking, by operation."""
    return {f.operation: set(f.permissions) for f in findings if f.level is Level.FAILURE}


def reserve_ipv6(node: Node, vnic_id: str | None) -> Ipv6:
    """Make the node's first VIP an IPv6 one."""
    place = {"subnet_id": ocid("subnet", "pod1")} if vnic_id is None else {"vnic_id": vnic_id}
    record = node.lab.do(node.lab.cloud.create_ipv6(**place, lifetime="RESERVED"))
    node.vips[0] = {**node.vips[1], "name": "v6", "address": str(record.address), "private_ip_id": record.id}
    return record


@pytest.mark.parametrize("missing", V4)
@pytest.mark.parametrize("held", [True, False])
@pytest.mark.usefixtures("router")
def test_a_missing_permission_is_named_with_the_operations_that_need_it(node: Node, missing: str, held: bool) -> None:
    for interface, vip in (("ens3", TRANSIT), ("ens5", POD1)):
        if held:
            change = {"vnic_id": ocid("vnic", f"vr2/{interface}")}
            node.lab.do(node.lab.cloud.update_private_ip(private_ip(node.lab, vip).id, change))
    before = holders(node.lab)
    grant(node.lab, *(V4.keys() - {missing}))

    findings = trouble(node)

    assert refused(findings) == V4[missing]
    assert holders(node.lab) == before
    for permissions in V4[missing].values():
        assert missing in permissions


@pytest.mark.parametrize("missing", V6)
def test_a_missing_ipv6_permission_is_named_with_the_operations_that_need_it(node: Node, missing: str) -> None:
    record = reserve_ipv6(node, ocid("vnic", "vr2/ens5"))
    node.vips[1:] = []
    node.configure()
    grant(node.lab, *(V6.keys() - {missing}))

    findings = trouble(node)

    assert refused(findings) == V6[missing]
    assert node.lab.cloud.ipv6s[record.id] == replace(record, etag=node.lab.cloud.ipv6s[record.id].etag)


def test_the_update_permission_is_tested_on_an_unassigned_ipv6_vip_without_assigning_it(node: Node) -> None:
    record = reserve_ipv6(node, None)
    node.configure()
    grant(node.lab, *V4, *V6)

    (written,) = [f for f in doctor(node.mover) if f.subject == "UpdateIpv6"]

    assert written.level is Level.OK
    assert "VNIC_UNASSIGN can only be tried while a VNIC has it" in written.text
    assert node.lab.cloud.ipv6s[record.id].vnic_id is None
    grant(node.lab, *V4, *(V6.keys() - {"IPV6_UPDATE"}))
    assert refused(trouble(node)) == {"UpdateIpv6": {"IPV6_UPDATE"}}


@pytest.mark.parametrize("lacking", [(READ,), (UPDATE,), tuple(V4)])
def test_the_suggested_policy_statements_grant_the_missing_permissions(node: Node, lacking: tuple[str, ...]) -> None:
    grant(node.lab, *(V4.keys() - set(lacking)))
    statements = set()
    while failures := [f for f in trouble(node) if f.level is Level.FAILURE]:
        for finding in failures:
            causes, statement = finding.remedy.splitlines()
            assert "up to an hour" in causes
            assert all(permission in finding.text for permission in finding.permissions)
            statements.add(statement.replace("<group>", "nodes").replace("<compartment>", COMPARTMENT_ID))
        name = f"said-{len(statements)}"
        node.lab.call(node.lab.cloud.iam.create_policy, COMPARTMENT_ID, name, name, sorted(statements))

    assert statements


def test_a_policy_statement_for_the_root_compartment_says_in_tenancy() -> None:
    assert statement([READ], TENANCY_ID) == "allow dynamic-group <group> to {PRIVATE_IP_READ} in tenancy"


def meanwhile(node: Node, monkeypatch: pytest.MonkeyPatch, change: Callable[[], object]) -> None:
    """Call `change` during doctor's second pause."""
    sleep = node.clock.sleep

    def asleep(seconds: float) -> None:
        sleep(seconds)
        if len(node.clock.sleeps) == 2:
            change()

    monkeypatch.setattr(node.clock, "sleep", asleep)


def renewals(node: Node) -> int:
    """How often the federation endpoint was asked for a token."""
    return node.calls("POST", "/v1/x509")


def test_doctor_renews_the_token_while_it_waits_for_the_dynamic_group(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    joined: list[int] = []
    iam = node.lab.cloud.iam
    permitted = iam.permitted
    # As in OCI, an instance's permissions are fixed when its token is issued.
    monkeypatch.setattr(
        iam, "permitted", lambda *call: bool(joined) and renewals(node) > joined[0] and permitted(*call)
    )
    meanwhile(node, monkeypatch, lambda: joined.append(renewals(node)))

    assert {f.level for f in doctor(node.mover, wait=300)} == {Level.OK}


@pytest.mark.parametrize(
    "away", [{"service": "imds", "path": "/vnics"}, {"service": "federation"}, {"service": "api", "path": "/2016"}]
)
def test_doctor_waits_for_an_unreachable_service_to_return(
    node: Node, monkeypatch: pytest.MonkeyPatch, away: dict[str, str]
) -> None:
    node.lab.fault(effect="drop", **away)
    meanwhile(node, monkeypatch, lambda: node.lab.call(node.lab.faults.clear))

    assert {f.level for f in doctor(node.mover, wait=300)} == {Level.OK}


def test_doctor_stops_waiting_in_time_and_reports_its_last_findings(node: Node) -> None:
    grant(node.lab)

    findings = doctor(node.mover, wait=20)

    assert {f.operation for f in findings if f.level is Level.FAILURE} == {"ListPrivateIps", "GetPrivateIp"}
    assert 12 <= node.clock.monotonic() <= 20


def test_doctor_does_not_wait_for_permanent_failures(node: Node) -> None:
    node.ip.missing.add("ens5")
    node.vips[0]["mac"] = "02:00:17:99:99:99"
    node.configure(instance_id=ocid("instance", "vr2"))

    findings = doctor(node.mover, wait=300)

    assert len([f for f in findings if f.level is Level.FAILURE]) >= 3
    assert node.clock.sleeps == []


def test_a_deleted_private_ip_is_not_reported_as_a_missing_permission(node: Node) -> None:
    node.lab.do(node.lab.cloud.delete_private_ip(node.vips[1]["private_ip_id"]))

    findings = doctor(node.mover, wait=300)

    assert [(f.subject, f.kind) for f in findings if f.level is not Level.OK] == [
        (f"holder of {POD1_ADDRESS}", "missing")
    ]
    assert not any(f.operation or f.permissions for f in findings)
    assert node.clock.sleeps == []


@pytest.mark.parametrize("service", ["imds", "federation", "api"])
def test_a_hanging_service_does_not_make_doctor_exceed_its_time_limit(
    node: Node, service: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    node.lab.fault(effect="hang", service=service)
    for limit in ("_SECONDS", "_METADATA_SECONDS", "_TOKEN_SECONDS"):
        monkeypatch.setattr(f"cloudvip.clouds.oci.examine.{limit}", 0.3)
    node.mover.clock = Clock()

    began = time.monotonic()
    findings = doctor(node.mover, wait=0.5)

    assert time.monotonic() - began < 1.5
    assert Level.FAILURE in {f.level for f in findings}


def test_doctor_completes_one_round_on_a_slow_cloud_even_with_a_short_wait(node: Node) -> None:
    node.lab.fault(effect="latency", latency_ms=50, service="api")
    node.mover.clock = Clock()

    assert {f.level for f in doctor(node.mover, wait=0.1)} == {Level.OK}


@pytest.mark.parametrize("line", ["https_proxy=http://proxy.example.com:3128", 'export HTTP_PROXY="http://10.0.0.9"'])
def test_a_proxy_that_is_set_and_not_used_is_named_where_a_service_does_not_answer(
    node: Node, line: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    environment = tmp_path / "environment"
    environment.write_text(f"PATH=/usr/bin\nno_proxy=localhost\n{line}\n")
    monkeypatch.setattr("cloudvip.base.proxy.ENVIRONMENT", str(environment))
    node.lab.fault(effect="status", status=503, service="federation")

    token = trouble(node)[0]

    assert token.subject == "token"
    assert re.search("(?i)https?_proxy is set on this node, but cloudvip uses no proxy", token.remedy)


def test_an_unavailable_api_is_a_failure_that_names_the_endpoint(node: Node) -> None:
    node.mover.claim("main", 20)
    node.lab.fault(effect="status", status=503, service="api", path="/20160918/")

    failures = [f for f in trouble(node) if f.level is Level.FAILURE]

    assert {f.subject for f in failures} == {"ListPrivateIps"}
    assert all("503" in f.text and f"does {node.lab.url} answer" in f.remedy for f in failures)


def test_a_denied_read_of_one_private_ip_is_a_failure(node: Node) -> None:
    node.lab.fault(effect="status", status=404, service="api", method="GET", path=node.vips[1]["private_ip_id"])

    assert (only(node).level, only(node).subject) == (Level.FAILURE, "GetPrivateIp")


def test_testing_the_update_permission_does_not_move_back_a_vip_that_another_node_takes_meanwhile(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    def move(interface_of: str) -> None:
        change = {"vnic_id": ocid("vnic", f"{interface_of}/ens3")}
        node.lab.do(node.lab.cloud.update_private_ip(node.vips[0]["private_ip_id"], change))

    moved: list[bool] = []
    original = node.clock.now

    def now() -> float:
        # Between the read and the write that follows it, whose signature needs the time, another node takes over.
        if node.calls("GET", "/privateIps/") == 1 and not moved:
            moved.append(True)
            move("vr2")
        return original()

    move("vr1")
    monkeypatch.setattr(node.clock, "now", now)
    findings = doctor(node.mover)

    assert moved
    assert private_ip(node.lab, TRANSIT).vnic_id == ocid("vnic", "vr2/ens3")
    assert "UpdatePrivateIp" not in {f.subject for f in findings if f.level is not Level.OK}


def test_a_clock_skew_is_a_warning(node: Node) -> None:
    node.clock.sleep(-200)

    finding = only(node)

    assert (finding.level, finding.subject) == (Level.WARNING, "clock")
    assert finding.text.startswith("3 min behind the API's")


def test_a_claimed_vip_that_the_cloud_delivers_elsewhere_is_a_warning(node: Node) -> None:
    assert node.mover.claim("main", 20).outcome is Outcome.SUCCESS
    vnic_id = ocid("vnic", "vr2/ens5")
    node.lab.do(node.lab.cloud.update_private_ip(node.vips[1]["private_ip_id"], {"vnic_id": vnic_id}))

    finding = only(node)

    assert (finding.level, finding.subject) == (Level.WARNING, f"holder of {POD1_ADDRESS}")
    assert finding.text == f"{vnic_id}, although this node has claimed it"
    assert "cloudvip" not in finding.remedy


def test_a_node_whose_claimed_vips_all_go_to_a_peer_is_told_to_release_them(node: Node, tmp_path: Path) -> None:
    node.mover.claim("main", 20)
    Node(node.lab, "vr2", tmp_path).mover.claim("main", 20)

    assert {each.remedy.rpartition(": ")[2] for each in trouble(node)} == {"cloudvip release main"}


def test_unclaimed_vips_that_the_cloud_delivers_to_this_node_are_warnings(node: Node) -> None:
    node.mover.claim("main", 20)
    node.mover.release("main")

    findings = trouble(node)

    assert [f.level for f in findings] == [Level.WARNING] * 2
    assert all("playbooks/status.yml" in f.remedy for f in findings)


def test_a_recreated_private_ip_is_reported_with_its_new_ocid(node: Node) -> None:
    node.lab.do(node.lab.cloud.delete_private_ip(node.vips[1]["private_ip_id"]))
    node.lab.do(node.lab.cloud.create_private_ip(vnic_id=ocid("vnic", "vr2/ens5"), address=POD1_ADDRESS))

    (holder,) = trouble(node)

    assert (holder.kind, holder.subject) == ("missing", f"holder of {POD1_ADDRESS}")
    assert private_ip(node.lab, POD1).id in holder.text


def test_doctor_warns_of_an_unclaimed_vip_on_an_interface_but_not_of_an_ordinary_secondary_ip(node: Node) -> None:
    node.ip.addresses["ens5"] |= {POD1_ADDRESS: 32, "10.0.0.9": 32, "10.0.0.10": 28}

    configured = only(node)

    assert (configured.level, configured.subject) == (Level.WARNING, f"stale {POD1_ADDRESS}")
    assert configured.remedy == "cloudvip release main"


def test_doctor_warns_of_an_unclaimed_vip_on_an_interface_whatever_its_prefix_length(node: Node) -> None:
    node.ip.addresses["ens5"][POD1_ADDRESS] = 28

    assert only(node).subject == f"stale {POD1_ADDRESS}"


def test_a_held_vip_group_that_is_no_longer_configured_is_a_warning(node: Node) -> None:
    node.mover.claim("main", 20)
    node.configure(groups={"other": {"revision": "r1", "vips": node.vips[:1]}})

    (finding,) = [f for f in doctor(node.mover) if f.subject == "group main"]

    assert finding.level is Level.WARNING
    assert "no longer configured" in finding.text
    assert finding.remedy == "run the playbook again"
    assert not [f for f in doctor(node.mover) if f.subject.startswith("stale")]


@pytest.mark.parametrize(
    ("said", "free", "remedy"),
    [
        ("crm_simulate failed with status 73: No space left on device", 9999, "the disk is full:"),
        ("crm_simulate failed with status 1", 0, "the disk is full at /tmp, "),
        ("crm_mon failed with status 102: Not connected", 9999, "is it starting?"),
    ],
)
def test_doctor_names_a_full_disk_in_its_remedy(
    node: Node, monkeypatch: pytest.MonkeyPatch, said: str, free: int, remedy: str
) -> None:
    monkeypatch.setattr("cloudvip.report.doctor.engine_status", lambda *_: EngineStatus("pacemaker", (), said))
    monkeypatch.setattr("os.statvfs", lambda _: os.statvfs_result((4096, 4096, 9999, free, free, 9, 9, 9, 0, 255)))

    assert only(node).remedy.startswith(remedy)


@pytest.mark.parametrize(
    ("method", "path"),
    [("GET", "privateIps?subnetId"), ("GET", "privateIps/"), ("PUT", "privateIps/"), ("POST", "x509")],
)
def test_a_throttled_call_is_not_reported_as_an_unreachable_api(bench: Bench, method: str, path: str) -> None:
    bench.cloud.faults.append(Fault(method, path, 429, {"code": "TooManyRequests"}, count=99))

    remedies = [f.remedy for f in doctor(bench.mover) if f.level is Level.FAILURE and "429" in f.text]

    assert remedies
    assert all("throttles" in remedy and "at all" not in remedy for remedy in remedies)


def test_a_suggested_iam_policy_has_a_placeholder_instead_of_a_guessed_dynamic_group_name(node: Node) -> None:
    file = Path(node.mover.config_file)
    file.write_text(json.dumps({**json.loads(file.read_text()), "cluster": "web"}))
    grant(node.lab, READ)

    remedy = trouble(node)[0].remedy

    assert "cloudvip-web" not in remedy
    assert "<group> is the nodes' dynamic group" in remedy


@pytest.mark.parametrize("needed", [(), ("PRIVATE_IP_ASSIGN",), ("SUBNET_ATTACH",)])
def test_doctor_predicts_whether_the_first_claim_has_the_permissions_it_needs(
    node: Node, monkeypatch: pytest.MonkeyPatch, needed: tuple[str, ...]
) -> None:
    """Oracle does not document which permissions the first assignment of a reserved private IP needs."""
    found = vars(addresses)["_found"]

    def stricter(kind: Any, call: Any, *what: str) -> Any:
        record = found(kind, call, *what)
        if "move" in what and record.vnic_id is None:
            call.require(COMPARTMENT_ID, *needed)
        return record

    monkeypatch.setattr(addresses, "_found", stricter)
    node.mover.ask_peers = lambda *_: {"vr2": Fitness()}

    failures = trouble(node)

    assert holders(node.lab) == {None}
    assert bool(failures) == bool(needed)
    if needed:
        assert needed[0] in failures[0].text
        assert "its first VNIC may need more permissions" in node.mover.claim("main", 50).reason
        added = failures[0].remedy.splitlines()[-1].replace("<group>", "nodes")
        node.lab.call(node.lab.cloud.iam.create_policy, COMPARTMENT_ID, "own", "own", [added])
        assert only(node).subject == "claim of main"
    assert node.mover.claim("main", 50).outcome is Outcome.SUCCESS
