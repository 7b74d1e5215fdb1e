# SPDX-License-Identifier: GPL-3.0-or-later
"""With drawn rule sets and real packets: a run opens only what the inventory names, and lifts no ban of the owner."""

from __future__ import annotations

import re
from ipaddress import ip_address, ip_network
from pathlib import Path
from random import Random
from typing import Any

import pytest

from tests.integration.roles.firewall import rule_sets
from tests.integration.roles.firewall.daemons import real_host
from tests.integration.roles.firewall.hosts import (
    ADDRESSES,
    COROSYNC,
    NODE,
    PEER,
    STRANGER,
    VIP,
    WITHOUT_SYS_ADMIN,
    Host,
)
from tests.integration.roles.firewall.probes import PROBES, SERVICES, SIDES, Probe, passing

pytestmark = [pytest.mark.root]
# For each firewall, the numbers of seeds that CI, `make test-all` and the soak run.
SEEDS = {"nftables": (4, 20, 400), "iptables": (2, 10, 300), "ufw": (0, 4, 60), "firewalld": (0, 4, 60)}
CASES = [
    pytest.param(provider, seed, marks=() if seed < quick else pytest.mark.slow if seed < more else pytest.mark.soak)
    for provider, (quick, more, count) in SEEDS.items()
    for seed in range(count)
]


FROM_NODE = [
    Probe(NODE, to, *service, version) for to in (PEER, STRANGER) for service in SERVICES for version in (4, 6)
]
ALL_PROBES = PROBES + FROM_NODE


def draw_openings(seed: int) -> dict[str, Any]:
    """Return what the inventory names, as the options of the module packet_filter."""
    random = Random(f"inventory {seed}")
    ports = [
        {"address": address, "protocol": protocol, "ports": ports, "source": random.choice([everyone, everyone, near])}
        for protocol, ports in random.sample([("tcp", "443"), ("tcp", "440-445"), ("udp", "53")], random.randint(1, 2))
        for address, everyone, near in zip(
            ADDRESSES[VIP], ("0.0.0.0/0", "::/0"), ("192.0.2.0/24", "2001:db8:0:1::/64"), strict=True
        )
    ]
    forward, interfaces = random.choice([(False, []), (True, []), *[(True, ["far", "near"])] * 2])
    peers = list(ADDRESSES[PEER])
    return {"peers": peers, "services": [COROSYNC], "ports": ports, "forward": forward, "interfaces": interfaces}


def is_heartbeat(probe: Probe) -> bool:
    is_between_nodes = (probe.source, SIDES[probe.destination]) == (PEER, NODE) or probe[:2] == (NODE, PEER)
    return is_between_nodes and probe.port == 5406


def is_named(probe: Probe, openings: dict[str, Any]) -> bool:
    if probe.source == NODE:
        return is_heartbeat(probe)
    if SIDES[probe.destination] != NODE:
        return openings["forward"] and (probe.version == 4 or not openings["interfaces"])
    return is_heartbeat(probe) or any(
        (port["address"], port["protocol"]) == (probe.address(probe.destination), probe.protocol)
        and int(port["ports"].split("-")[0]) <= probe.port <= int(port["ports"].split("-")[-1])
        and ip_address(probe.address(probe.source)) in ip_network(port["source"])
        for port in openings["ports"]
    )


def is_judged(probe: Probe, provider: str, openings: dict[str, Any]) -> bool:
    """Return False for the exceptions that the role's README names."""
    if NODE in (probe.source, SIDES[probe.destination]):
        # A peer reaches the cluster's ports at every address of the node.
        return not (is_heartbeat(probe) and probe.destination == VIP)
    # A zone of firewalld forwards both IP versions.
    return not (provider == "firewalld" and openings["interfaces"] and probe.version == 6)


def to_banned(host: Host) -> set[Probe]:
    """Return the probes to the sources of firewalld's zones. Some versions apply such a zone to these too."""
    zones = "".join(path.read_text() for path in host.etc.glob("firewalld/zones/*.xml"))
    banned = [ip_network(source) for source in re.findall(r'"DROP">\s*<source address="(.*?)"', zones)]
    routed = (probe for probe in PROBES if SIDES[probe.destination] != NODE)
    return {probe for probe in routed if any(ip_address(probe.address(probe.destination)) in each for each in banned)}


def configure(host: Host, seed: int, is_open: bool) -> None:
    """Write the owner's rules. With `is_open`, without the default policy and the catch-all."""
    if host.provider == "ufw":
        host.install_ufw("no")
        entries = list(rule_sets.ufw(seed, is_open))
        host.run("sh", "-ec", "\n".join(f"ufw {words}" for name, words in entries if not name))
        for name, line in (entry for entry in entries if entry[0]):
            path = host.etc / "ufw" / name
            path.write_text(path.read_text().replace("\nCOMMIT", f"\n{line}\nCOMMIT"))
        for path in (host.etc / "ufw").glob("after*.rules") if is_open else ():
            path.write_text(re.sub(r".*skip-to-policy.*\n", "", path.read_text()))
        (host.etc / "ufw/ufw.conf").write_text("ENABLED=yes\nLOGLEVEL=off\n")
        return
    for path in (*host.etc.glob("firewalld/*/*.xml"), *host.etc.glob("nftables.d/*")):
        path.unlink()
    for name, text in getattr(rule_sets, host.provider)(seed, is_open).items():
        (host.etc / name).write_text(text)


def admitted_in_a_burst(host: Host) -> int:
    """Return how many of eight connections the limited port admits."""
    with host.serve(NODE, rule_sets.LIMITED):
        return sum(host.connects(PEER, VIP, rule_sets.LIMITED, 4, seconds=0.05) for _ in range(8))


@pytest.mark.parametrize(("provider", "seed"), CASES)
def test_a_run_opens_what_the_inventory_names_and_lifts_no_ban(
    tmp_path: Path, last_release: Path, record_property, provider: str, seed: int
) -> None:
    """With an odd seed, the last release has run before."""
    host = real_host(tmp_path, provider)
    openings = draw_openings(seed)
    named = {probe for probe in ALL_PROBES if is_named(probe, openings)}
    # Only ufw needs the node's namespace to write its rules.
    if provider != "ufw":
        configure(host, seed, is_open=True)
    with host.make():
        if provider == "ufw":
            configure(host, seed, is_open=True)
            host.boot()
        unbanned = passing(host, ALL_PROBES)
        configure(host, seed, is_open=False)
        host.boot()
        before, original = passing(host, ALL_PROBES), host.files()
        has_limit = any(f"dport {rule_sets.LIMITED} ".encode() in text for text in original.values())
        limit = max(3, admitted_in_a_burst(host)) if has_limit else 8
        expected = before | (named & unbanned)
        if seed % 2:
            host.open(openings, last_release)
            if seed % 4 == 1:
                host.boot()
            # An upgrade does not split a running cluster.
            expected |= set(filter(is_heartbeat, passing(host, ALL_PROBES)))
        state = host.rules(), host.files()

        answer = host.open(openings)
        refusal = answer.get("msg")

        assert not answer.get("notices")
        record_property("outcome", "refused" if refusal else f"{len(named - expected)} named and banned")
        if refusal:
            assert (host.rules(), host.files()) == state
            assert re.search(
                r"(dropped by|would lift) (/etc/\S+:\d+|firewalld, |nftables, chain |ip6?tables: )", refusal
            ), refusal
            assert named - unbanned or "would lift" in refusal, refusal
            return
        judged = {probe for probe in ALL_PROBES if is_judged(probe, provider, openings)}
        for moment in ("after the run", "after a reboot"):
            found = passing(host, ALL_PROBES)
            assert (found - expected) & judged == set(), f"opened {moment}"
            assert (expected - found) & judged <= to_banned(host), f"closed {moment}"
            assert host.open(openings).get("changed") is False, moment
            if moment == "after the run":
                host.boot()
        state = host.rules(), host.files()
        with host.running_first(WITHOUT_SYS_ADMIN):
            assert host.open({**openings, "previous": openings}).get("changed") is False, "without a copy"
        assert (host.rules(), host.files()) == state
        assert not has_limit or admitted_in_a_burst(host) <= limit
        assert not host.close().get("failed")
        changed = passing(host, ALL_PROBES) ^ before
        if provider == "firewalld":
            # The interfaces of a router stay in their zone.
            assert {probe for probe in changed if NODE in (probe.source, SIDES[probe.destination])} == set()
        else:
            assert (changed, host.files()) == (set(), original)
