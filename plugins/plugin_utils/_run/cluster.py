# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate a cluster's input and build its model, from the task's options and the variables of the role `node`."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import cached_property, partial
from typing import Any

from .._agent.site import agent_fingerprint, former_names
from .._base.action import Action, TemplateError
from .._base.consent import given_codes
from .._base.problems import RefusalError, length_problems, renamed_cluster
from .._base.sealing import sealed_model
from .._base.settings import TABLE, Settings
from .._base.types import Model
from .._clouds import cloud_name, cloud_named, cloud_of
from .._engines import ENGINES, engine_name, engine_named
from .._inventory import clusters, conflicts, files, inputs, review, unseen_variables
from .._inventory.command_line import foreign_playbooks
from .._inventory.repeated_keys import repeated_keys
from .._inventory.role_inputs import declared_inputs, role_input_problems
from .._model import absence
from .._model.applied import applied_model, newest, own_generation
from .._model.routing import unnamed_forwarding
from .._model.static_vips import static_vips
from . import consent, installed
from .changes import site_changes
from .omissions import Inventory, omissions
from .ranges import former_owners, reassigned_ranges
from .renaming import with_kept_resources

Result = dict[str, Any]

# The settings that only the nodes' configuration depends on. Whatever does not write that works without them.
_ONLY_FOR_NODES = tuple(installed.READERS)
_VIP_LISTS = ("node_vips", "cloudvip_vips", "cloudvip_pods", "cloudvip_generated_vips", "cloudvip_generated_pods")


def check_inventory(task: Action) -> Result:
    """Refuse an inventory without distinct clusters, a list that is too long, and variables that Ansible would miss."""
    # Check the lists' lengths before anything templates them, which takes minutes for a huge list.
    lists = {
        name: value
        for name, value in task.variables.items()
        if name.startswith("cloudvip_") and isinstance(value, list)
    }
    inputs.refuse(problem for name, value in lists.items() for problem in length_problems(name, len(value)))
    sources = task.variables["ansible_inventory_sources"]
    groups = task.variables["groups"]
    inputs.refuse(review.inventory_problems(sources, groups, task.hostvars))
    unseen = unseen_variables.files(foreign_playbooks(task.playbooks), sources, groups)
    inputs.refuse(unseen_variables.problems({path: task.file_text(path) for path in unseen}))
    return {}


class ClusterInputs:
    """Reads a cluster's VIPs and settings from the input variables of the role `node`. Methods raise RefusalError."""

    def __init__(self, task: Action, name: str, nodes: Any, absent: Sequence[str] = ()) -> None:
        """Take the cluster's name, its `nodes` as the inventory has them, and those that are listed as absent."""
        self._task = task
        self.name = name
        self.nodes = nodes
        self.absent = list(absent)

    @cached_property
    def _vips(self) -> Any:
        # Ansible needs most of a second to template thousands of networks.
        return self._task.variable("node_vips")

    def check(self, with_settings: bool = True) -> None:
        """Validate the input without connecting to a node. Only the first node does so, for the whole cluster.

        :param with_settings: whether to validate the VIPs and the settings too, and not only the nodes of the run
        """
        task = self._task
        hosts = task.variables["ansible_play_hosts_all"]
        if isinstance(self.nodes, str):
            # The node list is a string. The model's validation refuses that, with a message that shows the list syntax.
            inputs.refuse(self._review(inputs.settings_of(task.variable, self.name, self.nodes, {}))["problems"])
        if task.node != next((node for node in self.nodes if node in hosts), None):
            return
        inputs.refuse(review.absent_problems(self.nodes, self.absent, task.variables["groups"]))
        inputs.refuse(inputs.partial_run(self.name, self.nodes, self.absent, hosts))
        if with_settings:
            inputs.refuse(self.shared_name())
            inputs.refuse(self._setting_problems())

    def shared_name(self) -> list[str]:
        """Return an error if another cluster of the run has this one's name."""
        variables = self._task.variables
        hosts = [
            host for host in variables["ansible_play_hosts_all"] if host in variables["groups"].get("cloudvip", ())
        ]
        return clusters.shared_name(self.name, hosts, self._task.hostvars, variables["groups"])

    def _setting_problems(self) -> list[str]:
        task = self._task
        nodes = self.nodes
        shared = ["cloudvip_vips", *(f"cloudvip_{name}" for name, row in TABLE.items() if not row.per_node)]
        others = inputs.other_variables(task.variables, task.variable, nodes, task.hostvars)
        settings = self.settings(predicted=task.check_mode, settings=others)
        self._evaluate_defaulted(settings)
        roles = ["node", "firewall", "vip_agent", engine_name(settings.engine), cloud_named(settings.cloud).role]
        paths = [*files.host_files(task.variables["ansible_inventory_sources"]), *task.loaded_files()]
        return [
            *repeated_keys({path: task.file_text(path) for path in paths}, declared_inputs(filter(None, roles))),
            *self._review(settings)["problems"],
            *clusters.differences(nodes, task.hostvars, shared),
            *role_input_problems(task.values, nodes, task.hostvars, filter(None, roles)),
        ]

    def _evaluate_defaulted(self, settings: Settings) -> None:
        """Fail for a setting that refers to an undefined variable, which the role's default would silently replace."""
        if not self._vips:
            self._task.variable("cloudvip_vips")
        for name, row in TABLE.items():
            if getattr(settings, name) == row.default:
                self._task.variable(f"cloudvip_{name}")

    def running(self) -> Result:
        """Return the `model` of the configuration deployed on the nodes, or the `problem` that prevents building it."""
        facts = inputs.facts_of(self.nodes, self._task.hostvars, {})
        if unknown := [node for node, fact in facts.items() if not fact.get("site")]:
            return {"problem": f"The interfaces of {', '.join(unknown)} are not known."}
        if model := review.stored_model(self.name, facts):
            return {"model": model}
        return review.deployed_model(self._vips, self.settings(_ONLY_FOR_NODES, facts=facts))

    def removable(self, remembered: Mapping[str, Any]) -> Model:
        """Return the model for a teardown: that of the inventory, or the stored one if the inventory has a mistake.

        The inventory comes first, because it also knows the VIPs of a run that has not reached the nodes.
        """
        facts = inputs.facts_of(self.nodes, self._task.hostvars, remembered)
        stored = review.stored_model(self.name, facts)
        try:
            reviewed = self._review(self.settings(_ONLY_FOR_NODES, facts=facts, predicted=True))
        except TemplateError:
            if stored is None:
                raise
            reviewed = {}
        model: Model | None = reviewed.get("model") or stored
        if model is None:
            raise inputs.refusal(reviewed["problems"])
        inputs.refuse(renamed_cluster(self.name, name) for name in former_names({**model, "cluster": self.name}, facts))
        return model

    def intended(self) -> Model:
        """Return the model that a run would build from the inventory. Raises RefusalError."""
        result, problems = self.build(predicted=True, remembered={})
        inputs.refuse(problems)
        model: Model = result["model"]
        return model

    def settings(self, ignored: Collection[str] = (), **more: Any) -> Settings:
        """Return the cluster's settings. The keyword arguments set further fields of `Settings`.

        :param ignored: the settings that get their defaults, without being evaluated
        """
        defaults = {f"node_{name}": TABLE[name].default for name in ignored}

        def lookup(name: str) -> Any:
            return defaults[name] if name in defaults else self._task.variable(name)

        return inputs.settings_of(lookup, self.name, self.nodes, self._task.hostvars, **more)

    def mistakes_in(self, name: str) -> list[str]:
        """Return the errors in one of the settings that only the nodes' configuration depends on."""
        try:
            # Evaluate the inventory's variable, because the role's default would hide an undefined one in it.
            self._task.variable(f"cloudvip_{name}")
            settings = self.settings([other for other in _ONLY_FOR_NODES if other != name])
        except TemplateError:
            return [f"cloudvip_{name} cannot be evaluated"]
        return [problem for problem in self._review(settings)["problems"] if problem.startswith(f"cloudvip_{name}")]

    def _review(self, settings: Settings) -> Result:
        return review.review(self._vips, settings)

    def build(self, predicted: bool, remembered: Mapping[str, Any]) -> tuple[Result, list[str]]:
        """Return the `model` with its `site_changes` and the `refusals` of harmful changes, and the validation errors.

        With `predicted`, assume the interfaces of new PODs that are not attached yet. `remembered` has the facts of
        absent nodes.
        """
        facts = inputs.facts_of(self.nodes, self._task.hostvars, remembered)
        settings = self.settings(facts=facts, predicted=predicted)
        reviewed = self._review(settings)
        if reviewed["problems"]:
            return {}, reviewed["problems"]
        model = reviewed["model"]
        if names := former_names(model, facts):
            return {}, [renamed_cluster(model["cluster"], name) for name in names]
        current = newest(self.name, (fact for node, fact in facts.items() if node not in remembered))
        request = self._consent_request(model, settings, current)
        refusals = request.refusals(given_codes(self._task))
        if not refusals and (dropped := request.absent_vips(_vip_names(model))):
            reviewed = self._review(replace(settings, dropped=dropped))
            if reviewed["problems"]:
                return {}, reviewed["problems"]
            model = reviewed["model"]
        if applied := next(map(applied_model, current), None):
            model["services"] = with_kept_resources(model, applied)
        # An absent node's facts have the `site` and the model of a node that is up.
        if remembered and (owners := former_owners(model, next(iter(remembered.values())))):
            model["former_owners"] = owners
        refusals += reassigned_ranges(model, list(remembered))
        refusals += [*unnamed_forwarding(model, settings), *model.get("split_paths", ())]
        refusals += cloud_of(model).excess_fencing(settings, self._task.variable)
        of_site = site_changes(model, facts, agent_fingerprint())
        return {"model": sealed_model(model), "site_changes": of_site, "refusals": refusals}, []

    def _consent_request(
        self, model: Model, settings: Settings, current: Sequence[Mapping[str, Any]]
    ) -> consent.ConsentRequest:
        """Return the changes that need consent. `current` has the facts of the nodes with the newest configuration."""
        is_written = partial(self._is_written, settings)
        inventory = Inventory(self._vips, replace(settings, cloud=model["cloud"]), is_written, self._emptied_vips())
        applied = filter(None, map(applied_model, current))
        found = [omission for each in applied for omission in omissions(each, model, inventory)]
        generation = max(map(own_generation, current), default=0)
        return consent.ConsentRequest(self.name, generation, found, "public_ip" in cloud_of(model).vip_keys)

    def _emptied_vips(self) -> set[str]:
        """Return the names of the VIPs whose `networks` is `[]` before any template is evaluated."""
        names = set()
        for variable in _VIP_LISTS:
            raw = self._task.variables.get(variable)
            by_name = raw.items() if isinstance(raw, Mapping) else ()
            listed = (("", entry) for entry in raw) if isinstance(raw, list) else ()
            for key, entry in (*by_name, *listed, ("", raw)):
                if isinstance(entry, Mapping) and entry.get("networks") == []:
                    names.add(str(entry.get("name", key)).strip().lower())
        return names

    def _is_written(self, settings: Settings, name: str, node: str) -> bool:
        """Return whether a node's setting has a value from the user, which the role's input does not show."""
        variables = self._task.hostvars[node] if name in settings.differing else self._task.values
        value = variables.get(f"cloudvip_{name}")
        # Before ansible-core 2.19, a template turns null into an empty string.
        return value is not None and (value != "" or isinstance(TABLE[name].default, str))


def _vip_names(model: Model) -> set[str]:
    present = [vip for group in model["groups"] for vip in group["vips"]]
    return {vip["name"] for vip in (*present, *model["absent"], *model.get("unattached", ()))}


def check_cluster_input(
    task: Action, *, cluster: str, nodes: Any, absent: Sequence[str] = (), with_settings: bool = True
) -> Result:
    """Refuse unsuitable play settings, such as `serial`, and invalid variables, before connecting to any node."""
    hosts, batch = (task.variables[name] for name in ("ansible_play_hosts", "ansible_play_batch"))
    inputs.refuse(inputs.play_problems(nodes, hosts, batch, task.strategy))
    ClusterInputs(task, cluster, nodes, absent).check(with_settings)
    return {}


def identify_node(task: Action, *, cloud: str = "", absent: Sequence[str] = ()) -> Result:
    """Gather the fact `cloudvip_vnic` (the node's identity and interfaces) with the module of the cluster's cloud."""
    result = task.module(*cloud_named(cloud).identity(task.variable))
    if task.node in absent:
        # A node that is listed as absent may be reachable, because it is already back or was listed by mistake. Report
        # which engines run on it.
        units = [unit for engine in ENGINES.values() for unit in engine.units]
        listing = ["systemctl", "list-units", "--no-legend", "--plain", "--state=active", *units]
        result["engines"] = task.command(listing)["stdout"]
    return result


def compare_nodes(
    task: Action, *, cluster: str, nodes: list[str], absent: Sequence[str] = (), engine: str = "", leaving: str = ""
) -> Result:
    """Refuse unreachable nodes, and nodes dropped from the inventory without remove_node.yml.

    Return in `remembered` the facts that the other nodes have stored about absent nodes. Only the first node does this.
    """
    hostvars = task.hostvars
    present = [node for node in nodes if node not in absent]
    if task.in_play(present)[:1] != [task.node]:
        return {}
    engine = engine_name(engine)
    settings = ClusterInputs(task, cluster, nodes).settings(_ONLY_FOR_NODES)
    has_virtual_routers = engine_named(engine).has_virtual_routers
    vips, pods = review.all_entries(task.variable("node_vips") if has_virtual_routers else [], settings)
    result: Result = {}
    if has_virtual_routers:
        facts = inputs.facts_of(nodes, hostvars, {})
        ids = task.variable("node_virtual_router_ids")
        link = {"cloud": cloud_name(settings.cloud), "interface": settings.interface, "differing": settings.differing}
        result["virtual_routers"] = review.virtual_routers(vips, cluster, facts, pods, ids, **link)
    try:
        if unreachable := clusters.unreachable_nodes(present, hostvars):
            raise RefusalError("\n- ".join([f"Nothing was touched in cluster {cluster}.", *unreachable]))
        if former := absence.dropped_peers(present, hostvars, [*absent, leaving]):
            running = task.module_or_refuse("cloudvip.ha.vrrp_info", {"addresses": list(former.values())})["running"]
            absence.check_former(cluster, former, running)
        recalled = review.absent_nodes(nodes, absent, hostvars, pods, engine)
        inputs.refuse(recalled["problems"])
    except RefusalError as refusal:
        # Still return `virtual_routers`: a refused cluster keeps running, so its VRRP IDs can conflict with others.
        return {**result, "failed": True, "msg": str(refusal)}
    return {**result, "remembered": recalled["facts"]}


def predict_model(task: Action, *, cluster: str, nodes: list[str], compared: str, tears_down: bool = False) -> Result:
    """Return the model with predicted interfaces for new PODs, and refuse conflicts with other clusters."""
    given = ClusterInputs(task, cluster, nodes)
    if tears_down:
        # The teardown finds the cluster's nodes and its objects in the cloud by this name.
        inputs.refuse(given.shared_name())
        return {"model": given.removable(_remembered(task, compared))}
    result, problems = given.build(predicted=True, remembered=_remembered(task, compared))
    if "model" in result:
        problems += result.pop("refusals")
        problems += static_vips(result["model"], inputs.facts_of(nodes, task.hostvars, {}))
    inputs.refuse([*_conflicts(task, nodes), *problems, *_router_conflicts(task, compared)])
    return result


def build_model(task: Action, *, cluster: str, nodes: list[str], compared: str) -> Result:
    """Return the model with the real interfaces, after those of new PODs have been attached."""
    result, problems = ClusterInputs(task, cluster, nodes).build(task.check_mode, _remembered(task, compared))
    if problems:
        raise RefusalError("\n".join(problems))
    return result


def build_running_model(task: Action, *, cluster: str, nodes: list[str]) -> Result:
    """Return the model of the configuration that the nodes already have."""
    return ClusterInputs(task, cluster, nodes).running()


def read_installed_lists(task: Action, *, cluster: str, nodes: list[str]) -> Result:
    """Return in `variables` the node's checks, services or hooks, for each of these lists that has a mistake.

    They have secrets, so the task needs `no_log`. `notes` names the mistakes. Call it as root.
    """
    given = ClusterInputs(task, cluster, nodes)
    variables = {}
    notes = []
    for name, read in installed.READERS.items():
        mistakes = given.mistakes_in(name)
        if mistakes and (entries := read(task)) is not None:
            variables[f"cloudvip_{name}"] = entries
            notes.append(f"This run keeps cloudvip_{name} as the nodes have it. Correct the inventory: {mistakes[0]}")
    return {"variables": variables, "notes": notes}


def _remembered(task: Action, compared: str) -> Mapping[str, Any]:
    facts: Mapping[str, Any] = (task.variable(compared) or {}).get("remembered", {})
    return facts


def _conflicts(task: Action, nodes: list[str]) -> list[str]:
    # Finding conflicts reads the variables of every host, which is slow, so only the play's first cluster does it.
    variables = task.variables
    hosts = variables["ansible_play_hosts"]
    if hosts[0] not in nodes:
        return []
    return conflicts.between_clusters(hosts, task.hostvars, variables["groups"], variables["ansible_play_hosts_all"])


def _router_conflicts(task: Action, compared: str) -> list[str]:
    if not (own := (task.variable(compared) or {}).get("virtual_routers")):
        return []
    results = [task.variable_of(host, compared, {}) for host in task.variables["ansible_play_hosts_all"]]
    return clusters.router_id_conflicts(
        own, [result["virtual_routers"] for result in results if "virtual_routers" in result]
    )
