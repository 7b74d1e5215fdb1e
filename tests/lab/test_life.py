# SPDX-License-Identifier: GPL-3.0-or-later
"""The bad days of a cluster: nodes die, are replaced, come back and leave; it is updated, and one day it goes."""

from __future__ import annotations

import json
import shutil
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from lab.probe import Probe, Target, plan_targets
from tests.lab.conftest import ENGINES, ROOT, Lab, Play, wait_until

pytestmark = pytest.mark.long
# Room for one more machine than the cluster has.
TOPOLOGY = str(Path(__file__).with_name("pairs.yml"))
MACHINES = {"n1": "10.10.1.11", "n2": "10.10.1.12", "n3": "10.10.1.13", "n4": "10.10.1.14"}
# The longest outage when a node hands over what it serves. It is a fraction of a second unless the machine is busy.
HANDOVER_MS = 5_000
STAYING, LEAVING, COMING, MISSED = "10.10.1.50", "10.10.1.51", "10.10.1.52", "10.10.1.53"
# What a node says when its engine has found out that it is alone.
ALONE = {
    "pacemaker": "crm_mon --one-shot | grep 'partition WITHOUT quorum'",
    "keepalived": "journalctl -b -t cloudvip | grep 'operation=claim .*outcome=failed'",
}


@dataclass
class Life:
    """A cluster and its inventory, which changes. `hosts`: the machine of each node."""

    lab: Lab
    engine: str
    inventory: Path
    hosts: dict[str, str] = field(default_factory=lambda: {"n1": "n1", "n2": "n2", "n3": "n3"})
    vips: tuple[str, ...] = (STAYING, LEAVING)

    def play(self, *arguments: str, playbook: str = "site.yml", absent: str = "") -> Play:
        """Run a playbook with the inventory as it is now. absent: a VIP that is to go."""
        hosts = {node: {"ansible_host": MACHINES[machine]} for node, machine in self.hosts.items()}
        (self.inventory / "hosts.yml").write_text(json.dumps({"cloudvip": {"children": {"pair": {"hosts": hosts}}}}))
        vips = [{"name": f"vip{a.rpartition('.')[2]}", "address": a, "prefix": 24} for a in self.vips]
        if absent:
            vips.append({"name": "leaving", "address": absent, "prefix": 24, "state": "absent"})
        given = (*ENGINES[self.engine], "-e", json.dumps({"cloudvip_vips": vips}), *arguments)
        return self.lab.play(str(self.inventory), *given, playbook=playbook)

    def run(self, *arguments: str, playbook: str = "site.yml", absent: str = "") -> None:
        """The same, and insist that it succeeds."""
        play = self.play(*arguments, playbook=playbook, absent=absent)
        assert play.returncode == 0, play.output[-8000:]

    def holder(self) -> str:
        """The node that serves all VIPs."""
        (machine,) = set(self.lab.holders().values())
        return next(node for node, its in self.hosts.items() if its == machine)

    def target(self) -> Target:
        """What a probe asks for the VIP that stays all the time."""
        return next(t for t in plan_targets(self.lab.control.status()) if t.address == STAYING)


def is_empty(lab: Lab, machine: str) -> None:
    """Insist that a machine has nothing of a cluster."""
    assert lab.sh(machine, "ip -4 -brief address | grep -e 10.10.1.5", check=False) == ""
    # The certificate is the lab's own.
    named = "-name '*cloudvip*' -not -name cloudvip-lab.pem"
    assert lab.sh(machine, f"find /etc /usr/lib /usr/sbin /var/lib /run -xdev {named}") == ""
    assert "active" not in lab.sh(machine, "systemctl is-active corosync keepalived", check=False).split()


@pytest.fixture(params=ENGINES, scope="module")
def life(lab: Lab, request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Life]:
    """A cluster of three that serves two VIPs. Each test leaves one that is well."""
    inventory = tmp_path_factory.mktemp("inventory")
    shutil.copytree(ROOT / "inventory/lab-pair/group_vars", inventory / "group_vars")
    lab.up(TOPOLOGY)
    lab.reset()
    life = Life(lab, request.param, inventory)
    life.run()
    yield life
    lab.down()


def test_a_dead_node_is_replaced_and_stays_quiet_when_it_comes_back(life: Life) -> None:
    lab, dead = life.lab, life.holder()
    old = life.hosts[dead]
    lab.control.nemesis("kill", old)
    wait_until("a takeover", lambda: lab.holders()[STAYING] not in (old, None), 60)
    life.vips = (STAYING, COMING)

    refused = life.play(absent=LEAVING)
    assert refused.returncode != 0
    assert f"-e cloudvip_absent_nodes={dead}" in refused.output
    assert set(refused.changed.values()) == {0}

    target = life.target()
    with Probe([target]) as probe:
        life.run("-e", f"cloudvip_absent_nodes={dead}", absent=LEAVING)
        assert set(lab.holders()) == {STAYING, COMING}

        life.hosts[dead] = next(machine for machine in MACHINES if machine not in life.hosts.values())
        life.run()

        lab.control.nemesis("start", old)
        wait_until("the old machine to be alone", lambda: lab.sh(old, ALONE[life.engine], check=False), 120)
        assert STAYING not in lab.sh(old, "ip -4 -brief address")
        for machine in life.hosts.values():
            lab.sh(machine, "cloudvip doctor")
    assert probe.measure(target).lost == 0


def test_a_node_that_has_missed_a_change_and_taken_over_catches_up(life: Life) -> None:
    if life.engine != "pacemaker":
        pytest.skip("only Pacemaker is told of a change once, for all nodes")
    lab, before, target = life.lab, life.vips, life.target()
    late = next(node for node in life.hosts if node != life.holder())
    holder, machine = life.hosts[life.holder()], life.hosts[late]
    lab.control.nemesis("kill", machine)
    life.vips = (*before, MISSED)
    life.run("-e", f"cloudvip_absent_nodes={late}", playbook="playbooks/vips.yml")
    lab.control.nemesis("start", machine)
    # Ask the holder: until it has joined, the other node has only its old copy of the cluster's state.
    wait_until("the node to join", lambda: lab.sh(holder, f"crm_mon -1 | grep 'Online:.* {late} '", check=False), 120)
    lab.sh(holder, f"crm_resource --resource cloudvip-main --move --node {late}")
    wait_until("it to take over", lambda: lab.holders()[STAYING] == machine, 60)
    lab.sh(machine, "crm_resource --resource cloudvip-main --clear")
    assert MISSED not in lab.sh(machine, "ip -4 -brief address")

    with Probe([target]) as probe:
        life.run()

    assert MISSED in lab.sh(machine, "ip -4 -brief address")
    assert set(lab.holders().values()) == {machine}
    assert probe.measure(target).lost == 0
    life.vips = before
    life.run(playbook="playbooks/vips.yml", absent=MISSED)


def test_a_node_is_removed_for_good(life: Life) -> None:
    lab, leaving, target = life.lab, life.holder(), life.target()
    everyone = dict(life.hosts)

    # The typical mistake.
    del life.hosts[leaving]
    refused = life.play()
    assert refused.returncode != 0
    assert f"-e cloudvip_removed_node={leaving}" in refused.output
    assert set(refused.changed.values()) == {0}

    life.hosts = everyone
    with Probe([target]) as probe:
        life.run("-e", f"cloudvip_removed_node={leaving}", playbook="playbooks/remove_node.yml")
    machine = life.hosts.pop(leaving)

    outages = probe.measure(target).outages
    assert len(outages) <= 1
    assert max((outage.ms for outage in outages), default=0) < HANDOVER_MS
    is_empty(lab, machine)
    again = life.play()
    assert (again.returncode, set(again.changed.values())) == (0, {0}), again.output[-8000:]
    for machine in life.hosts.values():
        lab.sh(machine, "cloudvip doctor")


def test_the_nodes_are_updated_one_after_the_other(life: Life) -> None:
    holder = life.holder()
    for machine in life.hosts.values():
        life.lab.sh(machine, "touch /run/reboot-required")
    targets = plan_targets(life.lab.control.status())

    with Probe(targets) as probe:
        life.run(playbook="playbooks/update.yml")

    # One short move, and none back.
    assert life.holder() != holder
    assert all(len(probe.measure(t).outages) <= 1 for t in targets)
    for machine in life.hosts.values():
        assert life.lab.sh(machine, "ls /run/reboot-required", check=False) == ""
        life.lab.sh(machine, "cloudvip doctor")


def test_a_removed_cluster_leaves_nothing_and_can_be_built_again(life: Life) -> None:
    lab = life.lab
    mistaken = life.play("-e", "cloudvip_teardown=other", playbook="playbooks/teardown.yml")
    assert "expected the name of the cluster to remove, pair" in mistaken.output
    assert set(mistaken.changed.values()) <= {0}

    life.run("-e", "cloudvip_teardown=pair", playbook="playbooks/teardown.yml")

    assert lab.holders() == {}
    for machine in life.hosts.values():
        is_empty(lab, machine)
    life.run()
    assert set(lab.holders()) == set(life.vips)
