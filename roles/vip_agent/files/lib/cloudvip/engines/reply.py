# SPDX-License-Identifier: GPL-3.0-or-later
"""The request and reply by which a node gets a peer's verdict (could it take over?) before a planned move."""

import json
import re
from typing import Any, Collection, Dict, NamedTuple, Optional, Set, Tuple

# Pattern of a token, the random identifier of a request for a verdict.
TOKEN = re.compile("[0-9a-f]{16}")


class VerdictReason(NamedTuple):
    """A reason why a node would not take over. groups: the affected VIP groups; empty for all."""

    text: str
    remedy: str = ""
    temporary: bool = False
    kind: str = ""
    groups: Tuple[str, ...] = ()

    def concerns(self, group: str) -> bool:
        """Return whether the reason applies to a group."""
        return not self.groups or group in self.groups

    def __str__(self) -> str:
        return f"{self.text} ({'; '.join(self.remedy.splitlines())})" if self.remedy else self.text


class VerdictReply(NamedTuple):
    """A node's reply to requests for its verdict.

    answered: the tokens of the requests that `reasons` answers. pending: the tokens of the requests still in progress.
    """

    answered: Tuple[str, ...] = ()
    reasons: Tuple[VerdictReason, ...] = ()
    pending: Tuple[str, ...] = ()


class VerdictChannel:
    """Transport for verdict requests and replies between nodes. This base class is a no-op.

    No method waits for a peer. The methods raise ProcessError and OSError.
    """

    def request(self, token: str, nodes: Collection[str]) -> Dict[str, VerdictReply]:
        """Request the verdict of `nodes`, and return the replies that have arrived so far. The caller polls."""
        del token, nodes
        return {}

    def requests(self) -> Set[str]:
        """Return the tokens of the peers' open requests for this node's verdict."""
        return set()

    def publish(self, reply: VerdictReply) -> None:
        """Make this node's reply available to the peers that have requested its verdict."""

    def close(self) -> None:
        """Stop sending requests and replies, and free the channel's resources."""


def parse_reply(data: Any) -> Optional[VerdictReply]:
    """Build a VerdictReply from decoded JSON; None if the data is malformed. Fields of later versions are ignored."""
    try:
        answered, reasons, pending, *_newer_fields = data
        return VerdictReply(
            tuple(map(str, answered)),
            tuple(
                VerdictReason(str(text), str(remedy), bool(temporary), str(kind), tuple(map(str, groups)))
                for text, remedy, temporary, kind, groups, *_newer_fields in reasons
            ),
            tuple(map(str, pending)),
        )
    except (TypeError, ValueError):
        return None


def decode_reply(message: bytes) -> Optional[VerdictReply]:
    """Parse a peer's JSON message into a VerdictReply; None if it is malformed."""
    try:
        return parse_reply(json.loads(message.decode("ascii")))
    except (ValueError, RecursionError):
        return None
