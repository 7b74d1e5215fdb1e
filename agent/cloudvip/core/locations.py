# SPDX-License-Identifier: GPL-3.0-or-later
"""Query the cloud for the location of each claimed VIP, and classify the response for the audit."""

from typing import Dict, Iterable, List, NamedTuple, Optional, Set

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.model import Claim, Presence, Vip
from cloudvip.clouds.driver import Location
from cloudvip.core.mover import Mover


class ClaimLocations(NamedTuple):
    """The cloud's location of each claimed VIP, by address. config: None if the cloud could not be queried at all."""

    config: Optional[Config]
    places: Dict[str, Location]

    @property
    def exclusive(self) -> bool:
        """True if the cloud delivers an address to one node only."""
        return self.config is None or self.config.exclusive

    def of(self, vips: Iterable[Vip]) -> "ClaimLocations":
        return self._replace(places={vip.address: self.places[vip.address] for vip in vips})

    def unknown(self) -> List[str]:
        """Return the distinct reasons why the locations of VIPs are unknown."""
        return sorted({place.detail for place in self.places.values() if place.presence is Presence.UNKNOWN})

    def rivals(self) -> List[str]:
        """Return a message for each VIP for which another machine also answers."""
        return [f"{address}: {place.rival}" for address, place in self.places.items() if place.rival]

    def existing(self) -> Dict[str, Location]:
        """Return the locations of the VIPs that still exist in the cloud, at least in part."""
        return {address: place for address, place in self.places.items() if not place.gone}

    def recreated(self, claim: Claim) -> Set[str]:
        """Return the pending VIPs whose missing cloud objects were created again, and so may be assigned anywhere."""
        return {
            address
            for address, place in self.existing().items()
            if address in claim.pending and not _parts(claim.pending[address].reason) <= _parts(place.missing)
        }

    def unclaimed(self, claim: Claim) -> Set[str]:
        """Return the addresses of the VIPs that no other node has claimed: the unassigned and the recreated ones."""
        return {address for address, place in self.places.items() if place.free} | self.recreated(claim)

    def of_other_groups(self, name: str) -> Set[str]:
        groups = self.config.groups.values() if self.config else ()
        return {vip.address for group in groups if group.name != name for vip in group.vips}

    def is_with_peer(self, place: Location) -> bool:
        """Return whether the VIP at this location may be held by another node of the cluster."""
        if place.presence is not Presence.ELSEWHERE or place.free or self.config is None:
            return False
        # If the nodes are unknown, any owner may be a peer.
        return not self.exclusive or not self.config.nodes or place.owner in self.config.nodes

    def foreign(self) -> Set[str]:
        """Return the addresses of the VIPs that the cloud delivers to a machine outside of the cluster."""
        return {
            address
            for address, place in self.existing().items()
            if place.presence is Presence.ELSEWHERE and not place.free and not self.is_with_peer(place)
        }

    def answered_by_peers(self) -> Set[str]:
        """Return the addresses that another node has in a plain network, where they cannot be taken away from it."""
        return {address for address, place in self.places.items() if not self.exclusive and self.is_with_peer(place)}

    def has_no_holder(self) -> bool:
        """Return whether the cloud is known to deliver none of the VIPs to a node of the cluster."""
        places = self.existing().values()
        return bool(places) and all(p.presence is Presence.ELSEWHERE and not self.is_with_peer(p) for p in places)

    def is_unconfirmed_takeover(self, claim: Claim) -> bool:
        """Return whether the cloud shows the whole group on another node, in reads that may be stale."""
        places = self.existing()
        is_all_with_peers = all(self.is_with_peer(place) and not place.partly for place in places.values())
        return (
            is_all_with_peers
            and any(place.maybe_stale for place in places.values())
            and not places.keys() <= self.unclaimed(claim)
        )


def locate_claimed(mover: Mover, claim: Claim, deadline: Deadline) -> ClaimLocations:
    """Query the cloud for the location of each claimed VIP. If the query fails, all locations are UNKNOWN."""
    try:
        config = mover.config()
        return ClaimLocations(config, mover.cloud(config).locate(claim.vips, deadline))
    except (ConfigError, OSError) as error:
        reason = str(error)
    except Exception as error:
        reason = crash.report(error)
    unknown = Location(Presence.UNKNOWN, f"the cloud cannot be queried: {reason}")
    return ClaimLocations(None, {vip.address: unknown for vip in claim.vips})


def _parts(missing: str) -> Set[str]:
    return set(missing.split("; "))
