# SPDX-License-Identifier: GPL-3.0-or-later
"""The conditions that must hold wherever a run on the routers is paused or killed."""

import contextlib
import json
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from lab.probe import Probe, plan_targets
from tests.lab.routers.story import ALLOWED_PATHS, reachable
from tests.lab.support.cluster import FORGET_FAILURES, Cluster
from tests.lab.support.interruptions import interrupting
from tests.lab.support.lab import wait_until
from tests.lab.support.leaks import counting_leaks
from tests.lab.support.traffic import ask

STAYING = ("172.20.136.140", "10.0.0.4", "10.0.0.36")
# Seconds for a daemon that a step has started or reloaded to become ready.
SETTLING = 20


@dataclass
class Change:
    """A playbook run on the routers, and the exceptions to the invariants that it needs."""

    cluster: Cluster
    call: tuple = ("site.yml",)
    # Further VIPs that must stay served, but may have another holder than those of STAYING.
    apart: tuple = ()
    may_lack_an_engine: bool = False
    # After these steps, corosync counts a third node that is down. That is unavoidable, because corosync may start on a
    # node only when the others know that node.
    steps_without_a_vote: tuple = ()

    def targets(self):
        served = (*STAYING, *self.apart)
        return [target for target in plan_targets(self.cluster.control.status()) if target.address in served]

    def is_member(self, node):
        engines = f"crm_mon -1 | grep 'Online:.*{node}' || journalctl -b -t cloudvip | grep 'vrrp .*outcome=backup'"
        return self.cluster.sh(node, f"systemctl is-active --quiet ssh && {{ {engines}; }}", check=False)

    def has_an_engine(self):
        keepalived = "systemctl is-active --quiet keepalived && systemctl is-active cloudvip-vrrp | grep -x active"
        pacemaker = "crm_mon -1 | grep 'cloudvip-.*Started' | grep -v 'maintenance\\|unmanaged'"
        return all(self.cluster.sh(node, f"{keepalived}; {pacemaker}", check=False) for node in self.cluster.nodes)

    def is_between_engines(self):
        """Return whether an engine switch is in the gap without an engine, which keeps two from deciding at once."""
        return self.may_lack_an_engine and not self.has_an_engine()

    def misses_a_vote(self):
        """Return whether corosync counts a third node that is down, so that the quorum needs both other nodes."""
        votes = " ".join(self.cluster.sh("vr1", "corosync-quorumtool", check=False).split())
        return "Total votes: 2 Quorum: 2" in votes

    def fences(self):
        return (
            self.cluster.sh(self.cluster.holder, "crm_attribute --name stonith-enabled --query --quiet", check=False)
            == "true\n"
        )

    def objections(self, node, seconds):
        """Return why a node would not take over. `doctor` runs first, because `status` caches the cloud's answers."""
        findings = json.loads(self.cluster.sh(node, f"cloudvip doctor --json --wait {seconds}", check=False))
        found = [
            f"{each['subject']}: {each['text']}"
            for each in findings
            if each["level"] == "failure" or each["kind"] in ("missing", "no engine")
        ]
        if not found and not (status := self.cluster.status(node))["would_take_over"]:
            found.append(f"the node would not take over: {status['reasons']}")
        return [f"{node}: {each}" for each in found]

    def outages(self, step):
        """Yield what is wrong with the VIPs, the customers' routes and isolation, and the quorum."""
        yield from (f"{pair} is not as before" for pair in reachable() ^ ALLOWED_PATHS)
        for target in self.targets():
            if ask(target.source, target.address, 1) is None:
                yield f"{target.address} does not answer"
        if self.misses_a_vote() and not step.endswith(self.steps_without_a_vote):
            yield "the loss of a node would cost the quorum"

    def problems(self, step):
        """Return what is wrong after a step. `doctor` waits only for temporary failures, so no timer hides another."""
        is_between_engines, deadline = self.is_between_engines(), time.monotonic() + SETTLING
        with ThreadPoolExecutor() as pool:
            verdicts = pool.map(
                lambda node: self.objections(node, 0 if is_between_engines else SETTLING), self.cluster.nodes
            )
            while (found := list(self.outages(step))) and time.monotonic() < deadline:
                pass
        objections = [objection for verdict in verdicts for objection in verdict]
        if is_between_engines:
            objections = [] if objections else ["no engine decides, but the nodes say that they would take over"]
        return found + objections

    def survives_a_power_cut(self):
        wait_until("a corosync that has just started to join", lambda: not self.misses_a_vote(), 10)
        for node in self.cluster.nodes:
            self.cluster.sh(node, FORGET_FAILURES, check=False)
        old = self.cluster.cut_the_power()
        wait_until("the customers to be served as before", lambda: reachable() == ALLOWED_PATHS)
        wait_until(
            "the other groups to fail over", lambda: all(self.cluster.lab.holders()[vip] != old for vip in self.apart)
        )
        if self.fences():
            wait_until("the fencing to start it again", lambda: self.cluster.control.power(old) == "RUNNING", 180)
        else:
            self.cluster.control.nemesis("start", old)
        wait_until(f"{old} to be back", lambda: self.is_member(old), 120)

    @contextlib.contextmanager
    def harmless(self):
        """Assert that no VIP loses a packet meanwhile, and that no packet escapes isolation or SNAT."""
        targets = self.targets()
        with Probe(targets) as probe, counting_leaks() as leaks:
            yield
        assert {probe.measure(target).lost for target in targets} == {0}
        assert (leaks.between_customers, leaks.untranslated) == (0, 0)

    def finish(self):
        """Run the current change to its end."""
        with self.harmless():
            play = self.cluster.run(*self.call)
            assert "All is well" in play.output, play.failure

    def finish_with_pauses(self):
        """Run the change, and assert the invariants after each step that changes something."""
        found = []

        def examine(step, **_):
            if step:
                found.append((step, self.problems(step)))

        with interrupting(examine):
            self.finish()
        assert found
        assert [f"after {step}: {problem}" for step, problems in found for problem in problems] == []
