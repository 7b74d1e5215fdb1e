# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface of a cloud for the contract suite, and an inventory that runs the playbooks' cloud steps."""

import abc
import copy
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds import CLOUDS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.removal import without_vips
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.objects import CloudObjects, CloudRequest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.preview import succeeded

from tests.unit.plugins.models import vip_model
from tests.unit.plugins.plugin_utils._provisioning.running import STEPS, run_module

MACHINES = ("m1", "m2", "m3", "m4", "m5", "m6")


class CloudResource(NamedTuple):
    """A cloud object, or one of its settings.

    `kind` is one of the kinds in the cloud's record, or empty. `state` contains no etags and no timestamps.
    """

    kind: str
    state: Any


class Tenancy(abc.ABC):
    """A cloud with MACHINES and one machine of another owner, the stranger, in one subnet.

    Its methods read and change the cloud as a user would, without the collection's code. A key identifies a
    CloudResource in the snapshot.
    """

    name: str
    # The connection options of the cloud's modules.
    connection: dict[str, Any]
    # For each pair of a kind and a verb (`bring`, `rename`, `give away`) that the cloud does not support, the reason.
    impossible: dict[tuple[str, str], str]
    # The cluster's members as a run has stored them on each machine.
    memory: dict[str, dict[str, Any]]

    @abc.abstractmethod
    def fact(self, machine):
        """Return the fact cloudvip_vnic of a machine."""

    @abc.abstractmethod
    def settings(self, site):
        """Return the option `settings`, with the role's defaults."""

    @abc.abstractmethod
    def address(self, number):
        """Return a free address of the subnet with its prefix length, for a number from 50 to 99."""

    def route(self, _destination):
        """Return an entry for a VIP's `routes`. Only the clouds that support this key need the method."""
        raise NotImplementedError

    def further(self, _site):
        """Extend the site's inventory so that a run creates every kind of object."""
        return

    def prepare(self, _site):
        """Make the changes that a run makes in the cloud before it builds the model, such as attaching VNICs."""
        return

    @abc.abstractmethod
    def claim(self, model, node):
        """Make the API calls with which a node claims the VIPs of a completed model."""

    @abc.abstractmethod
    def served(self, site):
        """Map each VIP that reaches a node to its public address (or None) and its sorted route destinations.

        Asserts that each node has the permissions, address pairs and security group that a takeover needs.
        """

    @abc.abstractmethod
    def snapshot(self):
        """Return every CloudResource by its key, which contains the ID or the address that messages use for it."""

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
        """Delete an object together with its dependents, or reset a setting."""

    @abc.abstractmethod
    def give_away(self, key):
        """Assign an object to the machine of another owner, the stranger."""

    @abc.abstractmethod
    def serves_stranger(self, key):
        """Return whether an object that `give_away` has assigned to the stranger still exists and serves it."""

    @abc.abstractmethod
    def stop(self, machine):
        """Switch a machine off."""

    @abc.abstractmethod
    def terminate(self, machine):
        """Delete a machine, and the objects that the cloud deletes with it."""


class Outcome(NamedTuple):
    changes: list[str]
    said: str


@dataclass
class Site:
    """A cluster's inventory, whose methods run the playbooks' cloud steps. A refused step raises RefusalError."""

    cloud: Tenancy
    name: str
    nodes: dict[str, str]
    vips: list[dict[str, Any]]
    settings: dict[str, Any] = field(default_factory=dict)
    variables: dict[str, Any] = field(default_factory=dict)
    former: list[str] = field(default_factory=list)

    @classmethod
    def full(cls, cloud, name="web", machines=MACHINES[:2], first=50):
        """Return a site whose run creates every kind of object."""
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
        """Run the cloud steps of site.yml and vips.yml."""
        if not check:
            self.cloud.prepare(self)
        model = self.model()
        done = self.step("plan", model, check=check)
        for step in ("main", "routes", "references", "absent"):
            done = self.step(step, model, done, check)
            if step == "main" and not check:
                model = done["completed_model"]
                self.cloud.memory.update(dict.fromkeys(self.nodes.values(), model["members"]))
            if step == "routes" and claims and not check:
                self.cloud.claim(model, next(iter(self.nodes)))
        return Outcome(done["applied"], "\n".join(done["messages"]))

    def lacks(self):
        """Return the defects that status.yml finds in the cloud."""
        return self.step("examine", self.model())["lacks"]

    def teardown(self, check=False):
        """Run the cloud steps of teardown.yml."""
        model = without_vips(self.model())
        self.step("removable", model, check=check)
        for machine in () if check else self.nodes.values():
            self.cloud.memory.pop(machine, None)
        done = self.step("remove", model, check=check)
        return Outcome(done["cloud_changes"], "\n".join(done["messages"]))
