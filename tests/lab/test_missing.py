# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair in a cloud in which somebody deletes an address or a route, or takes a VIP away. Each test needs the last."""

import contextlib
import json
import re
import shutil
import time

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.module_utils._aws.session import Aws

from lab import paths
from lab.aws.account import stable_id
from lab.probe import NS_PER_S, Probe, Target
from tests.lab.conftest import ROOT, Asker, other, wait_until

pytestmark = pytest.mark.thorough

HEALTHY = ("10.10.1.50", "10.10.1.51")
# The inventory, and the VIP that is deleted: a private IP in OCI, and a route in AWS.
CLOUDS = {"oci": ("lab-pair", "10.10.1.52/24"), "aws": ("lab-aws", "198.18.7.7/32")}
ALL = [(cloud, engine) for cloud in CLOUDS for engine in ("pacemaker", "keepalived")]


class Pair:
    def __init__(self, lab, directory, cloud, engine):
        self.lab, self.cloud, self.engine = lab, cloud, engine
        name, third = CLOUDS[cloud]
        self.third = third.partition("/")[0]
        self.inventory = shutil.copytree(ROOT / "inventory" / name, directory / "inventory")
        (file,) = (each for each in self.inventory.glob("group_vars/*.yml") if "cloudvip_vips" in each.read_text())
        addresses = [*(f"{address}/24" for address in HEALTHY), third]
        vips = [{"name": f"vip{number}", "address": address} for number, address in enumerate(addresses)]
        settings = {"cloudvip_engine": engine, "cloudvip_profile": "balanced", "cloudvip_vips": vips}
        file.write_text(yaml.safe_dump(yaml.safe_load(file.read_text()) | settings))

    @property
    def holder(self):
        holders = {self.lab.holders().get(address) for address in HEALTHY}
        return holders.pop() if len(holders) == 1 else None

    def said(self, node, command):
        return json.loads(self.lab.sh(node, f"cloudvip {command} --json", check=False) or "{}")

    def wait_until_ready(self):
        for node in ("n1", "n2"):
            wait_until(f"{node} to be ready", lambda n=node: self.said(n, "status").get("would_take_over"), 120)

    def answers(self, address):
        with contextlib.closing(Asker("client")) as asker:
            return asker.ask(address)

    def operations(self, node, since):
        """The claims and releases that have ended on a node since a time of day."""
        journal = self.lab.sh(node, f"journalctl --no-pager --identifier=cloudvip --since=@{since:.0f}")
        return re.findall(r"operation=(claim|release) group=main outcome=(?!started)(\w+)", journal)

    def events(self, node, address):
        return [each["event"] for each in self.said(node, "history") if each.get("addresses") == address]

    def delete_third(self):
        if self.cloud == "oci":
            self.lab.network().delete_private_ip(self._object(self.third))
        else:
            route = {"RouteTableId": stable_id("rtb", "app"), "DestinationCidrBlock": f"{self.third}/32"}
            self._aws("DeleteRoute", **route)

    def detach(self, address):
        if self.cloud == "oci":
            self.lab.network().private_ip_vnic_detach(self._object(address))
        else:
            interface = stable_id("eni", f"{self.holder}/ens3")
            self._aws("UnassignPrivateIpAddresses", NetworkInterfaceId=interface, PrivateIpAddresses=[address])

    def power_cut(self):
        """Cut the holder's power, and give it back when the other node has audited the group.

        Returns the outage of each healthy VIP in ms, and the other node's claims and releases.
        """
        self.wait_until_ready()
        old, began = self.holder, time.time()
        new = other(old)
        with Probe([Target("vip", address, "client", address) for address in HEALTHY]) as probe:

            def is_steady(seconds):
                return all(probe.steady(each, time.monotonic_ns(), seconds * NS_PER_S) for each in probe.targets)

            wait_until("answers", lambda: is_steady(1))
            cut = time.monotonic_ns()
            self.lab.control.nemesis("kill", old)
            wait_until("a takeover", lambda: self.holder == new)
            wait_until("answers without a gap", lambda: is_steady(15), 60)
            wait_until("an audit", lambda: self.said(new, "status")["groups"]["main"]["audit"], 90)
        operations = self.operations(new, began)
        self.lab.control.nemesis("start", old)
        measured = [probe.measure(target, cut) for target in probe.targets]
        assert [[outage.after for outage in each.outages] for each in measured] == [[new]] * len(HEALTHY)
        return [round(each.longest.ms) for each in measured], operations

    def _object(self, address):
        return next(each.id for each in self.lab.control.status().floating if each.address == address)

    def _aws(self, action, **parameters):
        files = {"config_file": str(paths.STATE / "aws/config"), "ca_bundle": str(paths.STATE / "pki/ca.pem")}
        Aws({"profile": "admin", "region": None, "timeout": 30, **files}).call(f"ec2:{action}", parameters)


@pytest.fixture(scope="module", params=ALL, ids="-".join)
def pair(lab, request, tmp_path_factory):
    built = Pair(lab, tmp_path_factory.mktemp("missing"), *request.param)
    lab.down()
    lab.run("up", "--cloud", built.cloud, "--topology", "pair")
    lab.converge(str(built.inventory))
    yield built
    lab.down()


def test_a_power_cut_costs_the_other_vips_no_more_when_one_is_deleted(pair, tell):
    without, _ = pair.power_cut()
    pair.wait_until_ready()
    pair.delete_third()

    outages, operations = pair.power_cut()

    tell(f"{pair.cloud} {pair.engine}: {without} ms with all VIPs, {outages} ms with one deleted; {operations}")
    assert set(operations) == {("claim", "success")}
    assert pair.events(pair.holder, pair.third) == ["missing"]


def test_the_group_can_be_moved_and_not_all_is_well(pair):
    pair.wait_until_ready()
    old = pair.holder

    play = pair.lab.play(str(pair.inventory), playbook="playbooks/move.yml")

    assert pair.holder == other(old), play.story
    assert play.returncode != 0
    assert f"cannot serve all clients of {pair.third}" in play.output
    assert "run the playbook" in play.output


def test_the_playbook_brings_it_back_where_the_group_is(pair):
    holder, began = pair.holder, time.time()

    play = pair.lab.converge(str(pair.inventory))

    assert "All is well" in play.output
    assert pair.answers(pair.third) == holder
    assert pair.operations(holder, began) == []
    wait_until("the history", lambda: pair.events(holder, pair.third)[-1] == "restored", 90)


def test_the_history_says_that_somebody_took_a_vip_and_that_it_is_back(pair):
    holder = pair.holder
    wait_until("an audit", lambda: pair.said(holder, "status")["groups"]["main"]["audit"], 90)

    pair.detach(HEALTHY[1])

    wait_until("the history", lambda: pair.events(holder, HEALTHY[1]) == ["taken", "restored"], 90)
    wait_until("an answer", lambda: pair.answers(HEALTHY[1]) == holder)


def test_a_split_pair_does_not_take_the_vips_in_turns(pair, tell):
    pair.wait_until_ready()
    old = pair.holder
    with Probe([Target("vip", HEALTHY[0], "client", HEALTHY[0])], interval_ms=100) as probe:
        wait_until("an answer", lambda: probe.measure(probe.targets[0]).hosts)
        pair.lab.control.nemesis("partition", old)
        wait_until("two audits of each node", lambda: probe.measure(probe.targets[0]).sent >= 1400, 200)

    hosts = probe.measure(probe.targets[0]).hosts
    tell(f"{pair.cloud} {pair.engine}: in a split, the answers came from {hosts}")
    # With keepalived, each master claims the group once more.
    assert 2 <= len(hosts) <= {"pacemaker": 2, "keepalived": 4}[pair.engine]
