# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCI checks of `cloudvip doctor`, which try each API call of a takeover without moving anything."""

import configparser
import contextlib
import ipaddress
from pathlib import Path
from typing import Any, Dict, Iterator, Optional, Sequence, Tuple, Union

from cloudvip.base import process, proxy
from cloudvip.base.clock import Deadline, duration
from cloudvip.base.errors import CloudError, ErrorKind, MissingFieldError, required
from cloudvip.base.findings import PLAYBOOK, Finding, Level, failure, ok, warning, without_subject
from cloudvip.base.model import Presence, Vip
from cloudvip.base.netdev import find
from cloudvip.base.transport import Response, quote
from cloudvip.clouds.driver import Location, NodeView
from cloudvip.clouds.oci.client import IpKind, OciClient, ids, kind_of, vnic_of
from cloudvip.clouds.oci.lookup import holders, refresh_token, with_timeout
from cloudvip.clouds.oci.metadata import OciMetadata
from cloudvip.clouds.oci.permissions import MOVE, NEEDED, first_vnic_refused, refused, scope
from cloudvip.clouds.resolver import examine_resolver

# Timeouts in seconds: for all API calls together, for the metadata service, and for a new token.
_SECONDS = 20.0
_METADATA_SECONDS = 10.0
_TOKEN_SECONDS = 15.0
_VNICS = "metadata vnics/"
_OCID_DIRECTORY = "/etc/oci-utils.conf.d"
# Timeout of `systemctl is-active`.
_SYSTEMD_SECONDS = 5.0


def _proxy_hint() -> str:
    """Return a hint that cloud calls ignore the proxy, if the node has one configured, or else an empty string."""
    name = min(proxy.variables().keys() - {"no_proxy"}, default="")
    return name and f" {name} is set on this node, but cloudvip uses no proxy for the cloud: it needs a direct route."


def _unanswered(client: OciClient, operation: str, text: str, temporary: bool, remedy: str) -> Finding:
    remedy = remedy or f"does {client.settings.endpoint} answer this node at all?{_proxy_hint()}"
    return failure(operation, text, remedy, temporary)


def _failed(
    client: OciClient,
    operation: str,
    address: str,
    error: CloudError,
    lacking: Sequence[str] = (),
    compartment_id: str = "",
) -> Finding:
    if error.kind is ErrorKind.PERMISSION:
        return refused(operation, f"{address}: {error}", lacking, compartment_id)
    return _unanswered(client, operation, f"{address}: {error}", error.kind is not ErrorKind.FATAL, error.remedy)


def _unknown(subject: str, call: str, field: str) -> Finding:
    """Return a warning that a check was skipped, because a response lacks a field that only doctor needs."""
    error = MissingFieldError(call, field)
    return warning(subject, f"cannot be checked: {error}", error.remedy)


def examine(client: OciClient, node: NodeView) -> Iterator[Finding]:
    """Yield doctor's findings for Oracle Cloud, in troubleshooting order."""
    yield from _metadata(client, node)
    yield from ocid(node)
    yield from _token(client, node)
    if node.locations:
        # _token() has filled node.locations because there is no valid token, so no API call can work.
        return
    deadline = Deadline(client.clock, node.at_most(_SECONDS))
    node.locations = holders(client, node.vips, node.at_most(_SECONDS))
    places: Dict[Tuple[IpKind, str], Vip] = {}
    # Try the calls on one VIP of each subnet, preferably one whose object matches the configuration.
    for vip in sorted(node.attached_vips, key=lambda vip: bool(node.locations[vip.address].detail)):
        places.setdefault((kind_of(vip), ids(vip).subnet_id), vip)
    tried = [found for vip in places.values() for found in _allowed(client, vip, node.locations[vip.address], deadline)]
    if all(finding.level is Level.OK for finding in tried):
        tried += _first_claims(client, node, deadline)
    yield from _deduplicated(client, node, tried)
    if client.instances:
        # Imported lazily: few clusters have fencing.
        from cloudvip.clouds.fencing import examine_fencing
        from cloudvip.clouds.oci import tie_breaker
        from cloudvip.clouds.oci.power import OciInstances

        yield from examine_fencing(OciInstances(client), client.instances, deadline)
        yield from tie_breaker.examine(client, node.vips, deadline)
    yield _clock(client.signing_clock.skew)
    if node.state.claimed_groups():
        yield from _reboot(client, deadline)


def source_checks(client: OciClient, node: NodeView) -> Iterator[Tuple[Sequence[Vip], Finding]]:
    """Yield the routed VIPs of each VNIC, and the finding on its source/destination check."""
    deadline = Deadline(client.clock, node.at_most(_SECONDS))
    routed = node.routed_vips
    for vnic_id, sample in {ids(vip).vnic_id: vip for vip in routed}.items():
        yield [vip for vip in routed if ids(vip).vnic_id == vnic_id], _source_check(client, sample, deadline)


def _deduplicated(client: OciClient, node: NodeView, findings: Sequence[Finding]) -> Iterator[Finding]:
    """Yield the findings without duplicate permission failures, and with the instance's compartment in the remedies."""
    compartment_id = "<compartment>"
    if any(compartment_id in finding.remedy for finding in findings):
        with contextlib.suppress(CloudError):
            service = OciMetadata(client.settings.metadata_url)
            compartment_id = with_timeout(
                node.at_most(_METADATA_SECONDS), lambda: service.get("instance/compartmentId")
            )
    reported = set()
    for finding in findings:
        remedy = finding.remedy.replace(scope(""), scope(compartment_id))
        refusal = (finding.operation, finding.permissions, remedy)
        if not finding.permissions or refusal not in reported:
            yield finding._replace(remedy=remedy)
        reported.add(refusal)


def _metadata(client: OciClient, node: NodeView) -> Iterator[Finding]:
    """Check that the metadata service responds, and reports the configured instance and VNICs."""
    url = client.settings.metadata_url
    subject = "metadata service"
    try:
        service = OciMetadata(url)
        limit = node.at_most(_METADATA_SECONDS)
        instance, listed = with_timeout(limit, lambda: (service.get("instance/id"), service.json("vnics/")))
        if not isinstance(listed, list) or not all(isinstance(vnic, dict) for vnic in listed):
            raise MissingFieldError(_VNICS, "list of VNICs")
    except CloudError as error:
        remedy = f"as root, curl -H 'Authorization: Bearer Oracle' {url}/instance/id has to print this instance's"
        remedy += " OCID: look at the route and the firewall, not at proxies"
        yield failure(subject, without_subject(subject, error), error.remedy or remedy, temporary=True)
        return
    attached = {vnic.get("vnicId") or "": vnic for vnic in listed}
    if instance != client.settings.instance_id:
        text = f"this is instance {instance}, the configuration is that of {client.settings.instance_id}"
        yield failure(subject, text, PLAYBOOK)
    else:
        yield ok(subject, "answers for this instance")
    for vip in node.by_interface.values():
        interface = find(node.interfaces, vip)
        yield from _vnic(node, interface.name if interface else vip.interface, vip, attached)


def _vnic(node: NodeView, name: str, vip: Vip, attached: Dict[str, Any]) -> Iterator[Finding]:
    """Check that the VIP's VNIC is attached to this instance, and has the expected MAC address and subnet."""
    vnic_id = ids(vip).vnic_id
    if vnic_id not in attached:
        if "" in attached:
            yield _unknown(name, _VNICS, "vnicId")
        else:
            yield from node.report_detached(vip, name, f"{vnic_id} is not a VNIC of this instance")
        return
    vnic = attached[vnic_id]
    mac = str(vnic.get("macAddr") or "").lower()
    if not mac:
        yield _unknown(name, _VNICS, "macAddr")
    elif mac != vip.mac:
        yield failure(name, f"{vnic_id} has the MAC address {mac}, in the configuration {vip.mac}", PLAYBOOK)
    for ours in node.vips:
        key = "ipv6SubnetCidrBlock" if ours.ipv6 else "subnetCidrBlock"
        # Newer responses also list all blocks. A subnet without a block has a placeholder, such as the text "null".
        blocks = sorted({each for each in (vnic.get(key), *(vnic.get(key + "s") or ())) if "/" in str(each)})
        if ids(ours).vnic_id != vnic_id or not blocks:
            continue
        if not any(ipaddress.ip_address(ours.address) in ipaddress.ip_network(each) for each in blocks):
            text = f"{ours.address} is not in the VNIC's subnet {', '.join(blocks)}, so the API will not move it here"
            yield failure(name, text, "correct the VIP's address or interface in the inventory")


def ocid(node: NodeView) -> Iterator[Finding]:
    """Warn if the oci-utils daemon `ocid` manages the VNICs: it adds private IPs every minute, and removes none."""
    try:
        process.run(["systemctl", "is-active", "--quiet", "ocid.service"], timeout=node.at_most(_SYSTEMD_SECONDS))
    except process.ProcessError:
        return
    # oci-utils reads every file of the directory, in no defined order, so any of them may win.
    settings = {str(path): _ocid_vnic_setting(path) for path in sorted(Path(_OCID_DIRECTORY).glob("*"))}
    enabling = ", ".join(path for path, value in settings.items() if value == "true")
    harm = "where it may read the API, it puts VIPs on the interfaces by itself, and leaves them there"
    if enabling:
        remedy = "remove `enabled` from the section [vnic] there, and run: systemctl restart ocid"
        yield warning("ocid", f"is enabled for VNICs by {enabling}: {harm}", remedy)
    elif not any(settings.values()):
        remedy = "put the interfaces and secondary IPs that it configures into profiles of NetworkManager, and "
        yield warning("ocid", f"is active: {harm}", remedy + PLAYBOOK)


def _ocid_vnic_setting(path: Path) -> str:
    """Return the value of `enabled` in the section [vnic] of a file, in lower case; empty if the file has none."""
    parser = configparser.ConfigParser(interpolation=None, strict=False)
    with contextlib.suppress(configparser.Error, UnicodeDecodeError):
        parser.read(str(path), encoding="utf-8")
        return parser.get("vnic", "enabled", fallback="").lower()
    return ""


def _token(client: OciClient, node: NodeView) -> Iterator[Finding]:
    """Check that the token can be renewed. If no valid token is left, mark all VIPs in `node.locations` as UNKNOWN."""
    problem = ""
    remedy = ""
    temporary = False
    # Always renew: a token that was issued before the instance joined its dynamic group is denied until it expires.
    try:
        refresh_token(client, node.vips, node.at_most(_TOKEN_SECONDS))
    except CloudError as error:
        problem = str(error)
        remedy = error.remedy
        temporary = error.kind is not ErrorKind.FATAL
    credential = client.session.cached()
    left = credential.expires - client.clock.now() if credential else 0.0
    if not problem:
        yield ok("token", f"renewed, {duration(left)} left")
        yield from examine_resolver(client.endpoints)
        return
    remedy = remedy or (
        f"does {client.settings.federation_endpoint} answer this node at all? Is its clock right, and the metadata "
        f"service in order?{_proxy_hint()}"
    )
    state = f"the present one has {duration(left)} left" if left > 0 else "and there is no valid one"
    yield failure("token", f"cannot be renewed, {state}: {problem}", remedy, temporary)
    if left <= 0:
        unknown = Location(Presence.UNKNOWN, "without a token the cloud cannot be asked")
        node.locations = {vip.address: unknown for vip in node.vips}


def _allowed(client: OciClient, vip: Vip, holder: Location, deadline: Deadline) -> Iterator[Finding]:
    """Test the permission for each API call of a takeover on one VIP. The updates are no-ops."""
    kind = kind_of(vip)
    address = vip.address
    list_call = f"List{kind.name}s"
    get_call = "Get" + kind.name
    list_problem = f"subnet of {address}: {holder.detail}"
    if holder.presence is Presence.UNKNOWN and not holder.refused:
        yield _unanswered(client, list_call, list_problem, not holder.permanent, holder.remedy)
        return
    read = _try_call(client, vip, deadline, get_call, "GET")
    if holder.refused:
        known = () if isinstance(read, CloudError) else NEEDED[get_call]
        lacking = [permission for permission in NEEDED[list_call] if permission not in known]
        yield refused(list_call, list_problem, lacking)
    else:
        yield ok(list_call, f"allowed in the subnet of {address}")
    if isinstance(read, CloudError):
        # A deleted object is reported by another check.
        if holder.refused or not holder.detail:
            yield _failed(client, get_call, address, read)
        return
    try:
        found = read.json()
        vnic_id = vnic_of(found, get_call)
    except CloudError as error:
        yield _failed(client, get_call, address, error)
        return
    yield ok(get_call, f"allowed for {address}")
    yield _update_allowed(client, vip, found, vnic_id, read.headers.get("etag") or "none", deadline)


def _update_allowed(
    client: OciClient, vip: Vip, found: Dict[str, Any], vnic_id: Optional[str], etag: str, deadline: Deadline
) -> Finding:
    """Test the permission to move a VIP with an update that changes nothing.

    found, vnic_id, etag: the VIP's object as it has just been read, its VNIC, and its ETag.
    """
    call = "Update" + kind_of(vip).name
    # Choose a field for a no-op update. Where OCI does not support reserved private IPs, there is no `lifetime`.
    harmless = "lifetime" if found.get("lifetime") in ("RESERVED", "EPHEMERAL") else "displayName"
    as_it_is = {harmless: found[harmless]} if found.get(harmless) else {}
    # The update names the VIP's current VNIC, so it changes nothing. If another node takes the VIP over at this moment,
    # the ETag no longer matches, and the API rejects the request.
    write = _try_call(client, vip, deadline, call, "PUT", {"vnicId": vnic_id} if vnic_id else as_it_is, etag)
    if not isinstance(write, CloudError) or write.kind is ErrorKind.CONFLICT:
        untried = "; VNIC_UNASSIGN can only be tried while a VNIC has it" if vip.ipv6 and not vnic_id else ""
        return ok(call, f"allowed for {vip.address} (it was left where it is{untried})")
    lacking: Tuple[str, ...] = ()
    if vip.ipv6 and write.kind is ErrorKind.PERMISSION:
        without_move = _try_call(client, vip, deadline, call, "PUT", as_it_is, etag) if vnic_id else write
        lacking = _lacking_for_ipv6(without_move)
    return _failed(client, call, vip.address, write, lacking, str(found.get("compartmentId") or ""))


def _lacking_for_ipv6(without_move: Union[Response, CloudError]) -> Tuple[str, ...]:
    """Return the permissions for whose lack an IPv6 address cannot be moved, given an update that names no VNIC."""
    if not isinstance(without_move, CloudError):
        return MOVE
    return ("IPV6_UPDATE",) if without_move.kind is ErrorKind.PERMISSION else ()


def _try_call(
    client: OciClient, vip: Vip, deadline: Deadline, operation: str, method: str, body: Any = None, if_match: str = ""
) -> Union[Response, CloudError]:
    """Call the API for a VIP's object, and return the response or the error."""
    target = f"{kind_of(vip).path}/{ids(vip).private_ip_id}"
    try:
        return client.call(operation, method, target, deadline, body, if_match)
    except CloudError as error:
        return error


def _first_claims(client: OciClient, node: NodeView, deadline: Deadline) -> Iterator[Finding]:
    """Test the permission to assign one unassigned VIP of each subnet, with a wrong ETag so that nothing moves."""
    unassigned = (vip for vip in node.attached_vips if node.locations[vip.address] == Location(Presence.ELSEWHERE))
    for vip in {(kind_of(vip), ids(vip).subnet_id): vip for vip in unassigned}.values():
        kind = kind_of(vip)
        known = ids(vip)
        operation = "Update" + kind.name
        path = f"{kind.path}/{quote(known.private_ip_id)}"
        try:
            client.call(operation, "PUT", path, deadline, {"vnicId": known.vnic_id}, if_match="none")
        except CloudError as error:
            if error.kind is ErrorKind.PERMISSION:
                yield first_vnic_refused(operation, f"{vip.address}: {error}")


def _reboot(client: OciClient, deadline: Deadline) -> Iterator[Finding]:
    """Warn if Oracle has scheduled a maintenance reboot of this instance. Without INSTANCE_READ, yield nothing."""
    try:
        answer = client.send("GetInstance", "GET", "instances/" + quote(client.settings.instance_id), deadline)
        due = answer.json().get("timeMaintenanceRebootDue")
    except (CloudError, AttributeError):
        return
    if due:
        text = f"Oracle reboots this instance at {due}, and it holds VIPs"
        yield warning("maintenance", text, "cloudvip move, and then reboot it in the console at a time of your choice")


def _clock(skew: float) -> Finding:
    """Return the finding on clock skew. `skew` is how many seconds the API's clock is ahead of this node's."""
    if not skew:
        return ok("clock", "within a minute of the API's")
    text = f"{duration(abs(skew))} {'behind' if skew > 0 else 'ahead of'} the API's; signatures are corrected for it"
    return warning("clock", text, "synchronise it: chronyc tracking, timedatectl")


def _source_check(client: OciClient, vip: Vip, deadline: Deadline) -> Finding:
    """Check that the source/destination check of the VIP's VNIC is off, so that a router can forward through it."""
    vnic_id = ids(vip).vnic_id
    subject = f"source/destination check of {vip.interface}"
    try:
        vnic = client.call("GetVnic", "GET", "vnics/" + vnic_id, deadline).json()
        checked = not required(vnic, "GetVnic", "skipSourceDestCheck", bool)
    except CloudError as error:
        if error.kind is ErrorKind.PERMISSION:
            return refused("GetVnic", f"{subject}: {error}")
        return warning(subject, f"cannot be read: {error}", "look at the VNIC in the console")
    if checked:
        text = "is on, so the cloud drops what this node forwards"
        return failure(subject, text, f"{PLAYBOOK}, or set skipSourceDestCheck of {vnic_id}")
    return ok(subject, "is off, this node may forward")
