# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The base class of the roles' planners, and the detection of drift between a role's declaration and a node."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any, ClassVar, TypedDict

from ...module_utils._maintenance import MAINTENANCE_FILE
from ...module_utils._program import fingerprint
from .._base.action import Action
from .._base.types import Model
from .drift import Files, differences, differing, has_old_lists, rendered, role_version
from .files import sources

Result = dict[str, Any]

_WANTS = "/etc/systemd/system/multi-user.target.wants/"


@dataclass(frozen=True)
class Declaration:
    """The state that a role wants on a node: the role's variable `__ROLE_declared`, with its files rendered.

    :param version: a fingerprint of the role's tasks
    :param program: a Python program: the `path` of its archive, its `python`, and the directory of its `sources`
    :param units: the systemd units that must be running, and enabled unless they are static
    :param stopped_units: the systemd units that must be stopped and not enabled
    :param settings: the sysctl settings, each as `NAME = VALUE`
    :param package_lists_age: the maximum age of apt's package lists, in seconds
    :param reasons: further differences, which the role's planner has detected itself
    :param is_out_of_service: whether the planner has found the node out of service; `units` may then be in any state
    :param switch: the engine's main unit. If it is set, the node counts as out of service while it is in maintenance,
        or if an administrator has disabled this unit
    """

    role: str
    version: str
    files: Files
    program: Mapping[str, str] | None = None
    packages: Sequence[str] = ()
    units: Sequence[str] = ()
    stopped_units: Sequence[str] = ()
    users: Sequence[str] = ()
    settings: Sequence[str] = ()
    package_lists_age: int | None = None
    reasons: Sequence[str] = ()
    is_out_of_service: bool = False
    switch: str = ""


class Drift(TypedDict):
    """The differences between a node and a role's declaration.

    :param found: whether there is drift, so that the role has to run its `converge.yml`
    :param reasons: the work for each difference, worded as in `other_work`. Stale package lists only set `found`
    :param others: the subset of `reasons` that concerns packages, units, users and kernel settings
    :param paths: the paths of the files that differ. `missing` lists the paths among them that do not exist
    :param unloaded: the files that an interrupted run may have written without running their handlers
    :param pending_files: the paths that the role stores in the node's record before it writes the files. If this run is
        interrupted, the next run gets them as `unloaded`
    :param declared: the files, units and users that the role stores in the node's record, together with `version`
    :param is_out_of_service: whether the node is out of service, so that the role neither starts nor enables its units
    """

    found: bool
    reasons: list[str]
    others: list[str]
    paths: list[str]
    missing: list[str]
    unloaded: list[str]
    pending_files: list[str]
    has_package_lists: bool
    version: str
    declared: dict[str, list[str]]
    declaration_changed: bool
    is_out_of_service: bool


class RolePlanner:
    """Plans one role on one node, for the role's own tasks and for `survey_node`. Methods may raise RefusalError."""

    name: ClassVar[str]
    # The kinds of drift that a run's short path (for changes of VIPs only) repairs. Any other drift needs the full
    # path.
    short_path_reasons: ClassVar[tuple[str, ...]] = ()

    def __init__(self, task: Action, model: Model | None = None) -> None:
        """Use the variables of `task`, and its connection to the node. `model` is by default the role's input."""
        self.task = task
        self.planned: dict[str, Any] = {}
        self._model = model

    @cached_property
    def model(self) -> Model:
        """The model of the cluster."""
        model: Model = self.input("model") if self._model is None else self._model
        return model

    def input(self, name: str) -> Any:
        """Return the role's input variable `<role>_<name>`."""
        return self.task.variable(f"{self.name}_{name}")

    def internal(self, name: str) -> Any:
        """Return the role's internal variable `__<role>_<name>`."""
        return self.task.variable(f"__{self.name}_{name}")

    def plan(self) -> dict[str, Any]:
        """Return the values that the role's tasks and templates read as `__ROLE_plan`."""
        return {}

    def final_plan(self) -> dict[str, Any]:
        """Return the plan for the state at the end of the run. `survey_node` calls this before the role's tasks run."""
        return self.plan()

    def other_work(self) -> Iterable[str]:
        """Return reasons to run the role that its declared files, packages and units do not show, such as the CIB.

        These are the changes that the role's tasks outside of `converge.yml` would make. The list of a run's changes
        shows each reason as it is, such as "update the CIB", unless it begins with "check".
        """
        return ()

    def effects(self) -> Iterable[str]:
        """Return what else starts, stops or restarts if the role has work, besides the units in `__ROLE_restarts`."""
        return ()

    def refuse_harmful_change(self) -> None:
        """Refuse a change that would disrupt running VIPs or services. Called before any role applies the change."""

    def with_drift(self, plan: dict[str, Any]) -> Result:
        """Compare the node with the role's declaration for a plan. Return the plan with the additional key `drift`."""
        (drift,) = compare(self.task, [self.declaration(plan)])
        return {**plan, "drift": drift}

    def declaration(self, plan: dict[str, Any]) -> Declaration:
        """Return the packages, units and rendered files that the role puts on the node for a plan."""
        self.planned = plan
        self.task.register(f"__{self.name}_plan", self.planned)
        declared = dict(self.internal("declared"))
        files = rendered(declared.pop("files"), self.task.render)
        return Declaration(self.name, role_version(Path(self.task.variables["role_path"])), files, **declared)


def compare(task: Action, declarations: Sequence[Declaration]) -> list[Drift]:
    """Return the node's drift from each declaration, using one call of `node_info`. Raises RefusalError."""
    files = [file for each in declarations for file in each.files.files]
    found = task.module_or_refuse(
        "cloudvip.ha.node_info",
        {
            "roles": [each.role for each in declarations],
            "package_manager": "auto" if any(each.packages for each in declarations) else None,
            "checksums": [MAINTENANCE_FILE, *(file["path"] for file in files)],
            "readers": {file["path"]: file["reader"] for file in files if "reader" in file},
            "unwanted": [path for each in declarations for path in each.files.absent],
            "programs": {each.program["path"]: each.program["python"] for each in declarations if each.program},
            "units": sorted({unit for each in declarations for unit in (*each.units, *each.stopped_units)}),
            "users": [user for each in declarations for user in each.users],
            "settings": [setting for each in declarations for setting in each.settings],
        },
    )
    return [_drift(each, found, bool(task.variable("__cloudvip_assume_drift"))) for each in declarations]


def file_differs(path: str, is_wanted: bool = True) -> str:
    """Return the drift reason for a file that differs from its declaration."""
    return f"{'write' if is_wanted else 'delete'} {path}"


def _drift(wanted: Declaration, found: Mapping[str, Any], is_assumed: bool) -> Drift:
    files = [file["path"] for file in wanted.files.files]
    paths = differing(wanted.files.files, found["checksums"])
    paths += [path for path in files if path in found["unreadable"] and path not in paths]
    paths += [path for path in wanted.files.absent if path in found["leftovers"]]
    if program := wanted.program:
        files.append(program["path"])
        if found["programs"][program["path"]] != fingerprint(sources(program["sources"])):
            paths.append(program["path"])
    recorded = found["converged"][wanted.role]
    is_switching = _is_switching(wanted, found)
    is_out_of_service = wanted.is_out_of_service or _is_switched_off(wanted.switch, found, is_switching)
    others = list(differences({**vars(wanted), "units": () if is_out_of_service else wanted.units}, found))
    reasons = [*wanted.reasons, *(file_differs(path, path in files) for path in paths), *others]
    declared = {"files": files, "units": list(wanted.units), "users": list(wanted.users)}
    is_new = recorded.get("declared") != declared
    # A new or changed task has to run once, even on a node whose files are up to date.
    if recorded.get("version") != wanted.version or is_new or is_assumed:
        reasons.append("check the node with this version of the role")
    if unloaded := recorded.get("writing", []):
        reasons.append("check what an interrupted run has left")
    links = [_WANTS + wanted.switch] if is_switching else []
    return Drift(
        found=bool(reasons) or (found["has_apt"] and has_old_lists(found["lists_age"], wanted.package_lists_age)),
        reasons=reasons,
        others=others,
        paths=paths,
        missing=[path for path in paths if found["checksums"].get(path, {}) is None],
        unloaded=unloaded,
        # JSON files need no handler, because the agent rereads them on each use.
        pending_files=sorted({*unloaded, *links, *(path for path in paths if not path.endswith(".json"))}),
        has_package_lists=found["lists_age"] is not None,
        version=wanted.version,
        declared=declared,
        declaration_changed=is_new,
        is_out_of_service=is_out_of_service,
    )


def _is_switching(wanted: Declaration, found: Mapping[str, Any]) -> bool:
    """Return whether a run, rather than an administrator, is responsible if the engine's unit is disabled.

    That is so if the role has not been set up yet, or if a run has disabled the unit. Such a run lists the unit's
    symlink among the pending files in the node's record until the role has converged.
    """
    recorded = found["converged"][wanted.role]
    is_set_up = recorded.get("version") and all(found["file_states"].get(unit) for unit in wanted.units)
    return bool(wanted.switch) and (not is_set_up or _WANTS + wanted.switch in recorded.get("writing", ()))


def _is_switched_off(unit: str, found: Mapping[str, Any], is_switching: bool) -> bool:
    is_disabled = (found["states"].get(unit), found["file_states"].get(unit)) == ("inactive", "disabled")
    return bool(unit) and ((is_disabled and not is_switching) or found["checksums"][MAINTENANCE_FILE] is not None)
