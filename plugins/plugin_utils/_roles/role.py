# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""What the controller works out for a role on a node, and how the node differs from what roles declare."""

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
    """The variable `__ROLE_declared`, with its files rendered.

    :param version: a fingerprint of the role's tasks
    :param program: a Python program: the `path` of its archive, its `python`, and the directory of its `sources`
    :param units: those that are to run, and to be enabled if they can be
    :param stopped_units: those that are neither to run nor to be enabled
    :param settings: those of the kernel, each as `NAME = VALUE`
    :param package_lists_age: how many seconds old the lists of apt may be
    :param reasons: differences that the role's plan has found by itself
    :param is_out_of_service: whether the role's plan found the node out of service; `units` may then be in any state
    :param switch: an engine's unit. The node is out of service in maintenance, or if a person has disabled the unit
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
    """How a node differs from a declaration.

    :param found: whether the role has to play its `converge.yml`
    :param reasons: each difference, for people. Old package lists are none
    :param others: those of packages, units, users and kernel settings
    :param paths: the files that differ, of which some may be `missing`
    :param unloaded: those that a run may have written without living to run their handlers
    :param pending_files: the files to record before the role writes them, so that the next run runs their handlers
    :param declared: what the role is to note in the node's record, with its `version`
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
    """A role on one node. Its own tasks and the survey of a run both ask it. Each method may raise RefusalError."""

    name: ClassVar[str]
    # The reasons for work that the short path of a run handles. Any other reason takes the full path.
    short_path_reasons: ClassVar[tuple[str, ...]] = ()

    def __init__(self, task: Action) -> None:
        """Work with the variables and the node of a task."""
        self.task = task
        self.planned: dict[str, Any] = {}

    @cached_property
    def model(self) -> Model:
        """The model of the cluster."""
        model: Model = self.input("model")
        return model

    def input(self, name: str) -> Any:
        """Return the variable `ROLE_NAME`."""
        return self.task.variable(f"{self.name}_{name}")

    def internal(self, name: str) -> Any:
        """Return the variable `__ROLE_NAME`."""
        return self.task.variable(f"__{self.name}_{name}")

    def plan(self) -> dict[str, Any]:
        """Return what the role's tasks and templates read as `__ROLE_plan`."""
        return {}

    def final_plan(self) -> dict[str, Any]:
        """Return the plan for the end of the run. The survey calls this before any of the role's tasks has run."""
        return self.plan()

    def other_work(self) -> Iterable[str]:
        """Name what those tasks would change that the role also plays on a node that has not drifted."""
        return ()

    def prove(self) -> None:
        """Refuse a change that would harm what is served, before any role has switched to it."""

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
    """Ask the node about all of the declarations in one call. Raises RefusalError."""
    found = task.module_or_refuse(
        "cloudvip.ha.node_info",
        {
            "roles": [each.role for each in declarations],
            "package_manager": "auto" if any(each.packages for each in declarations) else None,
            "checksums": [MAINTENANCE_FILE, *(file["path"] for each in declarations for file in each.files.files)],
            "unwanted": [path for each in declarations for path in each.files.absent],
            "programs": {each.program["path"]: each.program["python"] for each in declarations if each.program},
            "units": sorted({unit for each in declarations for unit in (*each.units, *each.stopped_units)}),
            "users": [user for each in declarations for user in each.users],
            "settings": [setting for each in declarations for setting in each.settings],
        },
    )
    return [_drift(each, found, bool(task.variable("__cloudvip_assume_drift"))) for each in declarations]


def file_differs(path: str) -> str:
    """Return the reason for work that says that a file is not as declared."""
    return f"{path} differs"


def _drift(wanted: Declaration, found: Mapping[str, Any], is_assumed: bool) -> Drift:
    files = [file["path"] for file in wanted.files.files]
    paths = differing(wanted.files.files, found["checksums"])
    paths += [path for path in wanted.files.absent if path in found["leftovers"]]
    if program := wanted.program:
        files.append(program["path"])
        if found["programs"][program["path"]] != fingerprint(sources(program["sources"])):
            paths.append(program["path"])
    recorded = found["converged"][wanted.role]
    is_switching = _is_switching(wanted, found)
    is_out_of_service = wanted.is_out_of_service or _is_switched_off(wanted.switch, found, is_switching)
    others = list(differences({**vars(wanted), "units": () if is_out_of_service else wanted.units}, found))
    reasons = [*wanted.reasons, *map(file_differs, paths), *others]
    declared = {"files": files, "units": list(wanted.units), "users": list(wanted.users)}
    is_new = recorded.get("declared") != declared
    # A new or changed task has to run once, also on a node whose files are right.
    if recorded.get("version") != wanted.version or is_new or is_assumed:
        reasons.append("this version of the role has not run here")
    if unloaded := recorded.get("writing", []):
        reasons.append("a run has broken off")
    links = [_WANTS + wanted.switch] if is_switching else []
    return Drift(
        found=bool(reasons) or (found["has_apt"] and has_old_lists(found["lists_age"], wanted.package_lists_age)),
        reasons=reasons,
        others=others,
        paths=paths,
        missing=[path for path in paths if found["checksums"].get(path, {}) is None],
        unloaded=unloaded,
        # The agent reads its JSON files whenever it needs them.
        pending_files=sorted({*unloaded, *links, *(path for path in paths if not path.endswith(".json"))}),
        has_package_lists=found["lists_age"] is not None,
        version=wanted.version,
        declared=declared,
        declaration_changed=is_new,
        is_out_of_service=is_out_of_service,
    )


def _is_switching(wanted: Declaration, found: Mapping[str, Any]) -> bool:
    """Tell whether the engine is disabled because a run has yet to enable it, or has disabled it itself.

    Such a run notes the unit's link among the files that it is writing, until the role has converged.
    """
    recorded = found["converged"][wanted.role]
    is_set_up = recorded.get("version") and all(found["file_states"].get(unit) for unit in wanted.units)
    return bool(wanted.switch) and (not is_set_up or _WANTS + wanted.switch in recorded.get("writing", ()))


def _is_switched_off(unit: str, found: Mapping[str, Any], is_switching: bool) -> bool:
    is_disabled = (found["states"].get(unit), found["file_states"].get(unit)) == ("inactive", "disabled")
    return bool(unit) and ((is_disabled and not is_switching) or found["checksums"][MAINTENANCE_FILE] is not None)
