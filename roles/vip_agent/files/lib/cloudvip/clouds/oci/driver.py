# SPDX-License-Identifier: GPL-3.0-or-later
"""OCI's private-IP API: one UpdatePrivateIp moves an address, one ListPrivateIps tells what a VNIC has.

IPv6 addresses are objects of another kind, with the same calls under another path.
"""

import collections
import threading
from typing import (
    TYPE_CHECKING,
    Any,
    Callable,
    Dict,
    FrozenSet,
    Iterator,
    Sequence,
    Tuple,
)

from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.model import Presence, Vip
from cloudvip.base.retry import at_once, delay
from cloudvip.clouds.driver import Assigned, Driver, Location, NodeView
from cloudvip.clouds.oci.client import Client, Kind, as_private_ip, canonical, explained, ids, kind_of, quote
from cloudvip.clouds.oci.token import Credential

if TYPE_CHECKING:
    from cloudvip.base.findings import Finding

# How often a claim tries to get a token when it has none.
_TOKEN_ATTEMPTS = 2
_LATE = "the API did not answer in time"


class Oci(Client, Driver):
    """The driver of Oracle Cloud. Raises ConfigError if the configuration lacks something of OCI's."""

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

    def examine(self, node: NodeView) -> "Iterator[Finding]":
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
                # Past the deadline the caller has been told that this VIP failed; a late result is dropped.
                if result.vip.address in results:
                    return
                results[result.vip.address] = result
            done(result)

        def left() -> int:
            return len(vips) - len(results)

        at_once(lambda vip: report(self._assign(vip, deadline, may_send, left)), vips, deadline)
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

        at_once(look, sorted({(ids(vip).vnic_id, kind_of(vip)) for vip in vips}), deadline)
        located = {}
        for vip in vips:
            key = (ids(vip).vnic_id, kind_of(vip))
            if key in present:
                here = canonical(vip.address) in present[key]
                located[vip.address] = Location(Presence.HERE if here else Presence.ELSEWHERE)
            else:
                located[vip.address] = Location(Presence.UNKNOWN, problems.get(key, _LATE))
        missing = [vip for vip in vips if located[vip.address].presence is Presence.ELSEWHERE]
        located.update((vip.address, Location(Presence.UNKNOWN, _LATE)) for vip in missing)

        def confirm(vip: Vip) -> None:
            # A list may lag behind the move that has just been made, and a group is let go of for what is said here:
            # so read the object itself. A deleted one counts as elsewhere.
            try:
                vnic_id = self.get(kind_of(vip), ids(vip).private_ip_id, deadline).vnic_id
                presence = Presence.HERE if vnic_id == ids(vip).vnic_id else Presence.ELSEWHERE
                found = Location(presence, "" if vnic_id else "no VNIC has it", vnic_id)
            except CloudError as error:
                gone = error.kind is ErrorKind.PERMISSION
                found = Location(Presence.ELSEWHERE if gone else Presence.UNKNOWN, str(error))
            located[vip.address] = found

        at_once(confirm, missing, deadline)
        return located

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
            if as_private_ip(response.json()).vnic_id != vnic_id:
                raise CloudError(ErrorKind.CONFLICT, f"{operation}: the answer names another VNIC")
            return response.headers.get("opc-request-id", "")
        except CloudError as error:
            # The conflict may be with this node's own request, whose answer was lost.
            if error.kind is ErrorKind.CONFLICT and self.get(kind, object_id, deadline, may_send).vnic_id == vnic_id:
                return ""
            if error.kind is not ErrorKind.PERMISSION:
                raise
            raise explained(error, operation) from error

    def _find_again(self, vip: Vip, failure: CloudError, deadline: Deadline, may_send: Callable[[], str]) -> str:
        """The OCID of the object that has the VIP's address now. Raises CloudError: `failure` if it is the same one."""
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
