# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse crm_mon's XML for obstacles to a takeover, the state of services, and pending fencing."""

from typing import Dict, Iterable, Iterator, List, Optional, Set
from xml.etree import ElementTree

from cloudvip.base import process
from cloudvip.base.findings import PLAYBOOK, Finding, warning
from cloudvip.base.process import ProcessError
from cloudvip.core.maintenance import LEAVE_COMMAND
from cloudvip.engines.engine import MAINTENANCE, NO_MEMBER, NO_QUORUM, SETUP, STANDBY, AgentResource, Obstacle

_AGENT = "ocf:cloudvip:vips"
_UNIT_AGENT = "ocf:cloudvip:unit"
SERVICE = "cloudvip.service."
# Prefix of the resource group that has the essential services of a VIP group.
SERVICES = "cloudvip.services."
DEVICE = "cloudvip-fence"
# The node attribute that `cloudvip maintenance on` sets.
MAINTENANCE_ATTRIBUTE = "cloudvip-maintenance"
_SECONDS = 5.0
# The OCF codes that ban a resource at once, whatever its migration-threshold.
_HARD_CODES = ("2", "4", "5", "6")
# crm_mon shows a running start or stop in the resource's `role`. Its attribute `pending` is only set for a monitor,
# and stays set after a first monitor has failed.
_BUSY_ROLES = ("Starting", "Stopping", "Migrating", "Promoting", "Demoting")
_ROLE_DURING = {"start": "Starting", "stop": "Stopping", "promote": "Promoting", "demote": "Demoting"}


def query(seconds: float = _SECONDS) -> ElementTree.Element:
    """Run crm_mon, and return the cluster's status as parsed XML. Raises ProcessError."""
    status = parse(process.run(["crm_mon", "--one-shot", "--include=all", "--output-as=xml"], timeout=seconds))
    _show_slow_operations(status)
    return status


def _show_slow_operations(status: ElementTree.Element) -> None:
    """Set the role of each resource whose operation is still running according to the history.

    Pacemaker 2.1.5 applies a resource's failure-timeout to such operations too, and then shows the role from before.
    """
    online = {node.get("name") for node in status.findall("nodes/node[@online='true']")}
    for node in status.findall("node_history/node"):
        if node.get("name") not in online:
            continue
        for history in node:
            resource = status.find(f"resources//resource[@id='{history.get('id')}']")
            for running in history.findall("operation_history[@call='-1']"):
                if resource is not None and running.get("task") in _ROLE_DURING:
                    resource.set("role", _ROLE_DURING[running.attrib["task"]])


def parse(shown: bytes) -> ElementTree.Element:
    """Parse the XML output of a Pacemaker tool. Raises ProcessError."""
    try:
        return ElementTree.fromstring(shown)
    except ElementTree.ParseError as error:
        raise ProcessError(str(error)) from error


def find_obstacles(status: ElementTree.Element, me: str, vital: Optional[Dict[str, str]] = None) -> Iterator[Obstacle]:
    """Yield the obstacles to a takeover by the node `me` that crm_mon's output `status` shows.

    vital: replaces vital_resources(), in a cluster whose owner has chosen the IDs.
    """
    options = _attributes(status, "summary/cluster_options")
    maintenance = options.get("maintenance-mode") == "true"
    if maintenance:
        remedy = "crm_attribute --name maintenance-mode --delete"
        yield Obstacle("the cluster is in maintenance mode, so nobody takes over", remedy, MAINTENANCE)
    if options.get("stop-all-resources") == "true":
        remedy = "crm_attribute --name stop-all-resources --delete"
        yield Obstacle("the cluster has stop-all-resources set", remedy, SETUP)
    node = status.find(f"nodes/node[@name='{me}']")
    if node is None or node.get("online") != "true":
        remedy = "corosync-cfgtool -s; journalctl -u corosync -u pacemaker"
        yield Obstacle("this node is not a member of the cluster", remedy, NO_MEMBER)
        return
    yield from _member_obstacles(status, node, me)
    # In maintenance, Pacemaker shows every resource as unmanaged.
    is_idle = maintenance or node.get("maintenance") == "true"
    yield from _resource_obstacles(status, me, vital_resources(status) if vital is None else vital, is_idle)


def _member_obstacles(status: ElementTree.Element, node: ElementTree.Element, me: str) -> Iterator[Obstacle]:
    """Yield the obstacles that keep all resources from `node`, a member of the cluster whose name is `me`."""
    if _attributes(status, "summary/current_dc").get("with_quorum") == "false":
        lost = ", ".join(each.get("name", "") for each in status.findall("nodes/node[@online='false']"))
        remedy = f"bring {lost or 'the other nodes'} back; or if they are off: {LEAVE_COMMAND} --force"
        yield Obstacle("the cluster has no quorum", remedy, NO_QUORUM)
    if is_in_maintenance(status, me):
        yield Obstacle("this node is marked for maintenance", f"on {me}: {LEAVE_COMMAND}", MAINTENANCE)
    if node.get("standby") == "true":
        yield Obstacle("this node is in standby", f"on {me}: {LEAVE_COMMAND}", STANDBY)
    if node.get("maintenance") == "true":
        remedy = f"crm_attribute --node {me} --name maintenance --delete"
        yield Obstacle("this node is in maintenance", remedy, MAINTENANCE)


def _resource_obstacles(
    status: ElementTree.Element, me: str, vital: Dict[str, str], is_idle: bool
) -> Iterator[Obstacle]:
    """Yield the obstacles that keep single resources from the node `me`. vital: the group of each resource."""
    failed = barred_by_failure(status, me)
    bans = {b.get("resource", ""): b.get("id", "") for b in status.findall("bans/ban") if b.get("node") == me}
    unmanaged = {each.get("id") for each in vip_resources(status) if each.get("managed") == "false"}
    stopped = {each.get("id") for each in vip_resources(status) if each.get("target_role", "").lower() == "stopped"}
    for name, group in vital.items():
        unset = f"crm_resource --resource {name} --meta --delete-parameter"
        groups = (group,)
        if name in unmanaged and not is_idle:
            yield Obstacle(f"{name} is not managed", f"{unset} is-managed", MAINTENANCE, groups)
        if name in stopped:
            yield Obstacle(f"{name} is to be stopped", f"{unset} target-role", SETUP, groups)
        if name in bans:
            yield _ban(name, bans[name], me)._replace(groups=groups)
        if name in failed:
            yield _failure(name)._replace(groups=groups)


def _failure(resource: str) -> Obstacle:
    """Return the obstacle for a resource that has failed on this node."""
    cleanup = f"crm_resource --resource {resource} --cleanup"
    if resource.startswith(SERVICE):
        text = f"service {resource[len(SERVICE) :]} has failed on this node"
        return Obstacle(text, f"repair it, and then: {cleanup}")
    return Obstacle(f"{resource} has failed on this node", f"journalctl -t cloudvip; {cleanup}")


def vital_resources(status: ElementTree.Element) -> Dict[str, str]:
    """Return the resources without which a VIP group does not run on a node, each with the name of that group."""
    found: Dict[str, str] = {}
    # A VIP group's essential services form a resource group, so a failed or banned service keeps the VIPs away too.
    for group in status.findall("resources/group"):
        name = group.get("id", "")
        if name.startswith(SERVICES):
            found.update({each.get("id", ""): name[len(SERVICES) :] for each in (*group, group)})
    for name in (each.get("id", "") for each in vip_resources(status)):
        found[name] = name.partition("-")[2]
    return found


def is_in_maintenance(status: ElementTree.Element, node: str) -> bool:
    """Return whether `cloudvip maintenance on` has marked a node. This is not Pacemaker's own maintenance mode."""
    return status.find(f"node_attributes/node[@name='{node}']/attribute[@name='{MAINTENANCE_ATTRIBUTE}']") is not None


def _ban(resource: str, constraint: str, node: str) -> Obstacle:
    text = f"{resource} is banned from this node by the constraint {constraint}"
    if constraint.startswith("cli-"):
        # Without --node, this would also end the bans of other nodes.
        return Obstacle(text, f"crm_resource --resource {resource} --clear --node {node}  # if it is over", SETUP)
    return Obstacle(text, review_advice([constraint]), SETUP)


def review_advice(constraints: Iterable[str]) -> str:
    """Return the advice to change constraints of the user's, given their IDs or those of their rules."""
    ids = " or ".join(f".//@id='{each}'" for each in constraints)
    return f'cibadmin --query --xpath "//constraints/*[{ids}]"  # change what this shows, unless it is meant'


def _agent_of(resource: ElementTree.Element) -> str:
    # Pacemaker 2.0 writes `ocf::provider:type`, with two colons.
    return resource.get("resource_agent", "").replace("::", ":")


def vip_resources(status: ElementTree.Element) -> List[ElementTree.Element]:
    return [resource for resource in status.iter("resource") if _agent_of(resource) == _AGENT]


def busy_resources(status: ElementTree.Element) -> List[str]:
    """Return the IDs of the resources that start or stop, except for the VIP groups and the fence device."""
    # In a cloud outage, Pacemaker retries the VIPs and the fence device for ever, so a wait for them would never end.
    retried = {DEVICE, *(each.get("id") for each in vip_resources(status))}
    resources = (each for each in status.iter("resource") if each.get("id") not in retried)
    return [each.get("id", "") for each in resources if each.get("role") in _BUSY_ROLES]


def agents(status: ElementTree.Element) -> Iterator[AgentResource]:
    """Yield the services that use their own resource agent instead of ocf:cloudvip:unit."""
    for resource in status.iter("resource"):
        name = resource.get("id", "")
        if name.startswith(SERVICE) and _agent_of(resource) != _UNIT_AGENT:
            state = "FAILED" if resource.get("failed") == "true" else resource.get("role", "")
            yield AgentResource(
                name[len(SERVICE) :], _agent_of(resource), _attributes(resource, "node").get("name", ""), state
            )


def barred_by_failure(status: ElementTree.Element, node: str) -> Set[str]:
    """Return the IDs of the resources that Pacemaker does not start on a node until their failure is cleared."""
    history = status.findall(f"node_history/node[@name='{node}']/resource_history")
    hard = (each for each in status.findall(f"failures/failure[@node='{node}']") if each.get("exitcode") in _HARD_CODES)
    return {each.get("id", "") for each in history if _has_failed(each)}.union(
        each.get("op_key", "").rsplit("_", 2)[0] for each in hard
    )


def _has_failed(entry: ElementTree.Element) -> bool:
    """Return whether a resource's fail count on a node has reached its migration-threshold."""
    failures = _parse_count(entry.get("fail-count", "0"))
    limit = _parse_count(entry.get("migration-threshold", "0"))
    return 0 < limit <= failures


def _parse_count(text: str) -> int:
    """Parse a count that may be Pacemaker's INFINITY. Return 0 for a negative or malformed one."""
    text = text.lstrip("+")
    if text == "INFINITY":
        return 1_000_000
    return int(text) if text.isdecimal() else 0


def _attributes(status: ElementTree.Element, path: str) -> Dict[str, str]:
    element = status.find(path)
    return {} if element is None else dict(element.attrib)


def frozen_findings(status: ElementTree.Element) -> Iterator[Finding]:
    """Yield a warning if the user has added resources that a node without quorum would go on running, unfenced."""
    options = _attributes(status, "summary/cluster_options")
    if options.get("no-quorum-policy") == "freeze" and options.get("stonith-enabled") == "false":
        ours = ("ocf:cloudvip:", "stonith:")
        names = sorted({r.get("id", "") for r in status.iter("resource") if not _agent_of(r).startswith(ours)})
        if names:
            yield warning("no-quorum-policy", f"is freeze, so {', '.join(names)} could run twice in a split", PLAYBOOK)


def fencing_findings(status: ElementTree.Element) -> Iterator[Finding]:
    """Yield a warning for each unclean node, which the cluster has not yet confirmed as fenced."""
    for node in status.findall("nodes/node[@unclean='true']"):
        name = node.get("name", "")
        failed = status.find(f"fence_history/fence_event[@target='{name}'][@status='failed']")
        reason = "" if failed is None else f": {failed.get('exit-reason') or 'it has failed'}"
        remedy = f"wait; or make sure that it is off, and then: stonith_admin --confirm {name}"
        yield warning("fencing of " + name, "its services stay down until it is known to be off" + reason, remedy)
