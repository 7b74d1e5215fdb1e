# SPDX-License-Identifier: GPL-3.0-or-later
"""When a node that cannot serve gives way, and when it is the last choice."""

import json
from unittest.mock import Mock

import pytest
from cloudvip.base.model import Claim
from cloudvip.base.netdev import Netdev
from cloudvip.base.process import TimedOutError
from cloudvip.base.state import State
from cloudvip.core.budget import VoluntaryMove
from cloudvip.core.events import QUEUE
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthExchange, HealthMessage, decode
from cloudvip.engines.pacemaker import exchange
from cloudvip.engines.steering import MoveError
from cloudvip.report import give_way, health
from cloudvip.report.doctor import staying
from cloudvip.report.history import sentence
from cloudvip.report.metrics import metrics
from cloudvip.report.status import status
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.roles.vip_agent.fakes import POD1, FakeClock, FakeLog

WELL = HealthMessage("r1", {}, "", "")


def lacking(*vips):
    return WELL._replace(unserved={"main": list(vips)}, why="it drops them")


class Holder(HealthExchange):
    def __init__(self, directory, monkeypatch):
        self._file = directory / "config.json"
        self.mover = Mover(str(self._file), State(str(directory)), log=FakeLog(), clock=FakeClock())
        self.mover.state.write_claim(Claim("main", "r1", True, (), {}, {}))
        self.own, self.others, self.engine, self.move, self.cloud = WELL, {}, Mock(), Mock(), Mock()
        monkeypatch.setattr(health, "health_of", lambda *_: self.own)
        monkeypatch.setattr(give_way, "move", self.move)
        monkeypatch.setattr(give_way, "delivered_to", self.cloud)
        self.lease = directory / "lease"
        monkeypatch.setattr("cloudvip.core.run_lease.FILE", str(self.lease))
        self.told, self.peers_confirm = WELL, True
        self.configure()
        self.run(2)
        self.own = lacking("a", "b")

    def configure(self, **keys):
        groups = {"main": {"revision": "r1", "vips": []}}
        self._file.write_text(json.dumps({"version": 1, "cloud": "none", "groups": groups, **keys}))
        self.restart()

    def restart(self):
        self._watcher = health.HealthLoop(self.mover, self.mover.config(), self.engine, self)

    def findings(self):
        return list(staying.examine(Mock(mover=self.mover, config=self.mover.config())))

    def publish(self, health, last_choice, seconds):
        self.told, self.last_choice = health, last_choice
        self.mover.clock.sleep(seconds)

    def query(self):
        moves = self.told.moves if self.peers_confirm else ()
        return {name: other._replace(moves=moves) for name, other in self.others.items()}

    def run(self, seconds, **others):
        """Return how many moves it has begun so far."""
        self.others = others
        for _ in range(seconds // 2):
            self._watcher.step(has_changed=True)
        return self.move.call_count


@pytest.fixture
def holder(tmp_path, monkeypatch):
    return Holder(tmp_path, monkeypatch)


def test_it_gives_way_to_the_node_that_serves_most(holder):
    assert holder.run(14, n2=lacking("a"), n3=WELL._replace(connections="none"), n4=WELL) == 1
    assert holder.engine.steering.call_args.args[-1] == "n4"


@pytest.mark.parametrize(
    "other",
    [
        lacking("a", "b"),
        lacking("c"),
        WELL._replace(revision="r0"),
        WELL._replace(ineligible=["main"]),
        WELL._replace(unknown=True),
        WELL._replace(in_run=True),
        None,
    ],
    ids=["the same defect", "another defect", "other VIPs", "in FAULT", "unknown", "in a run", "silent"],
)
def test_it_keeps_the_group_unless_another_node_is_known_to_do_better(holder, other):
    assert holder.run(120, **({"n2": other} if other else {})) == 0


def test_a_repair_that_reaches_the_standby_some_seconds_earlier_moves_nothing(holder):
    holder.run(60, n2=holder.own)
    holder.run(8, n2=WELL)
    holder.own = WELL

    assert holder.run(60, n2=WELL) == 0


def test_it_keeps_what_it_still_serves_while_the_cloud_does_not_answer(holder):
    holder.cloud.side_effect = MoveError("the cloud does not say")

    assert holder.run(120, n2=WELL) == 0


def test_it_does_not_move_before_a_peer_has_stored_the_move(holder):
    holder.peers_confirm = False

    assert holder.run(120, n2=WELL) == 0


def test_it_waits_for_the_end_of_a_run_but_not_for_a_controller_that_has_died(holder):
    holder.lease.write_text("a run\n60\n")
    assert holder.run(120, n2=WELL) == 0
    assert holder.told.in_run

    holder.mover.clock.frozen = 61
    assert holder.run(14, n2=WELL) == 1


def test_a_configuration_that_it_has_never_served_moves_nothing_however_long_ago_the_run_broke_off(holder):
    holder.configure(routed_groups=["main"])
    holder.run(120, n2=WELL)
    holder.restart()
    assert holder.run(120, n2=WELL) == 0
    assert holder.findings()[0].remedy.startswith("run the playbook again")

    sick, holder.own = holder.own, WELL
    holder.run(2)
    holder.own = sick
    assert holder.run(14, n2=WELL) == 1


def test_it_gives_way_after_an_upgrade_only_if_it_has_been_healthy_since(holder):
    holder.mover.durable.remove("proven")
    holder.restart()

    assert holder.run(120, n2=WELL) == 0


def test_a_standby_that_was_sick_during_a_run_gives_way_after_a_failover(holder):
    holder.mover.state.remove_claim("main")
    holder.configure(routed_groups=["main"])
    holder.run(2)
    holder.mover.state.write_claim(Claim("main", "r1", True, (), {}, {}))

    assert holder.run(14, n2=WELL) == 1


def test_nodes_with_other_routing_or_another_program_have_another_revision(bench):
    def revision(**keys):
        bench.config_file.write_text(json.dumps({**base, **keys}))
        return health.revision_of(bench.mover.config())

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
def test_a_group_that_has_to_stay_is_reported_once_and_until_the_holder_is_well(holder, site, moves, cause):
    holder.configure(site=site)
    sick, holder.own = holder.own, WELL
    holder.run(2)
    holder.own = sick
    holder.run(300, n2=WELL)
    holder.restart()
    assert holder.run(60, n2=WELL) == moves

    (finding,) = holder.findings()
    box = holder.mover.state.subdirectory(QUEUE)
    (event,) = map(box.read, box.names())
    for said in (f"{finding.text}; {finding.remedy}", sentence({**event, "node": "n1"})):
        assert all(words in said for words in ("main stays on", cause, "cloudvip move main"))

    holder.own = WELL
    holder.run(2)
    assert holder.findings() == []


def test_the_verdict_and_the_metrics_show_a_group_that_has_to_stay(bench):
    bench.mover.claim("main", 50)
    staying.store_cause(bench.mover, "main", staying.LIMIT)
    assert status(bench.mover)["defects"] == []

    bench.ip.no_carrier.add("ens5")
    assert "main stays on this node" in status(bench.mover)["defects"][0]["text"]
    assert 'cloudvip_group_stuck{vip_cluster="",group="main"} 1' in metrics(bench.mover)


def test_interfaces_that_cannot_be_read_in_time_are_unknown(bench):
    bench.mover.netdev = Netdev(Mock(side_effect=TimedOutError("ip did not finish within 10 s")))
    found = health.health_of(bench.mover, bench.mover.config())

    assert (found.unknown, found.unserved) == (True, {})
    assert [r["kind"] for r in status(bench.mover)["reasons"] if r["text"].startswith("interfaces")] == ["unknown"]


@pytest.mark.parametrize("offset", [0, 3600, -3600])
def test_with_pacemaker_a_peer_counts_while_it_renews_its_attribute_whatever_its_clock_says(
    holder, monkeypatch, offset
):
    clock, attributes = holder.mover.clock, exchange.AttributeHealthExchange(holder.mover, holder.mover.config())
    query = Mock()
    monkeypatch.setattr("cloudvip.base.process.run", query)
    for _ in range(2):
        query.return_value = f'host="n2" value="{clock.now() + offset:.0f}-{WELL.encode().hex()}"'.encode()
        clock.sleep(10)
        heard = attributes.cached()
    assert heard == {"n2": WELL}

    clock.sleep(61)
    assert attributes.cached() == {}


def test_the_message_of_an_earlier_version_is_understood():
    message = b'{"connections": "", "ineligible": [], "revision": "r1", "unserved": {}, "why": ""}'

    assert decode(message)._replace(generation=WELL.generation) == WELL


def test_only_a_standby_is_the_last_choice(holder):
    holder.run(2)
    assert holder.last_choice == set()

    holder.mover.state.remove_claim("main")
    holder.run(2)
    assert holder.last_choice == {"main"}


def test_a_probe_that_times_out_neither_makes_a_standby_the_last_choice_nor_clears_it(holder):
    holder.mover.state.remove_claim("main")
    unknown, marks = WELL._replace(unknown=True), []
    for each in (unknown, lacking("a"), unknown, WELL):
        holder.own = each
        holder.run(2)
        marks.append(bool(holder.last_choice))

    assert marks == [False, True, True, False]


@given(st.integers(0, 300), st.integers(0, 9), st.binary(max_size=9))
def test_a_damaged_message_is_a_health_or_nothing(at, length, instead):
    said = lacking("a")._replace(moves=(VoluntaryMove("main", 1, "n1", 60),))
    message = said.encode()

    assert decode(message) == said
    assert isinstance(decode(message[:at] + instead + message[at + length :]), HealthMessage | None)
