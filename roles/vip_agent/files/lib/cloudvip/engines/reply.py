# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's verdict on itself, in the form in which it travels to a peer that is about to move a group."""

from typing import Any, NamedTuple, Optional, Tuple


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
    """tokens: identify the requests that this verdict answers. reasons: empty if the node would take over."""

    tokens: Tuple[str, ...] = ()
    reasons: Tuple[Reason, ...] = ()


def parse_reply(data: Any) -> Optional[Reply]:
    """Rebuild a Reply from its JSON form. None if it is missing, as in the messages of older versions, or damaged."""
    try:
        tokens, reasons = data
        return Reply(
            tuple(map(str, tokens)),
            tuple(
                Reason(str(text), str(remedy), bool(temporary), str(kind), tuple(map(str, groups)))
                for text, remedy, temporary, kind, groups, *_ in reasons
            ),
        )
    except (TypeError, ValueError):
        return None
