# SPDX-License-Identifier: GPL-3.0-or-later
"""OCI calls for reports and timers, which a takeover does not need: look up the VIPs' holders, and renew the token."""

from typing import Callable, Dict, List, Optional, Sequence, Tuple, TypeVar

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.model import Presence, Vip
from cloudvip.base.retry import in_parallel
from cloudvip.clouds.driver import Location, gone_location, unknown_location
from cloudvip.clouds.oci.client import IpKind, OciClient, PrivateIp, ids, kind_of, missing

_T = TypeVar("_T")

_ACCEPT_SECONDS = 20.0


def holders(client: OciClient, vips: Sequence[Vip], seconds: float) -> Dict[str, Location]:
    """Return each VIP's location and owner by address, listing all subnets in parallel."""
    deadline = Deadline(client.clock, seconds)
    places: Dict[Tuple[IpKind, str], List[Vip]] = {}
    for vip in vips:
        places.setdefault((kind_of(vip), ids(vip).subnet_id), []).append(vip)
    found: Dict[str, Location] = {}

    def look(place: Tuple[IpKind, str]) -> None:
        (kind, subnet_id) = place
        subnet_vips = places[place]
        try:
            skipped: List[CloudError] = []
            ours = {ids(vip).private_ip_id for vip in subnet_vips}
            items = client.find(kind, {"subnetId": subnet_id}, deadline, ours=ours, skipped=skipped)
            items += filter(None, [client.get_unlisted(vip, deadline) for vip in subnet_vips if not _match(vip, items)])
            for vip in subnet_vips:
                item = _match(vip, items)
                # An unmatched VIP is UNKNOWN if an incomplete entry was skipped, because that entry may be the VIP's.
                found[vip.address] = unknown_location(skipped[0]) if skipped and not item else _holder(vip, item)
        except CloudError as error:
            found.update((vip.address, unknown_location(error)) for vip in subnet_vips)

    crashed = in_parallel(look, list(places), deadline)
    late = Location(Presence.UNKNOWN, crashed or f"no answer within {seconds:.0f} s", remedy=crashed and crash.REMEDY)
    return {vip.address: found.get(vip.address, late) for vip in vips}


def _match(vip: Vip, items: Sequence[PrivateIp]) -> Optional[PrivateIp]:
    """Return the item that has the VIP's OCID, or else its address."""
    ours = next((item for item in items if item.id == ids(vip).private_ip_id), None)
    return ours or next((item for item in items if item.address == vip.address), None)


def _holder(vip: Vip, found: Optional[PrivateIp]) -> Location:
    known = ids(vip)
    if found is None or missing(vip, found):
        return gone_location(missing(vip, found))
    detail = "" if found.id == known.private_ip_id else f"its object is {found.id} now; run the playbook"
    return Location(Presence.HERE if found.vnic_id == known.vnic_id else Presence.ELSEWHERE, detail, found.vnic_id)


def refresh_token(client: OciClient, vips: Sequence[Vip], seconds: float) -> None:
    """Fetch a new token, and replace the cached one only if the API accepts it. Raises CloudError."""
    deadline = Deadline(client.clock, min(seconds, _ACCEPT_SECONDS))

    def refresh() -> None:
        client.session.refresh(lambda fresh: not vips or client.accepts(fresh, ids(vips[0]).vnic_id, deadline))
        # With cached addresses, a takeover needs no DNS.
        for endpoint in client.endpoints:
            endpoint.cache_addresses()

    with_timeout(seconds, refresh)


def with_timeout(seconds: float, work: Callable[[], _T]) -> _T:
    """Run `work` in a thread, and return its result. After `seconds`, the thread is abandoned.

    Raises CloudError if `work` does, or on timeout.
    """
    if seconds <= 0:
        raise CloudError(ErrorKind.RETRYABLE, "no time left")
    results: List[_T] = []
    failures: List[CloudError] = []

    def run() -> None:
        try:
            results.append(work())
        except CloudError as error:
            failures.append(error)

    def crashed(text: str) -> None:
        failures.append(CloudError(ErrorKind.FATAL, text, remedy=crash.REMEDY))

    crash.start_thread(run, crashed).join(seconds)
    if failures:
        raise failures[0]
    if not results:
        raise CloudError(ErrorKind.RETRYABLE, f"no answer within {seconds:.0f} s")
    return results[0]
