# SPDX-License-Identifier: GPL-3.0-or-later
"""Let doctor's steps try traffic in a copy of the node's network, as if the node held all VIPs.

A copy costs more CPU than an idle node may spend. So a result is kept until something changes that it depends on.
"""

import contextlib
import os
import socket
from typing import Any, Callable, Iterable, List, Mapping, Sequence, Tuple, TypeVar

from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Finding, Level, untested
from cloudvip.base.fitness import Loss
from cloudvip.base.netcopy import snapshot
from cloudvip.base.netcopy.messages import CopyError
from cloudvip.base.netcopy.packets import family_of, packed
from cloudvip.base.netcopy.snapshot import Snapshot
from cloudvip.base.netcopy.traffic import PARTLY, Judgement, TrafficClass, first_addresses
from cloudvip.base.netcopy.trial import TooSlowError, Trial, copying
from cloudvip.base.netdev import name_of
from cloudvip.report.doctor.node import ExaminedNode

_FILE = "firewall-"
# Seconds for all copies of one step.
SECONDS = 15.0
# Seconds for which a result is kept at most. A fingerprint misses the time of day, and all but the first clients.
_KEPT = 600.0
# The same for an error. A copy that takes too long is not tried again sooner than one that succeeds.
_ERROR_KEPT = 60.0
# How many VIPs or routed networks are tried together. The deadline costs the results of one such batch.
_BATCH = 100
_SHOWN = 3
TRY_IT = "try it as a client"
_Traffics = Callable[[], Iterable[TrafficClass]]
_Item = TypeVar("_Item")
_Result = TypeVar("_Result")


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
    node: ExaminedNode,
    subject: str,
    traffics: _Traffics,
    work: Callable[[Trial], List[Finding]],
    groups: Iterable[str] = (),
) -> List[Finding]:
    """Return the findings of `work`, or else one that says why it cannot be done.

    groups: those whose fitness depends on the result. The other arguments: see remembered().
    """

    def encoded(trial: Trial) -> Any:
        return [dict(each._asdict(), level=each.level.value) for each in work(trial)]

    try:
        findings = [_decoded(each) for each in remembered(node, subject, traffics, encoded)]
    except CopyError as error:
        return [not_tried(subject, str(error), groups)]
    node.firewall_losses.update(loss for each in findings for loss in each.losses)
    node.unserved.update(address for each in findings for address in each.vips)
    return findings


def not_tried(subject: str, cause: str, groups: Iterable[str]) -> Finding:
    """Return the finding that nothing is known of the firewall, which makes the node UNTRIED for these groups."""
    text = f"the firewall cannot be tried on a copy of the network ({cause})"
    return untested(subject, text, TRY_IT)._replace(groups=tuple(sorted(groups)))


def _decoded(fields: Mapping[str, Any]) -> Finding:
    finding = Finding(**{**fields, "level": Level(fields["level"])})
    losses = tuple(Loss(*each) for each in finding.losses)
    return finding._replace(permissions=(), groups=tuple(finding.groups), vips=tuple(finding.vips), losses=losses)


def remembered(node: ExaminedNode, name: str, traffics: _Traffics, work: Callable[[Trial], Any]) -> Any:
    """Return the result of `work`, which JSON can hold, from an earlier call if it is still valid.

    traffics: returns what `work` tries. Raises only CopyError.
    """
    with copying():
        found = as_holder(node)
        addresses = first_addresses(traffics(), set(found.network.own_addresses))
        file = os.stat(node.config_file)
        key = [found.fingerprint([packed(each) for each in addresses]), file.st_ino, file.st_mtime_ns]
    now = node.mover.clock.monotonic()
    stored = node.state.read(_FILE + name) or {}
    is_valid = stored.get("key") == key and stored.get("at", 0) <= now < stored.get("until", 0)
    if node.tries_afresh or not is_valid:
        deadline = Deadline(node.mover.clock, node.at_most(SECONDS))
        try:
            with copying():
                stored = {"result": work(Trial(_for_verdict(found), deadline)), "until": now + _KEPT}
        except CopyError as error:
            kept = _KEPT if isinstance(error, TooSlowError) else _ERROR_KEPT
            stored = {"error": str(error), "until": now + kept}
        with contextlib.suppress(OSError):
            node.state.write(_FILE + name, {**stored, "key": key, "at": now})
    if "error" in stored:
        raise CopyError(stored["error"])
    return stored["result"]


def in_batches(
    items: Sequence[_Item], work: Callable[[Sequence[_Item]], _Result]
) -> Tuple[List[_Result], Sequence[_Item]]:
    """Return the result of `work` for each batch that ends before the trial's deadline, and the remaining items."""
    results = []
    for start in range(0, len(items), _BATCH):
        try:
            results.append(work(items[start : start + _BATCH]))
        except TooSlowError:
            return results, items[start:]
    return results, ()


def out_of_time(subject: str, what: str) -> Finding:
    """Return the finding for the traffic that in_batches() has left."""
    return untested(subject, f"there was no time to try the firewall for {what}", TRY_IT)


def in_doubt(subject: str, what: str, judgement: Judgement) -> Finding:
    """Return the finding for traffic that has not passed, and is not known to be dropped for all of its clients."""
    doubt = judgement.fate.last.doubt if judgement.fate else ""
    reason = "some clients get past that" if judgement.result == PARTLY else doubt or "no rule has decided"
    return untested(subject, f"{what} may be dropped by {judgement.cause} ({reason})", TRY_IT)


def listed(texts: Sequence[str]) -> str:
    """Return the first of some texts, and the number of the others."""
    more = f" and {len(texts) - _SHOWN} more" if len(texts) > _SHOWN else ""
    return ", ".join(texts[:_SHOWN]) + more


def _for_verdict(found: Snapshot) -> Snapshot:
    """Return a snapshot in which only other people's rules drop a packet. Other steps examine the routing."""
    return found._replace(tables=found.foreign_tables, network=found.network.without_source_check()).completed()
