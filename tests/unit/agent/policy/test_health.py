# SPDX-License-Identifier: GPL-3.0-or-later
"""When a holder with a defect gives way to another node, and when a node is the last choice in an election."""

import json
import os
from unittest.mock import Mock

import pytest
from cloudvip.base.config import ConfigError
from cloudvip.base.findings import failure
from cloudvip.base.fitness import NO_LINK, UNCERTAIN, Fitness, losses_of
from cloudvip.base.model import Group, Vip
from cloudvip.base.move_kinds import GIVING_WAY
from cloudvip.base.netdev import Netdev
from cloudvip.base.process import TimedOutError
from cloudvip.core.budget import VoluntaryMove
from cloudvip.core.evidence import OF_SERVICE, record_evidence
from cloudvip.core.maintenance import MaintenancePeriod
from cloudvip.engines.exchange import HealthMessage, decode
from cloudvip.engines.pacemaker import exchange
from cloudvip.policy import fitness, health
from cloudvip.policy.health_loop import is_playbook_running, revision_of
from cloudvip.report.doctor import staying
from cloudvip.report.metrics import metrics
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.agent.fakes import POD1, status
from tests.unit.agent.faults.cases import API_DOWN, DEAD, NO_CARRIER
from tests.unit.agent.faults.steps import A, B

WELL = HealthMessage("r1", {"main": Fitness()})
ADDED = "10.0.0.7"
MASKED = failure("service web", "cannot run here: masked", "install it")


@pytest.mark.parametrize(
    "worse", [{"unserved": {A}}, {"sync": {"problem": "none", "running": True}}, {"findings": [MASKED]}]
)
def test_a_faulty_active_node_hands_its_vip_group_to_the_healthiest_standby(trio, worse):
    trio.n1.unserved = {A, B}
    trio.n2.set(**worse)

    assert (trio.run(30), len(trio.moves["main"]), trio.moves["other"]) == ("n3", 1, [])


def fail_service(node):
    node.configure(services={"main": [{"unit": "web", "essential": True}]})
    with node.mover() as mover:
        record_evidence(mover.state, mover.clock, OF_SERVICE + "web", "it does not stay up")


NO_BETTER = {
    "the same defect": lambda node: node.set(unserved={A}),
    "another program": lambda node: node.configure(site={"program": "new"}),
    "a masked service": lambda node: node.findings.append(MASKED),
    "a service that has failed": fail_service,
    "no permission": lambda node: node.cloud_findings.append(failure("cloud", "404", "", temporary=True)),
    "in maintenance": lambda node: node.call(lambda mover: mover.maintenance.enter(MaintenancePeriod("", 0))),
    "unknown": lambda node: node.set(is_unknown=True),
    "silent": lambda node: node.suffer(DEAD),
    "has not stored the move": lambda node: node.set(loss=1),
}


@pytest.mark.parametrize("cause", NO_BETTER)
def test_the_active_node_keeps_its_vips_unless_another_node_is_known_to_be_healthier(pair, cause):
    pair.n1.unserved = {A}
    NO_BETTER[cause](pair.n2)

    assert (pair.run(80), pair.moves["main"]) == ("n1", [])


def test_a_faulty_active_node_hands_over_once_the_standby_is_repaired_however_often_it_was_refused(pair):
    pair.n1.unserved, pair.n2.findings = {A}, [MASKED]
    pair.run(300)
    events = pair.n1.events("stayed")
    # One event may be for the stuck group, and one for the first of the refused attempts.
    assert len(events) == 1
    assert "n2 would not take over: service web" in events[0]

    pair.n2.findings = []
    assert pair.run(110) == "n2"


def test_no_vip_moves_if_a_fault_on_both_nodes_is_repaired_seconds_earlier_on_the_standby(pair):
    pair.n1.unserved = pair.n2.unserved = {A}
    pair.run(20)
    pair.n2.unserved = ()
    pair.run(8)
    pair.n1.unserved = ()

    assert (pair.run(30), pair.n2.examinations) == ("n1", 0)


def test_a_faulty_active_node_does_not_hand_over_its_vips_while_the_cloud_does_not_answer(pair):
    pair.n1.suffer(API_DOWN)
    pair.n1.unserved = {A}

    assert (pair.run(60), pair.moves["main"]) == ("n1", [])


def test_a_playbook_run_delays_the_handover_from_a_faulty_node_by_a_minute_at_most(pair):
    pair.n1.unserved, pair.in_run = {A}, True

    assert (pair.run(58), pair.run(20)) == ("n1", "n2")


def test_a_playbook_s_expired_lease_file_does_not_count_as_a_running_playbook(bench, tmp_path, monkeypatch):
    monkeypatch.setattr("cloudvip.policy.health_loop._RUN_LEASE", str(tmp_path / "lease"))
    (tmp_path / "lease").write_text("a run\n60\n")
    assert is_playbook_running(bench.clock)

    bench.clock.frozen = 61
    assert not is_playbook_running(bench.clock)


@pytest.mark.parametrize(("added", "moves"), [(ADDED, 4), (None, 0)])
def test_an_active_node_whose_configuration_lacks_a_new_vip_hands_over_even_if_automatic_moves_are_off(
    pair, added, moves
):
    pair.configure(site={"give_way": False}, generation={"number": 1, "digest": "old"})
    pair.n2.configure(added, generation={"number": 2, "digest": "new"})

    for _ in range(4):
        pair.force_move("n1")
        assert pair.run(30) == ("n2" if moves else "n1")
    assert (len(pair.moves["main"]), pair.moves["other"]) == (moves, [])


def test_expired_moves_are_dropped_from_the_health_message(pair):
    pair.shorten_the_budget(60)
    pair.n1.unserved = {A}
    pair.run(30)
    assert [len(node.message.moves) for node in pair.controls] == [1, 1]

    pair.run(120)
    assert [node.message.moves for node in pair.controls] == [(), ()]


def test_the_configuration_digest_of_a_node_changes_with_its_routing_settings_and_agent_version(bench):
    def revision(**keys):
        bench.config_file.write_text(json.dumps({**base, **keys}))
        return revision_of(bench.mover.config())

    def routing(via="10.0.0.1", destination="172.16.1.0/24", **keys):
        networks = [{"name": "customer", "destination": destination, "via": via}]
        return {"subnets": [{"vip": POD1["address"], "networks": networks, **keys}]}

    base = json.loads(bench.config_file.read_text())
    changes = [{}, {"snat": True}, {"isolated": True}, {"destination": "172.16.2.0/24"}]
    revisions = [revision(), revision(site={"program": "new"}), *(revision(routing=routing(**c)) for c in changes)]

    assert len(set(revisions)) == len(revisions)
    assert revision(routing=routing(via="10.0.0.2")) == revision(routing=routing())


@pytest.mark.parametrize(
    ("site", "moves", "cause"),
    [({}, 3, "too often"), ({"give_way": False}, 0, "cloudvip_give_way is false")],
)
def test_a_vip_group_stuck_on_a_faulty_node_sends_one_event_and_is_reported_until_the_node_recovers(
    pair, site, moves, cause
):
    pair.configure(site=site)
    pair.n1.unserved, pair.failing_moves = {A}, 1
    pair.run(160)
    pair.n1.configure()
    pair.run(60)
    assert len(pair.moves["main"]) == moves

    (finding,) = pair.n1.call(lambda mover: list(staying.examine(Mock(mover=mover, config=mover.config()))))
    (event,) = (event for event in pair.n1.events("stayed") if "503" not in event)
    for said in (f"{finding.text}; {finding.remedy}", event):
        assert all(words in said for words in (cause, "cloudvip move main"))

    pair.n1.unserved = ()
    pair.run(4)
    assert not pair.n1.call(staying.is_stuck, "main")


def test_the_status_and_the_journal_say_why_a_holder_with_a_failed_vip_keeps_its_group(pair):
    pair.n2.unserved = {A}
    pair.n1.suffer(NO_CARRIER, "eth1")
    pair.run(15)

    reason = f"n2 would lose the networks behind {A}"
    assert pair.n1.call(status)["groups"]["main"]["stays_because"] == reason
    assert f"main stays on this node: {reason}" in [text for _at, _node, text in pair.simulation.history]


def test_status_and_metrics_show_a_vip_group_that_is_stuck_on_a_faulty_node(bench):
    bench.mover.claim("main", 50)
    bench.state.write("decision-main", {"kind": GIVING_WAY, "reason": "too often", "is_stuck": True})
    assert status(bench.mover)["defects"] == []

    bench.ip.no_carrier.add("ens5")
    assert "main stays on this node" in status(bench.mover)["defects"][0]["text"]
    assert 'cloudvip_group_stuck{vip_cluster="",group="main"} 1' in metrics(bench.mover)


def test_interfaces_that_cannot_be_read_in_time_are_unknown(bench):
    bench.mover.netdev = Netdev(Mock(side_effect=TimedOutError("ip did not finish within 10 s")))
    mover, config = bench.mover, bench.mover.config()
    found = fitness.fitness_of(mover, config, Mock(), fitness.probe(mover, config))["main"]

    assert (found.flaws, found.losses) == ((UNCERTAIN,), set())
    assert [r["kind"] for r in status(bench.mover)["reasons"] if r["text"].startswith("interfaces")] == ["unknown"]


@pytest.mark.parametrize("offset", [0, 3600, -3600])
def test_with_pacemaker_a_peer_is_alive_while_it_renews_its_attribute_despite_clock_skew(bench, monkeypatch, offset):
    clock, attributes = bench.mover.clock, exchange.AttributeHealthExchange(bench.mover, bench.mover.config())
    query = Mock()
    monkeypatch.setattr("cloudvip.base.process.run", query)
    for _ in range(2):
        query.return_value = f'host="n2" value="{clock.now() + offset:.0f}-{WELL.encode().hex()}"'.encode()
        clock.sleep(10)
        heard = attributes.cached()
    assert heard == {"n2": WELL}

    clock.sleep(61)
    assert attributes.cached() == {}


def test_with_pacemaker_peer_health_is_polled_rarely_until_a_peer_requests_a_readiness_check(bench, monkeypatch):
    clock, attributes = bench.mover.clock, exchange.AttributeHealthExchange(bench.mover, bench.mover.config())
    values = {}
    run = Mock(side_effect=lambda argv, **_: f'host="n2" value="{values.get(argv[2])}"'.encode())
    monkeypatch.setattr("cloudvip.base.process.run", run)
    monkeypatch.setattr(exchange, "peers", lambda _: {"192.0.2.2": "n2"}, raising=False)

    def step(peer):
        values["cloudvip-health"] = f"{clock.now():.0f}-{peer.encode().hex()}"
        heard, _ = attributes.cached(), attributes.requests()
        attributes.publish(WELL, (), 2)
        return heard["n2"]

    for _minute in range(2):
        run.reset_mock()
        assert [step(WELL) for _ in range(30)] == [WELL] * 30
    assert run.call_count < 40

    values["cloudvip-examine"] = f"token,{bench.mover.config().node}"
    for peer in (WELL._replace(failing_back=("main",)), WELL) * 2:
        assert peer in [step(peer), step(peer)]


class Attributes:
    """A node's exchange with one peer, and Pacemaker's attributes. logged: the new values, which Pacemaker logs."""

    def __init__(self, bench, monkeypatch):
        monkeypatch.setenv("WATCHDOG_USEC", "60000000")
        monkeypatch.setattr("cloudvip.base.process.run", self._run)
        monkeypatch.setattr(exchange, "peers", lambda _: {"192.0.2.2": "n2"})
        bench.amend(node="n1")
        self.exchange = exchange.AttributeHealthExchange(bench.mover, bench.mover.config())
        self.values, self.logged = {"n2": f"0-{WELL.encode().hex()}"}, []

    def _run(self, argv, **_):
        if argv[2] == "cloudvip-health" and argv[-1] == "--delete":
            del self.values["n1"]
        elif argv[2] == "cloudvip-health" and "--private" in argv and self.values.get("n1") != argv[-1][9:]:
            self.values["n1"] = argv[-1].removeprefix("--update=")
            self.logged.append(self.values["n1"])
        return "".join(f'host="{node}" value="{value}"\n' for node, value in self.values.items()).encode()

    def logged_in(self, seconds, own=WELL):
        self.logged.clear()
        for _ in range(seconds // 2):
            self.exchange.cached()
            self.exchange.publish(own, (), 2)
        return len(self.logged)


def test_with_pacemaker_a_calm_cluster_changes_no_attribute_and_a_service_that_ends_withdraws_its_own(
    bench, monkeypatch
):
    node = Attributes(bench, monkeypatch)
    node.logged_in(10)
    exchange.withdraw("n1", ())
    assert "n1" in node.values

    node.logged_in(60)
    assert (node.logged_in(3600), node.exchange.cached()) == (0, {"n2": WELL})

    exchange.withdraw("n1", ())
    assert list(node.values) == ["n2"]


@pytest.mark.parametrize("cause", ["another version", "a silent peer", "a run", "no watchdog"])
def test_with_pacemaker_the_attribute_keeps_its_timestamp_if_a_peer_may_need_it(bench, monkeypatch, cause):
    node = Attributes(bench, monkeypatch)
    node.logged_in(60)
    if cause == "another version":
        node.values["n2"] = f"0-{WELL._replace(revision='other').encode().hex()}"
    elif cause == "a silent peer":
        del node.values["n2"]
    elif cause == "no watchdog":
        monkeypatch.delenv("WATCHDOG_USEC")
    own = WELL._replace(in_run=cause == "a run")

    assert node.logged_in(12, own) == 1
    assert node.logged_in(120, own) == 6


def test_the_health_message_of_a_peer_with_an_earlier_version_is_understood():
    message = b'{"connections": "", "ineligible": [], "revision": "r1", "unserved": {}, "why": ""}'

    assert "another version" in decode(message).fitness_for("main", WELL.generation).reason
    assert json.loads(message).keys() <= json.loads(WELL.encode()).keys()


def test_a_fault_lowers_the_election_priority_of_a_standby_but_not_of_the_active_node(pair):
    pair.n1.unserved = pair.n2.unserved = {A}
    pair.run(4)

    assert [node.last_choice for node in pair.controls] == [set(), {"main"}]


def test_a_health_probe_that_times_out_leaves_a_standby_s_election_priority_unchanged(pair):
    marks = []
    for is_unknown, unserved in ((True, ()), (False, {A}), (True, ()), (False, ())):
        pair.n2.is_unknown, pair.n2.unserved = is_unknown, unserved
        pair.run(4)
        marks.append(bool(pair.n2.last_choice))

    assert marks == [False, True, True, False]


@given(st.integers(0, 400), st.integers(0, 9), st.binary(max_size=9))
def test_a_damaged_health_message_decodes_to_a_message_or_none(at, length, instead):
    said = WELL._replace(
        fitness={"main": Fitness(("degraded",), "why", losses_of([A], NO_LINK))},
        moves=(VoluntaryMove("main", 1, "n1", 60),),
    )
    message = said.encode()

    assert decode(message) == said
    assert isinstance(decode(message[:at] + instead + message[at + length :]), HealthMessage | None)


def test_an_active_node_with_an_old_configuration_hands_over_a_missed_vip_to_a_peer_that_just_failed(pair):
    pair.configure(generation={"number": 1, "digest": "old"})
    pair.n2.configure(ADDED, generation={"number": 2, "digest": "new"})
    pair.n2.call(lambda mover: mover.failures("main").count("a health check"))

    assert pair.run(40) == "n2"
    assert pair.n2.call(lambda mover: mover.state.hints("main").get("flaps_on_peer")) is None


def test_no_vip_moves_while_a_playbook_repairs_the_same_fault_on_one_node_after_the_other(pair):
    pair.n1.unserved, pair.n2.unserved, pair.in_run = {A}, {A}, True
    pair.run(70)
    pair.n2.unserved = ()

    assert pair.run(58) == "n1"


def test_a_peer_whose_probe_times_out_raises_no_alarm(pair):
    pair.n1.unserved, pair.n2.is_unknown = {A}, True
    pair.run(60)

    assert pair.n1.events("stayed") == []


def test_an_up_to_date_standby_without_conntrack_sync_is_preferred_to_one_with_an_old_configuration(trio):
    trio.configure(generation={"number": 1, "digest": "old"})
    trio.n3.configure(ADDED, generation={"number": 2, "digest": "new"})
    trio.n3.sync = {"problem": "stopped", "running": False}
    trio.run(12)

    assert trio.last_choices() == ["n2"]


def test_the_health_service_waits_for_a_missing_configuration_to_return_before_it_exits(bench, monkeypatch):
    file = bench.mover.config_file
    os.rename(file, f"{file}.away")
    monkeypatch.setattr(bench.mover.clock, "sleep", lambda _: os.rename(f"{file}.away", file))

    with pytest.raises(ConfigError):
        health.watch(bench.mover)

    assert os.path.exists(file)


def test_the_unserved_vips_of_a_large_pod_take_little_room_in_a_health_message():
    vips = tuple(Vip("v", f"10.0.{pod}.{host}", 24, "eth", "") for pod in (1, 2, 10) for host in range(4, 64))
    groups = {"main": Group("main", "r", vips)}
    losses = losses_of((vip.address for vip in vips[:60]), NO_LINK) | losses_of(["10.0.2.9"], "port tcp/80")
    sent = HealthMessage("r", {"main": Fitness(losses=losses)})

    assert decode(sent.encode(groups), groups).fitness == sent.fitness
    assert len(sent.encode(groups)) < 500


def test_a_routers_table_is_compared_only_after_an_event_or_while_it_is_wrong(pair):
    compared, findings = [], []

    def examine(_node):
        compared.append(pair.current().name)
        return findings

    pair.patch("report.doctor.router.examine", examine)
    pair.patch("policy.fitness.SERVING", (*fitness.SERVING, examine))
    pair.run(70)
    assert "n2" not in compared

    findings.append(failure("SNAT and isolation", "the table is missing", "load it"))
    pair.n2.unserved = ()
    pair.run(3)
    assert pair.last_choices() == ["n2"]

    findings.clear()
    pair.run(35)
    assert pair.last_choices() == []
