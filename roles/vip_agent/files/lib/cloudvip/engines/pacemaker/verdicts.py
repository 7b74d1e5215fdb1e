# SPDX-License-Identifier: GPL-3.0-or-later
"""Send verdict requests and replies through private node attributes in Pacemaker."""

import contextlib
import json
import re
from typing import Collection, Dict, Set

from cloudvip.base.process import ProcessError
from cloudvip.engines.pacemaker.attrd import attribute
from cloudvip.engines.reply import TOKEN, VerdictChannel, VerdictReply, decode_reply

_REQUEST, _REPLY = "cloudvip-request", "cloudvip-verdict"
_VALUE = re.compile(r'host="([^"]+)" value="((?:[0-9a-f]{2})+)"')


def _read(name: str) -> Dict[str, bytes]:
    # The command fails if no node has the attribute, or if Pacemaker is stopped.
    with contextlib.suppress(ProcessError):
        return {node: bytes.fromhex(value) for node, value in _VALUE.findall(attribute(name, "--query", "--all"))}
    return {}


class VerdictAttributes(VerdictChannel):
    """The verdict channel over node attributes. A request consists of the token and the names of the queried nodes."""

    def __init__(self, node: str) -> None:
        self._node = node
        self._published = VerdictReply()
        self._has_requested = False

    def request(self, token: str, nodes: Collection[str]) -> Dict[str, VerdictReply]:
        """Set the request on every call, because another local command may overwrite it, and return the replies."""
        self._has_requested = True
        attribute(_REQUEST, "--private", "--update=" + " ".join([token, *nodes]).encode("utf-8").hex())
        replies = ((node, decode_reply(value)) for node, value in _read(_REPLY).items())
        return {node: reply for node, reply in replies if reply}

    def requests(self) -> Set[str]:
        """Return the tokens of the requests that name this node."""
        requests = (value.decode("utf-8", "replace").split(" ") for value in _read(_REQUEST).values())
        return {token for token, *nodes in requests if self._node in nodes and TOKEN.fullmatch(token)}

    def publish(self, reply: VerdictReply) -> None:
        """Store the reply in this node's attribute, if it has changed."""
        if reply != self._published:
            with contextlib.suppress(ProcessError):
                attribute(_REPLY, "--private", "--update=" + json.dumps(reply).encode("ascii").hex())
                self._published = reply

    def close(self) -> None:
        """Delete this node's request attribute."""
        if self._has_requested:
            with contextlib.suppress(ProcessError):
                attribute(_REQUEST, "--private", "--delete")
