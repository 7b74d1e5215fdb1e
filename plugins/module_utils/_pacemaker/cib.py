# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Edit and inspect Pacemaker's configuration (the CIB) and status, as pure functions on XML.

An edit changes only the elements that the request names, and never the status section, which Pacemaker maintains. This
runs on the nodes: Python 3.6 and the standard library only.
"""

import copy
import re
import xml.etree.ElementTree as ET
from typing import Any, Dict, Iterator, List, Mapping, NamedTuple, Optional, Set, Tuple

from .. import _migrations
from . import cib_groups

# The configuration of a cluster that has never run.
EMPTY = "<cib><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>"

PROPERTIES_ID = "cib-bootstrap-options"
DEFAULTS_ID = "rsc_defaults-options"
# The id and the value of the property `maintenance-mode` as the role `pacemaker` sets it. pcs and crmsh keep the id
# when an operator sets the property, but not this spelling of true.
_STOP_MODES = {("cloudvip-paused", "YES"), _migrations.STOP_MODE}

# Attributes by which a constraint refers to a resource.
REFERENCES = ("rsc", "with-rsc", "first", "then")
# Pacemaker's spellings of true, which are case-insensitive. Only crm_mon always prints `true` or `false`.
_TRUE = ("true", "on", "yes", "y", "1")
# Cluster properties that Pacemaker has renamed (old -> new), and the release that renamed them. If both names are set,
# Pacemaker reads the new one.
_RENAMED = {"stonith-enabled": "fencing-enabled", "stonith-max-attempts": "fencing-max-attempts"}
_RENAMED_IN = [3, 0, 2]


class CibError(Exception):
    """The CIB cannot be read or changed as requested. The message gives the reason."""


class ResourceOperation(NamedTuple):
    """An operation of a resource; name and interval identify it.

    :param attributes: attributes of the operation, such as timeout
    :param params: parameters for the agent when it runs this operation, such as OCF_CHECK_LEVEL
    """

    name: str
    interval: str
    attributes: Mapping[str, str]
    params: Mapping[str, str]


class Primitive(NamedTuple):
    """A primitive resource.

    A request replaces all parameters and operations of the resource. It sets only the given meta attributes, because
    Pacemaker's tools store an operator's decisions, such as target-role, in the others.
    """

    id: str
    present: bool
    agent: Mapping[str, str]
    params: Mapping[str, str]
    meta: Mapping[str, str]
    operations: Tuple[ResourceOperation, ...]


class LocationConstraint(NamedTuple):
    """A resource's preference for a node."""

    id: str
    present: bool
    resource: str
    node: str
    score: str


class CibRequest(NamedTuple):
    """The desired changes to the CIB, which are applied in one transaction."""

    properties: Mapping[str, str]
    resource_defaults: Mapping[str, str]
    resources: Tuple[Primitive, ...]
    locations: Tuple[LocationConstraint, ...]
    purge_agent: Mapping[str, str]
    extras: cib_groups.GroupsAndConstraints

    @classmethod
    def from_params(cls, params: Mapping[str, Any]) -> "CibRequest":
        """Build a request from the options of the module ``pacemaker_cib``."""
        return cls(
            properties=_texts(params["properties"]),
            resource_defaults=_texts(params["resource_defaults"]),
            resources=tuple(_resource(entry) for entry in params["resources"]),
            locations=tuple(
                LocationConstraint(
                    id=entry["id"],
                    present=entry["state"] == "present",
                    resource=entry["resource"] or "",
                    node=entry["node"] or "",
                    score=entry["score"] or "",
                )
                for entry in params["locations"]
            ),
            purge_agent=_agent("purge_agent", params["purge_agent"]) if params["purge_agent"] else {},
            extras=cib_groups.GroupsAndConstraints.from_params(params),
        )


def _resource(entry: Mapping[str, Any]) -> Primitive:
    operations = [
        ResourceOperation(
            name=operation["name"],
            interval=operation["interval"],
            attributes=_texts(operation["attributes"]),
            params=_texts(operation["params"]),
        )
        for operation in entry["operations"]
    ]
    return Primitive(
        id=entry["id"],
        present=entry["state"] == "present",
        agent=_agent(f"agent of resource '{entry['id']}'", entry["agent"]) if entry["state"] == "present" else {},
        params=_texts(entry["params"]),
        meta=_texts(entry["meta"]),
        operations=tuple(operations),
    )


def _agent(subject: str, name: str) -> Dict[str, str]:
    parts = name.split(":")
    # Fence agents have no provider.
    keys = ("class", "type") if parts[0] == "stonith" else ("class", "provider", "type")
    if len(parts) != len(keys) or not all(parts):
        raise CibError(f"{subject} = '{name}': expected {':'.join(keys)}")
    return dict(zip(keys, parts))


def _texts(values: Mapping[str, Any]) -> Dict[str, str]:
    return {name: _text(value) for name, value in values.items()}


def _text(value: object) -> str:
    # XML booleans are lower case; str(True) is not.
    return str(value).lower() if isinstance(value, bool) else str(value)


def parse(xml: str) -> ET.Element:
    """Parse a CIB.

    :raises CibError: if the text is no CIB
    """
    try:
        root = ET.fromstring(xml)
    except (ET.ParseError, UnicodeError) as error:
        raise CibError(f"the cluster's configuration is not XML: {error}") from error
    if root.tag != "cib" or root.find("configuration") is None:
        raise CibError(f"the cluster's configuration starts with <{root.tag}>: expected <cib> with a <configuration>")
    return root


def serialise(root: ET.Element) -> str:
    """Return the XML text of a CIB."""
    return ET.tostring(root, encoding="unicode")


def apply(current: ET.Element, request: CibRequest) -> ET.Element:
    """Return a copy of the CIB with the requested changes. An equal copy means that there is nothing to do."""
    root = copy.deepcopy(current)
    configuration = _child(root, "configuration")
    if request.properties:
        crm_config = _child(configuration, "crm_config")
        _set_pairs(_set(crm_config, "cluster_property_set", PROPERTIES_ID), _properties(current, request))
    if request.resource_defaults:
        defaults = _child(configuration, "rsc_defaults")
        _set_pairs(_set(defaults, "meta_attributes", DEFAULTS_ID), request.resource_defaults)
    resources = _child(configuration, "resources")
    constraints = _child(configuration, "constraints")
    for resource in request.resources:
        if resource.present:
            _put_resource(resources, resource)
        else:
            _drop_resource(resources, constraints, resource.id)
    for resource_id in _purged(root, request):
        _drop_resource(resources, constraints, resource_id)
    for name in ids(current) - ids(root):
        cib_groups.remove_references(configuration, name)
    cib_groups.put(configuration, resources, constraints, request.extras, {each.id for each in request.resources})
    for location in request.locations:
        _put_location(constraints, location)
    return root


def _properties(root: ET.Element, request: CibRequest) -> Dict[str, str]:
    """Return the requested cluster properties, plus the new names of those that Pacemaker has renamed.

    A new name is added if the cluster's version supports it or the CIB already has it. The old name stays for nodes
    with an older Pacemaker.
    """
    existing = {pair.get("name"): pair.get("value", "") for pair in root.iterfind("configuration/crm_config/*/nvpair")}
    version = [int(number) for number in re.findall(r"\d+", existing.get("dc-version", ""))[:3]]
    renamed = {
        new: request.properties[old]
        for old, new in _RENAMED.items()
        if old in request.properties and (version >= _RENAMED_IN or new in existing)
    }
    return {**renamed, **request.properties}


def ids(root: ET.Element) -> Set[str]:
    """Return the ids of all resources."""
    return {str(primitive.get("id")) for primitive in root.iterfind("configuration/resources//primitive")}


def _child(parent: ET.Element, tag: str) -> ET.Element:
    found = parent.find(tag)
    return ET.SubElement(parent, tag) if found is None else found


def _set(parent: ET.Element, tag: str, new_id: str) -> ET.Element:
    """Return the first set of name-value pairs that has no rule and so always applies. Create one if needed."""
    for found in parent.findall(tag):
        if found.find("rule") is None:
            return found
    return ET.SubElement(parent, tag, {"id": new_id})


def _set_pairs(pairs: ET.Element, wanted: Mapping[str, str], exact: bool = False) -> None:
    existing = {pair.get("name"): pair for pair in pairs.findall("nvpair")}
    for name, value in wanted.items():
        pair = existing.get(name)
        if pair is None:
            pair = ET.SubElement(pairs, "nvpair", {"id": f"{pairs.get('id')}-{name}", "name": name})
        pair.set("value", value)
    if exact:
        for known, pair in existing.items():
            if known not in wanted:
                pairs.remove(pair)


def _put_pairs(parent: ET.Element, tag: str, wanted: Mapping[str, str], exact: bool) -> None:
    if wanted:
        _set_pairs(_set(parent, tag, f"{parent.get('id')}-{tag}"), wanted, exact)
    elif exact:
        for found in parent.findall(tag):
            parent.remove(found)


def _put_resource(resources: ET.Element, wanted: Primitive) -> None:
    primitive = next((found for found in resources.iter("primitive") if found.get("id") == wanted.id), None)
    if primitive is None:
        primitive = ET.SubElement(resources, "primitive", {"id": wanted.id, **wanted.agent})
    existing = {name: value for name, value in primitive.items() if name != "id"}
    if existing != wanted.agent:
        raise CibError(f"resource '{wanted.id}' exists with {existing}: expected {dict(wanted.agent)}")
    _put_pairs(primitive, "instance_attributes", wanted.params, exact=True)
    _put_pairs(primitive, "meta_attributes", wanted.meta, exact=False)
    _put_operations(primitive, wanted.operations)


def _put_operations(primitive: ET.Element, wanted: Tuple[ResourceOperation, ...]) -> None:
    operations = _child(primitive, "operations")
    existing = {(op.get("name"), op.get("interval")): op for op in operations.findall("op")}
    for operation in wanted:
        op = existing.pop((operation.name, operation.interval), None)
        if op is None:
            op_id = f"{primitive.get('id')}-{operation.name}-interval-{operation.interval}"
            identity = {"id": op_id, "name": operation.name, "interval": operation.interval}
            op = ET.SubElement(operations, "op", identity)
        for name in set(op.keys()) - {"id", "name", "interval", *operation.attributes}:
            del op.attrib[name]
        op.attrib.update(operation.attributes)
        _put_pairs(op, "instance_attributes", operation.params, exact=True)
    for op in existing.values():
        operations.remove(op)


def _purged(root: ET.Element, request: CibRequest) -> Set[str]:
    """Return the ids of unrequested resources that use `purge_agent`, or whose id begins with `purge_prefix`."""
    found = {
        str(primitive.get("id"))
        for primitive in root.iterfind("configuration/resources//primitive")
        if request.purge_agent and request.purge_agent.items() <= primitive.attrib.items()
    }
    requested = {resource.id for resource in request.resources}
    resources = root.find("configuration/resources")
    ours = [] if resources is None else cib_groups.purged_by_prefix(resources, request.extras, requested)
    return (found - requested) | set(ours)


def _drop_resource(resources: ET.Element, constraints: ET.Element, resource_id: str) -> None:
    for parent in list(resources.iter()):
        for primitive in parent.findall("primitive"):
            if primitive.get("id") == resource_id:
                parent.remove(primitive)
    for constraint in list(constraints):
        if resource_id in (constraint.get(name) for name in REFERENCES):
            constraints.remove(constraint)


def _put_location(constraints: ET.Element, wanted: LocationConstraint) -> None:
    found = next((entry for entry in constraints.findall("rsc_location") if entry.get("id") == wanted.id), None)
    if not wanted.present:
        if found is not None:
            constraints.remove(found)
        return
    attributes = {"id": wanted.id, "rsc": wanted.resource, "score": wanted.score, "node": wanted.node}
    if found is None:
        ET.SubElement(constraints, "rsc_location", attributes)
    elif dict(found.attrib) != attributes:
        found.clear()
        found.attrib.update(attributes)


def describe(root: ET.Element, request: CibRequest) -> str:
    """Return the parts of the CIB that the request names, as text for ``--diff``.

    Other resources are omitted, because their parameters may be secret.
    """
    return "".join(f"{line}\n" for line in _lines(root, request))


def _lines(root: ET.Element, request: CibRequest) -> Iterator[str]:
    properties = root.find("configuration/crm_config/cluster_property_set")
    for name, value in sorted(_pairs(properties).items()):
        if name in _properties(root, request):
            yield f"property {name}={value}"
    defaults = root.find("configuration/rsc_defaults/meta_attributes")
    for name, value in sorted(_pairs(defaults).items()):
        if name in request.resource_defaults:
            yield f"resource default {name}={value}"
    yield from cib_groups.diff_lines(root, request.extras)
    named = {resource.id for resource in request.resources} | _purged(root, request)
    named |= {group.id for group in request.extras.groups}
    for primitive in root.iterfind("configuration/resources//primitive"):
        if primitive.get("id") in named:
            yield from _resource_lines(primitive)
    locations = {location.id for location in request.locations}
    for constraint in root.iterfind("configuration/constraints/*"):
        if constraint.get("id") in locations or named & {constraint.get(name) for name in REFERENCES}:
            yield " ".join([constraint.tag, *(f"{name}={value}" for name, value in sorted(constraint.items()))])


def _resource_lines(primitive: ET.Element) -> Iterator[str]:
    agent = ":".join(value for value in map(primitive.get, ("class", "provider", "type")) if value)
    yield f"resource {primitive.get('id')} {agent}"
    for word, tag in (("param", "instance_attributes"), ("meta", "meta_attributes")):
        for name, value in sorted(_pairs(primitive.find(tag)).items()):
            yield f"  {word} {name}={value}"
    for op in primitive.iterfind("operations/op"):
        attributes = {name: value for name, value in op.items() if name not in ("id", "name")}
        attributes.update(_pairs(op.find("instance_attributes")))
        yield " ".join([f"  op {op.get('name')}", *(f"{name}={value}" for name, value in sorted(attributes.items()))])


def _pairs(parent: Optional[ET.Element]) -> Dict[str, str]:
    if parent is None:
        return {}
    return {str(pair.get("name")): str(pair.get("value")) for pair in parent.findall("nvpair")}


def contents(root: ET.Element) -> Dict[str, List[Dict[str, Any]]]:
    """Return the CIB's resources, and the groups, constraints and tags that refer to them.

    Only the parameters of VIP groups are included, because those of other resources may be secret.
    """
    templates = {each.get("id", ""): each for each in root.iterfind("configuration/resources/template")}
    resources = [
        _listed_resource(found, templates.get(found.get("template", ""), found))
        for found in root.iterfind("configuration/resources//primitive")
    ]
    references = [
        {"id": str(found.get("id")), "resources": _referenced_ids(found)}
        for section in ("resources//*[primitive]", "constraints/*", "tags/*")
        for found in root.iterfind(f"configuration/{section}")
    ]
    return {"resources": resources, "references": references}


def _listed_resource(resource: ET.Element, definition: ET.Element) -> Dict[str, str]:
    """Describe a primitive. `definition` is its template, or else the primitive itself."""
    agent = ":".join(value for value in map(definition.get, ("class", "provider", "type")) if value)
    listed = {"id": str(resource.get("id")), "agent": agent}
    pairs = (pair for each in (definition, resource) for pair in each.iterfind("instance_attributes/nvpair"))
    given = {pair.get("name"): pair.get("value", "") for pair in pairs}
    if definition.get("provider") == "cloudvip" and "group" in given:
        listed.update(group=given["group"], revision=given.get("revision", ""))
    return listed


def _referenced_ids(element: ET.Element) -> List[str]:
    """Return the ids of the resources that an element contains or refers to."""
    attributes = [element.get(name) for name in REFERENCES]
    inside = [found.get("id") for tag in ("primitive", "resource_ref", "obj_ref") for found in element.iter(tag)]
    return [name for name in attributes + inside if name]


def former_nodes(root: ET.Element, nodes: List[str]) -> List[str]:
    """Return the CIB's nodes that are not in `nodes`, except remote and guest nodes, which belong to resources."""
    members = [node for node in root.iterfind("configuration/nodes/node") if node.get("type") != "remote"]
    return [node.get("uname", "") for node in members if node.get("uname") not in nodes]


def in_maintenance(root: ET.Element, nodes: List[str]) -> List[str]:
    """Return the members of `nodes` that are in transient maintenance, which ends when their Pacemaker stops."""
    attribute = "transient_attributes/instance_attributes/nvpair[@name='maintenance']"
    found = [
        state.get("uname")
        for state in root.iterfind("status/node_state")
        if any(pair.get("value", "").lower() in _TRUE for pair in state.iterfind(attribute))
    ]
    return [node for node in nodes if node in found]


def end_stop_mode(root: ET.Element) -> str:
    """Delete the maintenance mode in which the role has stopped the cluster. Return its id, or "" without one."""
    for pairs in root.iterfind("configuration/crm_config/cluster_property_set"):
        for pair in pairs:
            if (pair.get("id"), pair.get("value")) in _STOP_MODES:
                pairs.remove(pair)
                return pair.attrib["id"]
    return ""


def membership_problems(status: str, nodes: List[str]) -> List[str]:
    """Return why the cluster cannot accept a configuration yet: no coordinator (DC), no quorum, or offline nodes.

    :param status: output of ``crm_mon --one-shot --output-as=xml``
    """
    root = _parse_status(status)
    coordinator = root.find("summary/current_dc")
    if coordinator is None or coordinator.get("present") != "true":
        return ["the cluster has not elected a coordinator"]
    problems = []
    if coordinator.get("with_quorum") != "true":
        problems.append("the cluster has no quorum")
    online = {
        node.get("name")
        for node in root.iterfind("nodes/node")
        if node.get("online") == "true" and node.get("pending") != "true" and node.get("unclean") != "true"
    }
    problems += [f"node '{node}' is not online in the cluster" for node in nodes if node not in online]
    return problems


def resource_problems(status: str, request: CibRequest) -> List[str]:
    """Return a message for each resource that is not in its requested state: started on exactly one node, or gone.

    :param status: output of ``crm_mon --one-shot --output-as=xml``
    """
    root = _parse_status(status)
    states = _states(root)
    present = [resource for resource in request.resources if resource.present]
    agent = ":".join(request.purge_agent.values())
    # Pacemaker 2.0 separates class and provider by two colons.
    purged = {name for name, state in states.items() if state.get("resource_agent", "").replace("::", ":") == agent}
    prefix = request.extras.prefix
    purged |= {name for name in states if prefix and name.startswith(prefix)}
    gone = (purged | {resource.id for resource in request.resources}) - {resource.id for resource in present}
    problems = [
        f"resource '{name}' has been removed, but is still active"
        for name, state in states.items()
        if name in gone and state.get("active") == "true"
    ]
    for resource in present:
        state = states.get(resource.id)
        if state is None:
            problems.append(f"resource '{resource.id}' is not known to the cluster")
            continue
        good = {"role": "Started", "failed": "false", "blocked": "false", "nodes_running_on": "1"}
        actual = ", ".join(
            f"{name}={state.get(name)}" for name in (*good, "managed", "target_role") if state.get(name) is not None
        )
        if any(state.get(name) != value for name, value in good.items()):
            problems.append(f"resource '{resource.id}' is not started on exactly one node: {actual}")
    if problems:
        for failure in root.iterfind("failures/failure"):
            reason = failure.get("exitreason") or failure.get("exitstatus")
            problems.append(f"failed operation {failure.get('op_key')} on node '{failure.get('node')}': {reason}")
    return problems


def maintenance_warnings(status: str, request: CibRequest) -> List[str]:
    """Return warnings if the cluster is in maintenance mode, or if requested resources are unmanaged.

    :param status: output of ``crm_mon --one-shot --output-as=xml``
    """
    root = _parse_status(status)
    if root.find("summary/cluster_options[@maintenance-mode='true']") is not None:
        return [
            "the cluster is in maintenance mode: nothing is watched or taken over. "
            "End that with: crm_attribute --name maintenance-mode --delete"
        ]
    states = _states(root)
    unmanaged = [r.id for r in request.resources if r.id in states and states[r.id].get("managed") == "false"]
    return [
        f"resource '{name}' is unmanaged: it is neither recovered nor taken over. End that with: "
        f"crm_resource --resource {name} --meta --delete-parameter is-managed; or end the maintenance of its node"
        for name in unmanaged
    ]


def _states(root: ET.Element) -> Dict[str, ET.Element]:
    return {str(state.get("id")): state for state in root.iterfind("resources//resource")}


def _parse_status(status: str) -> ET.Element:
    try:
        return ET.fromstring(status)
    except (ET.ParseError, UnicodeError) as error:
        raise CibError(f"the cluster's status is not XML: {error}") from error


def failed_probes(root: ET.Element) -> List[Tuple[str, str]]:
    """Return the (node, resource) pairs whose probe failed because cloudvip's resource agent was not installed.

    Pacemaker never starts the resource on that node again, even after the agent is installed, and shows no failure.
    """
    return [
        (node.get("uname", ""), resource.get("id", ""))
        for node in root.iterfind("status/node_state[@crmd='online']")
        for resource in node.iterfind(".//lrm_resource[@provider='cloudvip']")
        if resource.find("lrm_rsc_op[@operation='monitor'][@interval='0'][@rc-code='5']") is not None
    ]


# The second entry that Pacemaker records for a probe which finds a VIP group running. It lacks the digest that permits
# a reload, so the group's next change would restart it. The entry `_last_0` has the same result, with that digest.
ADOPTION_ENTRIES = (
    "//lrm_resource[@provider='cloudvip'][@type='vips']"
    "/lrm_rsc_op[contains(@id,'_last_failure_0')][@operation='monitor'][@interval='0'][@rc-code='0']"
)


def remove_adoption_entries(root: ET.Element) -> bool:
    """Remove the ADOPTION_ENTRIES from a CIB's status, and return whether it had any."""
    found = [
        (resource, entry)
        for resource in root.iterfind("status//lrm_resource[@provider='cloudvip'][@type='vips']")
        for entry in resource.iterfind("lrm_rsc_op[@operation='monitor'][@interval='0'][@rc-code='0']")
        if entry.get("id", "").endswith("_last_failure_0")
    ]
    for resource, entry in found:
        resource.remove(entry)
    return bool(found)
