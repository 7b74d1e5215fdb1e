# SPDX-License-Identifier: GPL-3.0-or-later
"""OCI's private-IP API: one UpdatePrivateIp moves an address, one ListPrivateIps tells what a VNIC has.

IPv6 addresses are objects of another kind, with the same calls under another path.
"""

import collections
import json
import re
import socket
import threading
from typing import (
    TYPE_CHECKING,
    Any,
    Callable,
    Deque,
    Dict,
    FrozenSet,
    Iterator,
    List,
    NamedTuple,
    Optional,
    Sequence,
    Tuple,
    TypeVar,
)

from cloudvip.clock import Clock, Deadline
from cloudvip.clouds import Assigned, Driver, Location
from cloudvip.clouds.oci.signing import Request, signed_call
from cloudvip.clouds.oci.token import Credential, Federation, Session
from cloudvip.config import Config, Reader
from cloudvip.errors import CloudError, ErrorKind
from cloudvip.model import Truth, Vip
from cloudvip.retry import delay
from cloudvip.state import State
from cloudvip.transport import Endpoint, Response, check

if TYPE_CHECKING:
    from cloudvip.findings import Finding, Node

_T = TypeVar("_T")

_BASE = "/20160918/"
# More calls than this at once meet the service's throttling sooner than they save time.
_POOL = 32
_PAGE_SIZE = "100"
# Seconds for one call. Longer than a slow API needs, short enough that one that hangs leaves time for another attempt.
_TIMEOUT = 8.0
# How often a claim tries to get a token when it has none.
_TOKEN_ATTEMPTS = 2
_LATE = "the API did not answer in time"

_OCID = re.compile(r"ocid1\.[a-z0-9]+\.\S+\Z")


class Settings(NamedTuple):
    """Where OCI is reached, and as which instance."""

    tenancy_id: str
    instance_id: str
    endpoint: str
    federation_endpoint: str
    ca_bundle: Optional[str]
    metadata_url: str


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


def _canonical(address: str) -> str:
    """An IPv6 address can be written in many ways. Raises OSError."""
    return socket.inet_ntop(socket.AF_INET6, socket.inet_pton(socket.AF_INET6, address)) if ":" in address else address


def _private_ip(data: Any) -> PrivateIp:
    try:
        vnic_id = data["vnicId"]
        address = _canonical(str(data["ipAddress"]))
        return PrivateIp(str(data["id"]), address, None if vnic_id is None else str(vnic_id))
    except (KeyError, TypeError, OSError) as error:
        raise CloudError(ErrorKind.RETRYABLE, "the answer is not a private IP") from error


def ids(vip: Vip) -> Ids:
    """The OCIDs of a VIP."""
    return Ids(*(str(vip.cloud.get(key, "")) for key in Ids._fields))


def kind_of(vip: Vip) -> Kind:
    """The kind of object that has the VIP's address."""
    return _IPV6 if vip.ipv6 else _IPV4


def _is_ocid(value: str) -> bool:
    return bool(_OCID.match(value))


def _is_https(value: str) -> bool:
    return value.startswith("https://")


def _is_http(value: str) -> bool:
    return value.startswith("http://")


def _settings(config: Config) -> Settings:
    """What the configuration has for this driver, checked. Raises ConfigError."""
    for vip in (vip for group in config.groups.values() for vip in group.vips):
        reader = Reader(dict(vip.cloud), f"VIP {vip.name}")
        reader.text("vnic_id", _is_ocid, "the OCID of a VNIC")
        reader.text("private_ip_id", _is_ocid, "the OCID of a private IP")
        reader.text("subnet_id", _is_ocid, "the OCID of a subnet")
    return Settings(
        config.settings.text("tenancy_id", _is_ocid, "the OCID of the tenancy"),
        config.settings.text("instance_id", _is_ocid, "the OCID of this instance"),
        config.settings.text("endpoint", _is_https, "an https:// URL"),
        config.settings.text("federation_endpoint", _is_https, "an https:// URL"),
        config.settings.optional_text("ca_bundle"),
        config.settings.text("metadata_url", _is_http, "an http:// URL"),
    )


def quote(text: str) -> str:
    """A text as part of a URL."""
    return re.sub(r"[^A-Za-z0-9._~-]", lambda match: "".join(f"%{byte:02X}" for byte in match.group().encode()), text)


def _at_once(work: Callable[[_T], None], items: Sequence[_T], deadline: Deadline) -> None:
    """Work on all items at the same time. Returns at the deadline at the latest, whatever is still going on."""
    waiting: Deque[_T] = collections.deque(items)

    def run() -> None:
        while True:
            try:
                item = waiting.popleft()
            except IndexError:
                return
            work(item)

    threads = [threading.Thread(target=run, daemon=True) for _ in range(min(_POOL, len(items)))]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(max(0.0, deadline.remaining()))


def explained(error: CloudError, operation: str) -> CloudError:
    """The error with the permissions that the operation needs, if they may be what is missing."""
    if error.kind is not ErrorKind.PERMISSION:
        return error
    from cloudvip.clouds.oci.permissions import NEEDED, statement

    text = f"{error}: permission or object missing; the policy needs: {statement(NEEDED[operation])}"
    return CloudError(error.kind, text)


class Oci(Driver):
    """The driver, and the one client of the API. Raises ConfigError if the configuration lacks something of OCI's."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        self.settings = _settings(config)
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
        """Resolve the endpoint's name for a day without DNS."""
        self._endpoint.remember()

    def renew(self, vips: Sequence[Vip], seconds: float, only_if_due: bool = False) -> bool:
        """Get a new token and keep it if the API accepts it; until then the old one stays. Raises CloudError."""
        if only_if_due and not self.session.due():
            return False
        from cloudvip.clouds.oci.lookup import refresh_token

        refresh_token(self, vips, seconds)
        return True

    def holders(self, vips: Sequence[Vip], seconds: float) -> Dict[str, Location]:
        """Who has each VIP, by address: one list per subnet, all at the same time."""
        from cloudvip.clouds.oci.lookup import holders

        return holders(self, vips, seconds)

    def facts(self) -> Dict[str, Any]:
        """The instance, the token's age and the clock's difference."""
        credential, now = self.session.cached(), self.clock.now()
        return {
            "instance_id": self.settings.instance_id,
            "token_age_seconds": None if credential is None else round(now - credential.issued),
            "token_seconds_left": None if credential is None else round(credential.expires - now),
            "clock_skew_seconds": round(self.skew),
            **({"fencing": self.instances} if self.instances else {}),
        }

    def examine(self, node: "Node") -> "Iterator[Finding]":
        """Every call of a takeover, tried without moving anything."""
        from cloudvip.clouds.oci.examine import examine

        return examine(self, node)

    def assign(
        self, vips: Sequence[Vip], deadline: Deadline, done: Callable[[Assigned], None], may_send: Callable[[], str]
    ) -> None:
        """One UpdatePrivateIp for each VIP, all at once."""
        results: Dict[str, Assigned] = {}
        lock = threading.Lock()

        def report(result: Assigned) -> None:
            with lock:
                # Past the deadline the caller has been told that this VIP failed; the word is not changed.
                if result.vip.address in results:
                    return
                results[result.vip.address] = result
            done(result)

        def left() -> int:
            return len(vips) - len(results)

        _at_once(lambda vip: report(self._assign(vip, deadline, may_send, left)), vips, deadline)
        late = CloudError(ErrorKind.RETRYABLE, "UpdatePrivateIp: no answer in time")
        for vip in vips:
            report(Assigned(vip, 0.0, 0, "", late))

    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, Location]:
        """Where the cloud delivers each VIP, by address: one list per VNIC and kind, all at the same time.

        Only an address that is not where it should be costs a call of its own.
        """
        present: Dict[Tuple[str, Kind], FrozenSet[str]] = {}
        problems: Dict[Tuple[str, Kind], str] = {}

        def look(key: Tuple[str, Kind]) -> None:
            vnic_id, kind = key
            try:
                found = self.find(kind, {"vnicId": vnic_id}, deadline)
                present[key] = frozenset(item.address for item in found)
            except CloudError as error:
                problems[key] = str(explained(error, f"List{kind.name}s"))

        _at_once(look, sorted({(ids(vip).vnic_id, kind_of(vip)) for vip in vips}), deadline)
        located = {}
        for vip in vips:
            key = (ids(vip).vnic_id, kind_of(vip))
            if key in present:
                here = _canonical(vip.address) in present[key]
                located[vip.address] = Location(Truth.HERE if here else Truth.ELSEWHERE)
            else:
                located[vip.address] = Location(Truth.UNKNOWN, problems.get(key, _LATE))
        missing = [vip for vip in vips if located[vip.address].truth is Truth.ELSEWHERE]
        located.update((vip.address, Location(Truth.UNKNOWN, _LATE)) for vip in missing)

        def confirm(vip: Vip) -> None:
            # A list may lag behind the move that has just been made, and a group is let go of for what is said here:
            # the object itself has the last word. One that is gone is nowhere.
            try:
                vnic_id = self.get(kind_of(vip), ids(vip).private_ip_id, deadline).vnic_id
                truth = Truth.HERE if vnic_id == ids(vip).vnic_id else Truth.ELSEWHERE
                found = Location(truth, "" if vnic_id else "no VNIC has it", vnic_id)
            except CloudError as error:
                gone = error.kind is ErrorKind.PERMISSION
                found = Location(Truth.ELSEWHERE if gone else Truth.UNKNOWN, str(error))
            located[vip.address] = found

        _at_once(confirm, missing, deadline)
        return located

    def accepts(self, credential: Credential, vnic_id: str, deadline: Deadline) -> bool:
        """Whether the API takes a credential. Only a clear refusal is a no: an API that is down refuses nothing."""
        request = self._request("GET", f"{_IPV4.path}?vnicId={quote(vnic_id)}&limit=1")
        try:
            self._call("ListPrivateIps", request, credential, deadline)
        except CloudError as error:
            return error.kind is not ErrorKind.AUTH
        return True

    def _assign(self, vip: Vip, deadline: Deadline, may_send: Callable[[], str], left: Callable[[], int]) -> Assigned:
        began = self.clock.monotonic()
        attempts = tokenless = 0
        # A throttled call says nothing about the permission, so each kind of failure has its own attempts.
        failures: Dict[ErrorKind, int] = collections.defaultdict(int)
        object_id = ids(vip).private_ip_id
        note = ""
        while True:
            attempts += 1
            credential = None
            try:
                credential = self.session.credential()
                request_id = self._update(vip, object_id, credential, deadline, may_send)
                return Assigned(vip, self.clock.monotonic() - began, attempts, request_id, None, note)
            except CloudError as error:
                failure = error
            failures[failure.kind] += 1
            wait = delay(failure, failures[failure.kind], left(), self.clock.uniform)
            tokenless += credential is None
            if tokenless >= _TOKEN_ATTEMPTS:
                # Another node may well have a token, and gets its turn only when this one has failed.
                wait = None
            try:
                if failure.kind is ErrorKind.AUTH and credential:
                    self.session.replace(credential)
                    continue
                if failure.kind is ErrorKind.PERMISSION and wait is None and not note:
                    object_id = self._find_again(vip, failure, deadline, may_send)
                    note = f"the object of {vip.address} is {object_id} now; run the playbook"
                    continue
            except CloudError as error:
                failure = error
                failures[failure.kind] += 1
                wait = delay(failure, failures[failure.kind], left(), self.clock.uniform)
            if wait is None or wait >= deadline.remaining():
                return Assigned(vip, self.clock.monotonic() - began, attempts, "", failure, note)
            self.clock.sleep(wait)

    def _update(
        self, vip: Vip, object_id: str, credential: Credential, deadline: Deadline, may_send: Callable[[], str]
    ) -> str:
        """UpdatePrivateIp; returns the request's id."""
        kind, vnic_id = kind_of(vip), ids(vip).vnic_id
        operation = "Update" + kind.name
        request = self._request("PUT", f"{kind.path}/{quote(object_id)}", {"vnicId": vnic_id})
        try:
            response = self._call(operation, request, credential, deadline, may_send)
            if _private_ip(response.json()).vnic_id != vnic_id:
                raise CloudError(ErrorKind.CONFLICT, f"{operation}: the answer names another VNIC")
            return response.headers.get("opc-request-id", "")
        except CloudError as error:
            # What was in the way may have been this node's own request, of which the answer was lost.
            if error.kind is ErrorKind.CONFLICT and self.get(kind, object_id, deadline, may_send).vnic_id == vnic_id:
                return ""
            if error.kind is not ErrorKind.PERMISSION:
                raise
            raise explained(error, operation) from error

    def _find_again(self, vip: Vip, failure: CloudError, deadline: Deadline, may_send: Callable[[], str]) -> str:
        """The OCID of the object that has the VIP's address now. Raises CloudError: `failure` if that is no news."""
        known, kind = ids(vip), kind_of(vip)
        if not known.subnet_id:
            raise failure
        query = {"subnetId": known.subnet_id, "ipAddress": vip.address}
        try:
            found = self.find(kind, query, deadline, may_send)
        except CloudError as error:
            raise failure if error.kind is ErrorKind.PERMISSION else error from error
        if not found:
            # A list may leave out what no VNIC has.
            try:
                found = [self.get(kind, known.private_ip_id, deadline, may_send)]
            except CloudError as error:
                if error.kind is not ErrorKind.PERMISSION:
                    raise
                text = "no private IP object for {} exists in subnet {}; run the playbook"
                raise CloudError(ErrorKind.FATAL, text.format(vip.address, known.subnet_id)) from error
        if found[0].id == known.private_ip_id:
            text = "{}; the object exists, so it is the permission or this node's VNIC {}"
            raise CloudError(failure.kind, text.format(failure, known.vnic_id))
        return found[0].id

    def get(
        self, kind: Kind, object_id: str, deadline: Deadline, may_send: Optional[Callable[[], str]] = None
    ) -> PrivateIp:
        """One object. Raises CloudError."""
        return _private_ip(
            self.send("Get" + kind.name, "GET", f"{kind.path}/{quote(object_id)}", deadline, may_send).json()
        )

    def find(
        self, kind: Kind, query: Dict[str, str], deadline: Deadline, may_send: Optional[Callable[[], str]] = None
    ) -> List[PrivateIp]:
        """All objects that match, by as many pages as it takes. Raises CloudError."""
        operation = f"List{kind.name}s"
        query = dict(query, limit=_PAGE_SIZE)
        found: List[PrivateIp] = []
        while True:
            parameters = "&".join(f"{name}={quote(value)}" for name, value in query.items())
            response = self.send(operation, "GET", f"{kind.path}?{parameters}", deadline, may_send)
            items = response.json()
            if not isinstance(items, list):
                raise CloudError(ErrorKind.RETRYABLE, f"{operation}: the answer is not a list")
            found += [_private_ip(item) for item in items]
            page = response.headers.get("opc-next-page")
            if not page:
                return found
            query["page"] = page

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
