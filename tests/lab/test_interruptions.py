# SPDX-License-Identifier: GPL-3.0-or-later
"""Kill a run after each step that changes something. The clients must not notice, and a power cut must be survived.

Each run goes one step further than the one before it, so the last one shows that a run finishes what others have left.
"""

import contextlib
from concurrent.futures import ThreadPoolExecutor

import pytest

from lab.probe import Probe, plan_targets
from lab.topology import ocid
from tests.lab.conftest import ENGINES, wait_until
from tests.lab.interruptions import KILLED, killing
from tests.lab.inventories import extra
from tests.lab.leaks import watched
from tests.lab.routers import Routers, with_the_vendor
from tests.lab.scene import FORGET_FAILURES
from tests.lab.web import install_service, pid

pytestmark = pytest.mark.thorough

STAYING = ("172.20.136.140", "10.0.0.4", "10.0.0.36")
NEW = {"name": "new", "address": "172.20.136.141/28"}
POD = {"name": "pod3", "address": "10.0.0.68/28", "subnet_id": ocid("subnet", "pod3")}
THIRD = "        vr3: {ansible_host: 172.20.136.133}\n"
CUSTOMER = {"name": "customer4", "destination": "172.16.0.0/24"}
# corosync must run only on nodes that the others know, so they count a third one that is down after these steps.
WITHOUT_A_VOTE = {
    "joining": ("Make all members read their corosync.conf",),
    "leaving": ("Stop the cluster's daemons for good", "Write corosync.conf"),
}
FAILING_TRIAL = extra(vip_agent_oci_ca_bundle="/etc/ssl/certs/ISRG_Root_X1.pem")


class Cluster(Routers):
    command = ("site.yml",)
    # A VIP that has to survive too, though perhaps on another node than the others.
    apart = None

    @property
    def holder(self):
        holders = {self.lab.holders().get(address) for address in STAYING}
        return holders.pop() if len(holders) == 1 else None

    @property
    def vips(self):
        return self.settings["cloudvip_vips"]

    def is_member(self, node):
        engines = f"crm_mon -1 | grep 'Online:.*{node}' || journalctl -b -t cloudvip | grep 'vrrp .*outcome=backup'"
        return self.lab.sh(node, f"systemctl is-active --quiet ssh && {{ {engines}; }}", check=False)

    def has_an_engine(self):
        """Two engines must never decide at once, so a switch has a time in which none does."""
        keepalived = "systemctl is-active --quiet keepalived && systemctl is-active cloudvip-vrrp | grep -x active"
        pacemaker = "crm_mon -1 | grep 'cloudvip-.*Started' | grep -v 'maintenance\\|unmanaged'"
        return all(self.lab.sh(node, f"{keepalived}; {pacemaker}", check=False) for node in ("vr1", "vr2"))

    def misses_a_vote(self):
        """While corosync counts a third node that is down, neither of the others has a majority alone."""
        votes = " ".join(self.lab.sh("vr1", "corosync-quorumtool", check=False).split())
        return "Total votes: 2 Quorum: 2" in votes

    def fences(self):
        return self.lab.sh(self.holder, "crm_attribute --name stonith-enabled --query --quiet", check=False) == "true\n"

    def survives_a_power_cut(self):
        wait_until("a corosync that has just started to join", lambda: not self.misses_a_vote(), 10)
        reached = self.reached()
        for node in self.nodes:
            self.lab.sh(node, FORGET_FAILURES, check=False)
        old = self.cut_the_power()
        wait_until("the customers to be served as before", lambda: self.reached() == reached)
        if self.apart:
            wait_until(f"{self.apart} to fail over", lambda: self.lab.holders()[self.apart] != old)
        if self.fences():
            wait_until("the fencing to start it again", lambda: self.lab.control.power(old) == "RUNNING", 180)
        else:
            self.lab.control.nemesis("start", old)
        wait_until(f"{old} to be back", lambda: self.is_member(old), 120)

    @contextlib.contextmanager
    def unnoticed(self, may_lose=False):
        targets = [target for target in plan_targets(self.lab.control.status()) if target.address in STAYING]
        with Probe(targets) as probe, watched() as leaks:
            yield
        assert may_lose or {probe.measure(target).lost for target in targets} == {0}
        assert (leaks.between_customers, leaks.untranslated) == (0, 0)


# Each makes a change, and the opposite one if that is a change of another kind. It yields whether packets may be lost.
def vip(cluster):
    cluster.vips.append(dict(NEW))
    yield False
    cluster.vips[-1]["state"] = "absent"
    yield False
    cluster.vips.pop()


def customer(cluster):
    cluster.networks.append(CUSTOMER)
    yield False
    cluster.networks.pop()
    yield False


def service(cluster):
    for node in cluster.nodes:
        install_service(cluster.lab, node)
    for services in ([{"name": "site", "unit": "web"}], []):
        cluster.settings["cloudvip_services"] = services
        yield False


def snat(cluster):
    for is_on in (False, True):
        cluster.vips[2]["snat"] = is_on
        yield False


def pod(cluster):
    for state in ("present", "absent"):
        cluster.settings["cloudvip_pods"] = [{**POD, "state": state}]
        yield False
    del cluster.settings["cloudvip_pods"]


def joining(cluster):
    hosts = cluster.inventory / "hosts.yml"
    hosts.write_text(hosts.read_text() + THIRD)
    yield False


def leaving(cluster):
    hosts = cluster.inventory / "hosts.yml"
    pair = hosts.read_text().removesuffix(THIRD)
    hosts.write_text(pair + THIRD)
    cluster.run("site.yml")
    cluster.command = ("playbooks/remove_node.yml", *extra(cloudvip_removed_node="vr3"))
    yield False
    del cluster.command
    hosts.write_text(pair)


def fencing(cluster):
    if cluster.settings["cloudvip_engine"] != "pacemaker":
        pytest.skip("only Pacemaker fences")
    for kind in ("oci", "none"):
        cluster.settings["cloudvip_fencing"] = kind
        if kind == "none":
            assert "Nothing was switched" in cluster.play("site.yml", *FAILING_TRIAL).output
            assert cluster.fences()
        yield False


def engine(cluster):
    (cluster.settings["cloudvip_engine"],) = set(ENGINES) - {cluster.settings["cloudvip_engine"]}
    yield False


def splitting(cluster):
    cluster.vips.append({"name": "apart", "address": "172.20.136.142/28"})
    cluster.run("playbooks/vips.yml")
    cluster.vips[-1]["group"], cluster.apart = "edge", "172.20.136.142"
    yield False
    del cluster.apart
    cluster.vips[-1] |= {"state": "absent"}
    cluster.run("playbooks/vips.yml")
    cluster.vips.pop()


def renaming(cluster):
    for each in cluster.vips:
        each["group"] = "renamed"
    # The engine stops one group and starts another.
    yield True


@pytest.fixture(scope="module", params=ENGINES)
def cluster(lab, request, tmp_path_factory):
    built = Cluster(lab, tmp_path_factory.mktemp("routers"), 2, request.param)
    lab.down()
    lab.run("up", "--topology", "customers")
    built.save()
    with ThreadPoolExecutor() as pool:
        built.first_runs = list(pool.map(lab.play, [str(built.inventory)] * 2))
    assert any(run.returncode == 0 for run in built.first_runs), built.first_runs[0].story + built.first_runs[1].story
    yield built
    lab.down()


def test_of_two_first_runs_at_once_one_is_refused_before_it_changes_anything(cluster):
    (refused,) = [run for run in cluster.first_runs if run.returncode != 0]

    assert "Another run works on this cluster" in refused.output
    assert set(refused.changed.values()) == {0}


def test_a_run_with_nothing_to_do_ends_after_the_survey(cluster):
    cluster.wait_until_known(0)

    idle = cluster.run("site.yml", "-v")

    assert "cloudvip.ha.vip_agent :" not in idle.output, idle.output.partition("which roles have work")[2][:9000]


def test_isolation_goes_only_when_the_trial_has_passed(cluster):
    plain = [{key: each[key] for key in ("name", "address", "routes")} for each in cluster.vips]
    without = extra(cloudvip_vips=plain, cloudvip_sync_connections=False)

    with cluster.unnoticed():
        failed = cluster.play("site.yml", *without, *FAILING_TRIAL)

    assert "Nothing was switched" in failed.output
    assert cluster.reached() == with_the_vendor("customer1", "customer2", "customer3")


@pytest.mark.parametrize(
    "change", [vip, customer, service, snat, pod, fencing, joining, leaving, splitting, renaming, engine]
)
def test_a_run_may_be_killed_after_each_step(cluster, change, tmp_path, tell):
    steps = tmp_path / "steps"
    for may_lose in change(cluster):
        steps.write_text("")
        while True:
            with cluster.unnoticed(may_lose), killing(steps):
                play = cluster.play(*cluster.command)
            if play.returncode != KILLED:
                break
            step = steps.read_text().splitlines()[-1]
            tell(f"{change.__name__}: killed after {step}")
            if step.endswith(WITHOUT_A_VOTE.get(change.__name__, ())) and cluster.misses_a_vote():
                tell("a vote is missing")
            elif change is engine and not cluster.has_an_engine():
                tell("no engine decides")
                assert cluster.play("playbooks/status.yml").returncode != 0
            else:
                cluster.survives_a_power_cut()

        assert play.returncode == 0, play.story
        assert "All is well" in play.output
        assert steps.read_text()
        if cluster.settings.get("cloudvip_services"):
            assert [node for node in cluster.nodes if pid(cluster.lab, node)] == [cluster.holder]
