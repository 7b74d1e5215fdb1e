# SPDX-License-Identifier: GPL-3.0-or-later
"""This node's status in an owner's CIB: our resources, however they are written, and others that have a VIP."""

import contextlib
import ipaddress
import os
import re
from typing import Dict, Iterator, List, NamedTuple, Set
from xml.etree.ElementTree import Element

from cloudvip.base import process
from cloudvip.base.config import Config
from cloudvip.base.findings import Finding, defect, untested, warning
from cloudvip.engines.engine import (
    NO_MEMBER,
    NO_QUORUM,
    NO_RESOURCE,
    SETUP,
    STANDBY,
    EngineStatus,
    Obstacle,
    unit_property,
)
from cloudvip.engines.pacemaker import crm_mon
from cloudvip.engines.pacemaker.scheduler import Scheduler

_REPLACE = (
    "Pacemaker has to forget that resource without stopping it, in maintenance mode; the commands are in "
    "docs/existing-pacemaker.md, 'Replace ocivip or IPaddr2'"
)
# The agents that only use an address which another resource provides.
_NEIGHBOURS = ("IPsrcaddr", "Route", "portblock", "nfsnotify", "SendArp", "pgsql", "iSCSITarget")
# The parameters in which the agents of resource-agents take an address that they provide.
_OWN_ADDRESS = ("ip", "ipv6addr", "secondary_private_ip", "alias_ip", "address")
CIB_FILE = "/var/lib/pacemaker/cib/cib.xml"
_SECONDS = 5.0
_PRINTED = "create it with the command that site.yml prints"
_CREATE = f"{_PRINTED}; if another resource has the address, {_REPLACE}"
# The agents whose stop takes an address away. A deleted resource has no parameters by which to tell.
_RIVALS = ("ocivip", "awsvip", "aws-vpc-move-ip", "IPaddr", "IPaddr2", "IPv6addr")
_REMEDIES = {STANDBY: "pcs node unstandby {}", NO_QUORUM: "bring the other nodes back: see pcs quorum status"}
_YOURS = untested("cluster", "quorum, fencing and constraints", "they are yours; test a failover with pcs node standby")


class OwnersResource(NamedTuple):
    """A resource, together with what it inherits from its template."""

    id: str
    provider: str
    type: str
    parameters: Dict[str, str]
    is_monitored: bool


def engine_status(name: str, config: Config) -> EngineStatus:
    """Return this node's status. Without a running Pacemaker, the CIB on the disk shows the resources."""
    (state,) = unit_property("ActiveState", "pacemaker.service")
    cib = crm_mon.parse(process.run(["cibadmin", "--query"], timeout=_SECONDS) if state == "active" else _saved())
    vital = _vital_resources(cib, config)
    found = [
        Obstacle(f"Pacemaker has no resource for group {group}", _CREATE, NO_RESOURCE, (group,))
        for group in config.groups
        if group not in vital.values()
    ]
    findings = [_YOURS, *_resource_findings(cib, config), *_fencing(cib, config)]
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
    return EngineStatus(name, tuple(found), findings=tuple(findings))


def _primitive(cib: Element, element: Element) -> OwnersResource:
    templates = [
        each for each in cib.iterfind("configuration/resources/template") if each.get("id") == element.get("template")
    ]
    parts = [*templates, element]
    pairs = (pair for each in parts for pair in each.iterfind("instance_attributes/nvpair"))
    monitors = (op for each in parts for op in each.iterfind("operations/op[@name='monitor']"))
    return OwnersResource(
        element.get("id", ""),
        parts[0].get("provider", ""),
        parts[0].get("type", ""),
        {pair.get("name", ""): pair.get("value", "") for pair in pairs},
        any(re.search("[1-9]", op.get("interval", "")) and op.get("enabled") != "false" for op in monitors)
        or any(each.find("operations[@id-ref]") is not None for each in parts),
    )


def _primitives(cib: Element) -> Iterator[OwnersResource]:
    return (_primitive(cib, each) for each in cib.iterfind("configuration//primitive"))


def _group_of(resource: OwnersResource, config: Config) -> str:
    group = resource.parameters.get("group", "")
    return group if resource.provider == "cloudvip" and group in config.groups else ""


def _vital_resources(cib: Element, config: Config) -> Dict[str, str]:
    """Return the VIP group of each of our resources, of its resource group, and of the members that start before it."""
    found: Dict[str, str] = {}
    for parent in cib.iterfind("configuration//*[primitive]"):
        members = parent.findall("primitive")
        for index, resource in enumerate(members):
            group = _group_of(_primitive(cib, resource), config)
            if not group:
                continue
            needed = [parent, *members[:index]] if parent.tag == "group" else []
            for each in (*needed, resource):
                found.setdefault(each.get("id", ""), group)
    return found


def _resource_findings(cib: Element, config: Config) -> Iterator[Finding]:
    """Report our resources that nothing monitors, and the others that have a VIP of a group with a resource."""
    own = [each for each in _primitives(cib) if _group_of(each, config)]
    for resource in (each for each in own if not each.is_monitored):
        remedy = f"pcs resource op add {resource.id} monitor interval=5s timeout=20s"
        yield defect(resource.id, "has no recurring monitor, so a lost VIP would stay lost", remedy)
    vips = {vip.address for each in own for vip in config.groups[_group_of(each, config)].vips}
    for resource in (each for each in _primitives(cib) if each.type not in _NEIGHBOURS):
        for name, value in resource.parameters.items():
            for address in sorted(vips & _addresses(value)):
                if name in _OWN_ADDRESS:
                    yield defect(resource.id, f"has {address} too, and its stop would take it away", _REPLACE)
                else:
                    yield warning(resource.id, f"has {address} as `{name}`", f"if its stop takes it away, {_REPLACE}")


def _addresses(value: str) -> Set[str]:
    """Return the addresses that a parameter lists, in the kernel's notation."""
    found = set()
    for word in re.split(r"[\s,/]+", value):
        with contextlib.suppress(ValueError):
            found.add(str(ipaddress.ip_address(word)))
    return found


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


def _obstacles(cib: Element, status: Element, me: str, vital: Dict[str, str]) -> Iterator[Obstacle]:
    # A constraint of the owner's is no fault. One that a move or a ban has left is easily forgotten.
    for bans in status.iterfind("bans"):
        bans[:] = [each for each in bans if each.get("id", "").startswith("cli-")]
    for each in crm_mon.find_obstacles(status, me, vital):
        yield each._replace(remedy=_REMEDIES[each.kind].format(me)) if each.kind in _REMEDIES else each
    # Pacemaker keeps this result of a probe as a ban, and shows no failure.
    for resource in cib.iterfind(f"status/node_state[@uname='{me}']//lrm_resource[@provider='cloudvip']"):
        name = resource.get("id", "")
        if name in vital and resource.find("lrm_rsc_op[@operation='monitor'][@rc-code='5']") is not None:
            text = f"Pacemaker never starts {name} here, because it has probed it before the agent was installed"
            yield Obstacle(text, f"pcs resource cleanup {name}", SETUP, (vital[name],))


def _simulated(cib: Element, status: Element, me: str) -> List[Finding]:
    """Return as untested the failovers to this node that the scheduler would not make, by the owner's rules."""
    try:
        texts = [each.text for each in Scheduler(status, cib).failover_problems(me, is_fencing=False)]
    except process.ProcessError as error:
        return [untested("failover", "Pacemaker's scheduler cannot be asked", str(error))]
    return [untested("failover", text, "your rules decide that; see pcs constraint --full") for text in texts]


def _orphans(status: Element) -> Iterator[Finding]:
    for resource in status.iterfind("resources//resource[@orphaned='true'][@active='true']"):
        name = resource.get("id", "")
        if resource.get("resource_agent", "").rpartition(":")[2] in _RIVALS:
            yield defect(name, "is deleted, but Pacemaker would still stop it", f"crm_resource --refresh -r {name}")


def _fencing(cib: Element, config: Config) -> Iterator[Finding]:
    has_device = any(each.type == "fence_cloudvip" for each in _primitives(cib))
    if config.site.get("instances") and not has_device:
        yield warning("fencing", "Pacemaker has no device with the agent fence_cloudvip", _PRINTED)
