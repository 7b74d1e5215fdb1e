# SPDX-License-Identifier: GPL-3.0-or-later
"""When the health service starts the repair of the interfaces, and the renewal of the token."""

from itertools import pairwise
from unittest.mock import Mock

import pytest
from cloudvip.base import process
from cloudvip.base.netlink import INTERFACES, NetlinkWatcher
from cloudvip.base.process import ProcessError
from cloudvip.core.maintenance import MaintenancePeriod
from cloudvip.policy import upkeep

from tests.unit.agent.base.test_interfaces import CONFIGURED, POD2, FakeKernel, configure
from tests.unit.agent.fakes import TOKEN_LIFETIME

pytestmark = pytest.mark.usefixtures("root")
COMMANDS = {"interfaces": ("interfaces", "apply", "--periodic"), "token": ("token", "refresh", "--due")}


class Node:
    """A node whose systemd runs the two services at once. started: when it has, by service."""

    def __init__(self, bench, monkeypatch):
        self.bench, self.kernel, self.reads = bench, FakeKernel(CONFIGURED), 0
        self.started, self.stopped_timers = {name: [] for name in COMMANDS}, set()
        self.events, self.watcher = [], Mock(problem="")
        self._run = process.run
        monkeypatch.setattr(process, "run", self._process)
        monkeypatch.setattr(upkeep, "systemctl", self._systemctl)
        configure(bench, POD2)
        bench.amend(router=False)
        self.config, self.service = bench.mover.config(), None

    def _process(self, argv, *arguments, **options):
        self.reads += argv[0] == "ip"
        return self.kernel(argv, *arguments) if argv[0] == "ip" else self._run(argv, *arguments, **options)

    def _systemctl(self, arguments, _seconds):
        name = arguments[-1].removeprefix("cloudvip-").partition(".")[0]
        if arguments[0] == "start":
            self.started[name].append(self.bench.clock.monotonic())
            self.bench.cloudvip(*COMMANDS[name])
        elif name in self.stopped_timers:
            raise ProcessError("systemctl failed with status 3")

    def lose_rules(self):
        self.kernel.rules = set()
        self.events += [] if self.watcher.problem else [True]

    def run(self, seconds):
        self.service = self.service or upkeep.Upkeep(self.bench.mover, self.watcher)
        for _ in range(seconds // 2):
            self.service.step(self.config, bool(self.events and self.events.pop()))
            self.bench.clock.sleep(2)

    @property
    def is_repaired(self):
        return self.kernel.rules == CONFIGURED.rules


@pytest.fixture
def node(bench, monkeypatch):
    return Node(bench, monkeypatch)


def test_idle_interfaces_are_not_even_read_and_a_deleted_rule_is_back_in_the_next_round(node):
    node.run(2)
    node.reads = 0
    node.run(300)
    assert (node.reads, node.started["interfaces"]) == (0, [])

    node.lose_rules()
    node.run(2)
    assert node.is_repaired


def test_a_new_vip_in_the_configuration_gets_its_rule_although_no_event_arrives(node):
    node.run(2)
    configure(node.bench, POD2._replace(vips=(*POD2.vips, "10.0.2.10")))
    node.config = node.bench.mover.config()

    node.run(2)

    assert "10.0.2.10" in {rule.source for rule in node.kernel.rules}


def test_a_watcher_names_the_protocol_to_which_it_cannot_subscribe_and_keeps_the_others():
    watcher = NetlinkWatcher({**INTERFACES, 99: 1})

    assert ("protocol 99" in watcher.problem, len(watcher.channels)) == (True, 1)
    watcher.channels.popitem()[0].close()


def test_without_a_subscription_the_interfaces_are_checked_every_30_s_and_that_is_logged_once(node):
    node.watcher.problem = "cannot subscribe"
    for _ in range(3):
        node.run(4)
        node.lose_rules()
        node.run(30)
        assert node.is_repaired

    assert sum("cannot subscribe" in line for line in node.bench.log.lines) == 1


def test_a_repair_that_fails_backs_off_to_30_s_however_many_events_arrive(node):
    node.kernel.stuck = {"rule add from 10.0.2.9 lookup 7000 priority 7000 protocol kernel"}
    node.kernel.rules = {rule for rule in CONFIGURED.rules if rule.source != "10.0.2.9"}
    node.events = [True] * 60

    node.run(120)

    assert [b - a for a, b in pairwise(node.started["interfaces"])] == [2, 4, 8, 16, 30, 30]


@pytest.mark.parametrize("switch", ["timer", "maintenance"])
def test_a_stopped_timer_or_maintenance_holds_the_repair_back_until_it_ends(node, switch):
    if switch == "timer":
        node.stopped_timers.add("interfaces")
    else:
        node.bench.mover.maintenance.enter(MaintenancePeriod("", 0))
    node.lose_rules()
    node.run(120)
    assert node.started["interfaces"] == []

    node.stopped_timers.clear()
    node.bench.mover.maintenance.leave()
    node.run(32)
    assert node.is_repaired


@pytest.mark.parametrize("outage", [(), range(10, 15), range(29, 34)], ids=["none", "when due", "before it is due"])
def test_the_token_stays_valid_for_an_hour_even_if_renewals_fail_for_five_minutes(node, outage):
    left = []
    for minute in range(60):
        node.bench.cloud.down = minute in outage
        node.run(60)
        left.append(node.bench.mover.cloud(node.config).facts()["token_seconds_left"])

    assert min(left) >= TOKEN_LIFETIME / 2 - len(outage) * 60 - upkeep.POLL
    assert len(node.started["token"]) <= 6 + 2 * len(outage)
