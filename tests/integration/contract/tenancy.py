# SPDX-License-Identifier: GPL-3.0-or-later
"""What the contract suite needs of a cloud, and an inventory that does the steps of the playbooks there."""

import abc
import copy
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds import CLOUDS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import vip_model
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.removal import without_vips
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.objects import CloudObjects, CloudRequest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.preview import succeeded

from tests.unit.plugins.plugin_utils._provisioning.running import STEPS, run_module

MACHINES = ("m1", "m2", "m3", "m4", "m5", "m6")


class Thing(NamedTuple):
    """An object, or a setting of one. `kind` is one of the record's, or empty. `state` has no etags and no times."""

    kind: str
    state: Any


class Tenancy(abc.ABC):
    """A cloud with MACHINES and a stranger's machine in one subnet, and a colleague who works there.

    It sees and changes the cloud without the collection's code. A key names a Thing of the snapshot.
    """

    name: str
    # The options with which the modules reach it.
    connection: dict[str, Any]
    # Why nobody can `bring`, `rename` or `give away` a kind, by the kind and the verb.
    impossible: dict[tuple[str, str], str]
    # What the harness remembers for each machine that a run has set up.
    memory: dict[str, dict[str, Any]]

    @abc.abstractmethod
    def fact(self, machine):
        """The fact cloudvip_vnic of a machine."""

    @abc.abstractmethod
    def settings(self, site):
        """The option `settings`, as the role's defaults give it."""

    @abc.abstractmethod
    def address(self, number):
        """A free address of the subnet with its prefix length, for a number from 50 to 99."""

    def route(self, _destination):
        """An entry of the key `routes`. Only a cloud with that key is asked."""
        raise NotImplementedError

    def further(self, _site):
        """Add what the inventory needs to have every kind of object."""
        return

    def prepare(self, _site):
        """Do what a run does in the cloud before it has the model."""
        return

    @abc.abstractmethod
    def claim(self, model, node):
        """Do in the cloud what a node does when it claims the VIPs of a completed model."""

    @abc.abstractmethod
    def served(self, site):
        """By address: the public address or None, and the sorted destinations, of each VIP that reaches a node.

        It fails if a node lacks what it needs to take over: permissions, address pairs, the security group.
        """

    @abc.abstractmethod
    def snapshot(self):
        """Every Thing, by its key. A key has the ID or the address by which messages name the object."""

    @abc.abstractmethod
    def bring(self, site):
        """Make an object of each kind as a user would, and have the inventory use it. Return a key for each kind."""

    @abc.abstractmethod
    def rename(self, key):
        """Give an object another name, and leave its tags."""

    @abc.abstractmethod
    def untag(self):
        """Remove the cluster's tags from all objects, as a tool that enforces a tagging policy does."""

    @abc.abstractmethod
    def delete(self, key):
        """Delete an object, with what is in the way, or put a setting back."""

    @abc.abstractmethod
    def give_away(self, key):
        """Have an object serve the stranger."""

    @abc.abstractmethod
    def serves_stranger(self, key):
        """Whether it exists and still does."""

    @abc.abstractmethod
    def stop(self, machine):
        """Switch a machine off."""

    @abc.abstractmethod
    def terminate(self, machine):
        """Delete a machine, with what the cloud deletes with it."""


class Outcome(NamedTuple):
    changes: list[str]
    said: str


@dataclass
class Site:
    """An inventory. A playbook that is refused raises RefusalError."""

    cloud: Tenancy
    name: str
    nodes: dict[str, str]
    vips: list[dict[str, Any]]
    settings: dict[str, Any] = field(default_factory=dict)
    variables: dict[str, Any] = field(default_factory=dict)
    former: list[str] = field(default_factory=list)

    @classmethod
    def full(cls, cloud, name="web", machines=MACHINES[:2], first=50):
        """One that has every kind of object."""
        vips = [
            {"name": "app", "address": cloud.address(first)},
            {"name": "shop", "address": cloud.address(first + 1), "public_ip": True},
        ]
        if "routes" in CLOUDS[cloud.name].vip_keys:
            vips.append(
                {"name": "gw", "address": cloud.address(first + 2), "routes": [cloud.route(f"172.16.{first}.0/24")]}
            )
        site = cls(cloud, name, {f"n{number}": machine for number, machine in enumerate(machines, 1)}, vips)
        cloud.further(site)
        return site

    def vip(self, name):
        return next(vip for vip in self.vips if vip["name"] == name)

    @property
    def facts(self):
        return {
            node: {**self.cloud.fact(machine), "site": {"members": self.cloud.memory.get(machine, {})}}
            for node, machine in self.nodes.items()
        }

    def model(self):
        facts = {node: self.cloud.fact(machine) for node, machine in self.nodes.items()}
        variables = {"engine": "keepalived", **self.variables}
        return vip_model(
            copy.deepcopy(self.vips),
            cluster=self.name,
            nodes=list(facts),
            vnics=facts,
            cloud=self.cloud.name,
            **variables,
        )

    def step(self, step, model, earlier=(), check=False):
        def run(module, options, reads):
            return succeeded(run_module(module, {**self.cloud.connection, **options}, check or reads))

        request = CloudRequest(
            self.cloud.name, model, self.facts, {**self.cloud.settings(self), **self.settings}, self.former
        )
        return STEPS[step](CloudObjects(request, run, dict(earlier)))

    def run(self, check=False, claims=True):
        """The steps of site.yml and vips.yml."""
        if not check:
            self.cloud.prepare(self)
        model, changes = self.model(), []
        done = self.step("plan", model, check=check)
        for step in ("main", "references", "absent"):
            done = self.step(step, model, done, check)
            changes += done.get("cloud_changes", [])
            if step == "main" and not check:
                model = done["completed_model"]
                self.cloud.memory.update(dict.fromkeys(self.nodes.values(), model["members"]))
                if claims:
                    self.cloud.claim(model, next(iter(self.nodes)))
        return Outcome(changes, "\n".join(done["messages"]))

    def lacks(self):
        """What status.yml finds in the cloud."""
        return self.step("examine", self.model())["lacks"]

    def teardown(self, check=False):
        """The steps of teardown.yml."""
        model = without_vips(self.model())
        self.step("removable", model, check=check)
        for machine in () if check else self.nodes.values():
            self.cloud.memory.pop(machine, None)
        done = self.step("remove", model, check=check)
        return Outcome(done["cloud_changes"], "\n".join(done["messages"]))
