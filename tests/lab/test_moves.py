# SPDX-License-Identifier: GPL-3.0-or-later
"""Planned moves of a pair, with each engine, in a slow cloud and in other networks. Each test leaves it well."""

import subprocess

import pytest

from lab.nodes import inside
from tests.lab.conftest import ENGINES, wait_until
from tests.lab.inventories import extra
from tests.lab.moves import slow_cloud, without_a_gap

pytestmark = pytest.mark.thorough
NODES = ("n1", "n2")
SITES = {
    "oci": ("inventory/lab-pair", "--topology", "pair"),
    "none": ("inventory/lab-l2", "--cloud", "none"),
    "openstack": ("inventory/lab-openstack", "--cloud", "openstack"),
}
ALL = [(cloud, engine) for cloud in SITES for engine in ENGINES]
# What a move has told either engine.
LEFT_BEHIND = "cibadmin --query --scope constraints | grep -e move -e cli-; grep -e - /run/cloudvip/weight-main.json"


class Pair:
    def __init__(self, lab, cloud, engine):
        self.lab, self.cloud, self.engine = lab, cloud, engine

    def play(self, playbook, **variables):
        # With the profile `fast`, a busy machine makes failovers of its own.
        settings = extra(cloudvip_engine=self.engine, cloudvip_profile="balanced", **variables)
        return self.lab.play(SITES[self.cloud][0], *settings, playbook=playbook)

    def run(self, playbook, **variables):
        play = self.play(playbook, **variables)
        assert play.returncode == 0, play.story
        return play

    def roles(self):
        """The holder and the standby."""
        (holder,) = set(self.lab.holders().values())
        return sorted(NODES, key=lambda node: node != holder)

    def command(self, node, line):
        return subprocess.run(inside.argv(node, ["sh", "-c", line]), capture_output=True, text=True, check=False)

    def lingering(self, node):
        return set(self.lab.sh(node, "ip -oneline address show dev lo").replace("/", " ").split()) & {
            *self.lab.holders()
        }

    def wait_until_well(self):
        for node in NODES:
            wait_until(f"{node} to be well", lambda n=node: self.command(n, "cloudvip status").returncode == 0, 120)
        assert [self.lab.sh(node, LEFT_BEHIND, check=False) for node in NODES] == ["", ""]


@pytest.fixture(scope="module", params=ALL[:4], ids="-".join)
def built(lab, request):
    pair = Pair(lab, *request.param)
    lab.down()
    lab.run("up", *SITES[pair.cloud][1:])
    pair.run("site.yml")
    yield pair
    lab.down()


@pytest.fixture
def pair(built):
    built.wait_until_well()
    yield built
    built.wait_until_well()


only_in_the_cloud = pytest.mark.parametrize("built", ALL[:2], ids="-".join, indirect=True)


@pytest.mark.parametrize("built", ALL, ids="-".join, indirect=True)
def test_twenty_moves_in_a_row_lose_no_packet(pair, tell):
    holder, standby = pair.roles()

    with slow_cloud(pair.lab), without_a_gap(pair.lab) as clients:
        for _ in range(20):
            assert f"main has moved from {holder} to {standby}" in pair.lab.sh(holder, "cloudvip move")
            clients.wait_for(standby)
            holder, standby = standby, holder

    sent, lost = (sum(getattr(each, key) for each in clients.measured()) for key in ("sent", "lost"))
    tell(f"{pair.cloud}, {pair.engine}: the source check dropped the answers to {lost} of {sent} packets")
    assert "lingers for another" in pair.lab.sh(standby, "cloudvip status")
    assert "all is well" in pair.lab.sh(standby, "cloudvip doctor")
    assert "all is well" in pair.lab.sh(holder, "cloudvip doctor")
    assert "a planned move (it lingers there for 30 s)" in pair.lab.sh(standby, "cloudvip history")
    wait_until("the kernel to end the linger", lambda: not pair.lingering(standby), 35)


def test_the_playbook_moves_once_and_a_release_ends_the_linger(pair):
    holder, standby = pair.roles()

    with without_a_gap(pair.lab) as clients:
        pair.run("playbooks/move.yml", move_to=standby)
        assert pair.lingering(holder)
        pair.lab.sh(holder, "cloudvip release main")
        assert not pair.lingering(holder)
        again = pair.run("playbooks/move.yml", move_to=standby)
        clients.wait_for(standby)

    assert f"main is on {standby} already" in again.output
    assert set(again.changed.values()) == {0}


def test_a_move_whose_command_is_killed_arrives_and_leaves_nothing_behind(pair):
    holder, standby = pair.roles()
    killed = "cloudvip move & while test -e /run/cloudvip/claimed-main.json; do sleep 0.01; done; kill -KILL $!"

    with slow_cloud(pair.lab), without_a_gap(pair.lab) as clients:
        pair.command(holder, killed)
        clients.wait_for(standby)

    wait_until("the move to end", lambda: not pair.lab.sh(holder, LEFT_BEHIND, check=False))


def test_a_move_to_a_node_that_is_out_of_service_loses_nothing_and_says_why(pair):
    holder, standby = pair.roles()
    leave, back = ("crm_standby --update on", "crm_standby --delete")
    if pair.engine == "keepalived":
        leave, back = ("systemctl stop keepalived", "systemctl start keepalived")
    pair.lab.sh(standby, leave)

    with without_a_gap(pair.lab) as clients:
        refused, failed = pair.play("playbooks/move.yml"), pair.command(holder, "cloudvip move")
        clients.wait_for(holder)
    pair.lab.sh(standby, back)

    assert f"{standby} would not take over" in refused.output
    assert set(refused.changed.values()) == {0}
    assert failed.returncode == 4
    assert {"pacemaker": "is in standby", "keepalived": "keepalived.service does not run"}[pair.engine] in failed.stderr


@only_in_the_cloud
def test_a_move_whose_claim_is_refused_loses_nothing_and_says_why(pair):
    holder, standby = pair.roles()

    with slow_cloud(pair.lab), without_a_gap(pair.lab) as clients:
        pair.lab.control.add_fault({"effect": "status", "status": 404, "method": "PUT", "node": standby})
        refused, failed = (pair.command(holder, command) for command in ("cloudvip move", "cloudvip move --force"))
        clients.wait_for(holder)

    assert (refused.returncode, f"{standby} would not take over" in refused.stderr) == (4, True)
    assert failed.returncode == 1
    assert f"the move of main has failed, and {holder} serves it" in failed.stderr
    assert {"pacemaker": "404", "keepalived": f"{standby} has become master and given up"}[pair.engine] in failed.stderr


@only_in_the_cloud
def test_the_playbook_says_why_the_target_could_not_claim_the_group(pair):
    holder, standby = pair.roles()
    # `cloudvip doctor` takes this answer to its trial write for a takeover in between.
    conflict = {"effect": "status", "status": 412, "method": "PUT", "node": standby}

    with slow_cloud(pair.lab), without_a_gap(pair.lab) as clients:
        pair.lab.control.add_fault(conflict)
        failed = pair.play("playbooks/move.yml")
        clients.wait_for(holder)

    assert failed.returncode == 2
    said = " ".join(failed.output.rpartition("Say why the group has not moved")[2].split())
    assert f"the move of main has failed, and {holder} serves it" in said
    assert "412" in said


@only_in_the_cloud
def test_a_move_while_the_api_is_down_is_refused(pair):
    holder, _ = pair.roles()

    with slow_cloud(pair.lab), without_a_gap(pair.lab) as clients:
        pair.lab.control.add_fault({"effect": "status", "status": 503, "service": "api"})
        refused, failed = pair.play("playbooks/move.yml"), pair.command(holder, "cloudvip move")
        clients.wait_for(holder)

    assert (refused.returncode, failed.returncode) == (2, 4)
    for said in (refused.output, failed.stderr):
        assert "503" in said
        assert "Nothing was moved" in said


def test_a_reboot_of_the_holder_loses_no_packet(pair):
    holder, standby = pair.roles()

    with slow_cloud(pair.lab), without_a_gap(pair.lab) as clients:
        pair.lab.sh(holder, "touch /run/before; systemctl reboot", check=False)
        wait_until("its boot", lambda: pair.lab.sh(holder, "test -e /run/before || echo new", check=False), 90)
        clients.wait_for(standby)


def test_an_update_that_reboots_both_nodes_loses_no_packet_and_the_next_one_moves_nothing(pair):
    _, standby = pair.roles()
    for node in NODES:
        pair.lab.sh(node, "touch /run/reboot-required")

    with slow_cloud(pair.lab), without_a_gap(pair.lab) as clients:
        pair.run("playbooks/update.yml")
        clients.wait_for(standby)
    with without_a_gap(pair.lab) as clients:
        again = pair.run("playbooks/update.yml")

    assert {each.hosts for each in clients.measured()} == {(standby,)}
    assert set(again.changed.values()) == {0}


@pytest.mark.parametrize("built", ALL[:1], ids="-".join, indirect=True)
def test_a_constraint_of_a_person_refuses_a_move_and_stays_and_an_update_works_all_the_same(pair):
    holder, _ = pair.roles()
    pin = f'<rsc_location id="mine" rsc="cloudvip-main" node="{holder}" score="INFINITY"/>'
    pair.lab.sh(holder, f"cibadmin --create --scope constraints --xml-text '{pin}'; touch /run/reboot-required")

    with without_a_gap(pair.lab):
        refused = pair.command(holder, "cloudvip move")
        pair.run("playbooks/update.yml")

    assert f"the constraint mine keeps cloudvip-main on {holder}" in refused.stderr
    assert 'id="mine"' in pair.lab.sh(holder, "cibadmin --query --scope constraints")
    pair.lab.sh(holder, f"cibadmin --delete --scope constraints --xml-text '{pin}'")


def test_the_setting_switches_lingering_off(pair):
    holder, standby = pair.roles()

    pair.run("site.yml", cloudvip_linger=False)
    pair.lab.sh(holder, "cloudvip move")

    assert (pair.roles(), pair.lingering(holder)) == ([standby, holder], set())
    pair.run("site.yml")


def test_teardown_ends_a_linger(built):
    holder, _ = built.roles()
    vips = set(built.lab.holders())
    built.lab.sh(holder, "cloudvip move")
    # Teardown takes longer than a linger lasts.
    for vip in vips:
        built.lab.sh(holder, f"ip address change {vip}/32 dev lo scope host valid_lft 600 preferred_lft 0")

    built.run("playbooks/teardown.yml", cloudvip_teardown={"oci": "pair", "none": "lan"}[built.cloud])

    assert [node for node in NODES if any(f" {vip}/" in built.lab.sh(node, "ip address") for vip in vips)] == []
