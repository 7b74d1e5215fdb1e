# SPDX-License-Identifier: GPL-3.0-or-later
"""Both nodes of a pair in AWS, when routes and Elastic IPs are deleted, VIPs are taken away, or the pair is split."""

import json

import pytest
from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Level
from cloudvip.base.fitness import Fitness
from cloudvip.base.model import Outcome
from cloudvip.base.netdev import Netdev
from cloudvip.base.state import State
from cloudvip.core.audit import audit
from cloudvip.core.mover import Mover
from cloudvip.policy.fitness import probe
from cloudvip.report import doctor

from lab.aws.addresses import CHANGES
from lab.topology import REGION
from tests.integration.agent.engines.test_elector import SteppedWorker
from tests.unit.agent.fakes import TRANSIT, FakeClock, FakeIp, FakeLog
from tests.unit.aws import CLIENT, INSTANCES, N1, N2, OWN_TABLE, PRIVATE_TABLE, SUBNET

SECONDARY, ROUTED = "10.10.1.50", "10.99.0.1"
DESTINATION = f"{ROUTED}/32"
TABLES = (OWN_TABLE, PRIVATE_TABLE)


class Pair:
    """The nodes have a secondary address, and a routed VIP with two routes and an Elastic IP."""

    def __init__(self, account, directory):
        self.account, self.clock, self._directory = account, FakeClock(), directory
        policy = {"Statement": [{"Effect": "Allow", "Action": "ec2:*", "Resource": "*"}]}
        account.now.roles["nodes"] = {"tags": [], "policies": {"all": json.dumps(policy)}}
        account.now.profiles["nodes"] = ["nodes"]
        account.now.instance_profiles |= dict.fromkeys(INSTANCES, "nodes")
        for interface in (N1, N2):
            account.now.objects[interface]["SourceDestCheck"] = False
        self.allocation = self.change("AllocateAddress")["AllocationId"]
        for table in TABLES:
            self.route("CreateRoute", table)
        self.n1, self.n2 = self._node(0, N1), self._node(1, N2)

    def change(self, action, **parameters):
        result = CHANGES[action](self.account.now, parameters)
        self.account.ec2.history.keep()
        return result

    def route(self, action, table):
        self.change(action, RouteTableId=table, DestinationCidrBlock=DESTINATION, NetworkInterfaceId=N1)

    def delete(self, what):
        if what == "route":
            self.route("DeleteRoute", PRIVATE_TABLE)
        else:
            del self.account.now.objects[{"table": PRIVATE_TABLE, "Elastic IP": self.allocation}[what]]
            self.account.ec2.history.keep()

    def owners(self):
        return {self.account.now.owner(SECONDARY), self.account.target(OWN_TABLE, DESTINATION)}

    def audits(self, count):
        """Run this many audits on n2, and assert that each succeeds."""
        for _ in range(count):
            self.clock.sleep(57)
            assert audit(self.n2, "main", 25, True).outcome is Outcome.SUCCESS

    def events(self):
        """Return the kinds of events that n2 has recorded, except moves."""
        box = self.n2.state.subdirectory("events")
        return sorted({box.read(name)["event"] for name in box.names()} - {"moved"})

    def _node(self, number, interface):
        account = self.account
        common = {"prefix": 32, "interface": "ens3", "mac": TRANSIT["mac"], "interface_id": interface}
        routed = {"routes": [{"table": table, "destination": DESTINATION} for table in TABLES]}
        routed |= {"allocation_id": self.allocation, "anchor": account.now.addresses[interface][0]}
        vips = [
            {"name": "near", "address": SECONDARY, **common, "subnet_id": SUBNET, "routes": []},
            {"name": "far", "address": ROUTED, **common, **routed},
        ]
        settings = {"instance_id": INSTANCES[number], "region": REGION, "endpoint": account.endpoint}
        settings |= {"metadata_url": account.metadata_url, "ca_bundle": account.login["ca_bundle"]}
        config = {"version": 1, "cloud": "aws", "aws": settings, "nodes": {N1: "n1", N2: "n2"}}
        file = self._directory / f"{number}.json"
        file.write_text(json.dumps({**config, "groups": {"main": {"revision": "r", "vips": vips}}}))
        return Mover(str(file), State(str(self._directory / str(number))), Netdev(FakeIp()), FakeLog(), self.clock)


@pytest.fixture
def pair(account, tmp_path):
    return Pair(account, tmp_path)


@pytest.mark.parametrize("what", ["route", "table", "Elastic IP"])
def test_a_deleted_route_or_elastic_ip_does_not_fail_a_claim_and_is_not_retried_by_audits(pair, account, what):
    pair.delete(what)

    assert pair.n2.claim("main", 30).outcome is Outcome.SUCCESS

    assert (pair.owners(), pair.clock.sleeps) == ({N2}, [])
    account.calls()
    pair.audits(2)
    assert all(call.startswith("Describe") for call in account.calls())
    assert list(pair.n2.state.claim("main").pending) == [ROUTED]
    assert pair.events() == ["missing"]


def test_a_403_from_ec2_fails_a_claim_unless_a_read_confirms_that_the_elastic_ip_is_deleted(pair, account):
    pair.n2.ask_peers = lambda *_: {"n1": Fitness()}
    account.fault(effect="status", status=403, path="AssociateAddress")
    assert pair.n2.claim("main", 30).outcome is Outcome.FAILED

    pair.delete("Elastic IP")
    assert pair.n2.claim("main", 30).outcome is Outcome.SUCCESS


def test_a_claim_fails_on_a_full_interface_so_that_another_node_can_try(pair, account):
    pair.n2.ask_peers = lambda *_: {"n1": Fitness()}
    account.fault(effect="status", status=400, code="PrivateIpAddressLimitExceeded", path="Assign")

    assert pair.n2.claim("main", 30).outcome is Outcome.FAILED


def test_a_vip_that_has_become_an_interfaces_primary_address_counts_as_missing(pair, account):
    account.now.addresses[CLIENT] = [SECONDARY]
    account.now.objects[CLIENT]["PrivateIpAddress"] = SECONDARY
    account.ec2.history.keep()

    assert pair.n2.claim("main", 30).outcome is Outcome.SUCCESS
    assert list(pair.n2.state.claim("main").pending) == [SECONDARY]


def test_the_audit_points_a_deleted_and_recreated_route_at_the_holder_again(pair, account):
    pair.delete("route")
    pair.n2.claim("main", 30)
    pair.route("CreateRoute", PRIVATE_TABLE)

    pair.audits(1)

    assert account.target(PRIVATE_TABLE, DESTINATION) == N2
    assert (pair.n2.state.claim("main").pending, pair.events()) == ({}, ["missing", "restored"])


def test_an_enabled_source_destination_check_makes_only_the_routed_vip_unserved(pair, account):
    def examined(is_on):
        account.now.objects[N2]["SourceDestCheck"] = is_on
        account.ec2.history.keep()
        doctor.doctor(pair.n2)
        return {loss.address for loss in probe(pair.n2, pair.n2.config()).partial_losses}

    assert [examined(False), examined(True), examined(False)] == [set(), {ROUTED}, set()]


def test_doctor_reports_a_deleted_route_table_only_as_a_warning(pair):
    pair.delete("table")

    findings = doctor.examine(doctor.ExaminedNode(pair.n2, pair.n2.config(), Deadline(pair.clock, 60))).findings

    (found,) = (finding for finding in findings if PRIVATE_TABLE in finding.text + finding.subject)
    assert (found.level, found.kind) == (Level.WARNING, "missing")


def test_a_vip_that_is_taken_soon_after_the_claim_is_taken_back_and_reported(pair):
    pair.n2.claim("main", 30)
    pair.audits(1)
    pair.route("ReplaceRoute", OWN_TABLE)

    pair.audits(1)

    assert (pair.owners(), pair.events()) == ({N2}, ["restored", "taken"])


@pytest.mark.parametrize("step", [0, 86400, -86400])
@pytest.mark.parametrize("split", [{}, {"n1": 1}], ids=["whole", "the other node is lost"])
def test_stale_reads_cause_no_release_and_no_event_even_if_the_clock_is_set(pair, account, monkeypatch, split, step):
    pair.n1.claim("main", 30)
    before = account.ec2.history.keep()
    monkeypatch.setattr(account.ec2.history, "ago", lambda _: before)
    pair.n2.claim("main", 30)
    now = pair.clock.now
    monkeypatch.setattr(pair.clock, "now", lambda: now() + step)

    for _ in range(5):
        pair.clock.sleep(57)
        assert audit(pair.n2, "main", 25, True, lambda: split).outcome is Outcome.SUCCESS

    assert (pair.owners(), pair.events()) == ({N2}, [])


@pytest.mark.parametrize("deleted", ["", "route"])
def test_in_a_split_with_pacemaker_the_vips_stay_with_the_node_that_claimed_last(pair, deleted):
    if deleted:
        pair.delete(deleted)
    pair.n1.claim("main", 30)
    pair.n2.claim("main", 30)

    for _ in range(8):
        pair.clock.sleep(54)
        for node in (pair.n1, pair.n2):
            if audit(node, "main", 25, True, lambda: {"other": 1}).outcome is Outcome.NOT_RUNNING:
                node.claim("main", 30, lambda: {"other": 1})
            assert pair.owners() == {N2}

    assert pair.n1.state.claim("main") is None


def test_a_node_that_has_fenced_its_peer_takes_back_the_vips_that_the_peer_claimed_last(pair):
    pair.n2.claim("main", 30)
    pair.n1.claim("main", 30)
    pair.n2.state.write("has-fenced", {"at": pair.clock.monotonic()})

    audit(pair.n2, "main", 25, True, lambda: {"n1": 1})

    assert pair.owners() == {N2}


def test_two_vrrp_masters_each_reclaim_the_vips_only_once(pair):
    workers = [SteppedWorker(node, "main") for node in (pair.n1, pair.n2)]
    seen = []
    for worker in workers:
        worker.promote()
    while pair.clock.monotonic() < 420:
        for worker in workers:
            worker.work(pair.clock)
            (owner,) = pair.owners()
            if seen[-1:] != [owner]:
                seen.append(owner)
        pair.clock.sleep(10)

    assert seen == [N1, N2, N1, N2]
