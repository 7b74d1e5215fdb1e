# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole life of a cluster, with each engine, on hosts where other things live.

Nodes die, come back and leave; the cluster is updated, and one day it is removed. The tests run in this order.
Pacemaker has two nodes and a service. keepalived has three nodes and no service, so that its planned moves have no gap,
and an ordinary user without sudo runs its playbooks.
"""

from __future__ import annotations

import contextlib
import json
import re
import shutil
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from lab.probe import Probe, Target, plan_targets
from tests.lab import bystanders
from tests.lab.canary import traces
from tests.lab.conftest import ENGINES, ROOT, Lab, Play, wait_until
from tests.lab.inventories import copy_of_checkout, extra
from tests.lab.moves import slow_cloud, without_a_gap
from tests.lab.scene import Scene
from tests.lab.turns import turn
from tests.lab.unprivileged import User, ordinary_user
from tests.lab.web import SECRET, WANTED, install_service, listening, pid

TOPOLOGY = str(Path(__file__).with_name("pairs.yml"))
MACHINES = {"n1": "10.10.1.11", "n2": "10.10.1.12", "n3": "10.10.1.13", "n4": "10.10.1.14"}
# The longest outage when a node hands over what it serves. It is a fraction of a second unless the machine is busy.
HANDOVER_MS = 5_000
STAYING, LEAVING, COMING = "10.10.1.50", "10.10.1.51", "10.10.1.52"
# What a node says when its engine has found out that it is alone.
ALONE = {
    "pacemaker": "crm_mon --one-shot | grep 'partition WITHOUT quorum'",
    "keepalived": "journalctl -b -t cloudvip | grep -E 'stays in FAULT|operation=claim .*outcome=failed'",
}


def with_engine(engine: str) -> pytest.MarkDecorator:
    """Make a test a part of the life with one engine only."""
    return pytest.mark.life(engine=engine)


def thorough_with(engine: str, *, only: bool = False):
    """Make a test thorough with this engine: a seed runs one such test.

    Every seed runs it with the other engine, unless it is `only` for this one.
    """
    life = pytest.mark.life(thorough=engine, engine=engine if only else None)
    return lambda test: pytest.mark.rotate(pool="steps")(life(test))


@dataclass
class Life:
    """A cluster and its inventory, which changes.

    hosts: the machine of each node. untouched: what each machine was like before the first run.
    user: who runs the playbooks, if not root.
    """

    lab: Lab
    engine: str
    inventory: Path
    hosts: dict[str, str]
    services: list[dict]
    vips: tuple[str, ...] = (STAYING, LEAVING)
    untouched: dict = field(default_factory=dict)
    user: User | None = None

    def hand_to(self, user: User) -> None:
        """Let an ordinary user run the playbooks, with an inventory that asks for sudo on every host."""
        copy_of_checkout(user.collection)
        self.user, self.inventory = user, Path(shutil.copytree(self.inventory, user.directory / "inventory"))
        with (self.inventory / "group_vars/all.yml").open("a") as variables:
            variables.write("ansible_become: true\n")
        subprocess.run(["chmod", "--recursive", "a+rX", user.collection, self.inventory], check=True)

    def play(self, *arguments: str, playbook: str = "site.yml", absent: str = "") -> Play:
        """Run a playbook with the inventory as it is now. absent: a VIP that is to go."""
        hosts = {node: {"ansible_host": MACHINES[machine]} for node, machine in self.hosts.items()}
        (self.inventory / "hosts.yml").write_text(json.dumps({"cloudvip": {"children": {"pair": {"hosts": hosts}}}}))
        vips = [{"name": f"vip{a.rpartition('.')[2]}", "address": a, "prefix": 24} for a in self.vips]
        if absent:
            vips.append({"name": "leaving", "address": absent, "prefix": 24, "state": "absent"})
        variables = WANTED | {"cloudvip_engine": self.engine, "cloudvip_vips": vips, "cloudvip_services": self.services}
        (self.inventory / "group_vars/pair.yml").write_text(json.dumps({"cloudvip_profile": "balanced", **variables}))
        options = ("--diff", "-vv", *arguments)
        if self.user:
            path = str(self.user.collection / playbook)
            done = self.user.run("ansible-playbook", path, "-i", str(self.inventory), *options)
            play = Play(done.returncode, done.stdout + done.stderr)
        else:
            play = self.lab.play(str(self.inventory), *options, playbook=playbook)
        assert [line for line in play.output.splitlines() if SECRET in line] == []
        return play

    def run(self, *arguments: str, playbook: str = "site.yml", absent: str = "") -> Play:
        """The same, and insist that it succeeds."""
        play = self.play(*arguments, playbook=playbook, absent=absent)
        assert play.returncode == 0, play.story
        return play

    def holder(self) -> str:
        """The node that serves all VIPs."""
        (machine,) = set(self.lab.holders().values())
        return next(node for node, its in self.hosts.items() if its == machine)

    def target(self) -> Target:
        """What a probe asks for the VIP that stays all the time."""
        return next(t for t in plan_targets(self.lab.control.status()) if t.address == STAYING)

    @contextlib.contextmanager
    def undisturbed(self) -> Iterator[None]:
        """Insist that the VIP that stays neither moves nor loses a packet meanwhile."""
        target, holder = self.target(), self.lab.holders()[STAYING]
        with Probe([target]) as probe:
            yield
        measured = probe.measure(target)
        assert measured.sent > 100
        assert (measured.lost, self.lab.holders()[STAYING]) == (0, holder)

    def move_in(self, machine: str) -> None:
        """Make a bare machine one on which other things live, and note what it is like."""
        install_service(self.lab, machine)
        bystanders.furnish(self.lab, machine)
        self.untouched[machine] = bystanders.snapshot(self.lab, machine)

    def is_as_before(self, machine: str, removal: Play) -> None:
        """Insist that a machine differs from what it was only in packages, and in what the removal has listed."""
        found = bystanders.unexplained(self.untouched[machine], bystanders.snapshot(self.lab, machine), removal.output)
        assert not found, "\n".join([*found, removal.output[-3000:]])
        assert traces(self.lab, machine, SECRET) == []


@contextlib.contextmanager
def built(lab: Lab, engine: str, inventory: Path, nodes: int, spare: int = 0) -> Iterator[Life]:
    """Build a cluster on the first machines. The first run is a subject too, so no saved cluster will do."""
    shutil.copytree(ROOT / "inventory/lab-pair/group_vars", inventory / "group_vars")
    lab.down()
    lab.run("up", "--topology", TOPOLOGY, "--nodes", str(nodes + spare))
    services = WANTED["cloudvip_services"] if engine == "pacemaker" else []
    life = Life(lab, engine, inventory, {name: name for name in list(MACHINES)[:nodes]}, services)
    with ThreadPoolExecutor() as pool:
        list(pool.map(life.move_in, life.hosts.values()))
    with contextlib.ExitStack() as stack:
        if engine == "keepalived":
            life.hand_to(stack.enter_context(ordinary_user()))
        life.run()
        assert not services or [node for node in life.hosts if pid(lab, node)] == [life.holder()]
        yield life


@pytest.fixture(params=ENGINES, scope="module")
def life(lab: Lab, request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Life]:
    """A cluster that serves two VIPs. Each test before the teardown leaves it well."""
    nodes = 2 if request.param == "pacemaker" else 3
    with built(lab, request.param, tmp_path_factory.mktemp("inventory"), nodes) as life:
        yield life


@with_engine("keepalived")
def test_a_planned_move_in_a_slow_cloud_loses_no_packet(life: Life) -> None:
    # The last one is not the one that keepalived would choose.
    target = [node for node in life.hosts if node != life.holder()][-1]

    with slow_cloud(life.lab), without_a_gap(life.lab) as clients:
        life.run(*extra(move_to=target), playbook="playbooks/move.yml")
        clients.wait_for(target)


@with_engine("keepalived")
def test_the_fence_agent_alone_is_refused_for_a_node_of_the_cluster(life: Life) -> None:
    refused = life.play("--limit", "n1", playbook="playbooks/fence_agent.yml")

    assert "expected a node of a cluster that another program has built" in refused.output
    assert refused.changed == {"n1": 0}


@thorough_with("keepalived")
def test_a_power_cut_is_survived_and_told(life: Life) -> None:
    lab, dead = life.lab, life.holder()
    with listening() as hook:
        lab.control.nemesis("kill", dead)
        wait_until("a takeover", lambda: not {dead, None} & set(lab.holders().values()), 60)
        holder = life.holder()
        wait_until("the service to follow", lambda: pid(lab, holder))
        wait_until("the hook to hear of it", lambda: f"moved {holder}" in hook.words())

    with life.undisturbed():
        status = life.play(playbook="playbooks/status.yml")
        assert (status.returncode != 0, "All is well" in status.output) == (True, False)

        lab.control.nemesis("start", dead)
        wait_until(f"{dead} to join", lambda: lab.sh(dead, "cloudvip doctor >/dev/null && echo yes", check=False), 120)
    # Its unit is enabled, but systemd leaves it to the cluster.
    assert not life.services or pid(lab, dead) == 0


@pytest.mark.life
@pytest.mark.thorough
@pytest.mark.rotate(pool="steps")
def test_the_cluster_is_changed_without_a_dead_node(life: Life) -> None:
    """Under every seed, the history of test_campaign.py adds a VIP without a dead node."""
    lab, dead = life.lab, life.holder()
    lab.control.nemesis("kill", dead)
    wait_until("a takeover", lambda: not {dead, None} & set(lab.holders().values()), 60)
    wait_until("the service to follow", lambda: pid(lab, life.holder()))

    with life.undisturbed():
        life.vips = (STAYING, COMING)
        life.run("-e", f"cloudvip_absent_nodes={dead}", absent=LEAVING, playbook="playbooks/vips.yml")
        assert set(lab.holders()) == {STAYING, COMING}

        lab.control.nemesis("start", dead)
        wait_until(f"{dead} to boot", lambda: lab.sh(dead, "systemctl is-active ssh", check=False) == "active\n", 60)
        life.run()


@with_engine("pacemaker")
def test_the_playbooks_that_look_say_what_has_happened_and_that_all_is_well(life: Life) -> None:
    assert f"main moved to {life.holder()}" in life.run(playbook="playbooks/history.yml").output
    for name in ("status", "doctor"):
        assert "All is well" in life.run(playbook=f"playbooks/{name}.yml").output


@with_engine("keepalived")
def test_a_bug_report_has_the_nodes_and_a_failed_call_but_no_secret_and_no_address(life: Life) -> None:
    # Only the controller makes this call.
    life.lab.control.add_fault({"effect": "status", "status": 404, "method": "GET", "path": "/dynamicGroups"})
    try:
        life.run("-v", playbook="playbooks/report.yml")
    finally:
        life.lab.control.clear_faults()

    report = (life.user.home / "cloudvip-report.txt").read_text()
    assert re.search(r"^controller: \w+: 404 \w+ \(request-id [0-9A-F]{32}", report, re.MULTILINE), report[:5000]
    assert "operation=claim group=main outcome=success" in report
    assert re.findall(r"===== Node (\w+): doctor", report) == list(life.hosts)
    assert re.findall(rf"{SECRET}|10\.10\.1\.\d+|ocid1\.\S+\.\w{{20}}", report) == []


@with_engine("keepalived")
def test_a_drill_by_a_user_without_ping_sockets_moves_the_vips_and_reports_it(life: Life) -> None:
    holder = life.holder()

    drill = life.run(playbook="playbooks/drill.yml")

    assert life.holder() != holder
    assert "measured with /usr/bin/ping" in " ".join(drill.output.split())
    page = (life.user.home / "drill.html").read_text()
    assert (STAYING in page, SECRET in page) == (True, False)


@thorough_with("pacemaker")
def test_an_update_reboots_the_holder_and_keeps_the_lock(life: Life) -> None:
    """test_moves.py reboots all nodes."""
    holder = life.holder()
    life.lab.sh(holder, "touch /run/reboot-required")
    # A node must have the cluster's lock again when its engine starts after the reboot.
    drop_ins = f"/etc/systemd/system/{life.engine}.service.d"
    copy = r"[Service]\nExecStartPre=-/bin/cp /run/cloudvip-run.lock /run/lock-at-start\n"
    life.lab.sh(holder, f"mkdir -p {drop_ins} && printf '{copy}' > {drop_ins}/lock.conf && systemctl daemon-reload")
    targets = plan_targets(life.lab.control.status())

    with Probe(targets) as probe:
        life.run(playbook="playbooks/update.yml")

    life.lab.sh(holder, f"rm {drop_ins}/lock.conf && rmdir --ignore-fail-on-non-empty {drop_ins}")
    assert life.lab.sh(holder, "systemctl daemon-reload; rm -v /run/lock-at-start", check=False)
    # One short move, and none back.
    assert life.holder() != holder
    assert all(len(probe.measure(t).outages) <= 1 for t in targets)
    assert life.lab.sh(holder, "ls /run/reboot-required", check=False) == ""
    life.lab.sh(holder, "cloudvip doctor")


@with_engine("keepalived")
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
        removal = life.run("-e", f"cloudvip_removed_node={leaving}", playbook="playbooks/remove_node.yml")
    machine = life.hosts.pop(leaving)

    outages = probe.measure(target).outages
    assert len(outages) <= 1
    assert max((outage.ms for outage in outages), default=0) < HANDOVER_MS
    life.is_as_before(machine, removal)
    for machine in life.hosts.values():
        lab.sh(machine, "cloudvip doctor")


@pytest.mark.life
def test_a_removed_cluster_leaves_the_hosts_as_they_were(life: Life) -> None:
    mistaken = life.play("-e", "cloudvip_teardown=other", playbook="playbooks/teardown.yml")
    assert "expected the name of the cluster to remove, pair" in mistaken.output
    assert set(mistaken.changed.values()) <= {0}

    removal = life.run("-e", "cloudvip_teardown=pair", playbook="playbooks/teardown.yml")

    assert life.lab.holders() == {}
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda machine: life.is_as_before(machine, removal), life.hosts.values()))


@thorough_with("pacemaker", only=True)
def test_it_can_be_built_again(life: Life) -> None:
    life.run()

    assert set(life.lab.holders()) == set(life.vips)


@with_engine("keepalived")
def test_the_fence_agent_can_be_installed_alone(life: Life) -> None:
    node, machine = next(iter(life.hosts.items()))

    life.run("--limit", node, playbook="playbooks/fence_agent.yml")

    assert "fence_cloudvip" in life.lab.sh(machine, "fence_cloudvip -o metadata")


@pytest.mark.thorough
@pytest.mark.rotate("engine")
@pytest.mark.parametrize("engine", ENGINES)
def test_a_run_with_every_gate_open_changes_nothing(lab: Lab, engine: str) -> None:
    lab.cluster("pair", "inventory/lab-pair", engine)

    with Scene(lab) as scene:
        again = lab.converge("inventory/lab-pair", "-vv", *ENGINES[engine], *extra(__cloudvip_assume_drift=True))
        assert (scene.lost(), scene.moves()) == ({}, [])

    assert set(again.changed.values()) == {0}, again.output[-8000:]
    for role in ("node", "firewall", "vip_agent", engine):
        assert f"[cloudvip.ha.{role} : Converge | Record that this version of the role has run]" in again.output


@pytest.mark.thorough
@turn("replaced node")
@pytest.mark.rotate("engine")
@pytest.mark.parametrize("engine", ENGINES)
def test_a_dead_node_is_replaced_and_stays_quiet_when_it_comes_back(lab: Lab, engine: str, tmp_path: Path) -> None:
    with built(lab, engine, tmp_path, 3, spare=1) as life:
        dead = life.holder()
        lab.control.nemesis("kill", dead)
        wait_until("a takeover", lambda: not {dead, None} & set(lab.holders().values()), 60)

        refused = life.play()
        assert refused.returncode != 0
        assert f"-e cloudvip_absent_nodes={dead}" in refused.output
        assert set(refused.changed.values()) == {0}

        with life.undisturbed():
            life.vips = (STAYING, COMING)
            life.run("-e", f"cloudvip_absent_nodes={dead}", absent=LEAVING)
            assert set(lab.holders()) == {STAYING, COMING}

            life.hosts[dead] = "n4"
            life.move_in("n4")
            life.run()

            lab.control.nemesis("start", dead)
            wait_until("the old machine to be alone", lambda: lab.sh(dead, ALONE[engine], check=False), 120)
            assert STAYING not in lab.addresses(dead)
            for machine in life.hosts.values():
                lab.sh(machine, "cloudvip doctor")
