# SPDX-License-Identifier: GPL-3.0-or-later
"""A minimal OCI API client, and the private IP and IPv6 objects that it reads."""

import json
import socket
from typing import Any, Collection, Dict, List, NamedTuple, Optional

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind, MissingFieldError, prefixed, required
from cloudvip.base.model import Vip
from cloudvip.base.retry import call_timeout
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint, Response, quote, raise_for_status
from cloudvip.clouds.driver import CALL_SECONDS
from cloudvip.clouds.oci.settings import read_settings
from cloudvip.clouds.oci.signing import OciRequest, signed_call
from cloudvip.clouds.oci.token import Federation, OciCredential, TokenCache

_BASE = "/20160918/"
_PAGE_SIZE = "100"


class VipOcids(NamedTuple):
    """The OCIDs that belong to a VIP.

    private_ip_id: the OCID of its private IP object, or of its `ipv6` object.
    subnet_id: empty if unknown.
    """

    vnic_id: str
    private_ip_id: str
    subnet_id: str


class IpKind(NamedTuple):
    """The type of an address object, private IP or IPv6: its URL path, and its name in API operations."""

    path: str
    name: str


_IPV4 = IpKind("privateIps", "PrivateIp")
_IPV6 = IpKind("ipv6", "Ipv6")


class PrivateIp(NamedTuple):
    """A private IP or IPv6 object, as the API returns it. `vnic_id` is None while it is unassigned."""

    id: str
    address: str
    vnic_id: Optional[str]
    is_primary: bool = False
    is_range: bool = False


def canonical(address: str) -> str:
    """Return an IPv6 address in its canonical notation, and an IPv4 address unchanged. Raises OSError."""
    return socket.inet_ntop(socket.AF_INET6, socket.inet_pton(socket.AF_INET6, address)) if ":" in address else address


def as_private_ip(data: Any, call: str, ours: Collection[str]) -> PrivateIp:
    """Parse a private IP or IPv6 object in the response to `call`. Raises MissingFieldError.

    ours: the OCIDs of our VIPs. They are never primary addresses, so they need no isPrimary field.
    """
    object_id = required(data, call, "id")
    try:
        address = canonical(required(data, call, "ipAddress"))
    except (OSError, ValueError):
        raise MissingFieldError(call, "valid ipAddress") from None
    is_primary = object_id not in ours and ":" not in address and required(data, call, "isPrimary", bool)
    is_range = object_id not in ours and data.get("cidrPrefixLength") not in (None, 128 if ":" in address else 32)
    return PrivateIp(object_id, address, vnic_of(data, call), is_primary, is_range)


def vnic_of(data: Any, call: str) -> Optional[str]:
    """Return the OCID of the VNIC that has an address object, or None if it is unassigned. Raises MissingFieldError."""
    if not isinstance(data, dict):
        raise MissingFieldError(call, "vnicId")
    if data.get("vnicId"):
        return str(data["vnicId"])
    # Only ipState distinguishes an unassigned address from an incomplete response; both lack vnicId.
    if data.get("ipState") != "AVAILABLE":
        raise MissingFieldError(call, f"vnicId, and its ipState is {data.get('ipState') or 'missing'}")
    return None


def ids(vip: Vip) -> VipOcids:
    return VipOcids(*(str(vip.cloud.get(key, "")) for key in VipOcids._fields))


def kind_of(vip: Vip) -> IpKind:
    return _IPV6 if vip.ipv6 else _IPV4


def missing(vip: Vip, found: Optional[PrivateIp]) -> str:
    """Return why no node can claim the VIP, or "". `found` is the object that has its address, if there is one."""
    if found is None:
        return f"the {'IPv6' if vip.ipv6 else 'private IP'} {vip.address} does not exist in {ids(vip).subnet_id}"
    if found.is_range:
        return f"{vip.address} is part of the range {found.id}, which would move as a whole"
    # Oracle may give a free address to any new VNIC as its primary address, which cannot be moved.
    return f"{vip.address} is the primary address of {found.vnic_id}" if found.is_primary else ""


def with_policy_hint(error: CloudError, operation: str) -> CloudError:
    """Add the required policy statement to a permission error. Return other errors unchanged."""
    if error.kind is not ErrorKind.PERMISSION:
        return error
    from cloudvip.clouds.oci.permissions import NEEDED, statement

    text = f"{error}: permission or object missing; the policy needs: {statement(NEEDED[operation])}"
    return CloudError(error.kind, text)


class OciClient:
    """Signs and sends OCI API calls as this instance. Raises ConfigError if an OCI setting is missing."""

    call_seconds = CALL_SECONDS

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        self.settings = read_settings(config)
        # The instance OCIDs of the nodes to fence, by node name; empty without fencing.
        self.instances: Dict[str, str] = config.settings.values().get("instances") or {}
        federation = Federation(self.settings, state, clock, lambda: self.call_seconds)
        self.session = TokenCache(federation, state, clock)
        self.signing_clock = federation.signing_clock
        self._endpoint = Endpoint(self.settings.endpoint, self.settings.ca_bundle, state)
        self.endpoints = (self._endpoint, federation.endpoint)
        self.clock = clock

    def accepts(self, credential: OciCredential, vnic_id: str, deadline: Deadline) -> bool:
        """Return whether the API accepts a credential. Only a 401 counts as a rejection; an outage does not."""
        request = self._request("GET", f"{_IPV4.path}?vnicId={quote(vnic_id)}&limit=1")
        try:
            self._call("ListPrivateIps", request, credential, deadline)
        except CloudError as error:
            return error.kind is not ErrorKind.AUTH
        return True

    def get(self, kind: IpKind, object_id: str, deadline: Deadline, abort_reason: AbortReason = str) -> PrivateIp:
        """Read one private IP or IPv6 object by its OCID. Raises CloudError."""
        operation = "Get" + kind.name
        response = self.send(operation, "GET", f"{kind.path}/{quote(object_id)}", deadline, abort_reason)
        return as_private_ip(response.json(), operation, [object_id])

    def find(
        self,
        kind: IpKind,
        query: Dict[str, str],
        deadline: Deadline,
        abort_reason: AbortReason = str,
        ours: Collection[str] = (),
        skipped: Optional[List[CloudError]] = None,
    ) -> List[PrivateIp]:
        """List the address objects that match the query, following pagination. Raises CloudError.

        ours: the OCIDs that the caller looks for; see as_private_ip(). The listing ends once it has shown them all,
            because Oracle announces a further, empty page after the last items.
        skipped: if given, incomplete objects are skipped, and their errors are appended here instead of raised.
        """
        operation = f"List{kind.name}s"
        query = dict(query, limit=_PAGE_SIZE)
        found: List[PrivateIp] = []
        while True:
            parameters = "&".join(f"{name}={quote(value)}" for name, value in query.items())
            response = self.send(operation, "GET", f"{kind.path}?{parameters}", deadline, abort_reason)
            items = response.json()
            if not isinstance(items, list):
                raise CloudError(ErrorKind.RETRYABLE, f"{operation}: the answer is not a list")
            for item in items:
                try:
                    found.append(as_private_ip(item, operation, ours))
                except MissingFieldError as error:
                    if skipped is None:
                        raise
                    skipped.append(error)
            page = response.headers.get("opc-next-page")
            if not page or (ours and {item.id for item in found}.issuperset(ours)):
                return found
            query["page"] = page

    def look_up(self, vip: Vip, deadline: Deadline, abort_reason: AbortReason = str) -> Optional[PrivateIp]:
        """Return the object that has the VIP's address now, whatever its OCID, or None. Raises CloudError."""
        query = {"subnetId": ids(vip).subnet_id, "ipAddress": vip.address}
        found = self.find(kind_of(vip), query, deadline, abort_reason, [ids(vip).private_ip_id])
        return found[0] if found else self.get_unlisted(vip, deadline, abort_reason)

    def get_unlisted(self, vip: Vip, deadline: Deadline, abort_reason: AbortReason = str) -> Optional[PrivateIp]:
        """Read a VIP's object that a list has omitted, as it may while it is unassigned. Raises CloudError.

        Return None if it does not exist. A 404 can also mean "access denied", but the list call was permitted.
        """
        try:
            return self.get(kind_of(vip), ids(vip).private_ip_id, deadline, abort_reason)
        except CloudError as error:
            if error.kind is not ErrorKind.PERMISSION:
                raise
        return None

    def call(
        self, operation: str, method: str, path: str, deadline: Deadline, body: Any = None, if_match: str = ""
    ) -> Response:
        """Send an API call without a token retry. `if_match` is the object's expected ETag. Raises CloudError."""
        request = self._request(method, path, body, if_match)
        return self._call(operation, request, self.session.credential(), deadline)

    def send(
        self, operation: str, method: str, path: str, deadline: Deadline, abort_reason: AbortReason = str
    ) -> Response:
        """Send an API call without a body, and retry with a new token if the first is rejected. Raises CloudError."""
        request = self._request(method, path)
        credential = self.session.credential()
        try:
            return self._call(operation, request, credential, deadline, abort_reason)
        except CloudError as error:
            if error.kind is not ErrorKind.AUTH:
                raise
        self.session.replace(credential)
        return self._call(operation, request, self.session.credential(), deadline, abort_reason)

    def _request(self, method: str, path: str, body: Any = None, if_match: str = "") -> OciRequest:
        data = b"" if body is None else json.dumps(body).encode("ascii")
        return OciRequest(method, _BASE + path, self._endpoint.netloc, data, if_match)

    def _call(
        self,
        operation: str,
        request: OciRequest,
        credential: OciCredential,
        deadline: Deadline,
        abort_reason: AbortReason = str,
    ) -> Response:
        with prefixed(operation):
            timeout = call_timeout(self.call_seconds, deadline)
            response = signed_call(
                self._endpoint, request, credential.key_id, credential.key, self.signing_clock, timeout, abort_reason
            )
        return raise_for_status(response, operation)
