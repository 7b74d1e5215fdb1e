# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster in the lab: its inventory, its playbooks, its nodes, and the faults that a test causes."""

import contextlib
import copy
import json
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from lab.campaign.observer import Observer
from lab.control import Control
from lab.drill import HEAL
from lab.probe import Probe, plan_targets
from tests.lab.support.inventories import extra, unpack
from tests.lab.support.lab import BIN, ENVIRONMENT, ROOT, Play, wait_until
from tests.lab.support.web import SECRET

JOURNAL = "journalctl --no-pager --lines 40 --identifier cloudvip --identifier Keepalived_vrrp"
# The failures of earlier tests would make a node the last choice.
FORGET_FAILURES = "cloudvip reset-damping"
# The changes of these playbooks outlast a test, unlike a move or a reboot.
_LASTING = ("site", "vips", "remove_node", "teardown")


def other(node):
    """Return the other node of a pair."""
    (found,) = {"n1", "n2"} - {node}
    return found


def _addresses(vips):
    return {vip["address"].partition("/")[0] for vip in vips}


class _Members(Control):
    """A view of the lab that omits the machines outside of the cluster, and their VIPs."""

    def __init__(self, nodes, addresses):
        super().__init__()
        self._nodes, self._addresses = nodes, addresses

    def status(self):
        whole = super().status()
        nodes = tuple(node for node in whole.nodes if node.name in self._nodes)
        own = (ip for ip in whole.floating if ip.address in self._addresses or whole.holder(ip) in (None, *self._nodes))
        return replace(whole, nodes=nodes, floating=tuple(own))


class Cluster:
    """A running cluster of a recipe.

    A test may change `settings`, `vips` and `hosts`: each playbook run writes them into a copy of the recipe's
    inventory.
    """

    def __init__(self, lab, recipe, directory):
        self.lab, self.control, self.sh = lab, lab.control, lab.sh
        self.recipe, self.checkout = recipe, ROOT
        if recipe.release:
            self.checkout = directory / "release"
            self.checkout.mkdir()
            unpack(recipe.release, self.checkout)
        self.inventory = shutil.copytree(self.checkout / "inventory" / recipe.inventory, directory / "inventory")
        if recipe.edit:
            recipe.edit(self.inventory)
        groups = yaml.safe_load((self.inventory / "hosts.yml").read_text())["cloudvip"]["children"]
        ((self.name, group),) = groups.items()
        self.hosts, self.nodes = group["hosts"], list(group["hosts"])
        self.settings = yaml.safe_load((self.inventory / f"group_vars/{self.name}.yml").read_text())
        self.settings |= copy.deepcopy(recipe.settings)
        self._addresses = _addresses(self.vips)
        # A test may replace this function, to run the playbooks as another user or with another program.
        self.launch = self._launch
        self.accepts_failures = False
        self.since, self.vip_ids, self.broken, self.undo = time.monotonic_ns(), {}, set(), []

    def begin(self):
        """Note the time, the VIPs and their IDs at the start of a test."""
        self._addresses = _addresses(self.vips)
        self.vip_ids, self.since = self.ids(), time.monotonic_ns()

    def spoil(self):
        """Have the next test restore the cluster. A failed test, and a run that changes the cluster, do this too."""
        self.lab.current = None

    @property
    def vips(self):
        return self.settings["cloudvip_vips"]

    @property
    def engine(self):
        return self.settings.get("cloudvip_engine", "pacemaker")

    @property
    def units(self):
        """The engine's systemd units, as arguments of systemctl."""
        return {"keepalived": "keepalived", "pacemaker": "pacemaker corosync"}[self.engine]

    # Playbooks

    def write_inventory(self):
        hosts = {"cloudvip": {"children": {self.name: {"hosts": self.hosts}}}}
        (self.inventory / "hosts.yml").write_text(yaml.safe_dump(hosts, sort_keys=False))
        (self.inventory / f"group_vars/{self.name}.yml").write_text(yaml.safe_dump(self.settings))

    def _spawn(self, playbook, *arguments, **options):
        argv = [BIN / "ansible-playbook", playbook, "-i", self.inventory, *arguments]
        environment = ENVIRONMENT | {"ANSIBLE_CONFIG": str(self.checkout / "ansible.cfg")} | options.pop("env", {})
        return subprocess.Popen(argv, cwd=self.checkout, env=environment, text=True, **options)

    def _launch(self, playbook, *arguments):
        with self._spawn(playbook, *arguments, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            try:
                output = "".join(process.communicate())
            finally:
                # The test's timeout would otherwise wait for a run that hangs.
                process.kill()
        return Play(process.returncode, output)

    def start(self, playbook, *arguments, **options):
        """Start a playbook in the background, and return its Popen."""
        self.write_inventory()
        self.lab.count_run()
        return self._spawn(playbook, *arguments, **options)

    def play(self, playbook, *arguments):
        """Run a playbook that may fail."""
        self.write_inventory()
        self.lab.count_run()
        play = self.launch(playbook, *arguments)
        if Path(playbook).stem in _LASTING and (play.returncode < 0 or any(play.changed.values())):
            self.spoil()
        assert [line for line in play.output.splitlines() if SECRET in line] == []
        return play

    def run(self, playbook, *arguments):
        """Run a playbook, and assert that it succeeds."""
        play = self.play(playbook, *arguments)
        if play.returncode != 0:
            pytest.fail(f"{playbook} has failed:\n{play.failure}")
        return play

    def converge(self):
        """Run the playbook that builds the recipe's cluster: site.yml, unless the recipe has its own function."""
        return self.recipe.converge(self) if self.recipe.converge else self.run("site.yml")

    def tear_down(self, *arguments):
        return self.run("playbooks/teardown.yml", *extra(cloudvip_teardown=self.name), *arguments)

    def verdict(self):
        return self.play("playbooks/status.yml").output.rpartition("PLAY RECAP")[2]

    # Nodes

    def command(self, node, line):
        """Run a command that may fail, and return its exit status and its output."""
        output, _, status = self.sh(node, f"{line} 2>&1; echo $?").rstrip().rpartition("\n")
        return int(status), output

    def succeeds(self, node, command):
        return self.sh(node, f"{command} >/dev/null && echo yes", check=False) == "yes\n"

    def everywhere(self, command, *, check=True):
        """Run a command on all nodes at once, and return their outputs."""
        with ThreadPoolExecutor() as pool:
            return list(pool.map(lambda node: self.sh(node, command, check=check), self.nodes))

    def status(self, node):
        return json.loads(self.sh(node, "cloudvip status --json", check=False) or "{}")

    def history(self, node):
        return json.loads(self.sh(node, "cloudvip history --json"))

    def carriers(self, *addresses):
        """Return the nodes that have any of these addresses on an interface."""
        return [node for node in self.nodes if self.lab.addresses(node).intersection(addresses)]

    # The network's view

    @property
    def holder(self):
        """The node to which the network delivers all VIPs that `begin` has noted, or None during a move."""
        holders = {node for address, node in self.lab.holders().items() if address in self._addresses}
        return holders.pop() if len(holders) == 1 else None

    @property
    def standbys(self):
        holder = self.holder
        assert holder, self.lab.holders()
        return [node for node in self.nodes if node != holder]

    @property
    def standby(self):
        return self.standbys[0]

    def ids(self):
        """Return the cloud's ID of each VIP, by address."""
        return {ip.address: ip.id for ip in self.control.status().floating}

    def events(self, kind, since=None):
        return [event for event in self.control.events(since or self.since) if event["kind"] == kind]

    def moves(self, since=None):
        """Return the target port of each move of an address during the test."""
        return [event["port"] for event in self.events("moved", since)]

    def powered_off(self):
        """Return the nodes whose power has gone off during the test, in order."""
        return [event["node"] for event in self.events("power") if event["state"] == "STOPPED"]

    # Waits

    def wait_until_well(self, seconds=90):
        """Wait until the engine, the network and the clients agree on the holders, and each node would take over."""
        if self.engine != "external":
            wait_until("the VIPs", lambda: self._addresses & self.ids().keys(), seconds)
            ids = {address: each for address, each in self.ids().items() if address in self._addresses}
            members = _Members(self.nodes, self._addresses)
            with Probe(plan_targets(self.control.status()), interval_ms=50) as probe:
                observer = Observer(members, ids | self.vip_ids, lingering=True)
                assert observer.wait(probe, seconds) == []
        deadline = time.monotonic() + 120
        while unready := {node: found for node in self.nodes if (found := self._objections(node))}:
            assert time.monotonic() < deadline, json.dumps(unready)
            time.sleep(0.5)
        if self.settings.get("cloudvip_sync_connections"):
            self.wait_for_connections(0)

    def _objections(self, node):
        """Return why a node is not ready. Only a takeover replaces the record of a failed claim or start."""
        status = self.status(node)
        defects = [each["text"] for each in status.get("defects", ())]
        found = {
            "would not take over": not status.get("would_take_over") and (status.get("reasons") or True),
            "defects": [text for text in defects if not (self.accepts_failures and "has failed here" in text)],
            "unheard": status.get("unheard"),
            "no token": status.get("token_seconds_left", 1) is None,
        }
        return {name: value for name, value in found.items() if value}

    def wait_for_connections(self, count):
        """Wait until all nodes would take over, with this many of the holder's connections."""

        def is_ready(node):
            status = self.status(node)
            shared = status.get("connections", {})
            return status.get("would_take_over") and shared["holder"] == self.holder and (shared["known"] or 0) >= count

        for node in self.nodes:
            wait_until(f"{node} to know {count} connections", lambda n=node: is_ready(n), 90)

    def wait_for_move(self, old, seconds=60):
        return wait_until(f"a move away from {old}", lambda: (new := self.holder) != old and new, seconds)

    def stays(self, seconds):
        """Watch the VIPs for this long, and return whether none has moved."""
        holder, since, end = self.holder, time.monotonic_ns(), time.monotonic() + seconds
        wait_until("a move or the deadline", lambda: self.holder != holder or time.monotonic() > end, seconds + 120)
        return self.holder == holder and not self.moves(since)

    # Faults

    def fault(self, effect, **scope):
        """Add a fault to the cloud's services, until `heal`."""
        self.control.add_fault({"effect": effect, **scope})

    def fault_hits(self):
        """Return how many requests the cloud's faults have affected."""
        return sum(fault["hits"] for fault in self.control.faults())

    def hit(self, act, node):
        """Kill, freeze or partition a node, until `heal`."""
        self.broken.add(node)
        self.undo.append(lambda: self.control.nemesis(HEAL[act], node))
        self.control.nemesis(act, node)

    def heal(self):
        """End all faults. The end of a test does this too."""
        self.control.clear_faults()
        while self.undo:
            self.undo.pop()()
        self.broken.clear()

    @contextlib.contextmanager
    def damaged(self, node, damage, repair):
        self.sh(node, damage)
        try:
            yield node
        finally:
            self.sh(node, repair, check=False)

    def cut_the_power(self):
        """Kill the holder, wait for the takeover, and return the dead node. The caller starts it again."""
        old = self.holder
        self.control.nemesis("kill", old)
        self.wait_for_move(old, 30)
        return old

    def reboot(self, node):
        self.sh(node, "touch /run/before; systemctl --no-block reboot", check=False)
        is_up = "test ! -e /run/before && systemctl is-active multi-user.target"
        wait_until(f"{node} to boot", lambda: self.succeeds(node, is_up), 180)
