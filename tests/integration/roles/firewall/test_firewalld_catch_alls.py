# SPDX-License-Identifier: GPL-3.0-or-later
"""With the real firewalld: a zone that ends with a rich rule which logs and drops the rest."""

from __future__ import annotations

import pytest

from tests.integration.roles.firewall.daemons import real_host
from tests.integration.roles.firewall.hosts import PEER, WITHOUT_SYS_ADMIN
from tests.integration.roles.firewall.probes import passing
from tests.integration.roles.firewall.test_ban_examples import BANNED, HEARTBEAT, SERVER, add_policy, clients

pytestmark = [pytest.mark.root]
SLOW = pytest.mark.slow
CATCH_ALL = '<rule priority="{}"><log prefix="rest: "><limit value="1/h"/></log><drop/></rule>'
LAST = CATCH_ALL.format(32767)
BAN = f'<rule priority="{{}}" family="ipv4"><source address="{BANNED}"/><drop/></rule>'


@pytest.fixture
def node(tmp_path):
    with real_host(tmp_path, "firewalld").make() as host:
        yield host


def load(host, *rules):
    (host.etc / "firewalld/zones/public.xml").write_text(f"<zone>{''.join(rules)}</zone>")
    host.run("firewall-cmd", "--reload")


@pytest.mark.parametrize("priority", [5, pytest.param(0, marks=SLOW)])
def test_the_ports_are_opened_behind_the_bans_and_before_the_catch_all(node, priority):
    load(node, BAN.format(priority), LAST)

    assert "msg" not in node.open(SERVER)
    assert (clients(node), passing(node, [HEARTBEAT])) == ({PEER}, {HEARTBEAT})

    node.boot()
    assert clients(node) == {PEER}


@SLOW
def test_the_rules_in_the_zone_stay_without_a_copy_and_go_with_their_port(node):
    load(node, BAN.format(5), LAST)
    node.open(SERVER)

    for _moment in ("after the run", "after a reboot"):
        assert node.open(SERVER)["changed"] is False
        with node.running_first(WITHOUT_SYS_ADMIN):
            assert node.open({**SERVER, "previous": SERVER})["changed"] is False
        node.boot()

    node.close()
    assert (clients(node), "443" in (node.etc / "firewalld/zones/public.xml").read_text()) == (set(), False)


@SLOW
@pytest.mark.parametrize(
    ("rules", "remedy"),
    [
        ([BAN.format(30000), LAST], "a priority below 25847"),
        ([LAST, BAN.format(32767)], "a priority below 25847"),
        ([BAN.format(5), CATCH_ALL.format(100)], "give it the priority 32767"),
        (['<rule priority="30000"><port port="443" protocol="tcp"/><drop/></rule>', LAST], "change that rule"),
    ],
)
def test_a_rule_whose_priority_leaves_no_place_is_refused_with_a_remedy(node, rules, remedy):
    load(node, *rules)
    assert (remedy in node.open(SERVER)["msg"], clients(node)) == (True, set())

    load(node, BAN.format(25846), LAST)

    assert ("msg" in node.open(SERVER), clients(node)) == (False, {PEER})


@SLOW
def test_a_ban_in_a_policy_behind_the_catch_all_is_refused_until_it_comes_first(node):
    load(node, LAST)
    add_policy(node, "HOST", 50)
    assert ("its policy a negative one" in node.open(SERVER)["msg"], clients(node)) == (True, set())

    add_policy(node, "HOST", -50)

    assert ("msg" in node.open(SERVER), clients(node)) == (False, {PEER})
