# SPDX-License-Identifier: GPL-3.0-or-later
"""A node in a plain network gets another address, by the manual's procedure or unannounced."""

import contextlib
import time

import pytest

from lab import bmc
from lab.probe import Probe, plan_targets
from tests.lab import sites
from tests.lab.conftest import other, wait_until
from tests.lab.interruptions import KILLED, interrupting
from tests.lab.standing import lend
from tests.lab.testbed import Cluster
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("node's new address")]
# The unit tests of a node's own address guard the logic of these.
variant = pytest.mark.rotate(pool="variants")

VIP = "10.20.1.50"
IPMI = {"ip": "{{ bmc_address }}", "username": bmc.USER, "password": bmc.PASSWORD, "lanplus": True}
# Longer than the engines need to take over, and than the 10 s for which a standby waits before it fences.
WATCHED = 15
IS_UP = "systemctl is-active --quiet ssh && ip route show default"
READDRESS = """
set -e
sed -i s,={old}/,={new}/, /etc/systemd/network/eth0.network
ip address delete {old}/24 dev eth0
ip address add {new}/24 dev eth0
ip route replace default via 10.20.1.1
networkctl reload
"""


@contextlib.contextmanager
def without_loss(lab):
    """Insist that the VIPs lose no packet. The lab takes a node's new address for a VIP too, so start this before."""
    with Probe(plan_targets(lab.control.status())) as probe:
        yield
    assert {probe.measure(target).lost for target in probe.targets} == {0}


def lasts(condition):
    """Whether a condition stays true for WATCHED seconds."""
    end = time.monotonic() + WATCHED
    while (is_true := condition()) and time.monotonic() < end:
        time.sleep(0.1)
    return is_true


def has_vip(cluster, node):
    return VIP in cluster.lab.sh(node, "ip address show eth0", check=False)


def powered_off(lab, since):
    return [e["node"] for e in lab.control.events(since) if e["kind"] == "power" and e["state"] == "STOPPED"]


class Pair(Cluster):
    """n2 holds the VIPs. The standby n1 has the higher VRRP priority, and the name that wins if both answer."""

    def __init__(self, lab, directory, engine):
        super().__init__(lab, directory / "own", "inventory/lab-l2", engine)
        self.settings = sites.Pair(lab, directory, "l2", engine).restore().settings
        self.spoil()
        self.move_to("n2")

    def readdress(self, node):
        """Swap between 10.20.1.1N and 10.20.1.2N, on the node and in the inventory. Returns the old and the new one."""
        hosts = self.inventory / "hosts.yml"
        old, new = sorted((f"10.20.1.{tens}{node[-1]}" for tens in (1, 2)), key=lambda a: a not in hosts.read_text())
        self.lab.sh(node, READDRESS.format(old=old, new=new))
        hosts.write_text(hosts.read_text().replace(old, new))
        return old, new

    def serving(self):
        """The only node that has the VIP, if a client gets its answer."""
        answering = sites.ask("office", VIP)
        return answering if [answering] == [node for node in self.nodes if has_vip(self, node)] else None

    def move_to(self, node):
        self.wait_until_well()
        if self.holder != node:
            self.lab.sh(other(node), "cloudvip move main")
        wait_until(f"{node} to serve", lambda: self.serving() == node)
        self.wait_until_well()


@pytest.fixture
def pair(lab, engine, tmp_path, request):
    yield from lend(Pair(lab, tmp_path, engine), request)


@variant
@pytest.mark.rotate("engine")
def test_a_standby_with_another_address_takes_nothing_says_why_and_the_playbook_adopts_the_address(pair):
    with without_loss(pair.lab):
        old, new = pair.readdress("n1")
        assert lasts(lambda: not has_vip(pair, "n1"))
        reasons, doctor = pair.status("n1")["reasons"], pair.lab.sh("n1", "! cloudvip doctor")
        run = pair.run("site.yml")

    assert pair.holder == "n2"
    assert [(reason["kind"], f"from {old} to {new}" in reason["text"]) for reason in reasons] == [("address", True)]
    assert "Change the address of a node" in " ".join(doctor.split())
    assert "networkctl" not in doctor
    assert f"address of node n1 changed from {old} to {new}" in " ".join(run.output.split())
    assert pair.run("site.yml").changed == {"n1": 0, "n2": 0}
    pair.move_to("n1")


@variant
@pytest.mark.rotate("engine")
def test_the_procedure_of_the_manual_gives_the_holder_a_new_address_without_a_lost_packet(pair):
    with without_loss(pair.lab):
        pair.lab.sh("n2", "cloudvip maintenance on --reason 'new address'")
        if pair.engine == "pacemaker":
            pair.lab.sh("n2", f"systemctl stop {pair.units}")
        pair.readdress("n2")
        pair.run("site.yml")
        pair.lab.sh("n2", "cloudvip maintenance off")
        pair.wait_until_well()

    pair.move_to("n2")


@variant
@pytest.mark.rotate("engine")
def test_a_holder_with_another_address_leaves_one_holder_and_such_a_standby_serves_when_the_holder_stops(pair):
    pair.move_to("n1")
    pair.readdress("n1")
    wait_until("one lasting holder", lambda: (node := pair.serving()) and lasts(lambda: pair.serving() == node), 60)
    pair.readdress("n1")
    pair.move_to("n2")

    pair.readdress("n1")
    wait_until("n1 to notice", lambda: not pair.status("n1")["would_take_over"])
    pair.lab.sh("n2", f"systemctl stop {pair.units}")
    wait_until("n1 to serve", lambda: pair.serving() == "n1", 60)
    refused = pair.play("site.yml")
    assert "as it holds the VIP group main" in " ".join(refused.output.split()), refused.story
    assert set(refused.changed.values()) == {0}


@variant
@pytest.mark.rotate("engine")
def test_a_run_that_adopts_a_new_address_may_be_killed_after_each_phase(pair):
    steps, killed_after = [], set()

    def should_kill(step, boundary):
        assert not has_vip(pair, "n1"), step
        steps.append(step)
        if boundary and any(steps) and boundary not in killed_after:
            killed_after.add(boundary)
            steps.clear()
        return not steps

    with without_loss(pair.lab), interrupting(should_kill):
        pair.readdress("n1")
        while (play := pair.play("site.yml")).returncode == KILLED:
            assert pair.serving() == "n2"

    assert (play.returncode, bool(killed_after)) == (0, True), play.story
    pair.move_to("n1")


@variant
@pytest.mark.parametrize("engine", ["pacemaker"])
def test_with_fencing_only_the_node_with_another_address_is_fenced_and_its_adoption_fences_nobody(pair):
    pair.settings.update(cloudvip_fencing="devices", cloudvip_fence_device={"agent": "fence_ipmilan", "options": IPMI})
    pair.run("site.yml")
    lab, since = pair.lab, time.monotonic_ns()

    with without_loss(lab):
        pair.readdress("n1")
        assert lasts(lambda: not has_vip(pair, "n1"))
        wait_until("n1 to be back", lambda: powered_off(lab, since) and lab.sh("n1", IS_UP, check=False), 90)
        pair.run("site.yml")

    assert powered_off(lab, since) == ["n1"]
    pair.move_to("n1")
