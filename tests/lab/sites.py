# SPDX-License-Identifier: GPL-3.0-or-later
"""The pairs of the lab's inventories for all but Oracle Cloud, with settings that a test can change."""

import contextlib
import json
import shutil

import yaml

from lab.probe import Probe, plan_targets
from tests.lab.conftest import ROOT, Asker, other, wait_until
from tests.lab.moves import without_a_gap

NODES = ("n1", "n2")
# The cloud, the topology, the inventory and the name of its cluster.
SITES = {
    "l2": ("none", "lan", "lab-l2", "lan"),
    "openstack": ("openstack", "tenancy", "lab-openstack", "tenancy"),
    "address": ("aws", "pair", "lab-aws", "web"),
    "nat": ("aws", "nat", "lab-aws-nat", "nat"),
    "hetzner": ("hetzner", "hetzner", "lab-hetzner", "web"),
}


def ask(client, address):
    """The node that answers a client at this address, or None."""
    with contextlib.closing(Asker(client)) as asker:
        return asker.ask(address)


class Pair:
    def __init__(self, lab, directory, site, engine, checkout=ROOT):
        self.lab, self.site, self.engine = lab, site, engine
        self.cloud, self.topology, name, self.cluster = SITES[site]
        self.inventory = shutil.copytree(checkout / "inventory" / name, directory / "inventory")
        self._file = self.inventory / f"group_vars/{self.cluster}.yml"
        self.settings = yaml.safe_load(self._file.read_text())
        # With the profile `fast`, a second lab on the machine would cause failovers.
        self.settings |= {"cloudvip_engine": engine, "cloudvip_profile": "balanced"}
        self.vips = self.settings["cloudvip_vips"]

    def restore(self):
        """Restore the saved cluster with the current settings, unless it is running already."""
        name, up = f"{self.site}-{self.engine}", ("--cloud", self.cloud)
        self.lab.built(name, self.topology, lambda: self.run("site.yml"), up=up, key=yaml.safe_dump(self.settings))
        self.wait_until_well()
        return self

    def run(self, playbook, *arguments, checkout=ROOT):
        self._file.write_text(yaml.safe_dump(self.settings))
        return self.lab.converge(str(self.inventory), *arguments, playbook=playbook, checkout=checkout)

    def tear_down(self):
        self.lab.standing = ""
        self.run("playbooks/teardown.yml", "-e", f"cloudvip_teardown={self.cluster}")

    @property
    def holder(self):
        holders = set(self.lab.holders().values())
        return holders.pop() if len(holders) == 1 else None

    def status(self, node):
        return json.loads(self.lab.sh(node, "cloudvip status --json", check=False) or "{}")

    def wait_until_well(self, connections=0):
        def is_well(node):
            said = self.status(node)
            shared = said.get("connections", {"known": 0, "holder": self.holder})
            return (
                said.get("would_take_over")
                and shared["holder"] == self.holder
                and (shared["known"] or 0) >= connections
            )

        for node in NODES:
            wait_until(f"{node} to be ready", lambda n=node: is_well(n), 120)
        wait_until("a holder", lambda: self.holder)

    def move(self, kinds=("vip", "flow")):
        """Move the group to the other node, and insist that these kinds of targets have no gap."""
        self.wait_until_well()
        old = self.holder
        with without_a_gap(self.lab, kinds) as clients:
            self.lab.sh(old, "cloudvip move")
            clients.wait_for(other(old))

    def add(self, *vips):
        """Add VIPs, and insist that the others lose no packet. Returns the run."""
        self.lab.standing = ""
        self.vips.extend(vips)
        with Probe(plan_targets(self.lab.control.status())) as probe:
            play = self.run("site.yml")
        assert {target.name: lost for target in probe.targets if (lost := probe.measure(target).lost)} == {}
        return play
