# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's verdict on itself, in the form in which it travels to a peer that is about to move a group."""

import json
import re
from typing import Any, Collection, Dict, NamedTuple, Optional, Set, Tuple

# The random identifier of a request.
TOKEN = re.compile("[0-9a-f]{16}")


class Reason(NamedTuple):
    """Why a node would not take over. groups: those that are concerned; empty for all."""

    text: str
    remedy: str = ""
    temporary: bool = False
    kind: str = ""
    groups: Tuple[str, ...] = ()

    def concerns(self, group: str) -> bool:
        """Whether the reason counts for a group."""
        return not self.groups or group in self.groups

    def __str__(self) -> str:
        """The cause and the remedy in one line."""
        return f"{self.text} ({'; '.join(self.remedy.splitlines())})" if self.remedy else self.text


class Reply(NamedTuple):
    """answered: the tokens of the requests for which `reasons` is the verdict. pending: those of the requests that
    the node is still working on.
    """

    answered: Tuple[str, ...] = ()
    reasons: Tuple[Reason, ...] = ()
    pending: Tuple[str, ...] = ()


class VerdictChannel:
    """How an engine carries requests and replies; this base class carries none.

    No method waits for a peer. They raise ProcessError and OSError.
    """

    def ask(self, token: str, nodes: Collection[str]) -> Dict[str, Reply]:
        """Send a request to these peers, and return the replies that have arrived. The caller polls."""
        del token, nodes
        return {}

    def requests(self) -> Set[str]:
        """The tokens of the peers' current requests."""
        return set()

    def publish(self, reply: Reply) -> None:
        """Make this node's reply available to the peers that ask."""

    def close(self) -> None:
        """Stop asking and replying."""


def parse_reply(data: Any) -> Optional[Reply]:
    """Rebuild a Reply from decoded JSON; None if that is damaged. Fields of later versions are ignored."""
    try:
        answered, reasons, pending, *_newer_fields = data
        return Reply(
            tuple(map(str, answered)),
            tuple(
                Reason(str(text), str(remedy), bool(temporary), str(kind), tuple(map(str, groups)))
                for text, remedy, temporary, kind, groups, *_newer_fields in reasons
            ),
            tuple(map(str, pending)),
        )
    except (TypeError, ValueError):
        return None


def decode_reply(message: bytes) -> Optional[Reply]:
    """parse_reply() for a peer's message."""
    try:
        return parse_reply(json.loads(message.decode("ascii")))
    except (ValueError, RecursionError):
        return None
