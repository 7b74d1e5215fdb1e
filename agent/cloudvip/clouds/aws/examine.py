# SPDX-License-Identifier: GPL-3.0-or-later
"""The AWS checks of `cloudvip doctor`."""

from typing import TYPE_CHECKING, Callable, Collection, Dict, Iterator, List, Sequence, Tuple

from cloudvip.base.clock import Deadline, duration
from cloudvip.base.errors import CloudError, ErrorKind, MissingFieldError
from cloudvip.base.findings import PLAYBOOK, Finding, failure, ok, warning, without_subject
from cloudvip.base.model import Vip
from cloudvip.clouds.aws.client import Ec2Client, items_in, text_in
from cloudvip.clouds.aws.credentials import Ec2Metadata
from cloudvip.clouds.aws.fencing import Ec2Instances, denial_finding
from cloudvip.clouds.aws.parts import ASSIGN, Part, filters, interface_of, is_not_found, missing, parameters, parts_of
from cloudvip.clouds.driver import Location, NodeView
from cloudvip.clouds.fencing import examine_fencing
from cloudvip.clouds.resolver import examine_resolver

if TYPE_CHECKING:
    from xml.etree.ElementTree import Element

_SECONDS = 20.0
_DESCRIBE = "DescribeNetworkInterfaces"
# AssignPrivateIpAddresses has no dry run, so doctor requests this address, which is in no subnet. EC2 checks the
# permission before it rejects the address.
_NOWHERE = "198.51.100.1"
# Error codes that prove that the test assignment was permitted. The second is for an interface that has no room for
# more addresses; AWS does not document which of the two it checks first.
_PERMITTED = ("InvalidParameterValue", "PrivateIpAddressLimitExceeded")


def examine(client: Ec2Client, node: NodeView, holders: Callable[[], Dict[str, Location]]) -> Iterator[Finding]:
    """Yield doctor's findings for AWS, in troubleshooting order."""
    yield from _metadata(client)
    if not client.credentials.cached():
        return
    client.endpoint.cache_addresses()
    yield from examine_resolver([client.endpoint])
    deadline = Deadline(client.clock, node.at_most(_SECONDS))
    node.locations = holders()
    for text in sorted({place.detail for place in node.locations.values() if place.refused}):
        yield denial_finding("permissions", CloudError(ErrorKind.PERMISSION, text))
    try:
        yield from _permissions(client, node, deadline)
        yield from _interfaces(client, node, deadline)
    except MissingFieldError as error:
        yield warning("network interfaces", f"cannot be checked: {error}", error.remedy)
    except CloudError as error:
        connectivity = (
            f"the node has to reach {client.endpoint.netloc}, by a public address, a NAT gateway or a VPC endpoint"
        )
        remedy = f"if EC2 is down or throttles, wait and move nothing; otherwise {connectivity}"
        unreachable = failure("EC2", str(error), error.remedy or remedy, temporary=error.kind is not ErrorKind.FATAL)
        yield denial_finding("permissions", error) if error.kind is ErrorKind.PERMISSION else unreachable
        return
    yield from examine_fencing(Ec2Instances(client), client.instances, deadline)
    if abs(client.skew) > 60:
        yield warning(
            "clock", f"is {duration(abs(client.skew))} off, so each call needs a retry", "synchronise the clock"
        )


def _metadata(client: Ec2Client) -> Iterator[Finding]:
    subject = "metadata service"
    try:
        instance = Ec2Metadata(client.metadata_url).get("instance-id")
        client.credentials.fetch()
    except CloudError as error:
        # Only a warning if credentials are cached, because takeovers then keep working for some hours.
        remedy = error.remedy or f"if it lasts: is the service switched on? If the instance has no profile, {PLAYBOOK}"
        text = without_subject(subject, error)
        yield warning(subject, text, remedy) if client.credentials.cached() else failure(subject, text, remedy, True)
        return
    if instance != client.instance_id:
        yield failure(
            subject, f"this is instance {instance}, the configuration is that of {client.instance_id}", PLAYBOOK
        )
    else:
        yield ok(subject, "answers for this instance, and has credentials")


def _permissions(client: Ec2Client, node: NodeView, deadline: Deadline) -> Iterator[Finding]:
    """Try one harmless call for each object that the IAM policy must cover, and yield findings. Raises CloudError."""
    tried: Dict[Tuple[str, str, str], Part] = {
        (interface_of(vip), part.action, part.parent_id): part
        for vip in node.attached_vips
        for part in parts_of(vip)
        # Skip objects that do not exist; another check reports them.
        if missing([part]) not in node.locations[vip.address].missing
    }
    for (interface, action, parent_id), part in tried.items():
        dry_run = dict(parameters([part], interface), DryRun="true")
        harmless = parameters([part._replace(value=_NOWHERE)], interface) if action == ASSIGN else dry_run
        try:
            client.call(action, harmless, deadline)
        except CloudError as error:
            if is_not_found(error):
                continue
            if error.kind is ErrorKind.PERMISSION:
                yield denial_finding(f"{action} in {parent_id}", error)
                continue
            if action != ASSIGN or not any(code in str(error) for code in _PERMITTED):
                raise
        yield ok(f"{action} in {parent_id}", "allowed")


def _described(client: Ec2Client, interfaces: Collection[str], deadline: Deadline) -> "Dict[str, Element]":
    """Return the descriptions of those network interfaces that exist, by ID. Raises CloudError."""
    answer = client.read(_DESCRIBE, filters(("network-interface-id", interfaces)), deadline)
    items = items_in(answer, _DESCRIBE, "networkInterfaceSet")
    return {text_in(item, _DESCRIBE, "networkInterfaceId"): item for item in items}


def _interfaces(client: Ec2Client, node: NodeView, deadline: Deadline) -> Iterator[Finding]:
    """Check that each network interface is attached here. Raises CloudError."""
    vips = {interface_of(vip): vip for vip in node.vips}
    found = _described(client, vips, deadline)
    for interface, vip in vips.items():
        item = found.get(interface)
        if (
            item is None
            or item.findtext("status") == "available"
            or text_in(item, _DESCRIBE, "attachment/instanceId") != client.instance_id
        ):
            yield from node.report_detached(vip, vip.interface, f"{interface} is not attached to this instance")
        else:
            yield ok(vip.interface, f"is {interface}")


def source_checks(client: Ec2Client, node: NodeView) -> Iterator[Tuple[Sequence[Vip], Finding]]:
    """Yield the VIPs of each interface that route or have routes, and the finding on its source/destination check."""
    routing = node.routed_vips
    routed: Dict[str, List[Vip]] = {}
    for vip in node.vips:
        if vip in routing or vip.cloud["routes"]:
            routed.setdefault(interface_of(vip), []).append(vip)
    problem: CloudError = MissingFieldError(_DESCRIBE, "sourceDestCheck")
    try:
        found = _described(client, routed, Deadline(client.clock, node.at_most(_SECONDS))) if routed else {}
    except CloudError as error:
        found = {}
        problem = error
    for interface, vips in routed.items():
        subject = f"source/destination check of {vips[0].interface}"
        value = found[interface].findtext("sourceDestCheck") if interface in found else None
        if value == "true":
            text = f"is on, so AWS drops the traffic that is routed to {interface}"
            # Temporary, because EC2's reads lag behind a repair.
            yield vips, failure(subject, text, PLAYBOOK, temporary=True)
        elif value == "false":
            yield vips, ok(subject, "is off, this node may forward")
        else:
            yield vips, warning(subject, f"cannot be read: {problem}", f"look at {interface} in the console")
