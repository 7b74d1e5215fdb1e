# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's fitness for a VIP group: all that its peers need to know to decide whether the group should move there."""

from typing import AbstractSet, FrozenSet, Iterable, NamedTuple, Set, Tuple

# The causes of a Loss. With these four, the VIP is down for all of its clients.
# Its interface is missing, or has no carrier.
NO_LINK = "link"
# The cloud has refused it or has not answered, or the kernel does not accept the address. A standby remembers this.
CLAIM_FAILED = "claim"
# The node's configuration is out of date, and lacks the VIP.
NOT_CONFIGURED = "configuration"
# The cloud has deleted the VIP, or a run has just added it and it has never been served. It is no reason for a move.
NO_NODE_SERVES = "all nodes"
_DOWN = (NO_LINK, CLAIM_FAILED, NOT_CONFIGURED, NO_NODE_SERVES)
# With these two, all routed clients are lost: by the kernel's or the cloud's settings, or by the firewall.
NO_FORWARDING = "forwarding"
DROPS_ROUTED = "drops routed"
_UNROUTED = (NO_FORWARDING, DROPS_ROUTED)
# The firewall closes all ports that the inventory opens at the VIP.
CLOSES_PORTS = "closes ports"
# The prefixes of the other causes. Each names one port of the VIP, or one flow of a routed network, that the firewall
# closes. The name is the same on all nodes.
PORT = "port"
FLOW = "flow"
# With more such losses than this, a fitness names only their VIPs, which take less room in a packet.
_MOST_NARROW = 16

# The flaws, which concern the whole group. Only BARRED, BANNED, SERVICE_FAILS, NO_API and OLDER keep a recovery from a
# node. The others rank the standbys, or prevent a voluntary move.

# The node fails `cloudvip doctor`.
UNFIT = "unfit"
# Accompanies UNFIT if the node cannot be elected now: it is in maintenance, fails a check, or its engine is stopped.
BARRED = "barred"
# A probe gave no result.
UNCERTAIN = "uncertain"
# The node's firewall could not be tried, so it may close anything.
UNTRIED = "untried"
# The node has a Loss that another node might not have.
DEGRADED = "degraded"
# The node has missed a change that some peer has.
STALE = "stale"
# The node lacks the holder's connections, because it is catching up.
BEHIND = "behind"
# The node lacks them because its connection sync does not run.
UNSYNCED = "unsynced"
# The group has just failed on the node.
FAILED = "failed"
# The group has failed there in the last minutes, and would probably fail again.
SUSPECT = "suspect"
# The group keeps failing there right after its claim.
FLAPPING = "flapping"
# The latest claim, or start of an essential service, has failed on the node, however long ago.
UNPROVEN = "unproven"
# An essential service has failed on the node, or doctor finds that it could not start, as when its unit is missing.
SERVICE_FAILS = "service fails"
# The node has asked the cloud's API, and has got no usable answer.
NO_API = "no api"
# A claim has failed on the node so long ago that it no longer counts as a Loss.
REFUSED_BEFORE = "refused before"
# The engine keeps the group from the node for some seconds, because it has just failed there or given the group up.
BANNED = "banned"

# The flaws that a holder adds to what a peer reports.
# The peer has missed a change that the holder has.
OLDER = "older"
# With keepalived: nothing answers on a silent peer, so it is probably dead.
MAY_BE_OFF = "may be off"

# The sets of flaws by which the policy judges a node.
# The node cannot take a group until it is repaired or updated.
UNABLE = (UNFIT, STALE)
# The node is not known to be able, so it gets no group by a voluntary move.
NO_TARGET = (*UNABLE, UNCERTAIN)
# The node's grace period and failback delay restart when these flaws end. Every standby is BEHIND now and then.
UNHEALTHY = (*NO_TARGET, UNSYNCED)
# A planned move to the node might fail, or lose connections.
NOT_READY = (*UNHEALTHY, BEHIND)

# How current a fitness is. A standby makes a takeover check when a holder asks for one: see policy/takeover_check.py.
# The node's health service does not answer, so nothing is known.
SILENT = "silent"
# The node has not been asked. Its links are current, its ports and routes up to 30 s old, and its API is untested.
UNCHECKED = "unchecked"
CHECKING = "checking"
CHECKED = "checked"


class Loss(NamedTuple):
    """A VIP that a node does not serve, or would not, to all or some of its clients."""

    address: str
    cause: str

    @property
    def is_total(self) -> bool:
        """True if the VIP is down for all of its clients."""
        return self.cause in _DOWN

    @property
    def is_narrow(self) -> bool:
        """True for one closed port or flow. That raises the alarm, but is no reason for a holder to leave."""
        return self.cause.startswith((PORT, FLOW))

    @property
    def is_flow(self) -> bool:
        return self.cause.startswith(FLOW)

    @property
    def is_routed(self) -> bool:
        """True if only the networks behind the VIP are concerned."""
        return self.cause in _UNROUTED or self.is_flow

    @property
    def is_by_firewall(self) -> bool:
        return self.is_narrow or self.cause in (DROPS_ROUTED, CLOSES_PORTS)


def losses_of(addresses: Iterable[str], cause: str) -> FrozenSet[Loss]:
    return frozenset(Loss(address, cause) for address in addresses)


def condensed(losses: AbstractSet[Loss]) -> FrozenSet[Loss]:
    """Return the losses with one for all closed ports of a VIP, and one for its flows, if there are too many."""
    narrow = {loss for loss in losses if loss.is_narrow}
    if len(narrow) <= _MOST_NARROW:
        return frozenset(losses)
    summaries = (Loss(loss.address, FLOW if loss.is_flow else PORT) for loss in narrow)
    return frozenset(losses - narrow).union(summaries)


class Fitness(NamedTuple):
    """How well one node could serve one group. The default is a fit node.

    flaws: some of the constants above. reason: their causes and remedies, for people.
    temporary: all flaws may go away by themselves. check: SILENT, UNCHECKED, CHECKING or CHECKED.
    last_turn: the nodes number the turns in which a holder serves nothing. This is the node's latest, or 0.
    has_just_left: the node has just given a peer a try, although it still served a part of the group.
    """

    flaws: Tuple[str, ...] = ()
    reason: str = ""
    losses: FrozenSet[Loss] = frozenset()
    temporary: bool = True
    check: str = UNCHECKED
    last_turn: int = 0
    has_just_left: bool = False

    def has(self, *flaws: str) -> bool:
        return any(flaw in self.flaws for flaw in flaws)

    def addresses(self, *causes: str) -> Set[str]:
        """Return the addresses of the losses with one of these causes."""
        return {loss.address for loss in self.losses if loss.cause in causes}

    @property
    def down(self) -> Set[str]:
        """The addresses that the node serves to no client."""
        return self.addresses(*_DOWN)

    @property
    def defects(self) -> Set[Loss]:
        """The losses that are defects of this node: another one might not have them."""
        return {loss for loss in self.losses if loss.cause != NO_NODE_SERVES}

    @property
    def grave_defects(self) -> Set[Loss]:
        """The defects for which a holder leaves: a VIP is down, is closed to everybody, or forwards nothing."""
        return {loss for loss in self.defects if not loss.is_narrow}

    @property
    def closed_flows(self) -> FrozenSet[Loss]:
        """The losses that only doctor finds, because it tries each routed network."""
        return frozenset(loss for loss in self.losses if loss.is_flow)

    def suffers(self, loss: Loss) -> bool:
        """Return whether the node has this loss, or a wider one that includes it."""
        causes = {loss.cause, *_DOWN}
        if not loss.is_total:
            causes.update(_UNROUTED if loss.is_routed else [CLOSES_PORTS])
        return not self.losses.isdisjoint(Loss(loss.address, cause) for cause in causes)

    def with_flaw(self, flaw: str, reason: str = "", temporary: bool = True) -> "Fitness":
        flaws = tuple(sorted({*self.flaws, flaw}))
        reasons = "; ".join(filter(None, (self.reason, reason)))
        return self._replace(flaws=flaws, reason=reasons, temporary=self.temporary and temporary)

    def with_losses(self, losses: AbstractSet[Loss]) -> "Fitness":
        return self._replace(losses=self.losses.union(losses))


SILENT_PEER = Fitness(reason="it does not answer", check=SILENT)
