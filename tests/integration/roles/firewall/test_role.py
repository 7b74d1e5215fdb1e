# SPDX-License-Identifier: GPL-3.0-or-later
"""The role `firewall` detects each kind of firewall, and opens and closes its ports in a safe order."""

from __future__ import annotations

import re
import sys
from pathlib import Path
from typing import Any

import pytest

from tests.integration.roles.firewall.hosts import ADDRESSES, ALL, NODE, PEER, STRANGER, Host, vip_on
from tests.unit.interpreter import ROOT

pytestmark = [pytest.mark.slow, pytest.mark.root, pytest.mark.ansible]
# A stub of firewall-cmd and busctl. It reads the permanent policies from their files, keeps the runtime rules in files
# of its own, and logs each call that changes something.
FIREWALL_CMD = """#!{python}
import pathlib, sys

home, files = pathlib.Path({home!r}), pathlib.Path("/etc/firewalld/policies")
arguments = sys.argv[1:]
def quoted(texts):
    return " ".join([str(len(texts)), *('"' + text.replace('"', '\\\\"') + '"' for text in texts)])
zones = home / "zones"
if arguments[0] == "call":
    if arguments[-1] == "getDefaultZone":
        print('s "public"')
    elif "GetAll" in arguments:
        print('a{{sv}} 2 "version" s "2.1.0" "state" s "RUNNING"')
    elif arguments[-1] == "getZones":
        print('as 3 "public" "block" "drop"')
    elif arguments[-1] in ("block", "drop"):
        print('a{{sv}} 1 "target" s "DROP"')
    elif arguments[-1] == "getActiveZones":
        print('a{{sa{{sas}}}} 2', zones.read_text())
    elif "getZoneByName" in arguments:
        print('o "/org/fedoraproject/FirewallD1/config/zone/0"')
    elif "getZoneSettings2" in arguments or "getSettings2" in arguments:
        print('a{{sv}} 2 "forward" b true "interfaces" as 2 "near" "far"')
    elif "removeInterface" in arguments:
        with (home / "calls").open("a") as calls:
            print("removeInterface", arguments[-1], file=calls)
    elif arguments[-1] == "getPolicies":
        print("as", quoted([policy.name for policy in home.iterdir() if policy.name.startswith(("allow", "cloudvip"))]))
    else:
        rules = quoted((home / arguments[-1]).read_text().splitlines())
        ingress, priority = (["block"], 32766) if "bans" in arguments[-1] else (["ANY"], 32767)
        print('a{{sv}} 3 "ingress_zones" as', quoted(ingress), '"rich_rules" as', rules, '"priority" i', priority)
    sys.exit()
if "--list-all-zones" in arguments:
    print("public (default)\\n  ports: 22/tcp", "" if "--permanent" in arguments else (home / "ports").read_text())
    sys.exit()
if "--list-all-policies" in arguments:
    for policy in files.glob("*.xml") if "--permanent" in arguments else home.glob("cloudvip-*"):
        print(policy.stem, "(active)\\n  masquerade: no")
    sys.exit()
if arguments == ["--permanent", "--get-policies"]:
    print(*(policy.stem for policy in files.glob("*.xml")))
    sys.exit()
if arguments[-1].startswith("--info-policy="):
    print(arguments[-1].partition("=")[2], "(active)\\n  masquerade: no")
    sys.exit()
if "--direct" in arguments or arguments[0].startswith("--get-"):
    sys.exit()
with (home / "calls").open("a") as calls:
    print(*arguments, file=calls)
if (home / "broken").exists():
    sys.exit(252)
if arguments[0] == "--reload":
    # This import takes longer than all other commands together.
    sys.path.insert(0, {collections!r})
    from ansible_collections.cloudvip.ha.plugins.module_utils._firewall.firewalld import read
    (home / "allow-host-ipv6").write_text({ipv6!r})
    for policy in home.glob("cloudvip-*"):
        policy.unlink()
    for file in files.iterdir():
        (home / file.stem).write_text("".join(rule + "\\n" for rule in read(file.read_text()).rules))
elif "--zone=public" in arguments:
    zones.write_text('"public" 2 "interfaces" 2 "near" "far" "sources" 0')
elif arguments[0].startswith("--policy="):
    policy = home / arguments[0].partition("=")[2]
    if not policy.exists():
        sys.exit(140)
    rules = policy.read_text().splitlines()
    for option in arguments[1:]:
        name, _, rule = option.partition("=")
        if name == "--add-rich-rule":
            rules.append(rule)
        elif name == "--remove-rich-rule":
            rules.remove(rule)
        else:
            print("\\n".join(rules))
    policy.write_text("".join(rule + "\\n" for rule in rules))
"""


IPV6 = 'rule family="ipv6" icmp-type name="redirect" accept\n'
TEXT = '<policy><ingress-zone name="ANY"/><egress-zone name="{}"/><rule {}<accept/></rule></policy>'
POLICIES = {
    "cloudvip-peers": ("HOST", 'family="ipv4"><source address="192.0.2.12"/><protocol value="vrrp"/>'),
    "cloudvip-forward": ("ANY", 'priority="-1">'),
}


@pytest.fixture
def firewalld(tmp_path: Path) -> Host:
    """A node with a running firewalld that has none of the cluster's policies yet."""
    host = Host(tmp_path, "firewalld")
    (tmp_path / "in-force").mkdir()
    (tmp_path / "in-force/ports").touch()
    (tmp_path / "in-force/zones").write_text('"public" 2 "interfaces" 2 "near" "far" "sources" 0')
    (tmp_path / "in-force/allow-host-ipv6").write_text(IPV6)
    names = {
        "python": sys.executable,
        "collections": str(ROOT / "collections"),
        "home": str(tmp_path / "in-force"),
        "ipv6": IPV6,
    }
    for program in ("firewall-cmd", "busctl"):
        host.program(program, FIREWALL_CMD.format(**names))
    host.program("firewall-offline-cmd", "#!/bin/sh\n")
    return host


def calls(host: Host) -> list[str]:
    """Return the changing calls to firewalld since the previous call of this function."""
    path = host.root / "in-force/calls"
    lines = path.read_text().split("\n") if path.exists() else []
    path.write_text("")
    return [line for line in lines if line]


@pytest.mark.parametrize("host", ["iptables"], indirect=True)
def test_the_role_detects_the_firewall_opens_the_ports_and_removes_its_rules(host: Host) -> None:
    before = host.rules(), host.files()

    assert host.play("main", "main close")[0] == [2, 0]

    assert host.heard() == {PEER: {"udp 5405", "udp 5412"}, STRANGER: set()}
    assert host.forwards() == {4, 6}
    assert host.play("remove", firewall_provider="none")[0] == [2]
    assert (host.rules(), host.files()) == before


@pytest.mark.parametrize("host", ["iptables"], indirect=True)
def test_the_previous_engines_ports_close_only_after_that_engine_has_stopped(host: Host) -> None:
    keepalived = {"engine": "keepalived"}

    host.play("main", engines="active inactive", model=keepalived)
    assert host.heard() == {PEER: ALL, STRANGER: set()}
    assert host.play("main close", engines="active inactive", model=keepalived)[0] == [2]

    assert host.heard() == {PEER: {"protocol 112"}, STRANGER: set()}


@pytest.mark.parametrize("host", ["iptables"], indirect=True)
def test_the_role_says_how_to_exempt_the_nodes_from_a_ban_daemon_that_runs(host: Host) -> None:
    host.unit("sshguard.service", "active")
    host.unit("fail2ban.service", "inactive")

    _changes, output = host.play("main")

    assert "WHITELIST_FILE" in output
    assert f"restart the unit: {ADDRESSES[NODE][0]} {ADDRESSES[PEER][0]}" in output
    assert "fail2ban" not in output


# This prefix of the systemctl stub reports cloudvip-ufw.service as active, and accepts all commands for it.
UNIT_RUNS = """#!/bin/sh
case "$*" in
  "show cloudvip-ufw.service") printf 'LoadState=loaded\\nActiveState=active\\n'; exit ;;
  *--property*) ;;
  *cloudvip-ufw.service*|daemon-reload) exit ;;
esac
"""
# Another peer, another port, and no forwarding to the interface `far`.
NARROWER = {
    "engine": "keepalived",
    "nodes": [NODE, "new4", "new6"],
    "addresses": {NODE: ADDRESSES[NODE][0], "new4": ADDRESSES[STRANGER][0], "new6": ADDRESSES[STRANGER][1]},
    "forwarding": "routed",
    "groups": [{"vips": [vip_on("near")]}],
}


@pytest.mark.parametrize(
    "host",
    ["nftables", "iptables", "ufw"],
    indirect=True,
)
def test_firewall_rules_for_former_peers_and_forwarding_stay_until_the_roles_entry_point_close_runs(host: Host) -> None:
    if host.provider == "ufw":
        host.program("systemctl", UNIT_RUNS + (host.root / "bin/systemctl").read_text())
    host.play("main", model={"forwarding": "routed"})

    host.play("main", model=NARROWER, firewall_keep_open=True)
    host.boot()
    assert (host.heard(), host.forwards()) == ({PEER: ALL, STRANGER: ALL}, {4})

    host.play("main close", model=NARROWER, firewall_keep_open=True)
    assert (host.heard(), host.forwards()) == ({PEER: set(), STRANGER: {"protocol 112"}}, set())


def test_firewalld_policies_are_repaired_without_a_reload_and_lose_rules_only_in_the_entry_point_close(
    firewalld: Host,
) -> None:
    def options() -> list[str]:
        return [call.split()[1].partition("=")[0] for call in calls(firewalld)]

    with firewalld.make():
        firewalld.play("main")
        firewalld.run("firewall-cmd", "--reload")
        calls(firewalld)
        path = firewalld.root / "in-force/cloudvip-peers"
        before = path.read_text().splitlines(keepends=True)

        path.write_text("".join([*before[1:], 'rule protocol value="vrrp" accept\n']))
        assert (firewalld.play("main", check=True)[0], options()) == ([1], [])
        assert firewalld.play("main", "main")[0] == [1, 0]
        assert options() == ["--add-rich-rule", "--remove-rich-rule"]
        assert sorted(path.read_text().splitlines(keepends=True)) == sorted(before)

        firewalld.play("main", model=NARROWER, firewall_keep_open=True)
        assert set(options()) == {"--add-rich-rule"}

        firewalld.play("close", model=NARROWER, firewall_keep_open=True)
        policies = "".join(file.read_text() for file in (firewalld.root / "in-force").glob("cloudvip-*"))
        assert sorted(re.findall(r'address="(.*?)" protocol value="vrrp"', policies)) == list(ADDRESSES[STRANGER])
        assert policies.count("accept") == 2
        calls(firewalld)

        # A removal does not wait for a firewalld that was stopped.
        firewalld.unit("firewalld.service", "inactive")
        assert firewalld.play("remove", "remove")[0] == [1, 0]
        assert (calls(firewalld), firewalld.files()) == ([], {})


@pytest.mark.parametrize("host", ["iptables"], indirect=True)
def test_firewall_provider_none_overrides_the_detected_firewall(host: Host) -> None:
    before = host.rules(), host.files()

    changed, printed = host.play("main", firewall_provider="none")

    assert (changed[0], (host.rules(), host.files())) == (0, before)
    assert "This node has no firewall" not in " ".join(printed.split())


def test_a_node_without_a_firewall_stays_open_and_the_run_says_so(tmp_path: Path) -> None:
    with Host(tmp_path, "none").make() as host:
        # A switch of the engine runs the role twice.
        changed, printed = host.play("main close", engines="inactive active")

        assert changed == [0]
        (said,) = re.findall(
            r"it has to let in from the other nodes \((.*?)\): (.*?)\. ", " ".join(printed.split()) + " "
        )
        assert said == (f"{ADDRESSES[NODE][0]}, 192.0.2.12, 2001:db8:0:1::12", "udp 5405-5412")
        assert host.heard()[STRANGER] >= ALL


def policies(host: Host, *, present: bool = True, interfaces: tuple[str, ...] = ("near", "far")) -> dict[str, Any]:
    """Run the module firewalld_policies to apply or remove a router's policies, and return its result."""
    texts = {name: TEXT.format(zone, rule) * present for name, (zone, rule) in POLICIES.items()}
    return host.module("firewalld_policies", policies=texts, interfaces=interfaces)


def test_firewalld_policies_are_applied_without_a_reload_while_a_runtime_only_port_is_open(firewalld: Host) -> None:
    (firewalld.root / "in-force/ports").write_text("8080/tcp")
    (firewalld.root / "in-force/zones").write_text('"public" 2 "interfaces" 0 "sources" 0')
    with firewalld.make():
        assert [policies(firewalld)["changed"] for _ in range(2)] == [True, False]

        *bound, peers = calls(firewalld)
        assert peers.startswith("--policy=allow-host-ipv6 --add-rich-rule=rule family")
        zone = "--zone=public --add-interface=near --add-interface=far"
        assert bound == [zone, f"--permanent {zone}"]
        assert [policies(firewalld, present=False, interfaces=())["changed"] for _ in range(2)] == [True, False]
        assert (firewalld.root / "in-force/allow-host-ipv6").read_text() == IPV6


def test_the_interface_of_a_removed_pod_leaves_its_firewalld_zone_only_in_the_entry_point_close(
    firewalld: Host,
) -> None:
    facts = {"cloudvip_vnic": {"vnics": [{"interface": name, "owned": True} for name in ("near", "far")]}}
    model = {"groups": [{"vips": [vip_on("near")]}]}
    removed = []
    with firewalld.make():
        firewalld.play("main")
        for entries in ("main", "main close"):
            firewalld.play(entries, model=model, ansible_facts=facts, firewall_keep_open=True)
            removed.append({call for call in calls(firewalld) if call.startswith("removeInterface")})

    assert removed == [set(), {"removeInterface far"}]


def test_a_router_with_interfaces_in_two_zones_reloads_firewalld_only_if_no_open_port_would_close(
    firewalld: Host,
) -> None:
    ports = firewalld.root / "in-force/ports"
    apart = '"dmz" 1 "interfaces" 1 "near" "public" 1 "interfaces" 1 "far"'
    (firewalld.root / "in-force/zones").write_text(apart)
    with firewalld.make():
        ports.write_text("8080/tcp")
        message = policies(firewalld)["msg"]
        assert "zone public, ports: 8080/tcp" in message
        assert "firewall-cmd --runtime-to-permanent" in message
        assert calls(firewalld) == []

        ports.write_text("")
        firewalld.program("ss", "#!/bin/sh\necho 0 0 192.0.2.11:4711 192.0.2.2:3260")
        assert "network disk" in policies(firewalld)["msg"]
        assert calls(firewalld) == []

        (firewalld.root / "bin/ss").unlink()
        assert policies(firewalld)["changed"]
        assert calls(firewalld) == ["--reload"]


@pytest.mark.parametrize("entry", ["main", "remove"])
def test_the_next_run_applies_firewalld_policies_that_a_failed_run_wrote_but_did_not_load(
    firewalld: Host, entry: str
) -> None:
    broken = firewalld.root / "in-force/broken"
    with firewalld.make():
        if entry == "remove":
            firewalld.play("main")
        broken.touch()
        firewalld.play(entry, good=False)
        broken.unlink()
        calls(firewalld)
        files = firewalld.files()

        assert firewalld.play(entry, check=True)[0] == [1]
        assert calls(firewalld) == []
        assert firewalld.play(entry, entry)[0] == [1, 0]

        assert (len(calls(firewalld)) > 0, firewalld.files()) == (True, files)


@pytest.mark.parametrize("opened", ["", "8080/tcp"])
def test_removed_firewalld_policies_are_unloaded_unless_the_reload_would_close_a_runtime_port(
    firewalld: Host, opened: str
) -> None:
    policy = firewalld.root / "in-force/cloudvip-peers"
    policy.touch()
    (firewalld.root / "in-force/ports").write_text(opened)
    (firewalld.etc / "firewalld/policies").mkdir(parents=True, exist_ok=True)
    # For some seconds, firewalld still lists a deleted policy as permanent, also one that it has never loaded.
    (firewalld.etc / "firewalld/policies/cloudvip-fw-bans.xml").write_text("<policy/>")
    removed = {"cloudvip-peers": "", "cloudvip-fw-bans": ""}

    with firewalld.make():
        answer = firewalld.module("firewalld_policies", policies=removed, unload=True)

    assert calls(firewalld) == ([] if opened else ["--reload"])
    assert policy.exists() == bool(opened) == ("cloudvip-peers" in "".join(answer["left"]))


@pytest.mark.parametrize(
    ("state", "port", "refused"),
    [
        ("inactive", None, False),
        ("inactive", 22, False),
        ("inactive", 2222, True),
        ("active", 2222, False),
    ],
)
def test_firewalld_is_not_started_if_it_would_block_the_port_of_the_ssh_session(
    firewalld: Host, state: str, port: int | None, refused: bool
) -> None:
    if port is not None:
        firewalld.environment["SSH_CONNECTION"] = f"192.0.2.1 50000 192.0.2.11 {port}"
    # This makes a run that does not refuse fail before it could install anything on this machine.
    (firewalld.etc / "firewalld/policies").rmdir()
    (firewalld.etc / "firewalld/policies").touch()
    with firewalld.make():
        firewalld.unit("firewalld.service", state)

        printed = firewalld.play("main", good=False, firewall_provider="firewalld")[1]

        assert ("firewall_provider = firewalld: expected" in printed) == refused
        assert ("Firewalld | Write the policies" in printed) != refused
