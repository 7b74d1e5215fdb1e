# SPDX-License-Identifier: GPL-3.0-or-later
"""The client of OCI's API, and the objects that have an address."""

import json
import re
import socket
from typing import Any, Callable, Collection, Dict, List, NamedTuple, Optional

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import CloudError, ErrorKind, MissingFieldError, required
from cloudvip.base.model import Vip
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint, Response, check
from cloudvip.clouds.oci.settings import read_settings
from cloudvip.clouds.oci.signing import Request, signed_call
from cloudvip.clouds.oci.token import Credential, Federation, Session

_BASE = "/20160918/"
_PAGE_SIZE = "100"
# Seconds for one call. Longer than a slow API needs, short enough that one that hangs leaves time for another attempt.
_TIMEOUT = 8.0


class Ids(NamedTuple):
    """What OCI knows a VIP by. private_ip_id: the OCID of its object, which for an IPv6 address is an `ipv6`.

    subnet_id: empty in a claim that was written by an earlier version.
    """

    vnic_id: str
    private_ip_id: str
    subnet_id: str


class Kind(NamedTuple):
    """One of the two kinds of objects that have an address: its part of the API's paths, and of their names."""

    path: str
    name: str


_IPV4, _IPV6 = Kind("privateIps", "PrivateIp"), Kind("ipv6", "Ipv6")


class PrivateIp(NamedTuple):
    """What the cloud says of an address. `vnic_id` is None while no VNIC has it."""

    id: str
    address: str
    vnic_id: Optional[str]
    is_primary: bool = False


def canonical(address: str) -> str:
    """An IPv6 address can be written in many ways. Raises OSError."""
    return socket.inet_ntop(socket.AF_INET6, socket.inet_pton(socket.AF_INET6, address)) if ":" in address else address


def as_private_ip(data: Any, call: str, ours: Collection[str]) -> PrivateIp:
    """Parse an object in the response to a call. Raises MissingFieldError.

    ours: the OCIDs of VIPs, which are known not to be primary addresses.
    """
    object_id = required(data, call, "id")
    try:
        address = canonical(required(data, call, "ipAddress"))
    except (OSError, ValueError):
        raise MissingFieldError(call, "valid ipAddress") from None
    is_primary = object_id not in ours and ":" not in address and required(data, call, "isPrimary", bool)
    return PrivateIp(object_id, address, vnic_of(data, call), is_primary)


def vnic_of(data: Any, call: str) -> Optional[str]:
    """The VNIC that has an object, or None if it is known to have none. Raises MissingFieldError."""
    if not isinstance(data, dict):
        raise MissingFieldError(call, "vnicId")
    if data.get("vnicId"):
        return str(data["vnicId"])
    # An unassigned address has no vnicId either. Only its state tells that from an incomplete response.
    if data.get("ipState") != "AVAILABLE":
        raise MissingFieldError(call, f"vnicId, and its ipState is {data.get('ipState') or 'missing'}")
    return None


def ids(vip: Vip) -> Ids:
    """The OCIDs of a VIP."""
    return Ids(*(str(vip.cloud.get(key, "")) for key in Ids._fields))


def kind_of(vip: Vip) -> Kind:
    """The kind of object that has the VIP's address."""
    return _IPV6 if vip.ipv6 else _IPV4


def missing(vip: Vip, found: Optional[PrivateIp]) -> str:
    """Why no node could get a VIP; empty if one could. found: the object that has its address, if there is one."""
    if found is None:
        return f"the {'IPv6' if vip.ipv6 else 'private IP'} {vip.address} does not exist in {ids(vip).subnet_id}"
    # Oracle gives a free address to any new VNIC, and never moves that.
    return f"{vip.address} is the primary address of {found.vnic_id}" if found.is_primary else ""


def quote(text: str) -> str:
    """A text as part of a URL."""
    return re.sub(r"[^A-Za-z0-9._~-]", lambda match: "".join(f"%{byte:02X}" for byte in match.group().encode()), text)


def explained(error: CloudError, operation: str) -> CloudError:
    """The error with the permissions that the operation needs, if they may be what is missing."""
    if error.kind is not ErrorKind.PERMISSION:
        return error
    from cloudvip.clouds.oci.permissions import NEEDED, statement

    text = f"{error}: permission or object missing; the policy needs: {statement(NEEDED[operation])}"
    return CloudError(error.kind, text)


class Client:
    """Signs and sends calls. Raises ConfigError if the configuration lacks something of OCI's."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        self.settings = read_settings(config)
        # The instances that the cluster's nodes switch off, by the node's name; none without fencing.
        self.instances: Dict[str, str] = config.settings.values().get("instances") or {}
        federation = Federation(self.settings, state, clock)
        self.session = Session(federation, state, clock)
        self._signing_clock = federation.signing_clock
        self._endpoint = Endpoint(self.settings.endpoint, self.settings.ca_bundle, state)
        self.clock = clock

    @property
    def skew(self) -> float:
        """Seconds that the API's clock is ahead of this node's; 0 for less than a minute."""
        return self._signing_clock.skew

    def remember_address(self) -> None:
        """Cache the endpoint's addresses, so that a takeover needs no DNS."""
        self._endpoint.remember()

    def accepts(self, credential: Credential, vnic_id: str, deadline: Deadline) -> bool:
        """Whether the API takes a credential. Only a 401 means no; an outage does not."""
        request = self._request("GET", f"{_IPV4.path}?vnicId={quote(vnic_id)}&limit=1")
        try:
            self._call("ListPrivateIps", request, credential, deadline)
        except CloudError as error:
            return error.kind is not ErrorKind.AUTH
        return True

    def get(
        self, kind: Kind, object_id: str, deadline: Deadline, may_send: Optional[Callable[[], str]] = None
    ) -> PrivateIp:
        """One object. Raises CloudError."""
        operation = "Get" + kind.name
        response = self.send(operation, "GET", f"{kind.path}/{quote(object_id)}", deadline, may_send)
        return as_private_ip(response.json(), operation, [object_id])

    def find(
        self,
        kind: Kind,
        query: Dict[str, str],
        deadline: Deadline,
        may_send: Optional[Callable[[], str]] = None,
        ours: Collection[str] = (),
        skipped: Optional[List[CloudError]] = None,
    ) -> List[PrivateIp]:
        """All objects that match, by as many pages as it takes. Raises CloudError.

        ours: see as_private_ip(). skipped: gets the errors of incomplete objects, which then fail nothing.
        """
        operation = f"List{kind.name}s"
        query = dict(query, limit=_PAGE_SIZE)
        found: List[PrivateIp] = []
        while True:
            parameters = "&".join(f"{name}={quote(value)}" for name, value in query.items())
            response = self.send(operation, "GET", f"{kind.path}?{parameters}", deadline, may_send)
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
            if not page:
                return found
            query["page"] = page

    def look_up(
        self, vip: Vip, deadline: Deadline, may_send: Optional[Callable[[], str]] = None
    ) -> Optional[PrivateIp]:
        """The object that has a VIP's address now, whatever its OCID; None if there is none. Raises CloudError.

        A 404 also means "not allowed". It only counts as "not there" after a list that this node was allowed to read.
        """
        known, kind = ids(vip), kind_of(vip)
        query = {"subnetId": known.subnet_id, "ipAddress": vip.address}
        found = self.find(kind, query, deadline, may_send, [known.private_ip_id])
        try:
            # A list may leave out what no VNIC has.
            return found[0] if found else self.get(kind, known.private_ip_id, deadline, may_send)
        except CloudError as error:
            if error.kind is not ErrorKind.PERMISSION:
                raise
        return None

    def call(
        self, operation: str, method: str, path: str, deadline: Deadline, body: Any = None, if_match: str = ""
    ) -> Response:
        """Any call of the API, sent once. if_match: an etag that the object must still have. Raises CloudError."""
        request = self._request(method, path, body, if_match)
        return self._call(operation, request, self.session.credential(), deadline)

    def send(
        self,
        operation: str,
        method: str,
        path: str,
        deadline: Deadline,
        may_send: Optional[Callable[[], str]] = None,
    ) -> Response:
        """Any call without a body, with another token if the first is refused. Raises CloudError."""
        request = self._request(method, path)
        credential = self.session.credential()
        try:
            return self._call(operation, request, credential, deadline, may_send)
        except CloudError as error:
            if error.kind is not ErrorKind.AUTH:
                raise
        self.session.replace(credential)
        return self._call(operation, request, self.session.credential(), deadline, may_send)

    def _request(self, method: str, path: str, body: Any = None, if_match: str = "") -> Request:
        data = b"" if body is None else json.dumps(body).encode("ascii")
        return Request(method, _BASE + path, self._endpoint.netloc, data, if_match)

    def _call(
        self,
        operation: str,
        request: Request,
        credential: Credential,
        deadline: Deadline,
        may_send: Optional[Callable[[], str]] = None,
    ) -> Response:
        timeout = min(_TIMEOUT, deadline.remaining())
        if timeout <= 0:
            raise CloudError(ErrorKind.RETRYABLE, f"{operation}: no time left")
        try:
            response = signed_call(
                self._endpoint, request, credential.key_id, credential.key, self._signing_clock, timeout, may_send
            )
        except CloudError as error:
            raise CloudError(error.kind, f"{operation}: {error}") from error
        return check(response, operation)
