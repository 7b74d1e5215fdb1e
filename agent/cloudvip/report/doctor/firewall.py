# SPDX-License-Identifier: GPL-3.0-or-later
"""Let doctor's steps try traffic in a copy of the node's network, as if the node held all VIPs.

A copy costs more CPU than an idle node may spend. So a result is kept until something changes that it depends on.
"""

import contextlib
import os
import socket
from typing import Any, Callable, Iterable, List, Mapping, NamedTuple, Sequence

from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Finding, Level, untested
from cloudvip.base.fitness import Loss
from cloudvip.base.netcopy import snapshot
from cloudvip.base.netcopy.messages import CopyError
from cloudvip.base.netcopy.packets import family_of, packed
from cloudvip.base.netcopy.snapshot import OWN_TABLE, Snapshot
from cloudvip.base.netcopy.traffic import PARTLY, Judgement, TrafficClass, first_addresses
from cloudvip.base.netcopy.trial import TooSlowError, Trial, copying
from cloudvip.base.netdev import name_of
from cloudvip.report.doctor.node import ExaminedNode

_FILE = "firewall-"
# Seconds for all copies of one step. The health service's watchdog allows it 60.
_SECONDS = 15.0
# Seconds for which a result is kept at most. A fingerprint misses the time of day, and all but the first clients.
_KEPT = 600.0
# The same for an error. A copy that takes too long is not tried again sooner than one that succeeds.
_ERROR_KEPT = 60.0
# The chains of the router's table that drop what the inventory asks for, which is no defect.
_OWN_FILTERS = ("reverse_path", "input", "forward", "outbound", "inbound", "untranslated")
_SHOWN = 3
TRY_IT = "try it as a client"
_Traffics = Callable[[], Iterable[TrafficClass]]


class Examined(NamedTuple):
    """losses: the parts of the VIPs' traffic that the firewall drops."""

    findings: Sequence[Finding] = ()
    losses: Sequence[Loss] = ()


def as_holder(node: ExaminedNode, family: int = socket.AF_INET) -> Snapshot:
    """Return the node's network with all VIPs on their interfaces, and at least this family. Raises CopyError."""
    if node.snapshot is None or family not in node.snapshot.families:
        addresses = [*(vip.address for vip in node.vips), *node.config.site.get("addresses", {}).values()]
        with copying():
            found = snapshot.read(sorted({socket.AF_INET, family, *map(family_of, addresses)}))
        places = {vip.address: name_of(node.interfaces, vip) for vip in node.vips}
        node.snapshot = found._replace(network=found.network.with_addresses(places))
    return node.snapshot


def examine(
    node: ExaminedNode, subject: str, traffics: _Traffics, work: Callable[[Trial], Examined], is_routed: bool = False
) -> List[Finding]:
    """Return the findings of `work`, and note its losses. The other arguments: see remembered()."""

    def encoded(trial: Trial) -> Any:
        findings, losses = work(trial)
        return [[dict(each._asdict(), level=each.level.value) for each in findings], losses]

    try:
        findings, losses = remembered(node, subject, traffics, encoded, is_routed)
    except CopyError as error:
        return [untested(subject, f"the firewall cannot be tried on a copy of the network ({error})", TRY_IT)]
    decoded = [_decoded(each) for each in findings]
    node.closed_ports.update(Loss(*each) for each in losses)
    node.unserved.update(address for each in decoded for address in each.vips)
    return decoded


def _decoded(fields: Mapping[str, Any]) -> Finding:
    finding = Finding(**{**fields, "level": Level(fields["level"])})
    return finding._replace(permissions=(), groups=tuple(finding.groups), vips=tuple(finding.vips))


def remembered(
    node: ExaminedNode, name: str, traffics: _Traffics, work: Callable[[Trial], Any], is_routed: bool = False
) -> Any:
    """Return the result of `work`, which JSON can hold, from an earlier call if it is still valid. Raises CopyError.

    traffics: returns what `work` tries. is_routed: that passes the router's table.
    """
    found = as_holder(node)
    addresses = first_addresses(traffics(), set(found.network.own_addresses))
    with copying():
        file = os.stat(node.config_file)
        key = [found.fingerprint([packed(each) for each in addresses]), file.st_ino, file.st_mtime_ns]
    now = node.mover.clock.monotonic()
    stored = node.state.read(_FILE + name) or {}
    if stored.get("key") != key or not stored.get("at", 0) <= now < stored.get("until", 0):
        try:
            trial = Trial(_for_verdict(found, is_routed), Deadline(node.mover.clock, node.at_most(_SECONDS)))
            stored = {"result": work(trial), "until": now + _KEPT}
        except CopyError as error:
            kept = _KEPT if isinstance(error, TooSlowError) else _ERROR_KEPT
            stored = {"error": str(error), "until": now + kept}
        with contextlib.suppress(OSError):
            node.state.write(_FILE + name, {**stored, "key": key, "at": now})
    if "error" in stored:
        raise CopyError(stored["error"])
    return stored["result"]


def in_doubt(subject: str, what: str, judgement: Judgement) -> Finding:
    """Return the finding for traffic that has not passed, and is not known to be dropped for all of its clients."""
    doubt = judgement.fate.last.doubt if judgement.fate else ""
    reason = "some clients get past that" if judgement.result == PARTLY else doubt or "no rule has decided"
    return untested(subject, f"{what} may be dropped by {judgement.cause} ({reason})", TRY_IT)


def listed(texts: Sequence[str]) -> str:
    """Return the first of some texts, and the number of the others."""
    more = f" and {len(texts) - _SHOWN} more" if len(texts) > _SHOWN else ""
    return ", ".join(texts[:_SHOWN]) + more


def _for_verdict(found: Snapshot, is_routed: bool) -> Snapshot:
    """Return a snapshot in which only other people's rules drop a packet. Other steps examine the routing."""
    if is_routed:
        kept = [each.without_hooks(_OWN_FILTERS) if str(each) == OWN_TABLE else each for each in found.tables]
    else:
        kept = found.foreign_tables
    with copying():
        return found._replace(tables=kept, network=found.network.without_source_check()).completed()
