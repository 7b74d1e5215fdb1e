# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's fitness for a VIP group: all that its peers need to know to decide whether the group should move there."""

from typing import NamedTuple, Set, Tuple

# The node would not take over; a probe gave no result; the node could claim some VIPs, but not serve their clients.
UNFIT, UNCERTAIN, DEGRADED = "unfit", "uncertain", "degraded"
# Accompanies UNFIT if the node cannot be elected now: it is in maintenance, fails a check, or its engine is stopped.
BARRED = "barred"
# The node has missed a change; it holds the group without one of its VIPs for that reason.
STALE, INCOMPLETE = "stale", "incomplete"
# The node holds the group with a pending VIP that another node may be able to serve.
PENDING = "pending"
# The node lacks the holder's connections: it is catching up, or its connection sync does not run.
BEHIND, UNSYNCED = "behind", "unsynced"
# The group has just failed on the node; it would probably fail there again; it keeps failing right after its claim.
FAILED, SUSPECT, FLAPPING = "failed", "suspect", "flapping"
# The latest claim, or start of an essential service, has failed on the node, however long ago.
UNPROVEN = "unproven"
# An essential service has failed on the node, or could not start there.
SERVICE_FAILS = "service fails"

# The sets of flaws by which the policy judges a node.
# The node cannot take a group until it is repaired or updated.
UNABLE = (UNFIT, STALE)
# The node is not known to be able, so no holder hands a group to it.
NO_TARGET = (*UNABLE, UNCERTAIN)
# The node's grace period and failback delay restart when these flaws end. Every standby is BEHIND now and then.
UNHEALTHY = (*NO_TARGET, UNSYNCED)
# A planned move to the node might fail, or lose connections.
NOT_READY = (*UNHEALTHY, BEHIND)
# The engine should elect the node only if no other node is left.
LAST_CHOICE = (*UNABLE, DEGRADED, UNSYNCED, FAILED, SUSPECT)
# The same, but only during a planned move that has rejected the node.
LAST_CHOICE_IN_MOVE = (BEHIND, UNCERTAIN)


class Fitness(NamedTuple):
    """How well one node could serve one group. The default is a fit node.

    flaws: some of the constants above. reason: their causes and remedies, for people.
    unserved: the addresses of the VIPs that the node cannot serve. temporary: all flaws may go away by themselves.
    failed: those of `unserved` that lack their link, or have failed in the node's latest turn; the others would arrive.
    without_link: those of `failed` that lack their link now. closed_ports: labels of the ports that it closes.
    last_turn: the nodes number the turns that serve nothing. This is the node's latest, or 0.
    """

    flaws: Tuple[str, ...] = ()
    reason: str = ""
    unserved: Tuple[str, ...] = ()
    temporary: bool = True
    failed: Tuple[str, ...] = ()
    without_link: Tuple[str, ...] = ()
    closed_ports: Tuple[str, ...] = ()
    last_turn: int = 0

    def has(self, *flaws: str) -> bool:
        return any(flaw in self.flaws for flaw in flaws)

    def defects(self) -> Set[str]:
        """Return the addresses that the node cannot serve, and the labels of its closed ports."""
        return {*self.unserved, *self.closed_ports}

    def serves_more_than(self, other: "Fitness") -> bool:
        """Return whether the node could serve all VIPs that the other can, and more."""
        return self.defects() < other.defects()

    def is_healthier_than(self, holder: "Fitness") -> bool:
        """Return whether a holder with a defect should give way to this node."""
        return self.serves_more_than(holder) and not self.has(*UNABLE) and not self.loses_service(holder)

    def loses_service(self, holder: "Fitness") -> bool:
        """Return whether an essential service is known to fail on this node, but not on the holder."""
        return self.has(SERVICE_FAILS) and not holder.has(SERVICE_FAILS)

    def with_flaw(self, flaw: str, reason: str = "", temporary: bool = True) -> "Fitness":
        flaws, reasons = tuple(sorted({*self.flaws, flaw})), "; ".join(filter(None, (self.reason, reason)))
        return self._replace(flaws=flaws, reason=reasons, temporary=self.temporary and temporary)
