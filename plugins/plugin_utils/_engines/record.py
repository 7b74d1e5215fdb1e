# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""What the rest of the collection knows about an engine."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from ...module_utils._peers import Traffic
from .._base.types import Model


class Range(NamedTuple):
    """The values that a timer may have: the limits of the engine, or those beyond which a value has the wrong unit."""

    low: float
    high: float
    unit: str


@dataclass(frozen=True)
class Control:
    """The commands with which a playbook makes an engine move VIP groups. They may name `{node}` and `{group}`.

    :param leave: takes the node out of service, so that others take over its groups
    :param resume: puts it back into service
    :param daemons: the units that may still run on a node that is out of service
    :param drilled: the units that a drill stops or freezes
    :param move: moves the group off a node whose program is too old for `cloudvip move`
    :param unpin: lets the engine place the group again after that; empty if it leaves nothing behind
    :param joined: succeeds once a node whose daemons have started may resume; empty if it may at once
    :param steers: whether `cloudvip move` can tell it to which of several nodes a group is to go
    :param has_cib: whether the CIB says what is starting or stopping and how long it may take; otherwise systemd does
    """

    leave: tuple[str, ...]
    resume: tuple[str, ...]
    daemons: tuple[str, ...]
    drilled: tuple[str, ...]
    move: tuple[str, ...]
    unpin: tuple[str, ...] = ()
    joined: tuple[str, ...] = ()
    steers: bool = False
    has_cib: bool = False


def filled(command: tuple[str, ...], **names: str) -> list[str]:
    """Return a command of `Control` with the names of the node and the group."""
    return [word.format(**names) for word in command]


@dataclass(frozen=True)
class Engine:
    """A program that decides which node serves a VIP group. Its role has its name.

    :param units: the units that run while it is in charge. The first one is that which talks to the other nodes
    :param traffic: what its nodes send to each other
    :param preflights: the roles whose entry point `preflight` may refuse a run, its own and those that it replaces
    :param timers: the inputs of its role that are times
    :param control: how a playbook makes it move VIP groups; None if no playbook can
    :param objects: returns the ids of what it is given for a model, for the nodes to look for
    :param check_user: the user that runs the health checks
    :param fences: whether it can switch off a silent node, and so run services that must not run twice
    :param has_quorum: whether it can use a quorum device
    :param has_pcs: whether pcs can administer it from another node
    :param has_virtual_routers: whether each VIP group is a VRRP instance
    :param has_elector: whether another program elects the holder, and may have elected nobody yet
    :param packages: the packages whose versions a bug report names
    :param config_files: the files that a bug report shows. They must not contain secrets
    :param state_commands: the commands whose output a bug report shows
    """

    units: tuple[str, ...] = ()
    traffic: tuple[Traffic, ...] = ()
    preflights: tuple[str, ...] = ()
    timers: Mapping[str, Range] = field(default_factory=dict)
    control: Control | None = None
    objects: Callable[[Model], list[str]] = lambda _model: []
    check_user: str = "root"
    fences: bool = False
    has_quorum: bool = False
    has_pcs: bool = False
    has_virtual_routers: bool = False
    has_elector: bool = False
    packages: tuple[str, ...] = ()
    config_files: tuple[str, ...] = ()
    state_commands: tuple[tuple[str, ...], ...] = ()
