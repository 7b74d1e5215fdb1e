# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that the connection sync service sends to conntrackd, of which each peer (a and b) has one."""

import json
import os

import pytest
from cloudvip.base.model import Claim
from cloudvip.base.process import ProcessError, TimedOutError
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.core.router import kernel, sync
from cloudvip.core.router.conntrackd import Conntrackd
from cloudvip.core.router.settings import routing_of
from cloudvip.report.connections import connections

from tests.unit.agent.fakes import TRANSIT, FakeClock, FakeLog

PEERS = {"a": "10.0.0.1", "b": "10.0.0.2"}
STATISTICS = """cache internal:
current active connections:\t{own:12}
connections created:\t\t{own:12}\tfailed:\t0
connections updated:\t\t           0\tfailed:\t0
connections destroyed:\t\t           0\tfailed:\t0

cache external:
current active connections:\t{cached:12}
connections created:\t\t{created:12}\tfailed:\t0
connections updated:\t\t           7\tfailed:\t0
"""


class Node:
    def __init__(self, directory, monkeypatch):
        shared = {"group": "main", "address": "10.0.0.3", "port": 3780, "last_port": 3796}
        shared["peers"] = [{"name": name, "address": address} for name, address in PEERS.items()]
        config = {"version": 1, "cloud": "none", "node": "c", "groups": {}, "routing": {"subnets": [], "sync": shared}}
        (directory / "config.json").write_text(json.dumps(config))
        self.mover = Mover(
            str(directory / "config.json"), State(str(directory / "run")), log=FakeLog(), clock=FakeClock()
        )
        self.cached, self.dead, self.told, self.sent, self.purges = dict.fromkeys(PEERS, 0), set(), [], [], []
        self.forgotten, self.slow = dict.fromkeys(PEERS, 0), set()
        monkeypatch.setattr("cloudvip.core.router.conntrackd.process.run", self._conntrackd)
        monkeypatch.setattr(sync, "repair", lambda _: "")
        monkeypatch.setattr(sync, "purge", lambda *_: self.purges.append(self.mover.clock.monotonic()))
        monkeypatch.setattr(self.mover.netdev, "read", list)
        self.restart()

    def restart(self):
        settings = routing_of(self.mover.config()).sync
        self.service = sync.Synchronizer(self.mover, settings, lambda *message: self.sent.append(message), Conntrackd)

    def _conntrackd(self, argv, **_):
        peer, command = argv[2][-len("a.conf")], " ".join(argv[3:])
        if peer in self.dead:
            raise ProcessError("can't connect")
        if peer in self.slow:
            raise TimedOutError("conntrackd did not finish within 30 s")
        if command != "-s":
            self.told.append((peer, command))
        if command == "-f external":
            self.forgotten[peer] += self.cached[peer]
            self.cached[peer] = 0
        return STATISTICS.format(
            own=500, cached=self.cached[peer], created=self.cached[peer] + self.forgotten[peer]
        ).encode()

    def claim(self, complete):
        self.mover.state.write_claim(Claim("main", "r1", complete, (), {}, {"vip": self.mover.clock.now()}))

    def run(self, seconds, **holders):
        """Run the service while the named peers report as holders with that many connections (negative: unsettled)."""
        for _ in range(round(seconds * 2)):
            for name, count in holders.items():
                self.service.receive_heartbeat(
                    json.dumps({"connections": abs(count), "settled": count >= 0}).encode(), PEERS[name]
                )
            self.service.step()
            self.mover.clock.sleep(0.5)

    def commands(self, *wanted):
        return [told for told in self.told if told[1] in wanted]

    @property
    def status(self):
        return connections(self.mover, self.mover.config())


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Node(tmp_path, monkeypatch)


@pytest.mark.parametrize("claimed", ["main", "renamed"])
def test_conntrack_sync_recognises_the_holder_of_a_renamed_vip_group_under_its_old_and_new_name(
    node, tmp_path, claimed
):
    config = json.loads((tmp_path / "config.json").read_text())
    config["routing"]["sync"]["group"] = "renamed"
    config["groups"] = {"renamed": {"revision": "r1", "vips": [TRANSIT]}}
    (tmp_path / "config.json").write_text(json.dumps({**config, "former_groups": {"main": [TRANSIT["address"]]}}))
    if claimed == "main":
        node.restart()
    vips = node.mover.config().groups["renamed"].vips
    node.mover.state.write_claim(Claim(claimed, "r1", True, vips, {}, {"vip": node.mover.clock.now()}))

    node.run(4)

    assert (node.status["holder"], node.status["problem"]) == ("c", "")


def test_a_new_active_router_commits_the_conntrackd_cache_during_the_claim_and_again_if_it_grows(node):
    node.cached["a"] = 100
    node.claim(complete=False)
    node.run(2)
    assert node.told == [("a", "-c")]

    node.claim(complete=True)
    node.run(1)
    node.cached["a"] = 101
    node.run(1)
    assert node.told == [("a", "-c")] * 2
    assert not kernel.is_settled(node.mover, "main")

    node.run(2)
    assert node.commands("-f external", "-B") == [(peer, told) for told in ("-f external", "-B") for peer in PEERS]
    assert kernel.is_settled(node.mover, "main")
    assert json.loads(node.sent[-1][0]) == {"connections": 500, "settled": True}


def test_a_failed_claim_keeps_the_cached_connections(node):
    node.cached["a"] = 100
    node.claim(complete=False)
    node.run(5)
    node.mover.state.remove_claim("main")
    node.run(5)

    assert node.cached["a"] == 100
    assert node.sent == []


def test_a_standby_keeps_the_old_active_router_s_conntrack_cache_until_the_new_one_has_sent_everything(node):
    node.cached.update(a=100, b=3)
    node.run(20, b=-100)
    assert node.cached == {"a": 100, "b": 3}

    node.cached["b"] = 100
    node.run(3, b=100)

    assert node.cached == {"a": 0, "b": 100}


@pytest.mark.parametrize(("first", "last"), ["ab", "ba"])
def test_after_two_quick_failovers_the_conntrack_cache_of_the_latest_active_router_is_committed_last(node, first, last):
    node.cached[first] = 100
    node.run(3, **{first: 100})
    node.cached[last] = 5
    node.run(1, **{last: -100})
    node.claim(complete=False)
    node.run(1)

    assert node.commands("-c") == [(first, "-c"), (last, "-c")]


def test_in_a_split_brain_a_standby_keeps_the_conntrack_caches_of_both_active_routers(node):
    node.cached.update(a=100, b=100)
    node.run(20, a=100, b=100)

    assert node.cached == {"a": 100, "b": 100}


@pytest.mark.parametrize(("known", "told"), [(100, ["-n"]), (5000, ["-f external", "-n"]), (990, [])])
def test_a_standby_whose_connection_count_differs_requests_a_full_resync(node, known, told):
    node.cached["a"] = known
    node.run(20, a=1000)

    assert [command for _, command in node.told] == ["-n", *told]
    assert bool(node.status["problem"]) is bool(told)


def test_a_dead_conntrackd_does_not_block_the_commands_to_the_others(node):
    node.cached["b"], node.dead = 100, {"a"}
    node.claim(complete=True)
    node.run(5)

    assert node.commands("-c", "-B") == [("b", "-c"), ("b", "-B")]
    assert node.status["problem"] == "conntrackd for a does not answer"


def test_a_conntrackd_that_times_out_is_reported_as_unknown_and_not_as_stopped(node):
    node.slow.add("a")
    node.run(5)
    assert (node.status["running"], node.status["unknown"]) == (True, True)

    node.dead.add("b")
    node.run(5)
    assert (node.status["running"], node.status["unknown"]) == (False, False)


def test_a_running_sync_service_with_a_stale_report_is_reported_as_unknown(node):
    node.run(5)
    node.mover.clock.sleep(40)
    with node.mover.state.lock(sync.RUNNING):
        assert (node.status["running"], node.status["unknown"]) == (True, True)

    assert (node.status["running"], node.status["unknown"]) == (False, False)


def test_restarting_the_sync_service_on_the_active_router_does_not_commit_the_conntrack_cache_again(node):
    node.claim(complete=True)
    node.run(5)
    node.cached["a"] = 7
    node.restart()
    node.run(5)

    assert node.commands("-c") == []


def test_a_former_active_router_purges_its_conntrack_entries_once_and_only_if_another_router_is_active(node):
    node.claim(complete=True)
    node.run(5)
    node.mover.state.remove_claim("main")
    node.run(45, a=0)
    node.run(100)
    assert node.purges == []

    node.run(100, a=0)

    assert len(node.purges) == 1


@pytest.mark.parametrize(
    "message", [b"", b"[]", b"{}", b"\xff", b'{"connections": 1e999, "settled": true}', b"[" * 500]
)
def test_invalid_heartbeats_and_those_from_unknown_addresses_are_ignored(node, message):
    node.service.receive_heartbeat(message, PEERS["a"])
    node.service.receive_heartbeat(b'{"connections": 1, "settled": true}', "10.9.9.9")
    node.run(1)

    assert node.status["problem"] == "this node hears no holder"


def test_the_status_ignores_the_last_report_of_a_stopped_sync_service(node):
    node.cached["a"] = 100
    node.run(3, a=100)
    assert (node.status["holder"], node.status["known"], node.status["problem"]) == ("a", 100, "")

    node.mover.clock.sleep(60)

    assert (node.status["known"], node.status["problem"]) == (None, "the service cloudvip-sync does not run")


def test_a_restarted_conntrackd_requests_a_full_resync_even_for_a_few_connections(node):
    node.cached["a"] = 3
    node.run(10, a=3)
    node.cached["a"] = 0
    node.run(10, a=3)

    assert node.told == [("a", "-n")] * 2


def test_a_standby_whose_conntrack_sync_lags_counts_as_catching_up_only_for_some_seconds(node):
    node.run(10, a=1000)
    assert (bool(node.status["problem"]), node.status["catching_up"]) == (True, True)

    node.run(10, a=1000)
    assert not node.status["catching_up"]


def test_the_holder_resends_all_connections_well_before_they_expire_on_a_standby(node, monkeypatch):
    monkeypatch.setattr(sync, "sysctl", lambda _: "600")
    node.claim(complete=True)
    node.run(130)

    assert node.told.count(("a", "-B")) == 3


@pytest.fixture
def queries(node, monkeypatch, tmp_path):
    """The daemons that were asked for their counts. Each has a socket in `tmp_path`, named after its peer."""
    asked, counts = [], Conntrackd.counts
    monkeypatch.setattr("cloudvip.core.router.conntrackd._SOCKET", str(tmp_path / "{}"))
    for name in PEERS:
        (tmp_path / name).touch()
    node.restart()
    monkeypatch.setattr(Conntrackd, "counts", lambda daemon: (asked.append(daemon), counts(daemon))[1])
    node.cached["a"] = 500
    node.run(10, a=500)
    asked.clear()
    return asked


def test_a_standby_rarely_asks_conntrackd_while_the_counts_agree(node, queries):
    node.run(60, a=510)

    assert (len(queries), node.status["problem"]) == (3 * len(PEERS), "")


@pytest.mark.usefixtures("queries")
@pytest.mark.parametrize("change", ["more connections", "stopped", "restarted"])
def test_a_calm_standby_notices_a_change_in_the_next_round(node, tmp_path, change):
    if change == "stopped":
        (tmp_path / "b").unlink()
        node.dead.add("b")
    elif change == "restarted":
        os.utime(tmp_path / "a", (1, 1))
        node.cached["a"] = 0

    node.run(2, a=900 if change == "more connections" else 500)

    assert ("does not answer" if change == "stopped" else "the same connections") in node.status["problem"]


@pytest.mark.usefixtures("queries")
def test_a_calm_standby_commits_the_connections_that_it_has_got_since_it_last_asked(node):
    node.cached["b"] = 5
    node.claim(complete=False)
    node.run(0.5)

    assert set(node.commands("-c")) == {("a", "-c"), ("b", "-c")}
