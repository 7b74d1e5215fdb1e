# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The dataclass `EngineRecord`, through which code that is not engine-specific learns an engine's properties."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ...module_utils._peers import Traffic
from .._base.action import Action
from .._base.types import Model


class Range(NamedTuple):
    """The valid range of a timer: the engine's own limits, or limits that catch a value in the wrong unit."""

    low: float
    high: float
    unit: str


def restart_advice(stop_steps: Sequence[str]) -> str:
    """Return the steps for a change that needs the engine stopped on all nodes."""
    steps = "".join(f"\n{number}. {step}" for number, step in enumerate([*stop_steps, "Run site.yml again."], 1))
    return (
        "Nothing was touched. With these steps the VIPs stay served, but cannot fail over until the run has started "
        f"the engine again:{steps}"
    )


@dataclass(frozen=True)
class Control:
    """What playbooks have to know to take a node out of service, or to drill a failover.

    :param daemons: the units that may still run on a node that is out of service
    :param drill_units: the units that a drill stops or freezes
    :param can_choose_target: whether `cloudvip move --to` can choose the target node
    :param has_cib: whether pending starts and stops and their timeouts are read from the CIB, and not from systemd
    """

    daemons: tuple[str, ...]
    drill_units: tuple[str, ...]
    can_choose_target: bool = False
    has_cib: bool = False


@dataclass(frozen=True)
class EngineRecord:
    """The properties of a cluster manager that decides which node serves a VIP group. Its role has the same name.

    :param units: the engine's systemd units. The first one exchanges the heartbeats with the other nodes
    :param traffic: the protocols and ports that the engine uses between nodes
    :param preflights: the roles whose entry point `preflight` must run: this engine's, and those it may replace
    :param check_stoppable: refuses to stop an engine that also runs something of the user's; the text names the cause
    :param stop_steps: the steps with which a person stops it on all nodes so that the VIPs stay; a run starts it again
    :param timers: the valid range of each timer among the role's inputs
    :param control: how a playbook makes it move VIP groups; None if no playbook can
    :param objects: returns the IDs of the engine's objects for a model, so that nodes can detect missing ones
    :param check_user: the user that runs the health checks
    :param unprivileged_commands: the user, the path and a harmless argument of each resource agent that it also runs
        as another user than root
    :param fences: whether it can fence an unresponsive node, and so run services that must never run twice
    :param has_quorum: whether it can use a quorum device
    :param has_pcs: whether pcs can administer it from another node
    :param has_virtual_routers: whether each VIP group is a VRRP instance
    :param has_elector: whether another program elects the holder, and may have elected nobody yet
    :param is_foreign: whether the user has built and runs it, so that no run may configure, start or stop it
    :param alternatives: for each playbook that a foreign engine refuses, what its owner does instead
    :param packages: the packages whose versions a bug report names
    :param config_files: the files that a bug report shows. They must not contain secrets
    :param state_commands: the commands whose output a bug report shows
    """

    units: tuple[str, ...] = ()
    traffic: tuple[Traffic, ...] = ()
    preflights: tuple[str, ...] = ()
    check_stoppable: Callable[[Action, str], None] = lambda _task, _cause: None
    stop_steps: tuple[str, ...] = ()
    timers: Mapping[str, Range] = field(default_factory=dict)
    control: Control | None = None
    objects: Callable[[Model], list[str]] = lambda _model: []
    check_user: str = "root"
    unprivileged_commands: tuple[tuple[str, str, str], ...] = ()
    fences: bool = False
    has_quorum: bool = False
    has_pcs: bool = False
    has_virtual_routers: bool = False
    has_elector: bool = False
    is_foreign: bool = False
    alternatives: Mapping[str, str] = field(default_factory=dict)
    packages: tuple[str, ...] = ()
    config_files: tuple[str, ...] = ()
    state_commands: tuple[tuple[str, ...], ...] = ()
