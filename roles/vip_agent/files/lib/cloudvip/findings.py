# SPDX-License-Identifier: GPL-3.0-or-later
"""What `cloudvip doctor` finds, and what its looks share."""

import enum
from typing import Dict, List, NamedTuple, Set, Tuple

from cloudvip.clock import Deadline
from cloudvip.clouds import Location
from cloudvip.config import Config
from cloudvip.engine import Standing
from cloudvip.model import Vip
from cloudvip.mover import Mover
from cloudvip.netdev import Interface

PLAYBOOK = "run the playbook again"
# The subject of what the engine says. During a run it may not be there yet, or the run may be about to start it.
ENGINE = "cluster"
WOULD_NOT = "this node would not take over: "
# Kinds of findings, beside those of the engine's obstacles.
NO_ENGINE, UNKNOWN, CHECK = "no engine", "unknown", "check"
_IPV4 = "/proc/sys/net/ipv4/"


class Level(enum.Enum):
    """FAILURE: a takeover, or the forwarding after it, would not work. WARNING: it would, but something is odd."""

    OK = "ok"
    WARNING = "warning"
    FAILURE = "failure"


class Finding(NamedTuple):
    """One thing that doctor looked at.

    remedy: what to do about it; empty if all is well. temporary: it may go away by itself. operation: the call that
    was refused. permissions: at least one of these it lacks. kind: for programs that treat some findings apart.
    """

    level: Level
    subject: str
    text: str
    remedy: str = ""
    temporary: bool = False
    operation: str = ""
    permissions: Tuple[str, ...] = ()
    kind: str = ""


def ok(subject: str, text: str) -> Finding:
    """All is well."""
    return Finding(Level.OK, subject, text)


def warning(subject: str, text: str, remedy: str) -> Finding:
    """A takeover would work, but something is odd."""
    return Finding(Level.WARNING, subject, text, remedy)


def failure(subject: str, text: str, remedy: str, temporary: bool = False) -> Finding:
    """A takeover would not work."""
    return Finding(Level.FAILURE, subject, text, remedy, temporary)


class Node:
    """This node as the looks know it. Some of them write down here what later ones need.

    by_interface: one VIP for each interface, by its name, stands for the others there. primary: the addresses
    that the cloud has given to the node itself. held: who has each VIP, by its address; empty until somebody has asked.
    standing: what the engine says. failing: why each health check fails that does.
    """

    def __init__(self, mover: Mover, config: Config, deadline: Deadline) -> None:
        self.mover = mover
        self.config = config
        self.driver = mover.cloud(config)
        self._deadline = deadline
        self.vips: List[Vip] = [vip for group in config.groups.values() for vip in group.vips]
        self.by_interface: Dict[str, Vip] = {}
        for vip in self.vips:
            self.by_interface.setdefault(vip.interface, vip)
        self.interfaces: List[Interface] = []
        self.primary: Set[str] = set()
        self.held: Dict[str, Location] = {}
        self.standing = Standing("")
        self.failing: Dict[str, str] = {}
        # Whether what the cloud has answered lately may stand for a new answer.
        self.spares_cloud = False

    def at_most(self, seconds: float) -> float:
        """So many seconds, or what is left of the time that doctor has."""
        return max(0.0, min(seconds, self._deadline.remaining()))


def sysctl(name: str) -> str:
    """A setting of the kernel below net.ipv4; empty if there is none."""
    try:
        with open(_IPV4 + name, encoding="ascii") as stream:
            return stream.read().strip()
    except OSError:
        return ""
