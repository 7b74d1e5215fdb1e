# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of one of the lab's inventories, with a copy of that inventory which a test may change."""

import contextlib
import json
import shutil
import time

import yaml

from tests.lab.conftest import ROOT, wait_until


class Cluster:
    def __init__(self, lab, directory, inventory, engine, checkout=ROOT):
        self.lab, self.checkout = lab, checkout
        self.inventory = shutil.copytree(checkout / inventory, directory / "inventory")
        hosts = yaml.safe_load((self.inventory / "hosts.yml").read_text())
        ((name, group),) = hosts["cloudvip"]["children"].items()
        self.nodes, self._file = list(group["hosts"]), self.inventory / f"group_vars/{name}.yml"
        self.settings = {**yaml.safe_load(self._file.read_text()), "cloudvip_engine": engine}
        self._addresses = [vip["address"].partition("/")[0] for vip in self.settings["cloudvip_vips"]]

    def save(self):
        self._file.write_text(yaml.safe_dump(self.settings))

    def spoil(self):
        """Have the next test restore the cluster, because this test does not undo its changes."""
        self.lab.standing = ""

    def play(self, playbook, *arguments, checkout=None):
        self.save()
        checkout = checkout or self.checkout
        if checkout != ROOT:
            self.lab.suit_old_releases()
        return self.lab.play(str(self.inventory), *arguments, playbook=playbook, checkout=checkout)

    def run(self, playbook, *arguments, checkout=None):
        play = self.play(playbook, *arguments, checkout=checkout)
        assert play.returncode == 0, play.story
        return play

    def verdict(self):
        return self.play("playbooks/status.yml").output.rpartition("PLAY RECAP")[2]

    @property
    def engine(self):
        return self.settings["cloudvip_engine"]

    @property
    def units(self):
        """The engine's systemd units, as arguments of systemctl."""
        return {"keepalived": "keepalived", "pacemaker": "pacemaker corosync"}[self.engine]

    @property
    def holder(self):
        """The node that has all VIPs of the original inventory, or None during a move."""
        holders = set(map(self.lab.holders().get, self._addresses))
        return holders.pop() if len(holders) == 1 else None

    @property
    def standbys(self):
        holder = self.holder
        return [node for node in self.nodes if node != holder]

    @property
    def standby(self):
        return self.standbys[0]

    def status(self, node):
        return json.loads(self.lab.sh(node, "cloudvip status --json", check=False) or "{}")

    def command(self, node, line):
        """Run a command that may fail, and return its exit status and its output."""
        output, _, status = self.lab.sh(node, f"{line} 2>&1; echo $?").rstrip().rpartition("\n")
        return int(status), output

    def everywhere(self, command):
        for node in self.nodes:
            self.lab.sh(node, command)

    def wait_until_well(self):
        def is_well(node):
            said = self.status(node)
            return said.get("would_take_over") and not said["defects"] and not said["unheard"]

        for node in self.nodes:
            wait_until(f"{node} to be well", lambda n=node: is_well(n), 120)
        wait_until("one holder", lambda: self.holder)

    def wait_for_move(self, old, seconds=60):
        return wait_until(f"a move away from {old}", lambda: (new := self.holder) != old and new, seconds)

    def stays(self, seconds):
        """Watch the group for so long, and return whether it has stayed on its holder."""
        holder, end = self.holder, time.monotonic() + seconds
        wait_until("a move or the deadline", lambda: self.holder != holder or time.monotonic() > end, seconds + 120)
        return self.holder == holder

    @contextlib.contextmanager
    def damaged(self, node, damage, repair):
        self.lab.sh(node, damage)
        try:
            yield node
        finally:
            self.lab.sh(node, repair, check=False)

    def cut_the_power(self):
        old = self.holder
        self.lab.control.nemesis("kill", old)
        self.wait_for_move(old, 30)
        return old

    def reboot(self, node):
        self.lab.sh(node, "touch /run/before; systemctl --no-block reboot", check=False)
        booted = "test ! -e /run/before && systemctl is-active --quiet multi-user.target && echo yes"
        wait_until(f"{node} to boot", lambda: self.lab.sh(node, booted, check=False), 180)
