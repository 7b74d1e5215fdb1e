# SPDX-License-Identifier: GPL-3.0-or-later
"""What people and timers ask of the API: who has each VIP, by one list per subnet, and a new token."""

from typing import Callable, Dict, List, Sequence, Tuple, TypeVar

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.model import Presence, Vip
from cloudvip.base.retry import at_once
from cloudvip.clouds.driver import Location, nowhere, unknown
from cloudvip.clouds.oci.client import Client, Kind, PrivateIp, ids, kind_of, missing

_T = TypeVar("_T")

_ACCEPT_SECONDS = 20.0


def holders(client: Client, vips: Sequence[Vip], seconds: float) -> Dict[str, Location]:
    """Who has each VIP, by address; asked all at once."""
    deadline = Deadline(client.clock, seconds)
    places: Dict[Tuple[Kind, str], List[Vip]] = {}
    for vip in vips:
        places.setdefault((kind_of(vip), ids(vip).subnet_id), []).append(vip)
    found: Dict[str, Location] = {}

    def look(place: Tuple[Kind, str]) -> None:
        (kind, subnet_id), mine = place, places[place]
        try:
            skipped: List[CloudError] = []
            ours = {ids(vip).private_ip_id for vip in mine}
            items = client.find(kind, {"subnetId": subnet_id}, deadline, ours=ours, skipped=skipped)
            # A list may leave out what no VNIC has: read the object itself.
            items += [item for vip in mine if not _match(vip, items) for item in _object(client, vip, deadline)]
            for vip in mine:
                # An incomplete entry may be the one that has its address now.
                found[vip.address] = unknown(skipped[0]) if skipped and not _match(vip, items) else _holder(vip, items)
        except CloudError as error:
            found.update((vip.address, unknown(error)) for vip in mine)

    crashed = at_once(look, list(places), deadline)
    late = Location(Presence.UNKNOWN, crashed or f"no answer within {seconds:.0f} s", remedy=crashed and crash.REMEDY)
    return {vip.address: found.get(vip.address, late) for vip in vips}


def _object(client: Client, vip: Vip, deadline: Deadline) -> List[PrivateIp]:
    """The VIP's object, if there is one. Raises CloudError."""
    try:
        return [client.get(kind_of(vip), ids(vip).private_ip_id, deadline)]
    except CloudError as error:
        # The list was allowed.
        if error.kind is ErrorKind.PERMISSION:
            return []
        raise


def _match(vip: Vip, items: Sequence[PrivateIp]) -> List[PrivateIp]:
    """The VIP's object, or failing that another one with its address; none if there is neither."""
    ours = [item for item in items if item.id == ids(vip).private_ip_id]
    return ours or [item for item in items if item.address == vip.address][:1]


def _holder(vip: Vip, items: Sequence[PrivateIp]) -> Location:
    known = ids(vip)
    found = next(iter(_match(vip, items)), None)
    if found is None or missing(vip, found):
        return nowhere(missing(vip, found))
    detail = "" if found.id == known.private_ip_id else f"its object is {found.id} now; run the playbook"
    return Location(Presence.HERE if found.vnic_id == known.vnic_id else Presence.ELSEWHERE, detail, found.vnic_id)


def refresh_token(client: Client, vips: Sequence[Vip], seconds: float) -> None:
    """Get a new token and keep it if the API accepts it; until then the old one stays. Raises CloudError."""
    deadline = Deadline(client.clock, min(seconds, _ACCEPT_SECONDS))

    def refresh() -> None:
        client.session.refresh(lambda fresh: not vips or client.accepts(fresh, ids(vips[0]).vnic_id, deadline))
        client.remember_address()

    within(seconds, refresh)


def within(seconds: float, work: Callable[[], _T]) -> _T:
    """What `work` returns, if it does in time. For work whose own time limits add up to more; it goes on unwatched.

    Raises CloudError: that of `work`, or one that says that the time is over.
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
