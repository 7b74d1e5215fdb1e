# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes of a cluster of routers, and what must hold wherever their runs are interrupted."""

import contextlib
import json
import time
from concurrent.futures import ThreadPoolExecutor

from lab.probe import Probe, plan_targets
from lab.topology import ocid
from tests.lab.conftest import Asker, wait_until
from tests.lab.inventories import extra
from tests.lab.leaks import watched
from tests.lab.routers import EVERYTHING, Routers, three_routers
from tests.lab.scene import FORGET_FAILURES
from tests.lab.web import install_service, pid

STAYING = ("172.20.136.140", "10.0.0.4", "10.0.0.36")
FAILING_TRIAL = extra(vip_agent_oci_ca_bundle="/etc/ssl/certs/ISRG_Root_X1.pem")
REMOVAL = ("playbooks/remove_node.yml", *extra(cloudvip_removed_node="vr3"))
# Seconds for a daemon that a step has started or reloaded to become ready.
SETTLING = 20


class Cluster(Routers):
    """The routers, and what the current change says about its run."""

    # The playbook and its options.
    call = ("site.yml",)
    # VIPs that must survive too, though perhaps on another node than the others.
    apart = ()
    may_lose_packets = may_lack_an_engine = False
    # corosync must run only on nodes that the others know, so they count a third one that is down after these steps.
    steps_without_a_vote = ()

    @property
    def vips(self):
        return self.settings["cloudvip_vips"]

    def targets(self):
        served = (*STAYING, *self.apart)
        return [target for target in plan_targets(self.lab.control.status()) if target.address in served]

    def is_member(self, node):
        engines = f"crm_mon -1 | grep 'Online:.*{node}' || journalctl -b -t cloudvip | grep 'vrrp .*outcome=backup'"
        return self.lab.sh(node, f"systemctl is-active --quiet ssh && {{ {engines}; }}", check=False)

    def has_an_engine(self):
        keepalived = "systemctl is-active --quiet keepalived && systemctl is-active cloudvip-vrrp | grep -x active"
        pacemaker = "crm_mon -1 | grep 'cloudvip-.*Started' | grep -v 'maintenance\\|unmanaged'"
        return all(self.lab.sh(node, f"{keepalived}; {pacemaker}", check=False) for node in self.nodes)

    def is_between_engines(self):
        """Two engines must never decide at once, so a switch has a time in which none does."""
        return self.may_lack_an_engine and not self.has_an_engine()

    def misses_a_vote(self):
        """While corosync counts a third node that is down, neither of the others has a majority alone."""
        votes = " ".join(self.lab.sh("vr1", "corosync-quorumtool", check=False).split())
        return "Total votes: 2 Quorum: 2" in votes

    def fences(self):
        return self.lab.sh(self.holder, "crm_attribute --name stonith-enabled --query --quiet", check=False) == "true\n"

    def objections(self, node, seconds):
        """Return why a node would not take over. `doctor` runs first, because `status` caches the cloud's answers."""
        findings = json.loads(self.lab.sh(node, f"cloudvip doctor --json --wait {seconds}", check=False))
        found = [
            f"{each['subject']}: {each['text']}"
            for each in findings
            if each["level"] == "failure" or each["kind"] in ("missing", "no engine")
        ]
        if not found and not (status := self.status(node))["would_take_over"]:
            found.append(f"the node would not take over: {status['reasons']}")
        return [f"{node}: {each}" for each in found]

    def outages(self, step):
        """Yield what is wrong with the VIPs, the customers' routes and isolation, and the quorum."""
        yield from (f"{pair} is not as before" for pair in self.reached() ^ EVERYTHING)
        for target in self.targets():
            with contextlib.closing(Asker(target.source)) as asker:
                if asker.ask(target.address, 1) is None:
                    yield f"{target.address} does not answer"
        if self.misses_a_vote() and not step.endswith(self.steps_without_a_vote):
            yield "the loss of a node would cost the quorum"

    def problems(self, step):
        """Return what is wrong after a step. `doctor` waits only for temporary failures, so no timer hides another."""
        is_between_engines, deadline = self.is_between_engines(), time.monotonic() + SETTLING
        with ThreadPoolExecutor() as pool:
            verdicts = pool.map(lambda node: self.objections(node, 0 if is_between_engines else SETTLING), self.nodes)
            while (found := list(self.outages(step))) and time.monotonic() < deadline:
                pass
        objections = [objection for verdict in verdicts for objection in verdict]
        if is_between_engines:
            objections = [] if objections else ["no engine decides, but the nodes say that they would take over"]
        return found + objections

    def survives_a_power_cut(self):
        wait_until("a corosync that has just started to join", lambda: not self.misses_a_vote(), 10)
        for node in self.nodes:
            self.lab.sh(node, FORGET_FAILURES, check=False)
        old = self.cut_the_power()
        wait_until("the customers to be served as before", lambda: self.reached() == EVERYTHING)
        wait_until("the other groups to fail over", lambda: all(self.lab.holders()[vip] != old for vip in self.apart))
        if self.fences():
            wait_until("the fencing to start it again", lambda: self.lab.control.power(old) == "RUNNING", 180)
        else:
            self.lab.control.nemesis("start", old)
        wait_until(f"{old} to be back", lambda: self.is_member(old), 120)

    @contextlib.contextmanager
    def unnoticed(self):
        """Assert that no VIP loses a packet meanwhile, and that no packet escapes isolation or SNAT."""
        targets = self.targets()
        with Probe(targets) as probe, watched() as leaks:
            yield
        assert self.may_lose_packets or {probe.measure(target).lost for target in targets} == {0}
        assert (leaks.between_customers, leaks.untranslated) == (0, 0)

    def finish(self):
        """Run the current change to its end, unnoticed."""
        with self.unnoticed():
            play = self.run(*self.call)
            assert "All is well" in play.output, play.story


def restored(lab, directory, engine, *, spoil=True):
    """Return the three routers. `spoil`: the test changes them, so the next one has to restore them again."""
    cluster = three_routers(lab, directory, engine, kind=Cluster)
    cluster.restore()
    if spoil:
        cluster.spoil()
    cluster.wait_until_known(0)
    return cluster


# Each of these prepares one run of `cluster.call`. Some first finish the change that they undo or build on.
def additions(cluster):
    """Add a VIP, a customer, a POD and a service, and switch SNAT off."""
    pod = {"name": "pod3", "address": "10.0.0.68/28", "subnet_id": ocid("subnet", "pod3")}
    for node in cluster.nodes:
        install_service(cluster.lab, node)
    cluster.vips.append({"name": "new", "address": "172.20.136.141/28"})
    cluster.networks.append({"name": "customer4", "destination": "172.16.0.0/24"})
    cluster.vips[2]["snat"] = False
    cluster.settings |= {"cloudvip_pods": [pod], "cloudvip_services": [{"name": "site", "unit": "web"}]}


def removals(cluster):
    """Undo `additions`."""
    additions(cluster)
    cluster.finish()
    assert [node for node in cluster.nodes if pid(cluster.lab, node)] == [cluster.holder]
    cluster.vips[-1]["state"] = cluster.settings["cloudvip_pods"][0]["state"] = "absent"
    cluster.networks.pop()
    cluster.vips[2]["snat"] = True
    cluster.settings["cloudvip_services"] = []


def leaving(cluster):
    """Remove the third node."""
    if cluster.holder == "vr3":
        cluster.lab.sh("vr3", "cloudvip move")
    cluster.nodes.remove("vr3")
    cluster.call = REMOVAL
    cluster.steps_without_a_vote = ("Stop the cluster's daemons for good", "Write corosync.conf")


def joining(cluster):
    """Let the removed third node join again."""
    leaving(cluster)
    cluster.finish()
    # Any node may become Pacemaker's coordinator, and would then list the removed node again.
    assert not any("vr3" in cluster.lab.sh(node, "crm_node --list", check=False) for node in cluster.nodes)
    del cluster.call
    cluster.steps_without_a_vote = ("Make all members read their corosync.conf",)


def fencing(cluster):
    """Switch Pacemaker's fencing off, or switch it on after Pacemaker has replaced keepalived."""
    if cluster.engine == "pacemaker":
        cluster.settings["cloudvip_fencing"] = "none"
        assert "Nothing was switched" in cluster.play("site.yml", *FAILING_TRIAL).output
        assert cluster.fences()
    else:
        other_engine(cluster)
        cluster.finish()
        cluster.settings["cloudvip_fencing"], cluster.may_lack_an_engine = "oci", False


def other_engine(cluster):
    """Replace keepalived with Pacemaker, or the reverse."""
    if cluster.engine == "pacemaker":
        cluster.settings["cloudvip_fencing"] = "none"
        cluster.finish()
    cluster.settings["cloudvip_engine"] = "keepalived" if cluster.engine == "pacemaker" else "pacemaker"
    cluster.may_lack_an_engine = True


def renaming(cluster):
    """Rename the group."""
    for vip in cluster.vips:
        vip["group"] = "renamed"
    # The engine stops one group and starts another.
    cluster.may_lose_packets = True


def splitting(cluster):
    """Give a served VIP a group of its own."""
    apart = {"name": "apart", "address": "172.20.136.142/28"}
    cluster.vips.append(apart)
    cluster.run("playbooks/vips.yml")
    apart["group"], cluster.apart = "edge", ("172.20.136.142",)


CHANGES = (additions, removals, leaving, joining, fencing, other_engine, renaming, splitting)
