# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Groups of resources in a CIB, what ties them to others, and alerts; pure functions on XML.

This runs on the nodes: Python 3.6 and the standard library only.
"""

import xml.etree.ElementTree as ET
from typing import Any, Dict, Iterator, List, Mapping, NamedTuple, Set, Tuple

# What an alert can be told of, and the element that selects it.
EVENTS = {"nodes": "select_nodes", "fencing": "select_fencing", "resources": "select_resources"}


class Group(NamedTuple):
    """Resources that start in this order on one node, and stop in the reverse."""

    id: str
    members: Tuple[str, ...]


class Tie(NamedTuple):
    """A constraint, or an element within one."""

    tag: str
    attributes: Mapping[str, str]
    children: Tuple["Tie", ...] = ()

    @classmethod
    def of(cls, element: ET.Element) -> "Tie":
        """Read an element."""
        return cls(element.tag, dict(element.attrib), tuple(map(cls.of, element)))

    def element(self) -> ET.Element:
        """Return it as an element."""
        element = ET.Element(self.tag, dict(self.attributes))
        element.extend([child.element() for child in self.children])
        return element


def _last_choice(entry: Mapping[str, str]) -> Tie:
    # No negative score for the others: if all nodes had that, the resource would stop.
    name = entry["id"]
    test = Tie("expression", {"id": f"{name}.test", "attribute": entry["attribute"], "operation": "not_defined"})
    rule = Tie("rule", {"id": f"{name}.rule", "score": entry["score"]}, (test,))
    return Tie("rsc_location", {"id": name, "rsc": entry["resource"]}, (rule,))


class Alert(NamedTuple):
    """A program that the cluster runs when something happens."""

    id: str
    path: str
    events: Tuple[str, ...]


class Around(NamedTuple):
    """What a request wants around its resources.

    :param prefix: everything of these kinds whose id begins with it is removed if nobody asks for it
    """

    groups: Tuple[Group, ...]
    ties: Tuple[Tie, ...]
    alerts: Tuple[Alert, ...]
    prefix: str

    @classmethod
    def from_params(cls, params: Mapping[str, Any]) -> "Around":
        """Read the parameters of the module ``pacemaker_cib``."""
        ties = [
            Tie(
                "rsc_colocation",
                {"id": entry["id"], "rsc": entry["resource"], "with-rsc": entry["with_resource"], "score": "INFINITY"},
            )
            for entry in params.get("colocations") or []
        ]
        ties += [
            Tie(
                "rsc_order",
                {"id": entry["id"], "first": entry["first"], "then": entry["then"], "kind": "Mandatory"},
            )
            for entry in params.get("orders") or []
        ]
        ties += map(_last_choice, params.get("last_choices") or [])
        return cls(
            tuple(Group(entry["id"], tuple(entry["members"])) for entry in params.get("groups") or []),
            tuple(ties),
            tuple(Alert(entry["id"], entry["path"], tuple(entry["events"])) for entry in params.get("alerts") or []),
            params.get("purge_prefix") or "",
        )


def outdated(resources: ET.Element, around: Around, requested: Set[str]) -> List[str]:
    """Return the ids of the resources that the prefix claims and nobody asks for."""
    found = [str(primitive.get("id")) for primitive in resources.iter("primitive")]
    return [name for name in found if around.prefix and name.startswith(around.prefix) and name not in requested]


def put(
    configuration: ET.Element, resources: ET.Element, constraints: ET.Element, around: Around, requested: Set[str]
) -> None:
    """Set the groups, constraints and alerts, after the resources.

    :param requested: the ids of the requested resources. Others in a group have been added by a person, and stay.
    """
    for group in around.groups:
        _put_group(resources, group, requested)
    wanted = {group.id for group in around.groups}
    for group_element in resources.findall("group"):
        name = str(group_element.get("id"))
        if around.prefix and name.startswith(around.prefix) and name not in wanted:
            # Services that no longer belong to a group go on alone, and so do resources that a person has added to it.
            _release(resources, group_element, {str(found.get("id")) for found in group_element.findall("primitive")})
        if group_element.find("primitive") is None:
            resources.remove(group_element)
            forget(configuration, name)
    _put_ties(constraints, around)
    _put_alerts(configuration, around)


def _put_group(resources: ET.Element, wanted: Group, requested: Set[str]) -> None:
    group = next((found for found in resources.findall("group") if found.get("id") == wanted.id), None)
    if group is None:
        group = ET.SubElement(resources, "group", {"id": wanted.id})
    _release(resources, group, requested - set(wanted.members))
    present = [str(found.get("id")) for found in group.findall("primitive")]
    if [name for name in present if name in wanted.members] == list(wanted.members):
        return
    for name in wanted.members:
        for parent in list(resources.iter()):
            for primitive in parent.findall("primitive"):
                if primitive.get("id") == name:
                    parent.remove(primitive)
                    group.append(primitive)


def _release(resources: ET.Element, group: ET.Element, names: Set[str]) -> None:
    """Move resources out of a group."""
    for primitive in group.findall("primitive"):
        if primitive.get("id") in names:
            group.remove(primitive)
            resources.append(primitive)


def forget(configuration: ET.Element, name: str) -> None:
    """Remove what refers to a resource or group that is gone from sets of constraints and from tags."""
    for section, part in (("constraints", "resource_ref"), ("tags", "obj_ref")):
        for parent in list(configuration.iterfind(section)):
            for holder in list(parent.iter()):
                for reference in holder.findall(part):
                    if reference.get("id") == name:
                        holder.remove(reference)
            _remove_empty(parent, part)
    constraints = configuration.find("constraints")
    if constraints is not None:
        for constraint in list(constraints):
            if name in (constraint.get(key) for key in ("rsc", "with-rsc", "first", "then")):
                constraints.remove(constraint)


def _remove_empty(section: ET.Element, part: str) -> None:
    """Remove sets without a reference, and constraints and tags without a set."""
    for entry in list(section):
        for resource_set in entry.findall("resource_set"):
            if resource_set.find(part) is None:
                entry.remove(resource_set)
        alone = entry.tag != "tag" and {"rsc", "first", "rsc-pattern"} & set(entry.keys())
        if not alone and entry.find(part) is None and entry.find("resource_set") is None:
            section.remove(entry)


def _put_ties(constraints: ET.Element, around: Around) -> None:
    wanted = {tie.attributes["id"]: tie for tie in around.ties}
    for constraint in list(constraints):
        name = str(constraint.get("id"))
        tie = wanted.get(name)
        if tie == Tie.of(constraint):
            del wanted[name]
        elif tie or (around.prefix and name.startswith(around.prefix)):
            constraints.remove(constraint)
    for tie in wanted.values():
        constraints.append(tie.element())


def _put_alerts(configuration: ET.Element, around: Around) -> None:
    section = configuration.find("alerts")
    if section is None:
        if not around.alerts:
            return
        section = ET.SubElement(configuration, "alerts")
    wanted = {alert.id: alert for alert in around.alerts}
    for found in section.findall("alert"):
        name = str(found.get("id"))
        if around.prefix and name.startswith(around.prefix) and name not in wanted:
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


def lines(root: ET.Element, around: Around) -> Iterator[str]:
    """Return the groups and alerts of a request as text for people."""
    groups = {group.id for group in around.groups}
    for group in root.iterfind("configuration/resources/group"):
        name = str(group.get("id"))
        if name in groups or (around.prefix and name.startswith(around.prefix)):
            yield " ".join(["group", name, *(str(found.get("id")) for found in group.findall("primitive"))])
    alerts = {alert.id for alert in around.alerts}
    for alert in root.iterfind("configuration/alerts/alert"):
        name = str(alert.get("id"))
        if name in alerts or (around.prefix and name.startswith(around.prefix)):
            events = [found.tag for found in alert.iterfind("select/*")]
            yield " ".join(["alert", name, str(alert.get("path")), *events])


def interrupted(simulation: str, removed: Set[str]) -> List[str]:
    """Return what a change would stop, restart or move.

    :param simulation: output of ``crm_simulate --simulate``
    :param removed: resources that the change is to remove
    """
    found: Dict[str, None] = {}
    summary = simulation.partition("Transition Summary:")[2].partition("\n\n")[0]
    for line in summary.splitlines():
        words = line.replace("*", " ").split()
        if len(words) > 1 and words[0] in ("Restart", "Stop", "Move", "Recover") and words[1] not in removed:
            found[" ".join(words)] = None
    return list(found)
