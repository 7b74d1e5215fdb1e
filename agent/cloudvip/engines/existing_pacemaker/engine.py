# SPDX-License-Identifier: GPL-3.0-or-later
"""The Engine for a Pacemaker cluster that its owner has built. It only reads the cluster."""

import os
from typing import TYPE_CHECKING, Dict, Iterator, List

from cloudvip.base import process
from cloudvip.base.config import Config
from cloudvip.base.findings import Finding, defect, untested, warning
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import (
    NO_MEMBER,
    NO_QUORUM,
    NO_RESOURCE,
    SETUP,
    STANDBY,
    Engine,
    EngineStatus,
    Obstacle,
    unit_property,
)
from cloudvip.engines.existing_pacemaker import resources
from cloudvip.engines.pacemaker.engine import PacemakerEngine
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.engines.withdrawal import Withdrawal

if TYPE_CHECKING:
    from xml.etree.ElementTree import Element

CIB_FILE = "/var/lib/pacemaker/cib/cib.xml"
_SECONDS = 5.0
_PRINTED = "create it with the command that site.yml prints"
_CREATE = f"{_PRINTED}; if another resource has the address, {resources.REPLACE}"
# The agents whose stop takes an address away. A deleted resource has no parameters by which to tell.
_RIVALS = ("ocivip", "awsvip", "aws-vpc-move-ip", "IPaddr", "IPaddr2", "IPv6addr")
_REMEDIES = {STANDBY: "pcs node unstandby {}", NO_QUORUM: "bring the other nodes back: see pcs quorum status"}
_YOURS = untested("cluster", "quorum, fencing and constraints", "they are yours; test a failover with pcs node standby")


class ExistingPacemakerEngine(Engine):
    """The engine `existing_pacemaker`. Resources may have any ID, and nodes other names than in the inventory."""

    name = "existing_pacemaker"
    has_membership = True
    unprivileged_commands = PacemakerEngine.unprivileged_commands

    def is_set_up(self, config: Config) -> bool:
        return config.has_foreign_engine

    def engine_status(self, mover: Mover, config: Config) -> EngineStatus:
        """Return this node's status. Without a running Pacemaker, the CIB on the disk shows the resources."""
        from cloudvip.engines.pacemaker import crm_mon

        del mover
        (state,) = unit_property("ActiveState", "pacemaker.service")
        cib = crm_mon.parse(process.run(["cibadmin", "--query"], timeout=_SECONDS) if state == "active" else _saved())
        vital = resources.vital_resources(cib, config)
        found = [
            Obstacle(f"Pacemaker has no resource for group {group}", _CREATE, NO_RESOURCE, (group,))
            for group in config.groups
            if group not in vital.values()
        ]
        findings = [_YOURS, *resources.findings(cib, config), *_fencing(cib, config)]
        if state == "active":
            me = process.run(["crm_node", "--name"], timeout=_SECONDS).decode("utf-8", "replace").strip()
            status = crm_mon.query()
            found += _obstacles(cib, status, me, vital)
            findings += _orphans(status)
            findings += _simulated(cib, status, me) if vital and not found else ()
        elif vital:
            found += _stopped(state)
        else:
            # The cluster may not be built yet, so this goes with the lacking resources.
            found.append(_stopped(state)[-1]._replace(groups=tuple(config.groups)))
        return EngineStatus(self.name, tuple(found), findings=tuple(findings))

    def manual_move_warning(self, group: str, consequence: str) -> str:
        """Return nothing, because PacemakerEngine finds the resource under any ID."""
        del group, consequence
        return ""

    def steering(self, mover: Mover, config: Config, group: str, target: str) -> Steering:
        del mover, config, target
        raise MoveError(f"your Pacemaker cluster decides where group {group} is: use pcs resource move RESOURCE NODE")

    def withdrawal(self, mover: Mover, config: Config) -> Withdrawal:
        del mover, config
        raise MoveError("your Pacemaker cluster decides which nodes serve: use pcs node standby and unstandby")


def _saved() -> bytes:
    if not os.path.exists(CIB_FILE):
        return b"<cib/>"
    with open(CIB_FILE, "rb") as stream:
        return stream.read()


def _stopped(state: str) -> List[Obstacle]:
    """Return the obstacles of a Pacemaker that does not run. Unless it has failed, its owner has stopped it."""
    obstacle = Obstacle(f"pacemaker.service does not run ({state})", "pcs cluster start", NO_MEMBER)
    standby = Obstacle("this node is out of service", obstacle.remedy, STANDBY)
    return [standby, obstacle] if state == "inactive" else [obstacle]


def _obstacles(cib: "Element", status: "Element", me: str, vital: Dict[str, str]) -> Iterator[Obstacle]:
    from cloudvip.engines.pacemaker.crm_mon import find_obstacles

    # A constraint of the owner's is no fault. One that a move or a ban has left is easily forgotten.
    for bans in status.iterfind("bans"):
        bans[:] = [each for each in bans if each.get("id", "").startswith("cli-")]
    for each in find_obstacles(status, me, vital):
        yield each._replace(remedy=_REMEDIES[each.kind].format(me)) if each.kind in _REMEDIES else each
    # Pacemaker keeps this result of a probe as a ban, and shows no failure.
    for resource in cib.iterfind(f"status/node_state[@uname='{me}']//lrm_resource[@provider='cloudvip']"):
        name = resource.get("id", "")
        if name in vital and resource.find("lrm_rsc_op[@operation='monitor'][@rc-code='5']") is not None:
            text = f"Pacemaker never starts {name} here, because it has probed it before the agent was installed"
            yield Obstacle(text, f"pcs resource cleanup {name}", SETUP, (vital[name],))


def _simulated(cib: "Element", status: "Element", me: str) -> List[Finding]:
    """Return as untested the failovers to this node that the scheduler would not make, by the owner's rules."""
    from cloudvip.engines.pacemaker.scheduler import Scheduler

    try:
        texts = [each.text for each in Scheduler(status, cib).failover_problems(me, is_fencing=False)]
    except process.ProcessError as error:
        return [untested("failover", "Pacemaker's scheduler cannot be asked", str(error))]
    return [untested("failover", text, "your rules decide that; see pcs constraint --full") for text in texts]


def _orphans(status: "Element") -> Iterator[Finding]:
    for resource in status.iterfind("resources//resource[@orphaned='true'][@active='true']"):
        name = resource.get("id", "")
        if resource.get("resource_agent", "").rpartition(":")[2] in _RIVALS:
            yield defect(name, "is deleted, but Pacemaker would still stop it", f"crm_resource --refresh -r {name}")


def _fencing(cib: "Element", config: Config) -> Iterator[Finding]:
    has_device = any(each.type == "fence_cloudvip" for each in resources.primitives(cib))
    if config.site.get("instances") and not has_device:
        yield warning("fencing", "Pacemaker has no device with the agent fence_cloudvip", _PRINTED)
