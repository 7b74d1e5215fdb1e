# SPDX-License-Identifier: GPL-3.0-or-later
"""With real packets: a firewall that cannot be tried on a copy opens to no client, and each way out works."""

from __future__ import annotations

import re
import sys
from itertools import cycle, product

import pytest

from tests.integration.roles.firewall.daemons import real_host
from tests.integration.roles.firewall.hosts import (
    FAR,
    NODE,
    PEER,
    STRANGER,
    VIP,
    WITHOUT_SYS_ADMIN,
    vip_on,
)
from tests.integration.roles.firewall.probes import Probe, passing
from tests.integration.roles.firewall.test_ban_examples import BANNED, CLIENT, HEARTBEAT, PORT, ROUTER, SERVER, clients
from tests.integration.roles.firewall.test_placement import AUTO, INWARDS, OUTWARDS

pytestmark = [pytest.mark.root]
SLOW = pytest.mark.slow
PROVIDERS = ("nftables", "iptables", "ufw", "firewalld")
FIRST_IS_QUICK = [PROVIDERS[0], *(pytest.param(name, marks=SLOW) for name in PROVIDERS[1:])]
# These are also the openings of a router with `cloudvip_forwarding: own`.
PEERS_ONLY = {**SERVER, "ports": []}
# Makes a function raise an exception, as soon as the module has loaded the code of the trial.
INJECTION = """
import functools, importlib
load = importlib.import_module

def fail(*_arguments, **_options):
    from cloudvip.base.netcopy.trial import CopyError, TooSlowError
    {fault}

def load_and_break(name, *more):
    found = load(name, *more)
    if name.startswith("cloudvip_firewall_trial"):
        module, _colon, path = {target!r}.partition(":")
        *owners, last = path.split(".")
        setattr(functools.reduce(getattr, owners, load(module)), last, fail)
        load("cloudvip_firewall_trial.trial")._SECONDS = {seconds}
    return found

importlib.import_module = load_and_break
"""
FAULTS = {
    "fails": 'raise CopyError("the injected cause")',
    "times out": 'raise TooSlowError("the injected cause")',
    "raises": 'raise RuntimeError("the injected cause")',
}
STEPS = {
    "reading the network": "cloudvip.base.netcopy.network:read",
    "loading the rules": "cloudvip_firewall_trial.copies:Copies.load",
    "reading the rules": "cloudvip.base.netcopy.tables:read_chains",
    "making": "cloudvip.base.netcopy.snapshot:Snapshot.make",
    "sending": "cloudvip.base.netcopy.wire:Wire.send",
    "tracing": "cloudvip.base.netcopy.trace:Tracer.decision",
    "classifying": "cloudvip_firewall_trial.obstacles:Obstacles.classify",
    "planning": "cloudvip_firewall_trial.planning:ChainPlan._add",
    "proving": "cloudvip_firewall_trial.proof:harms",
}
STEPS_OF_FIREWALLD = {
    "loading the rules": "cloudvip_firewall_trial.copies:Copies.read",
    "proving": "cloudvip_firewall_trial.firewalld:FirewalldTrial.closing",
}
# How each firewall keeps a client from port 443: by a rule that drops it, or by one that accepts only the others.
NFTABLES = {"drop": f"ip saddr {BANNED} drop", "except": f"ip saddr != {BANNED} tcp dport 443 accept"}
IPTABLES = {"drop": f"-s {BANNED} -j DROP", "except": f"! -s {BANNED} -p tcp --dport 443 -j ACCEPT"}
FIREWALLD = {
    "drop": f'<source address="{BANNED}"/><drop/>',
    "except": f'<source address="{BANNED}" invert="True"/><port port="443" protocol="tcp"/><accept/>',
}
ANSWERS = "-m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT"


def make_gateway(host, ban):
    """Give a node rules that forward only from `near` to `far`, and that ban one client."""
    files = {}
    if host.provider == "nftables":
        start = "priority 0; policy drop; ct state established,related accept"
        files["nftables.conf"] = f"""flush ruleset
            table inet own {{
                chain input {{ type filter hook input {start}; {NFTABLES[ban]}; reject; }}
                chain forward {{ type filter hook forward {start}; iifname "near" oifname "far" accept; }}
            }}\n"""
    elif host.provider == "iptables":
        rules = [f"INPUT {ANSWERS}", f"INPUT {IPTABLES[ban]}", "INPUT -j REJECT"]
        rules += [f"FORWARD {ANSWERS}", "FORWARD -i near -o far -j ACCEPT", "FORWARD -j REJECT"]
        files["iptables/rules.v4"] = "".join(["*filter\n", *(f"-A {rule}\n" for rule in rules), "COMMIT\n"])
    elif host.provider == "ufw":
        host.run("ufw", "route", "allow", "in", "on", "near", "out", "on", "far")
        before = (host.etc / "ufw/before.rules").read_text()
        files["ufw/before.rules"] = before.replace("\nCOMMIT", f"\n-A ufw-before-input {IPTABLES[ban]}\nCOMMIT")
    else:
        zones = '<ingress-zone name="internal"/><egress-zone name="external"/>'
        files["firewalld/policies/out.xml"] = f'<policy target="ACCEPT" priority="-1">{zones}</policy>'
        rule = f'<rule family="ipv4">{FIREWALLD[ban]}</rule>'
        files["firewalld/zones/internal.xml"] = f'<zone><interface name="near"/>{rule}</zone>'
        files["firewalld/zones/external.xml"] = '<zone><interface name="far"/></zone>'
    for name, text in files.items():
        (host.etc / name).write_text(text)
    host.boot()


def forwarded(host):
    return passing(host, [OUTWARDS, INWARDS])


def injection(provider, step, fault, seconds=90):
    targets = {**STEPS, **STEPS_OF_FIREWALLD} if provider == "firewalld" else STEPS
    return INJECTION.format(target=targets[step], fault=fault, seconds=seconds)


def injected_cases():
    """Yield every fault at every step. CI has each step with nftables, and two steps with each other firewall."""
    in_turn = list(zip(STEPS, cycle(FAULTS)))
    for provider in PROVIDERS:
        yield pytest.param(provider, in_turn if provider == "nftables" else in_turn[3::5], id=provider)
        for fault in FAULTS:
            yield pytest.param(provider, [(step, fault) for step in STEPS], id=f"{provider}-{fault}", marks=SLOW)


@pytest.fixture
def gateway(request, tmp_path):
    """A gateway whose ban any rule for port 443 would lift."""
    with real_host(tmp_path, request.param).make() as host:
        make_gateway(host, "except")
        yield host


@pytest.fixture(params=FIRST_IS_QUICK)
def node(request, tmp_path):
    """A gateway whose ban is a rule that drops."""
    with real_host(tmp_path, request.param).make() as host:
        make_gateway(host, "drop")
        yield host


def without_copy(host, openings, previous=None):
    with host.running_first(WITHOUT_SYS_ADMIN):
        return host.open({**openings, "previous": previous or {}})


@pytest.mark.parametrize(("gateway", "cases"), list(injected_cases()), indirect=["gateway"])
def test_whatever_stops_the_trial_nothing_opens_and_the_cause_is_named(gateway, cases):
    state = gateway.rules(), gateway.files()
    ways_out = [(SERVER, r"\b443\b.*remove the cause"), (AUTO, "forwarding: own.*forwarding: routed")]
    for (step, fault), (openings, way_out) in product(cases, ways_out):
        with gateway.running_first(injection(gateway.provider, step, FAULTS[fault])):
            refusal = gateway.open(openings).get("msg", "")

        assert (clients(gateway), forwarded(gateway)) == ({PEER}, {OUTWARDS}), f"{step} {fault}"
        assert re.search(f"(?s)the injected cause.*{way_out}", refusal), f"{step} {fault}"
    assert (gateway.rules(), gateway.files()) == state


@SLOW
@pytest.mark.parametrize("gateway", PROVIDERS, indirect=True)
def test_a_copy_that_hangs_is_given_up_at_the_deadline(gateway):
    hang = "import threading; threading.Event().wait()"

    with gateway.running_first(injection(gateway.provider, "sending", hang, seconds=3)):
        refusal = gateway.open(SERVER).get("msg", "")

    assert ("it takes too long" in refusal, clients(gateway)) == (True, {PEER})


@pytest.mark.parametrize("gateway", FIRST_IS_QUICK, indirect=True)
def test_a_port_that_the_owner_admits_gets_no_rule_in_a_later_run_either(gateway):
    gateway.open(SERVER)

    assert without_copy(gateway, SERVER, SERVER)["changed"] is False
    assert clients(gateway) == {PEER}


def test_the_other_nodes_get_in_and_clients_only_by_consent(node):
    assert "msg" not in without_copy(node, PEERS_ONLY)
    assert (passing(node, [HEARTBEAT]), clients(node), forwarded(node)) == ({HEARTBEAT}, set(), {OUTWARDS})

    assert "cloudvip_forwarding is auto" in without_copy(node, {**AUTO, "add_untried": True}, PEERS_ONLY)["msg"]
    refusal = without_copy(node, ROUTER, PEERS_ONLY)
    assert "no network namespace can be made" in refusal["msg"]
    assert [rule for rule in refusal["untried_rules"] if rule not in refusal["msg"]] == []
    assert (clients(node), forwarded(node)) == (set(), {OUTWARDS})

    assert "msg" not in without_copy(node, {**ROUTER, "add_untried": True}, PEERS_ONLY)

    for _moment in ("after the run", "after a reboot"):
        assert (clients(node), passing(node, [INWARDS])) == ({PEER}, {INWARDS})
        assert without_copy(node, ROUTER, ROUTER)["changed"] is False
        node.boot()


def test_the_rules_that_are_there_stay_as_far_as_the_inventory_names_their_traffic(node):
    others = [Probe(PEER, VIP, "tcp", 445, 4), Probe(FAR, VIP, "tcp", 443, 4)]
    wide = {**ROUTER, "ports": [{**PORT, "ports": "440-445"}], "interfaces": ["far", "near", "pod"]}
    narrow = {**ROUTER, "ports": [{**PORT, "source": "192.0.2.0/24"}]}
    node.open(wide)
    state = node.rules(), node.files()

    assert without_copy(node, wide, wide)["changed"] is False
    assert (node.rules(), node.files()) == state
    assert passing(node, [INWARDS, *others]) == {INWARDS, *others}

    assert "msg" not in without_copy(node, narrow, wide)
    for _moment in ("after the run", "after a reboot"):
        assert (clients(node), passing(node, [INWARDS, *others])) == ({PEER}, {INWARDS})
        node.boot()

    assert "msg" not in without_copy(node, PEERS_ONLY, narrow)
    assert (clients(node), passing(node, [INWARDS, HEARTBEAT])) == (set(), {HEARTBEAT})


def test_a_gateway_that_was_left_to_its_owner_stays_so_until_the_forwarding_is_written(node):
    node.open(AUTO)

    assert "cloudvip_forwarding is auto" in without_copy(node, AUTO, AUTO)["msg"]
    assert without_copy(node, {**AUTO, "yields_forwarding": False}, AUTO)["untried_rules"]
    assert "msg" not in without_copy(node, PEERS_ONLY, AUTO)
    assert forwarded(node) == {OUTWARDS}


@pytest.mark.parametrize("provider", FIRST_IS_QUICK)
def test_a_router_that_auto_has_opened_needs_only_the_written_value(tmp_path, provider):
    with real_host(tmp_path, provider).make() as host:
        host.open(AUTO)
        before = forwarded(host)

        assert "cloudvip_forwarding is auto" in without_copy(host, AUTO, AUTO)["msg"]
        assert without_copy(host, {**AUTO, "yields_forwarding": False}, AUTO).get("changed") is False
        assert forwarded(host) == before == {OUTWARDS, INWARDS}


@SLOW
def test_the_traffic_to_a_new_node_is_let_out(node):
    if node.provider == "nftables":
        with (node.etc / "nftables.conf").open("a") as file:
            file.write("add chain inet own out { type filter hook output priority 0; policy drop; }\n")
    elif node.provider == "iptables":
        path = node.etc / "iptables/rules.v4"
        path.write_text(path.read_text().replace("COMMIT", "-A OUTPUT -p udp -j REJECT\nCOMMIT"))
    elif node.provider == "ufw":
        node.run("ufw", "default", "deny", "outgoing")
    else:
        zones = '<ingress-zone name="HOST"/><egress-zone name="ANY"/>'
        (node.etc / "firewalld/policies/own.xml").write_text(f'<policy target="DROP" priority="-1">{zones}</policy>')
    node.boot()
    outgoing = [Probe(NODE, who, "udp", 5406, 4) for who in (PEER, STRANGER)]

    without_copy(node, PEERS_ONLY)

    assert passing(node, outgoing) == {outgoing[0]}
    assert without_copy(node, PEERS_ONLY, PEERS_ONLY)["changed"] is False


@SLOW
@pytest.mark.parametrize("provider", PROVIDERS[:3])
def test_a_printed_rule_that_the_owner_has_placed_stays_there(tmp_path, provider):
    name, ban, appended = {
        "nftables": ("nftables.conf", NFTABLES["drop"], "; "),
        "iptables": ("iptables/rules.v4", IPTABLES["drop"], "\n-A INPUT "),
        "ufw": ("ufw/before.rules", IPTABLES["drop"], "\n-A ufw-before-input "),
    }[provider]
    with real_host(tmp_path, provider).make() as host:
        make_gateway(host, "drop")
        (printed,) = without_copy(host, SERVER)["untried_rules"]
        path = host.etc / name
        path.write_text(path.read_text().replace(ban, ban + appended + printed.partition(": ")[2]))
        host.boot()

        assert "msg" not in without_copy(host, SERVER)

        host.boot()
        assert (clients(host), passing(host, [HEARTBEAT])) == ({PEER}, {HEARTBEAT})


@SLOW
def test_firewalld_puts_no_rule_before_a_ban_if_only_the_second_trial_of_a_run_fails(tmp_path):
    with real_host(tmp_path, "firewalld").make() as host:
        zones = '<ingress-zone name="ANY"/><egress-zone name="HOST"/>'
        ban = f'<policy target="CONTINUE" priority="50">{zones}<rule family="ipv4">{FIREWALLD["drop"]}</rule></policy>'
        (host.etc / "firewalld/policies/own.xml").write_text(ban)
        host.boot()
        # The first call of the module has no policies, and the second has their files.
        once_written = "import glob\nif glob.glob('/etc/firewalld/policies/cloudvip-*'):\n"

        with host.running_first(f"{once_written}    exec({WITHOUT_SYS_ADMIN!r})\n"):
            assert "msg" not in host.open(SERVER)

        assert clients(host) == {PEER}


@SLOW
@pytest.mark.ansible
@pytest.mark.parametrize("node", ["nftables", "firewalld"], indirect=True)
def test_the_role_follows_each_remedy_and_check_mode_says_what_the_run_says(node):
    node.program("confined", f'#!/bin/sh\nexec setpriv --bounding-set=-sys_admin {sys.executable} "$@"\n')
    vips = [{**vip_on("near"), "ports": [PORT]}, vip_on("far")]
    nodes = {"nodes": [NODE, PEER], "addresses": {NODE: "192.0.2.11", PEER: CLIENT}}
    routed = {**nodes, "forwarding": "routed", "groups": [{"vips": vips}]}
    own = {**routed, "forwarding": "own"}

    def play(model, *plays, **options):
        confined = str(node.root / "bin/confined")
        return node.play(*plays or ["main"], model=model, ansible_python_interpreter=confined, **options)

    def consent(model, **options):
        return re.findall(r"cloudvip_confirm=([\w,]+)", play(model, good=False, **options)[1])[0]

    assert "cloudvip_forwarding is auto" in play({**routed, "yields_forwarding": True}, good=False)[1]
    for_own = consent(own)
    assert consent(own, check=True) == for_own
    for_both = consent(routed, cloudvip_confirm=for_own)
    assert (clients(node), passing(node, [HEARTBEAT])) == (set(), set())

    play(own, cloudvip_confirm=for_own)
    assert (clients(node), passing(node, [HEARTBEAT, INWARDS])) == ({PEER}, {HEARTBEAT})

    play(routed, cloudvip_confirm=for_both)
    assert passing(node, [INWARDS]) == {INWARDS}
    changes, printed = play(routed, "main close")
    assert (changes, "no network namespace can be made" in printed) == ([0], True)
