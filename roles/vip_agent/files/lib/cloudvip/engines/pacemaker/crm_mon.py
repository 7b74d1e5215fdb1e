# SPDX-License-Identifier: GPL-3.0-or-later
"""What crm_mon says of the cluster: obstacles to a takeover, services, and fencing."""

from typing import Dict, Iterator, List, Optional
from xml.etree import ElementTree

from cloudvip.base import process
from cloudvip.base.findings import Finding, warning
from cloudvip.base.process import ProcessError
from cloudvip.core.maintenance import LEAVE
from cloudvip.engines.engine import MAINTENANCE, NO_MEMBER, NO_QUORUM, SETUP, STANDBY, Agent, Obstacle

_AGENT, _UNIT_AGENT = "ocf:cloudvip:vips", "ocf:cloudvip:unit"
SERVICE = "cloudvip.service."
# Prefix of the resource group that has the essential services of a VIP group.
SERVICES = "cloudvip.services."
DEVICE = "cloudvip-fence"
# The node attribute that `cloudvip maintenance on` sets.
MAINTENANCE_ATTRIBUTE = "cloudvip-maintenance"
_SECONDS = 5.0


def ask() -> ElementTree.Element:
    """The state of the cluster. Raises ProcessError."""
    return parse(process.run(["crm_mon", "--one-shot", "--include=all", "--output-as=xml"], timeout=_SECONDS))


def parse(shown: bytes) -> ElementTree.Element:
    """The XML that one of Pacemaker's tools has printed. Raises ProcessError."""
    try:
        return ElementTree.fromstring(shown)
    except ElementTree.ParseError as error:
        raise ProcessError(str(error)) from error


def read(seen: ElementTree.Element, me: str) -> Iterator[Obstacle]:
    """What stands in the way of the node `me` in the output of crm_mon."""
    options = _attributes(seen, "summary/cluster_options")
    maintenance = options.get("maintenance-mode") == "true"
    if maintenance:
        remedy = "crm_attribute --name maintenance-mode --delete"
        yield Obstacle("the cluster is in maintenance mode, so nobody takes over", remedy, MAINTENANCE)
    if options.get("stop-all-resources") == "true":
        yield Obstacle(
            "the cluster has stop-all-resources set", "crm_attribute --name stop-all-resources --delete", SETUP
        )
    node = _named(seen.findall("nodes/node"), me)
    if node is None or node.get("online") != "true":
        remedy = "corosync-cfgtool -s; journalctl -u corosync -u pacemaker"
        yield Obstacle("this node is not a member of the cluster", remedy, NO_MEMBER)
        return
    if _attributes(seen, "summary/current_dc").get("with_quorum") == "false":
        yield Obstacle("the cluster has no quorum", "bring the other nodes back; see corosync-quorumtool", NO_QUORUM)
    if is_in_maintenance(seen, me):
        yield Obstacle("this node is marked for maintenance", f"on {me}: {LEAVE}", MAINTENANCE)
    if node.get("standby") == "true":
        yield Obstacle("this node is in standby", f"on {me}: {LEAVE}", STANDBY)
    if node.get("maintenance") == "true":
        yield Obstacle(
            "this node is in maintenance", f"crm_attribute --node {me} --name maintenance --delete", MAINTENANCE
        )
    history = _named(seen.findall("node_history/node"), me)
    failed = {e.get("id") for e in history if _has_failed(e)} if history is not None else set()
    bans = {b.get("resource", ""): b.get("id", "") for b in seen.findall("bans/ban") if b.get("node") == me}
    # The essential services of a VIP group are a group of resources, which takes the VIPs along.
    for name in [resource.get("id", "") for resource in seen.findall("resources/group/resource")]:
        if name.startswith(SERVICE) and name in failed:
            text = f"service {name[len(SERVICE) :]} has failed on this node"
            yield Obstacle(text, f"repair it, and then: crm_resource --resource {name} --cleanup")
        if name.startswith(SERVICE) and name in bans:
            yield _ban(name, bans[name])
    yield from (_ban(name, ban) for name, ban in bans.items() if name.startswith(SERVICES))
    for resource in vip_resources(seen):
        name = resource.get("id", "")
        change = f"crm_resource --resource {name}"
        if resource.get("managed") == "false" and not maintenance and node.get("maintenance") != "true":
            yield Obstacle(f"{name} is not managed", f"{change} --meta --delete-parameter is-managed", MAINTENANCE)
        if resource.get("target_role", "").lower() == "stopped":
            yield Obstacle(f"{name} is to be stopped", f"{change} --meta --delete-parameter target-role", SETUP)
        if name in bans:
            yield _ban(name, bans[name])
        if name in failed:
            yield Obstacle(f"{name} has failed on this node", f"journalctl -t cloudvip; {change} --cleanup")


def is_in_maintenance(seen: ElementTree.Element, node: str) -> bool:
    """Whether `cloudvip maintenance on` has marked a node. Pacemaker's own maintenance mode is something else."""
    return seen.find(f"node_attributes/node[@name='{node}']/attribute[@name='{MAINTENANCE_ATTRIBUTE}']") is not None


def _ban(resource: str, constraint: str) -> Obstacle:
    text = f"{resource} is banned from this node by the constraint {constraint}"
    if constraint.startswith("cli-"):
        return Obstacle(text, f"crm_resource --resource {resource} --clear", SETUP)
    return Obstacle(text, deletion(constraint), SETUP)


def deletion(constraint: str) -> str:
    """The command that deletes a constraint. crm_mon knows one with a rule by the id of that rule."""
    return f"cibadmin --delete --xpath \"//constraints/*[.//@id='{constraint}']\""


def _agent_of(resource: ElementTree.Element) -> str:
    # Pacemaker 2.0 writes two colons after the standard.
    return resource.get("resource_agent", "").replace("::", ":")


def vip_resources(seen: ElementTree.Element) -> List[ElementTree.Element]:
    """The resources of the VIP groups."""
    return [resource for resource in seen.iter("resource") if _agent_of(resource) == _AGENT]


def agents(seen: ElementTree.Element) -> Iterator[Agent]:
    """The services that run by a resource agent of their own."""
    for resource in seen.iter("resource"):
        name = resource.get("id", "")
        if name.startswith(SERVICE) and _agent_of(resource) != _UNIT_AGENT:
            state = "FAILED" if resource.get("failed") == "true" else resource.get("role", "")
            yield Agent(name[len(SERVICE) :], _agent_of(resource), _attributes(resource, "node").get("name", ""), state)


def service_failures(seen: ElementTree.Element, group: str, node: str) -> List[str]:
    """The essential services of a VIP group that Pacemaker no longer starts on a node, each with its last failure."""
    members = {member.get("id") for member in seen.findall(f"resources/group[@id='{SERVICES}{group}']/resource")}
    history = seen.findall(f"node_history/node[@name='{node}']/resource_history")
    return [f"{e.get('id')} {e.get('last-failure')}" for e in history if e.get("id") in members and _has_failed(e)]


def _has_failed(entry: ElementTree.Element) -> bool:
    """Whether a resource has failed so often that the cluster does not start it on the node."""
    # As Pacemaker writes an endless number.
    failures, limit = (
        1_000_000 if text == "INFINITY" else int(text) if text.isdecimal() else 0
        for text in (entry.get(key, "0").lstrip("+") for key in ("fail-count", "migration-threshold"))
    )
    return 0 < limit <= failures


def _attributes(seen: ElementTree.Element, path: str) -> Dict[str, str]:
    element = seen.find(path)
    return {} if element is None else dict(element.attrib)


def _named(elements: List[ElementTree.Element], name: str) -> Optional[ElementTree.Element]:
    return next((element for element in elements if element.get("name") == name), None)


def fencing_findings(seen: ElementTree.Element) -> Iterator[Finding]:
    """The nodes that the cluster still waits to see off."""
    for node in seen.findall("nodes/node[@unclean='true']"):
        name = node.get("name", "")
        failed = seen.find(f"fence_history/fence_event[@target='{name}'][@status='failed']")
        reason = "" if failed is None else f": {failed.get('exit-reason') or 'it has failed'}"
        remedy = f"wait; or make sure that it is off, and then: stonith_admin --confirm {name}"
        yield warning("fencing of " + name, "its services stay down until it is known to be off" + reason, remedy)
