# SPDX-License-Identifier: GPL-3.0-or-later
"""The fencing tie-breaker in OCI, which decides which node of a pair may switch off the other.

In a split brain, both nodes may send a stop at the same moment, and the cloud would switch off both. So a node first
takes its "turn" by writing its name into a tag of a VIP. The write is conditional on the object's ETag, so only one
node succeeds.
"""

import contextlib
import math
import os
from typing import Callable, Dict, Iterable, Iterator, NamedTuple, Optional, Sequence

from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind, MissingFieldError, required
from cloudvip.base.findings import Finding, failure, warning
from cloudvip.base.model import Vip
from cloudvip.base.transport import quote
from cloudvip.clouds.fencing import TieBreaker
from cloudvip.clouds.oci.client import OciClient, ids, kind_of

TAG = "cloudvip-fencing"
# Oracle's limit for the free-form tags of a resource.
_MAX_TAGS = 10
# A node must use its turn within _TURN_SECONDS, and the other node may take the turn over after _TAKEOVER_SECONDS.
# A request sent at the last moment can take eight more seconds. Each node measures by its own clock, because the clocks
# may differ.
_TURN_SECONDS = 8.0
_TAKEOVER_SECONDS = 20.0


class _TaggedVip(NamedTuple):
    """A VIP with the free-form tags and the ETag of its OCI object."""

    vip: Vip
    tags: Dict[str, str]
    etag: str


class OciTieBreaker(TieBreaker):
    """Uses a tag on a VIP as a lock. Both nodes choose the VIP with the lowest OCID that exists and has room for it.

    warn: called with the reason if there is no such VIP.
    """

    def __init__(self, client: OciClient, vips: Iterable[Vip], warn: Callable[[str], None]) -> None:
        super().__init__(client.clock)
        self._client = client
        self._vips = sorted(vips, key=lambda vip: ids(vip).private_ip_id)
        self._warn = warn
        own = client.settings.instance_id
        self._node = next((name for name, instance_id in client.instances.items() if instance_id == own), own)
        self._taken: Optional[Vip] = None
        self._seen = ("", 0.0)

    def acquire(self, deadline: Deadline) -> None:
        """Acquire the turn to fence by writing this node's name into the tag. Raises CloudError if that fails."""
        obstacle = self._use_first(lambda found: self._take(found, deadline), deadline)
        if obstacle and self._end != math.inf:
            self._warn(obstacle)
            # Fence without the lock: deleted VIPs or full tags must not keep an unresponsive node running.
            self._end = math.inf

    def obstacle(self, deadline: Deadline) -> str:
        """Return why no VIP can take the tag, or an empty string if one can. Changes nothing. Raises CloudError."""
        return self._use_first(lambda _: None, deadline)

    def _use_first(self, use: Callable[[_TaggedVip], None], deadline: Deadline) -> str:
        """Call `use` with the first VIP that can take the tag and return "", or else return why no VIP can."""
        reasons = []
        for vip in self._vips:
            try:
                found = self._read(vip, deadline)
                if len(found.tags.keys() - {TAG}) < _MAX_TAGS:
                    use(found)
                    return ""
                reasons.append(f"{vip.address} has {_MAX_TAGS} free-form tags, and can have no more")
            except CloudError as error:
                if error.kind is not ErrorKind.PERMISSION:
                    raise
                reasons.append(f"{vip.address}: {error}")
        return f"no VIP can take the tag {TAG}, so in a split both nodes may switch each other off: {reasons[0]}"

    def _take(self, found: _TaggedVip, deadline: Deadline) -> None:
        value = found.tags.get(TAG, "")
        if value != self._seen[0]:
            self._seen = (value, self._clock.monotonic())
        owner = value.partition(" ")[0]
        if owner not in ("", self._node) and self._clock.monotonic() - self._seen[1] < _TAKEOVER_SECONDS:
            raise CloudError(
                ErrorKind.RETRYABLE, f"it is the turn of {owner} to fence, so that the nodes do not stop each other"
            )
        end = self._clock.uptime() + _TURN_SECONDS
        # The random suffix lets the other node distinguish this turn from an earlier one.
        found.tags[TAG] = f"{self._node} {os.urandom(4).hex()}"
        self._taken = found.vip
        self._write(found, deadline)
        self._end = end

    def release(self, deadline: Deadline) -> None:
        """Remove this node's tag, so that the next fencing, by either node, need not wait for the turn to expire."""
        with contextlib.suppress(CloudError):
            found = self._read(self._taken or self._vips[0], deadline)
            if found.tags.pop(TAG, "").startswith(self._node + " "):
                self._write(found, deadline)

    def _read(self, vip: Vip, deadline: Deadline) -> _TaggedVip:
        operation = "Get" + kind_of(vip).name
        answer = self._client.send(operation, "GET", _path(vip), deadline)
        # Require the current tags: an update replaces them all, and would delete the ownership tag and the peer's turn.
        tags = required(answer.json(), operation, "freeformTags", dict)
        return _TaggedVip(vip, dict(tags), required(answer.headers, operation, "etag"))

    def _write(self, found: _TaggedVip, deadline: Deadline) -> None:
        operation = "Update" + kind_of(found.vip).name
        body = {"freeformTags": found.tags}
        self._client.call(operation, "PUT", _path(found.vip), deadline, body, found.etag)


def _path(vip: Vip) -> str:
    return f"{kind_of(vip).path}/{quote(ids(vip).private_ip_id)}"


def examine(client: OciClient, vips: Sequence[Vip], deadline: Deadline) -> Iterator[Finding]:
    """Yield a finding for `cloudvip doctor` if a two-node cluster could not use the tie-breaker's tag."""
    if len(client.instances) != 2 or not vips:
        return
    try:
        obstacle = OciTieBreaker(client, vips, lambda _: None).obstacle(deadline)
    except MissingFieldError as error:
        yield failure("fencing", f"this node could not take its turn: {error}", error.remedy, temporary=True)
        return
    except CloudError:
        # Other checks report why the API does not respond.
        return
    if obstacle:
        yield warning("fencing", obstacle, "the nodes need one VIP that they may update, with at most 9 other tags")
