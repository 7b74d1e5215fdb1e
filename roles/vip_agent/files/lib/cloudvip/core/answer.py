# SPDX-License-Identifier: GPL-3.0-or-later
"""What the cloud answers to an audit, and what that shows of each VIP."""

from typing import Dict, List, NamedTuple, Optional, Set

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.model import Claim, Presence
from cloudvip.clouds.driver import Location
from cloudvip.core.mover import Mover


class Answer(NamedTuple):
    """What the cloud says of each claimed VIP, by address. config: None if it could not even be asked."""

    config: Optional[Config]
    places: Dict[str, Location]

    @property
    def exclusive(self) -> bool:
        """Whether the cloud delivers an address to one node only."""
        return self.config is None or self.config.exclusive

    def unknown(self) -> List[str]:
        """Why it is not known where VIPs are."""
        return sorted({place.detail for place in self.places.values() if place.presence is Presence.UNKNOWN})

    def rivals(self) -> List[str]:
        """Who else answers for VIPs, in words."""
        return [f"{address}: {place.rival}" for address, place in self.places.items() if place.rival]

    def existing(self) -> Dict[str, Location]:
        """The places of the VIPs of which a node could get something."""
        return {address: place for address, place in self.places.items() if not place.gone}

    def recreated(self, claim: Claim) -> Set[str]:
        """The VIPs of which something exists again that was missing. Whoever has made it has put it anywhere."""
        return {
            address
            for address, place in self.existing().items()
            if address in claim.pending and not _parts(claim.pending[address]) <= _parts(place.missing)
        }

    def free(self, claim: Claim) -> Set[str]:
        """The VIPs that no other node has claimed, wherever they are."""
        return {address for address, place in self.places.items() if place.free} | self.recreated(claim)

    def of_other_groups(self, name: str) -> Set[str]:
        """The addresses that the configuration has in any group but this one."""
        groups = self.config.groups.values() if self.config else ()
        return {vip.address for group in groups if group.name != name for vip in group.vips}

    def is_with_peer(self, place: Location) -> bool:
        """Whether another node of the cluster may have a VIP."""
        if place.presence is not Presence.ELSEWHERE or place.free or self.config is None:
            return False
        # A configuration written by an earlier version names no nodes.
        return not self.exclusive or not self.config.nodes or place.owner in self.config.nodes

    def foreign(self) -> Set[str]:
        """The VIPs that the cloud delivers to a machine outside of the cluster."""
        return {
            address
            for address, place in self.existing().items()
            if place.presence is Presence.ELSEWHERE and not place.free and not self.is_with_peer(place)
        }

    def is_doubtful_takeover(self, claim: Claim) -> bool:
        """Whether reads that may be out of date say that another node has all of the group."""
        places = self.existing()
        is_whole = all(self.is_with_peer(place) and not place.partly for place in places.values())
        return is_whole and any(place.doubtful for place in places.values()) and not places.keys() <= self.free(claim)


def ask(mover: Mover, claim: Claim, deadline: Deadline) -> Answer:
    """Where the cloud has what is claimed. All is unknown if it cannot be asked."""
    try:
        config = mover.config()
        return Answer(config, mover.cloud(config).locate(claim.vips, deadline))
    except (ConfigError, OSError) as error:
        reason = str(error)
    except Exception as error:
        reason = crash.report(error)
    unknown = Location(Presence.UNKNOWN, f"the cloud cannot be asked: {reason}")
    return Answer(None, {vip.address: unknown for vip in claim.vips})


def _parts(missing: str) -> Set[str]:
    return set(missing.split("; "))
