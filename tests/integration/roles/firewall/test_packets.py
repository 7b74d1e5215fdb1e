# SPDX-License-Identifier: GPL-3.0-or-later
"""The packets that pass the rules which the module packet_filter writes for iptables, nftables and ufw."""

from __future__ import annotations

import threading
from pathlib import Path
from typing import Any

import pytest

from tests.integration.roles.firewall.hosts import (
    ALL,
    COROSYNC,
    FORBIDDEN,
    HTTP,
    PEER,
    PEERS,
    RULES_V4,
    STRANGER,
    VRRP,
    Host,
    stable,
)

pytestmark = [pytest.mark.root]
NOTHING: dict[str, set[str]] = {PEER: set(), STRANGER: set()}
OPEN = {PEER: ALL, STRANGER: set()}


def shown(answer: dict[str, Any]) -> list[dict[str, str]]:
    """Return the diff of a module's result, without timestamps and counters."""
    return [{name: stable(text) for name, text in difference.items()} for difference in answer["diff"]]


def outgoing(rules: str) -> list[str]:
    return [line for line in rules.splitlines() if "OUTPUT" in line or "InstanceServices" in line]


@pytest.mark.parametrize("host", ["iptables", "iptables-legacy", "nftables", "ufw"], indirect=True)
def test_only_peer_nodes_reach_the_cluster_ports_also_after_a_reboot_and_removal_restores_the_firewall(
    host: Host,
) -> None:
    before = host.rules(), host.files()
    modes = {name: (host.etc / name).stat().st_mode for name in host.files()}
    assert host.heard() == NOTHING

    predicted = host.filter(check=True)
    assert (host.rules(), host.files()) == before
    made = host.filter()
    assert (predicted["changed"], made["changed"], made["provider"]) == (True, True, host.provider)
    assert shown(predicted) == shown(made)
    assert {name: (host.etc / name).stat().st_mode for name in modes} == modes
    assert (host.heard(), host.forwards()) == (OPEN, {4, 6})
    # The image's rules for outgoing packets protect the boot volume.
    assert outgoing(host.rules()) == outgoing(before[0])

    opened = host.rules()
    host.boot()
    assert host.rules() == opened
    assert not host.filter()["changed"]

    assert [host.filter(state="absent")["changed"] for _ in range(2)] == [True, False]
    assert (host.rules(), host.files()) == before


def test_a_router_forwards_between_its_interfaces_except_what_its_own_rules_refuse(host: Host) -> None:
    host.filter(interfaces=["near", "other"])
    assert host.forwards() == set()

    host.filter(interfaces=["near", "far"])
    host.boot()
    assert host.forwards() == {4}
    assert not host.connects(STRANGER, FORBIDDEN, HTTP, 4)
    assert not host.filter(interfaces=["near", "far"])["changed"]

    host.filter(forward=False)
    assert (host.heard(), host.forwards()) == (OPEN, set())


def test_only_the_engines_ports_are_open_and_only_to_the_current_peers(host: Host) -> None:
    host.filter()

    host.filter(services=[VRRP])
    assert host.heard() == {PEER: {"protocol 112"}, STRANGER: set()}
    host.filter(services=[COROSYNC], peers=[*PEERS[:2], "192.0.2.14"])
    assert host.heard() == {PEER: {"udp 5405", "udp 5412"}, STRANGER: set()}
    host.filter(peers=["192.0.2.14"])
    assert host.heard() == NOTHING


@pytest.mark.parametrize(
    ("host", "stopped"),
    [("iptables", True), ("nftables", True), ("iptables", False), ("ufw", False)],
    indirect=["host"],
)
def test_removal_finds_the_added_rules_after_the_firewall_was_stopped_or_replaced(host: Host, stopped: bool) -> None:
    before = host.rules(), host.files()
    host.filter()
    if stopped:
        host.unit("netfilter-persistent.service" if host.provider == "iptables" else "nftables.service", "inactive")
    else:
        host.unit("firewalld.service", "active")

    first, second = host.filter(state="absent"), host.filter(state="absent")

    assert (first["changed"], second["changed"]) == (True, False)
    assert stopped or first["provider"] == "firewalld"
    assert (host.rules(), host.files()) == before


@pytest.mark.parametrize("host", ["iptables", "nftables"], indirect=True)
def test_removal_restores_the_rule_files_after_the_firewalls_programs_were_uninstalled(host: Host) -> None:
    before = host.files()
    host.filter()
    host.hide("/usr/sbin/nft", "/usr/sbin/xtables-nft-multi")
    (host.root / "units").write_text("Id=other.service\nActiveState=inactive\n")

    assert host.filter(state="absent")["changed"]

    assert host.files() == before
    assert not host.filter(state="absent")["changed"]


@pytest.mark.parametrize("host", ["iptables"], indirect=True)
def test_iptables_rules_are_idempotent_and_removable_when_two_systemd_services_load_them(host: Host) -> None:
    (host.etc / "sysconfig").mkdir()
    (host.etc / "sysconfig/iptables").write_text(RULES_V4)
    host.unit("iptables.service", "active")
    before = host.rules()

    assert host.filter()["changed"]
    assert not host.filter()["changed"]
    assert host.filter(state="absent")["changed"]

    assert (host.rules(), (host.etc / "sysconfig/iptables").read_text()) == (before, RULES_V4)


def test_no_packet_of_a_peer_is_lost_while_firewall_rules_change(host: Host) -> None:
    host.filter()
    host.heard()
    done = threading.Event()
    sent: list[str] = []
    arrived: list[str] = []

    def send() -> None:
        while not done.wait(0.001):
            for what in ("udp 5405", "protocol 112"):
                sent.append(f"{what} {len(sent)}")
                host.send(PEER, what, 4, sent[-1])
            arrived.extend(text for _, _, text in host.received())

    sender = threading.Thread(target=send)
    sender.start()
    try:
        while len(sent) < 200 and sender.is_alive():
            for peers in (["192.0.2.14"], ["192.0.2.14", *PEERS], PEERS):
                host.filter(peers=[*PEERS[:2], *peers])
    finally:
        done.set()
        sender.join()

    assert len(sent) >= 200
    assert {*sent} == {*arrived, *(text for _, _, text in host.received())}


@pytest.mark.parametrize("host", ["iptables", "nftables"], indirect=True)
def test_the_clusters_rules_are_moved_before_a_catch_all_that_was_inserted_above_them(host: Host) -> None:
    host.filter()
    if host.provider == "iptables":
        host.run("iptables", "-I", "INPUT", "-j", "DROP")
        host.run("iptables", "-I", "INPUT", "-p", "tcp", "-j", "ACCEPT")
        host.run("ip6tables", "-I", "INPUT", "-j", "REJECT")
        host.run("ip6tables", "-I", "INPUT", "-p", "tcp", "-j", "ACCEPT")
    else:
        host.run("nft", "insert rule inet filter input drop; insert rule inet filter input meta l4proto tcp accept")
    rules = host.rules()

    assert host.filter()["changed"]

    assert host.heard() == OPEN
    assert sorted(host.rules().splitlines()) == sorted(rules.splitlines())


@pytest.mark.parametrize("host", ["iptables"], indirect=True)
def test_the_module_reports_no_change_after_fail2ban_adds_rules_and_iptables_save_rewrites_the_rules_file(
    host: Host,
) -> None:
    host.filter()
    host.run("iptables", "-N", "f2b-sshd")
    host.run("iptables", "-A", "f2b-sshd", "-s", "203.0.113.7", "-j", "REJECT")
    host.run("iptables", "-I", "INPUT", "-p", "tcp", "-m", "multiport", "--dports", "22", "-j", "f2b-sshd")
    host.run("sh", "-c", "iptables-save -c >/etc/iptables/rules.v4")

    assert not host.filter()["changed"]

    host.filter(state="absent")
    assert b"cloudvip" not in host.files()["iptables/rules.v4"]


@pytest.mark.parametrize("host", ["iptables"], indirect=True)
def test_a_rules_file_that_iptables_would_reject_is_not_written(host: Host) -> None:
    path = host.etc / "iptables/rules.v6"
    path.write_text(path.read_text().replace("-A INPUT -p ipv6-icmp", "-A INPUT --no-such-option"))
    before = path.read_bytes()

    answer = host.filter()

    assert answer["failed"]
    assert "no-such-option" in answer["msg"]
    assert path.read_bytes() == before


@pytest.mark.parametrize("host", ["iptables"], indirect=True)
def test_ipv6_is_left_alone_if_it_has_no_rules_file(host: Host) -> None:
    (host.etc / "iptables/rules.v6").unlink()
    before = host.run("ip6tables-save")

    assert host.filter()["changed"]

    assert stable(host.run("ip6tables-save")) == stable(before)
    assert not (host.etc / "iptables/rules.v6").exists()
    assert not host.filter()["changed"]


@pytest.mark.parametrize("host", ["nftables"], indirect=True)
def test_nftables_tables_that_other_programs_create_at_runtime_are_left_alone(host: Host) -> None:
    host.run("iptables", "-P", "FORWARD", "DROP")
    before = host.run("nft", "list", "table", "ip", "filter")

    host.filter()

    assert host.run("nft", "list", "table", "ip", "filter") == before
    assert "ip filter" not in (host.etc / "cloudvip/firewall.nft").read_text()


@pytest.mark.parametrize("host", ["nftables"], indirect=True)
def test_nftables_boots_although_the_clusters_file_is_missing_or_names_a_renamed_chain(host: Host) -> None:
    host.filter()
    path = host.etc / "nftables.conf"
    path.write_text(path.read_text().replace("chain input", "chain renamed"))

    host.boot()
    assert host.heard() == NOTHING
    assert host.filter()["changed"]
    assert host.heard() == OPEN
    (host.etc / "cloudvip/firewall.nft").unlink()
    host.boot()
    assert host.heard() == NOTHING


@pytest.mark.parametrize(("provider", "expected"), [("iptables", "/etc/sysconfig/iptables"), ("nftables", "active")])
def test_a_firewall_provider_whose_systemd_service_is_missing_is_refused(
    tmp_path: Path, provider: str, expected: str
) -> None:
    with Host(tmp_path, "none").make() as host:
        assert expected in host.filter(provider=provider)["msg"]
        assert host.filter()["provider"] == "none"


def test_nftables_that_is_enabled_but_inactive_is_refused(tmp_path: Path) -> None:
    with Host(tmp_path, "nftables").make() as host:
        host.unit("nftables.service", "inactive")

        assert "expected nftables.service to have loaded its rules" in host.filter()["msg"]


@pytest.mark.parametrize(
    "options",
    [{"peers": ["192.0.2.300"]}, {"services": [{"protocol": "udp"}]}, {"services": [{"protocol": "icmp"}]}],
)
@pytest.mark.parametrize("host", ["iptables"], indirect=True)
def test_an_invalid_peer_or_service_is_refused_without_a_change(host: Host, options: dict[str, Any]) -> None:
    before = host.rules()

    assert host.filter(**options)["failed"]

    assert host.rules() == before


def test_a_disabled_ufw_gets_rules_only_as_the_named_provider_and_they_work_once_enabled(tmp_path: Path) -> None:
    with Host(tmp_path, "none").make() as host:
        assert "expected it to be installed" in host.filter(provider="ufw")["msg"]
        host.install_ufw("no")
        found = host.filter()
        assert (found["provider"], found["changed"]) == ("none", False)

        assert host.filter(provider="ufw")["changed"]

        host.provider = "ufw"
        host.boot()
        assert host.heard() == OPEN


@pytest.mark.parametrize("host", ["nftables"], indirect=True)
def test_the_cluster_ports_are_also_opened_in_a_ufw_that_runs_beside_nftables(host: Host) -> None:
    host.install_ufw("yes")
    host.provider = "ufw"
    host.boot()

    assert host.filter()["provider"] == "nftables"

    assert host.heard() == OPEN
