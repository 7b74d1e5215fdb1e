# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Edit the resource groups, constraints and alerts of a Pacemaker CIB, as pure functions on XML.

This runs on the nodes: Python 3.6 and the standard library only.
"""

import copy
import xml.etree.ElementTree as ET
from typing import Any, Dict, Iterator, List, Mapping, NamedTuple, Set, Tuple

# The kinds of event that a Pacemaker alert can subscribe to, each with the XML element that selects it.
EVENTS = {"nodes": "select_nodes", "fencing": "select_fencing", "resources": "select_resources"}


class ResourceGroup(NamedTuple):
    """A Pacemaker resource group. Its members start in this order on one node, and stop in reverse order."""

    id: str
    members: Tuple[str, ...]


class Constraint(NamedTuple):
    """A Pacemaker constraint, or one of its child elements, in a form that can be compared."""

    tag: str
    attributes: Mapping[str, str]
    children: Tuple["Constraint", ...] = ()

    @classmethod
    def of(cls, element: ET.Element) -> "Constraint":
        """Convert an XML element and its children."""
        return cls(element.tag, dict(element.attrib), tuple(map(cls.of, element)))

    def element(self) -> ET.Element:
        """Return the constraint as an XML element."""
        element = ET.Element(self.tag, dict(self.attributes))
        element.extend([child.element() for child in self.children])
        return element


def _last_choice(entry: Mapping[str, str]) -> Constraint:
    # Prefer the nodes without the attribute instead of penalising those with it: if every node had a negative score,
    # the resource would stop.
    name = entry["id"]
    test = Constraint("expression", {"id": f"{name}.test", "attribute": entry["attribute"], "operation": "not_defined"})
    rule = Constraint("rule", {"id": f"{name}.rule", "score": entry["score"]}, (test,))
    return Constraint("rsc_location", {"id": name, "rsc": entry["resource"]}, (rule,))


class Alert(NamedTuple):
    """A Pacemaker alert: a program that the cluster runs on the selected kinds of event."""

    id: str
    path: str
    events: Tuple[str, ...]


class GroupsAndConstraints(NamedTuple):
    """The resource groups, constraints and alerts of a request to change the CIB.

    :param prefix: unrequested resources, groups, constraints and alerts whose id begins with this prefix are removed
    """

    groups: Tuple[ResourceGroup, ...]
    constraints: Tuple[Constraint, ...]
    alerts: Tuple[Alert, ...]
    prefix: str

    @classmethod
    def from_params(cls, params: Mapping[str, Any]) -> "GroupsAndConstraints":
        """Read the groups, constraints and alerts from the options of the module ``pacemaker_cib``."""
        constraints = [
            Constraint(
                "rsc_colocation",
                {"id": entry["id"], "rsc": entry["resource"], "with-rsc": entry["with_resource"], "score": "INFINITY"},
            )
            for entry in params.get("colocations") or []
        ]
        constraints += [
            Constraint(
                "rsc_order",
                {"id": entry["id"], "first": entry["first"], "then": entry["then"], "kind": "Mandatory"},
            )
            for entry in params.get("orders") or []
        ]
        constraints += map(_last_choice, params.get("last_choices") or [])
        return cls(
            tuple(ResourceGroup(entry["id"], tuple(entry["members"])) for entry in params.get("groups") or []),
            tuple(constraints),
            tuple(Alert(entry["id"], entry["path"], tuple(entry["events"])) for entry in params.get("alerts") or []),
            params.get("purge_prefix") or "",
        )


def purged_by_prefix(resources: ET.Element, extras: GroupsAndConstraints, requested: Set[str]) -> List[str]:
    """Return the ids of the resources that begin with the purge prefix and are no longer requested."""
    found = [str(primitive.get("id")) for primitive in resources.iter("primitive")]
    return [name for name in found if extras.prefix and name.startswith(extras.prefix) and name not in requested]


def put(
    configuration: ET.Element,
    resources: ET.Element,
    constraints: ET.Element,
    extras: GroupsAndConstraints,
    requested: Set[str],
) -> None:
    """Write the requested groups, constraints and alerts into the CIB. The resources must already be there.

    :param requested: the ids of the requested resources. Any other member of a group was added by an operator, and
        stays.
    """
    for group in extras.groups:
        _put_group(resources, group, requested)
    wanted = {group.id for group in extras.groups}
    for group_element in resources.findall("group"):
        name = str(group_element.get("id"))
        if extras.prefix and name.startswith(extras.prefix) and name not in wanted:
            # Dissolve an obsolete group. Its members, including any that an operator has added, keep running ungrouped.
            _ungroup(resources, group_element, {str(found.get("id")) for found in group_element.findall("primitive")})
        if group_element.find("primitive") is None:
            resources.remove(group_element)
            remove_references(configuration, name)
    _put_constraints(constraints, extras)
    _put_alerts(configuration, extras)


def with_stopped(current: ET.Element, names: Set[str], prefix: str) -> ET.Element:
    """Return a copy of the CIB in which these resources stop, in reverse order and without affecting the others.

    They move into a group that is banned from all nodes. Its id has the purge prefix, so the next change removes it.
    """
    root = copy.deepcopy(current)
    name = f"{prefix}leaving"
    (configuration,) = root.findall("configuration")
    (resources,) = configuration.findall("resources")
    (constraints,) = configuration.findall("constraints")
    members = tuple(str(found.get("id")) for found in resources.iter("primitive") if found.get("id") in names)
    _put_group(resources, ResourceGroup(name, members), set(members))
    emptied = [group for group in resources.findall("group") if group.find("primitive") is None]
    for group in emptied:
        resources.remove(group)
    for each in (name, *members, *(str(group.get("id")) for group in emptied)):
        remove_references(configuration, each)
    test = Constraint("expression", {"id": f"{name}.test", "attribute": "#uname", "operation": "defined"})
    rule = Constraint("rule", {"id": f"{name}.rule", "score": "-INFINITY"}, (test,))
    constraints.append(Constraint("rsc_location", {"id": f"{name}.ban", "rsc": name}, (rule,)).element())
    return root


def restart_seconds(root: ET.Element, prefix: str) -> int:
    """Return the sum of the start and stop timeouts of the resources whose id begins with `prefix`, in seconds."""
    timeouts = (
        operation.get("timeout", "").rstrip("s")
        for primitive in root.iter("primitive")
        for operation in primitive.iterfind("operations/op")
        if prefix and primitive.get("id", "").startswith(prefix) and operation.get("name") in ("start", "stop")
    )
    return sum(int(timeout) for timeout in timeouts if timeout.isdecimal())


def _put_group(resources: ET.Element, wanted: ResourceGroup, requested: Set[str]) -> None:
    group = next((found for found in resources.findall("group") if found.get("id") == wanted.id), None)
    if group is None:
        group = ET.SubElement(resources, "group", {"id": wanted.id})
    _ungroup(resources, group, requested - set(wanted.members))
    present = [str(found.get("id")) for found in group.findall("primitive")]
    if [name for name in present if name in wanted.members] == list(wanted.members):
        return
    for name in wanted.members:
        for parent in list(resources.iter()):
            for primitive in parent.findall("primitive"):
                if primitive.get("id") == name:
                    parent.remove(primitive)
                    group.append(primitive)


def _ungroup(resources: ET.Element, group: ET.Element, names: Set[str]) -> None:
    """Move resources out of a group."""
    for primitive in group.findall("primitive"):
        if primitive.get("id") in names:
            group.remove(primitive)
            resources.append(primitive)


def remove_references(configuration: ET.Element, name: str) -> None:
    """Remove the references to a deleted resource or group from constraints, resource sets and tags."""
    for section, part in (("constraints", "resource_ref"), ("tags", "obj_ref")):
        for parent in configuration.findall(section):
            _remove_descendants(parent, part, name)
            _remove_empty(parent, part)
    constraints = configuration.find("constraints")
    if constraints is None:
        return
    for constraint in list(constraints):
        named = [constraint.get(key) for key in ("rsc", "with-rsc", "first", "then")]
        if name in named:
            constraints.remove(constraint)


def _remove_descendants(root: ET.Element, tag: str, element_id: str) -> None:
    """Remove the elements with this tag and id, at any depth."""
    for parent in list(root.iter()):
        for child in parent.findall(tag):
            if child.get("id") == element_id:
                parent.remove(child)


def _remove_empty(section: ET.Element, part: str) -> None:
    """Remove the resource sets, constraints and tags that no longer refer to any resource."""
    for entry in list(section):
        for resource_set in entry.findall("resource_set"):
            if resource_set.find(part) is None:
                entry.remove(resource_set)
        alone = entry.tag != "tag" and {"rsc", "first", "rsc-pattern"} & set(entry.keys())
        if not alone and entry.find(part) is None and entry.find("resource_set") is None:
            section.remove(entry)


def _put_constraints(constraints: ET.Element, extras: GroupsAndConstraints) -> None:
    wanted = {each.attributes["id"]: each for each in extras.constraints}
    for constraint in list(constraints):
        name = str(constraint.get("id"))
        each = wanted.get(name)
        if each == Constraint.of(constraint):
            del wanted[name]
        elif each or (extras.prefix and name.startswith(extras.prefix)):
            constraints.remove(constraint)
    for each in wanted.values():
        constraints.append(each.element())


def _put_alerts(configuration: ET.Element, extras: GroupsAndConstraints) -> None:
    section = configuration.find("alerts")
    if section is None:
        if not extras.alerts:
            return
        section = ET.SubElement(configuration, "alerts")
    wanted = {alert.id: alert for alert in extras.alerts}
    for found in section.findall("alert"):
        name = str(found.get("id"))
        if extras.prefix and name.startswith(extras.prefix) and name not in wanted:
            section.remove(found)
    for alert in wanted.values():
        _put_alert(section, alert)
    if not len(section):
        configuration.remove(section)


def _put_alert(section: ET.Element, wanted: Alert) -> None:
    alert = next((found for found in section.findall("alert") if found.get("id") == wanted.id), None)
    if alert is None:
        alert = ET.SubElement(section, "alert", {"id": wanted.id})
    alert.set("path", wanted.path)
    select = alert.find("select")
    tags = [EVENTS[event] for event in wanted.events]
    if select is not None and [found.tag for found in select] == tags:
        return
    if select is not None:
        alert.remove(select)
    select = ET.Element("select")
    for tag in tags:
        ET.SubElement(select, tag)
    alert.insert(0, select)


def diff_lines(root: ET.Element, extras: GroupsAndConstraints) -> Iterator[str]:
    """Yield one line for ``--diff`` for each group and alert in the CIB that the request manages."""
    groups = {group.id for group in extras.groups}
    for group in root.iterfind("configuration/resources/group"):
        name = str(group.get("id"))
        if name in groups or (extras.prefix and name.startswith(extras.prefix)):
            yield " ".join(["group", name, *(str(found.get("id")) for found in group.findall("primitive"))])
    alerts = {alert.id for alert in extras.alerts}
    for alert in root.iterfind("configuration/alerts/alert"):
        name = str(alert.get("id"))
        if name in alerts or (extras.prefix and name.startswith(extras.prefix)):
            events = [found.tag for found in alert.iterfind("select/*")]
            yield " ".join(["alert", name, str(alert.get("path")), *events])


def interrupted(simulation: str, removed: Set[str]) -> List[str]:
    """Return the simulated actions that would stop, restart, recover or move a resource.

    :param simulation: output of ``crm_simulate --simulate``
    :param removed: resources that the change removes on purpose; their actions are ignored
    """
    found: Dict[str, None] = {}
    summary = simulation.partition("Transition Summary:")[2].partition("\n\n")[0]
    for line in summary.splitlines():
        words = line.replace("*", " ").split()
        if len(words) > 1 and words[0] in ("Restart", "Stop", "Move", "Recover") and words[1] not in removed:
            found[" ".join(words)] = None
    return list(found)
