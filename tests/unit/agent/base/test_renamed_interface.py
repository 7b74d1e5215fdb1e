# SPDX-License-Identifier: GPL-3.0-or-later
"""A router whose firewall has lost track of an interface, which has a new name or has left its zone."""

import pytest
from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Level
from cloudvip.report.doctor import forwarding
from cloudvip.report.doctor.node import ExaminedNode

from tests.unit.agent.fakes import POD1


@pytest.fixture
def node(bench, monkeypatch):
    """A router between ens3 and ens5, without a firewall."""
    monkeypatch.setattr("cloudvip.base.packet_filter._output_of", lambda _: "")
    monkeypatch.setattr("cloudvip.base.packet_filter._ruleset", list)
    monkeypatch.setattr(forwarding, "sysctl", lambda _: "1")
    monkeypatch.setattr(forwarding.paths, "examine", lambda *_: ())
    bench.amend(router=True, routed_groups=["main"])
    node = ExaminedNode(bench.mover, bench.mover.config(), Deadline(bench.clock, 60))
    node.interfaces = bench.mover.netdev.read()
    return node


@pytest.mark.parametrize(
    ("name", "zone", "fails"),
    [
        pytest.param("enp1s0", ["ens3", "ens5"], True, id="the zone has the old name"),
        pytest.param("enp1s0", ["ens3", "enp1s0"], False, id="the zone has followed"),
        pytest.param("enp1s0", ["ens3"], False, id="one direction was closed before"),
        pytest.param("ens5", ["ens3"], False, id="one direction is closed on purpose"),
    ],
)
def test_a_routed_subnet_is_reported_as_unserved_if_the_firewall_has_only_the_old_name_of_its_interface(
    node, monkeypatch, name, zone, fails
):
    # A zone of firewalld forwards by the name of the outgoing interface.
    rules = "*filter\n:FORWARD DROP [0:0]\n" + "".join(f"-A FORWARD -o {each} -j ACCEPT\n" for each in zone)
    monkeypatch.setattr("cloudvip.base.packet_filter._output_of", lambda _: rules)
    node.interfaces = [each._replace(name=each.name.replace("ens5", name)) for each in node.interfaces]

    (finding,) = forwarding.examine(node)

    assert (finding.level, node.unserved) == ((Level.FAILURE, {POD1["address"]}) if fails else (Level.OK, set()))
    assert ("knows the interface as ens5" in finding.text) is fails


@pytest.mark.parametrize(
    ("zone", "is_managed", "fails"),
    [(["ens3"], True, True), (["ens3"], False, False), (["ens3", "ens5"], True, False), (["ens*"], True, False)],
)
def test_an_interface_in_no_firewalld_zone_fails_only_if_the_playbook_manages_firewalld(
    node, monkeypatch, tmp_path, zone, is_managed, fails
):
    def rule(key, names, verdict):
        match = {"op": "==", "left": {"meta": {"key": key}}, "right": {"set": names}}
        return {"rule": {**table, "chain": "forward", "expr": [{"match": match}, {verdict: None}]}}

    table = {"family": "inet", "table": "firewalld"}
    chain = {"chain": {**table, "name": "forward", "hook": "forward", "policy": "drop"}}
    rules = [chain, rule("oifname", ["ens3"], "accept"), rule("iifname", zone, "reject")]
    monkeypatch.setattr("cloudvip.base.packet_filter._ruleset", lambda: rules)
    monkeypatch.setattr(forwarding, "_FIREWALLD_POLICY", str(tmp_path if is_managed else tmp_path / "missing"))

    (finding,) = forwarding.examine(node)

    assert ("ens5, which is in no zone" in finding.text, bool(node.unserved)) == (fails, fails)
