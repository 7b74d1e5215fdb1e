# SPDX-License-Identifier: GPL-3.0-or-later
"""A node gets another address, by the manual's procedure or unannounced. Each test leaves the cluster well."""

import contextlib
import json
import shutil
import time

import pytest

from lab.probe import Probe, plan_targets
from tests.lab.conftest import ENGINES, Asker, other, wait_until
from tests.lab.interruptions import KILLED, killing
from tests.lab.inventories import extra
from tests.lab.test_fence_devices import OPTIONS, ended

pytestmark = pytest.mark.thorough
NODES, VIP = ("n1", "n2"), "10.20.1.50"
IPMI = {"cloudvip_fencing": "devices", "cloudvip_fence_device": {"agent": "fence_ipmilan", "options": OPTIONS}}
SETTINGS = {**{engine: {"cloudvip_engine": engine} for engine in ENGINES}, "ipmi": IPMI}
# Longer than the engines need to take over, and than the 10 s for which a standby waits before it fences.
WATCHED = 20
READDRESS = """
set -e
sed -i s,={old}/,={new}/, /etc/systemd/network/eth0.network
ip address delete {old}/24 dev eth0
ip address add {new}/24 dev eth0
ip route replace default via 10.20.1.1
networkctl reload
"""


def vips(lab):
    """The probe's targets. The lab takes a node's new address for a VIP too."""
    return [target for target in plan_targets(lab.control.status()) if not target.address.startswith("10.20.1.2")]


@contextlib.contextmanager
def undisturbed(lab):
    """Insist that the VIPs lose no packet, and stay where they are."""
    targets = vips(lab)
    before = {target.address: lab.holders().get(target.address) for target in targets}
    with Probe(targets) as probe:
        yield
    assert {probe.measure(target).lost for target in targets} == {0}
    assert {address: lab.holders().get(address) for address in before} == before


def never(what, happens):
    end = time.monotonic() + WATCHED
    while time.monotonic() < end:
        assert not happens(), what
        time.sleep(0.1)


def status(lab, node):
    return json.loads(lab.sh(node, "cloudvip status --json", check=False) or "{}")


class Pair:
    """Two nodes in a plain network."""

    def __init__(self, lab, directory, settings, checkout):
        self.lab, self.checkout = lab, checkout
        self.settings = {**settings, "cloudvip_profile": "balanced"}
        self.inventory = shutil.copytree(checkout / "inventory/lab-l2", directory / "inventory")

    def address(self, node):
        return self.lab.sh(node, r"sed -n 's,^Address=\(.*\)/24,\1,p' /etc/systemd/network/eth0.network").strip()

    def readdress(self, node):
        """Swap between 10.20.1.1N and 10.20.1.2N, and return the old and the new address."""
        old = self.address(node)
        (new,) = {f"10.20.1.{tens}{node[-1]}" for tens in (1, 2)} - {old}
        self.lab.sh(node, READDRESS.format(old=old, new=new))
        return old, new

    @contextlib.contextmanager
    def readdressed(self, node):
        addresses = self.readdress(node)
        try:
            yield addresses
        finally:
            self.wait_until_up(node)
            self.readdress(node)

    def play(self, *arguments, playbook="site.yml"):
        hosts = {node: {"ansible_host": self.address(node), "bmc_address": f"198.18.1.{node[-1]}"} for node in NODES}
        (self.inventory / "hosts.yml").write_text(json.dumps({"cloudvip": {"children": {"lan": {"hosts": hosts}}}}))
        options = (*extra(**self.settings), *arguments)
        return self.lab.play(str(self.inventory), *options, playbook=playbook, checkout=self.checkout)

    def run(self, *arguments):
        play = self.play(*arguments)
        assert play.returncode == 0, play.story
        return play

    def has_vip(self, node):
        return VIP in self.lab.sh(node, "ip address show eth0", check=False)

    def serving(self):
        """The only node that has the VIP, if a client gets its answer."""
        with contextlib.closing(Asker("office")) as client:
            answering = client.ask(VIP)
        return answering if [answering] == list(filter(self.has_vip, NODES)) else None

    def wait_until_up(self, node):
        wait_until(f"{node} to be up", lambda: self.lab.sh(node, "ip route show default", check=False), 90)

    def wait_until_well(self):
        def is_ready(node):
            said = status(self.lab, node)
            return said.get("would_take_over") and not said["unheard"]

        wait_until("a holder and a standby", lambda: all(map(is_ready, NODES)) and self.serving(), 120)

    def move_to(self, node):
        if self.serving() != node:
            self.lab.sh(other(node), "cloudvip move main")
            wait_until(f"{node} to serve", lambda: self.serving() == node)
            self.wait_until_well()


@pytest.fixture(scope="module", params=SETTINGS)
def built(lab, request, tmp_path_factory):
    lab.standing = ""
    lab.run("up", "--cloud", "none")
    if not request.config.getoption("--keep"):
        lab.reset()
    pair = Pair(lab, tmp_path_factory.mktemp("pair"), SETTINGS[request.param], request.config.getoption("--checkout"))
    pair.run()
    return pair


@pytest.fixture
def pair(built):
    """The standby n1 has the higher VRRP priority, and the name that wins if both nodes answer for a VIP."""
    built.wait_until_well()
    for node in NODES:
        # Several tests end in fencing, and the cluster powers a node on only three times a day.
        built.lab.sh(node, "cloudvip reset-damping", check=False)
    built.move_to("n2")
    return built


def test_a_standby_with_another_address_takes_nothing_says_why_and_returns_with_the_old_address(pair):
    lab, since = pair.lab, time.monotonic_ns()
    with undisturbed(lab):
        with pair.readdressed("n1") as (old, new):
            never("the standby has the VIP", lambda: pair.has_vip("n1"))
            pair.wait_until_up("n1")
            reasons, doctor = status(lab, "n1")["reasons"], lab.sh("n1", "! cloudvip doctor")
        pair.wait_until_well()

    assert "n2" not in ended(lab, since)
    assert [(reason["kind"], f"from {old} to {new}" in reason["text"]) for reason in reasons] == [("address", True)]
    assert "Change the address of a node" in " ".join(doctor.split())
    assert "networkctl" not in doctor


def test_a_standby_that_lacks_its_address_for_some_seconds_takes_nothing(pair):
    with undisturbed(pair.lab):
        pair.lab.sh("n1", f"ip address delete {pair.address('n1')}/24 dev eth0")
        try:
            never("the standby has the VIP", lambda: pair.has_vip("n1"))
        finally:
            pair.lab.sh("n1", "networkctl reconfigure eth0", check=False)
        pair.wait_until_well()


def test_a_holder_that_renews_its_address_keeps_the_vips(pair):
    own = f"{pair.address('n2')}/24 dev eth0"

    pair.lab.sh("n2", f"ip address delete {own}; sleep 0.3; ip address add {own}")

    never("the standby has the VIP", lambda: pair.has_vip("n1"))
    assert pair.serving() == "n2"


def test_a_holder_with_another_address_leaves_one_holder(pair):
    pair.move_to("n1")
    since = time.monotonic_ns()
    with pair.readdressed("n1"):
        # The engines need this time to notice. A second holder may exist during it.
        time.sleep(WATCHED)
        holder = wait_until("one holder", pair.serving)
        never("the other node has the VIP", lambda: pair.has_vip(other(holder)))
    pair.wait_until_well()
    assert "n2" not in ended(pair.lab, since)


def test_a_standby_with_another_address_serves_when_the_holder_stops(pair):
    units = "keepalived" if pair.settings.get("cloudvip_engine") == "keepalived" else "pacemaker corosync"
    if "cloudvip_fencing" in pair.settings:
        pytest.skip("the holder restarts the standby, which then has no quorum")
    with pair.readdressed("n1"):
        wait_until("the reason", lambda: status(pair.lab, "n1")["would_take_over"] is False)
        pair.lab.sh("n2", f"systemctl stop {units}")
        try:
            wait_until("the standby to serve", lambda: pair.serving() == "n1", 60)
            refused = pair.play()
        finally:
            pair.lab.sh("n2", f"systemctl start {units}")
    pair.wait_until_well()
    assert "as it holds the VIP group main" in " ".join(refused.output.split())
    assert set(refused.changed.values()) == {0}


def test_the_playbook_adopts_an_unannounced_address_and_the_node_takes_over_again(pair):
    since = time.monotonic_ns()
    with undisturbed(pair.lab):
        old, new = pair.readdress("n1")
        never("the standby has the VIP", lambda: pair.has_vip("n1"))
        pair.wait_until_up("n1")
        fenced = ended(pair.lab, since)
        run = pair.run()

    assert f"address of node n1 changed from {old} to {new}" in " ".join(run.output.split())
    assert ended(pair.lab, since) == fenced
    assert pair.run().changed == {"n1": 0, "n2": 0}
    pair.move_to("n1")


def test_the_procedure_of_the_manual_gives_the_holder_a_new_address_without_a_lost_packet(pair):
    lab, since, targets = pair.lab, time.monotonic_ns(), vips(pair.lab)
    with Probe(targets) as probe:
        lab.sh("n2", "cloudvip maintenance on --reason 'new address'")
        if pair.settings.get("cloudvip_engine") != "keepalived":
            lab.sh("n2", "systemctl stop pacemaker corosync")
        pair.readdress("n2")
        pair.run()
        lab.sh("n2", "cloudvip maintenance off")
        pair.wait_until_well()

    assert ({probe.measure(target).lost for target in targets}, ended(lab, since)) == ({0}, [])
    pair.move_to("n2")


def test_a_run_that_adopts_a_new_address_may_be_killed_after_every_step(pair, tmp_path):
    with undisturbed(pair.lab):
        pair.readdress("n1")
        never("the standby has the VIP", lambda: pair.has_vip("n1"))
        pair.wait_until_up("n1")
        with killing(tmp_path / "steps"):
            while (play := pair.play()).returncode == KILLED:
                assert not pair.has_vip("n1")
        assert play.returncode == 0, play.story
    pair.move_to("n1")


def test_in_a_cloud_a_standby_of_three_with_another_address_takes_nothing(three):
    lab = three.lab
    if three.holder == "vr1":
        lab.sh("vr1", "cloudvip move main")
        three.wait_until_well()
    old = lab.sh("vr1", "ip -4 -oneline address show ens3 | grep -o '[0-9.]*/28'").strip()
    default, new = lab.sh("vr1", "ip route show default").strip(), "172.20.136.138/28"
    swap = "ip address delete {} dev ens3 && ip address add {} dev ens3 && ip route replace " + default
    since = time.monotonic_ns()

    with undisturbed(lab), three.damaged("vr1", swap.format(old, new), swap.format(new, old)):
        never("the standby has a VIP", lambda: "10.0.0.4/" in lab.sh("vr1", "ip address show ens5", check=False))

    three.wait_until_well()
    assert set(ended(lab, since)) <= {"vr1"}
