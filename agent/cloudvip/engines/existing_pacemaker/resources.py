# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the resources of an owner's CIB: ours, however they are written, and others that have one of the VIPs."""

import contextlib
import ipaddress
import re
from typing import TYPE_CHECKING, Dict, Iterator, NamedTuple, Set

from cloudvip.base.config import Config
from cloudvip.base.findings import Finding, defect, warning

if TYPE_CHECKING:
    from xml.etree.ElementTree import Element

REPLACE = "see docs/existing-pacemaker.md, 'Replace ocivip or IPaddr2'"
# The agents that only use an address which another resource provides.
_NEIGHBOURS = ("IPsrcaddr", "Route", "portblock", "nfsnotify", "SendArp", "pgsql", "iSCSITarget")
# The parameters in which the agents of resource-agents take an address that they provide.
_OWN_ADDRESS = ("ip", "ipv6addr", "secondary_private_ip", "alias_ip", "address")


class OwnersResource(NamedTuple):
    """A resource, together with what it inherits from its template."""

    id: str
    provider: str
    type: str
    parameters: Dict[str, str]
    is_monitored: bool


def _primitive(cib: "Element", element: "Element") -> OwnersResource:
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


def primitives(cib: "Element") -> Iterator[OwnersResource]:
    return (_primitive(cib, each) for each in cib.iterfind("configuration//primitive"))


def _group_of(resource: OwnersResource, config: Config) -> str:
    group = resource.parameters.get("group", "")
    return group if resource.provider == "cloudvip" and group in config.groups else ""


def vital_resources(cib: "Element", config: Config) -> Dict[str, str]:
    """Return the VIP group of each of our resources, of its resource group, and of the members that start before it."""
    found: Dict[str, str] = {}
    for parent in cib.iterfind("configuration//*[primitive]"):
        members = parent.findall("primitive")
        for index, resource in enumerate(members):
            group = _group_of(_primitive(cib, resource), config)
            needed = [parent, *members[:index]] if parent.tag == "group" else []
            for each in (*needed, resource) if group else ():
                found.setdefault(each.get("id", ""), group)
    return found


def findings(cib: "Element", config: Config) -> Iterator[Finding]:
    """Report our resources that nothing monitors, and the others that have a VIP of a group with a resource."""
    own = [each for each in primitives(cib) if _group_of(each, config)]
    for resource in (each for each in own if not each.is_monitored):
        remedy = f"pcs resource op add {resource.id} monitor interval=5s timeout=20s"
        yield defect(resource.id, "has no recurring monitor, so a lost VIP would stay lost", remedy)
    vips = {vip.address for each in own for vip in config.groups[_group_of(each, config)].vips}
    for resource in (each for each in primitives(cib) if each.type not in _NEIGHBOURS):
        for name, value in resource.parameters.items():
            for address in sorted(vips & _addresses(value)):
                if name in _OWN_ADDRESS:
                    yield defect(resource.id, f"has {address} too, and its stop would take it away", REPLACE)
                else:
                    yield warning(resource.id, f"has {address} as `{name}`", f"if its stop takes it away, {REPLACE}")


def _addresses(value: str) -> Set[str]:
    """Return the addresses that a parameter lists, in the kernel's notation."""
    found = set()
    for word in re.split(r"[\s,/]+", value):
        with contextlib.suppress(ValueError):
            found.add(str(ipaddress.ip_address(word)))
    return found
