# SPDX-License-Identifier: GPL-3.0-or-later
"""What the nodes tell each other of their health. Each engine carries it on the way that is open for it anyway."""

import json
from typing import Collection, Dict, List, NamedTuple, Optional, Sequence, Set

from cloudvip.base.config import Config
from cloudvip.core.mover import Mover


class Health(NamedTuple):
    """revision: tells nodes with other VIPs apart. unserved: by group, one VIP of each interface that the node cannot
    serve. why: the first reason. connections: why it lacks those of the holder; empty if it has them.
    ineligible: the groups for which the engine would not choose it, where only the node itself knows that.
    """

    revision: str
    unserved: Dict[str, List[str]]
    why: str
    connections: str
    ineligible: Sequence[str] = ()

    def lacks(self, group: str) -> Set[str]:
        """What the node cannot serve of a group."""
        return set(self.unserved.get(group, ()))

    def encode(self) -> bytes:
        """For the other nodes."""
        return json.dumps(self._asdict(), sort_keys=True).encode("ascii")


def decode(message: bytes) -> Optional[Health]:
    """What Health.encode() has made; None for anything else."""
    try:
        said = json.loads(message.decode("ascii"))
        unserved = {group: list(map(str, vips)) for group, vips in said["unserved"].items()}
        return Health(
            str(said["revision"]), unserved, str(said["why"]), str(said["connections"]), tuple(said["ineligible"])
        )
    except (ValueError, KeyError, TypeError, AttributeError, RecursionError):
        return None


class Exchange:
    """One node's part in it. By itself, it tells nobody. The methods raise ProcessError and OSError."""

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config

    def tell(self, health: Health, last_choice: Collection[str], seconds: float) -> None:
        """Let the others know, and return after so many seconds.

        last_choice: the groups that the engine is to give to this node only if there is no other one.
        """
        del health, last_choice
        self._mover.clock.sleep(seconds)

    def ask(self) -> Dict[str, Health]:
        """The health of the other nodes, as far as they tell it."""
        return {}

    def close(self) -> None:
        """Stop telling."""
