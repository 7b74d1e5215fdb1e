"""The simulated networks: a cloud that delivers each VIP to one node, and a plain one that follows announcements."""

from cloudvip.base.errors import CloudError, ErrorKind, classify
from cloudvip.base.model import Presence
from cloudvip.base.retry import backoff, in_parallel
from cloudvip.clouds.driver import AssignResult, Driver, Location, gone_location, unknown_location
from cloudvip.clouds.l2.driver import L2Driver
from cloudvip.clouds.l2.neighbours import ProbeReplies

from tests.unit.agent.faults.cases import API_DOWN, API_HANGS, API_LOSES, API_SLOW, DELETED, FIRST, REFUSED

# Seconds that a move, a read and by default any call of a slow API take.
_MOVE, _READ, _SLOW = 0.7, 0.1, 10


class Cloud:
    """owners: the node to which each address is delivered. unnoticed: those whose last move was not answered.

    deliveries: each (node, address) that has ever been in `owners`.
    """

    def __init__(self, cluster):
        self.cluster, self.owners, self.unnoticed, self.deliveries = cluster, {}, set(), set()

    def driver(self, _config, _state, clock):
        return _Driver(self, self.cluster.current(), clock)

    def receiver(self, vip):
        return None if self.is_deleted(vip) else self.owners.get(vip.address)

    def is_mute(self, vip, node):
        """Return whether the node's reads of a VIP fail."""
        refusal = node.has(REFUSED, subject=vip.address)
        return node.has(API_DOWN, API_HANGS, API_SLOW) or (refusal and refusal.status == 404)

    def unassign(self, address):
        self.owners.pop(address, None)

    def is_deleted(self, vip):
        return self.cluster.nodes[0].has(DELETED, subject=vip.address)

    def can_deliver(self, vip, node):
        """Return whether the node gets the VIP if it asks."""
        is_refused = node.has(API_DOWN, API_HANGS) or node.has(REFUSED, subject=vip.address)
        return self.receiver(vip) is node or not (is_refused or self.is_deleted(vip))


class _Driver(Driver):
    """Retries as the drivers of Oracle Cloud and AWS do."""

    call_seconds = 8

    def __init__(self, cloud, node, clock):
        self._cloud, self._node, self._clock = cloud, node, clock

    def assign(self, vips, deadline, abort_reason):
        results = {}

        def move(vip):
            for attempt in range(1, 1000):
                error = CloudError(ErrorKind.FATAL, abort_reason()) if abort_reason() else self._move(vip, deadline)
                if error:
                    self.attempt_failed(str(error))
                wait = error and backoff(error, attempt, len(vips), self._clock.uniform)
                if wait is None or wait >= deadline.remaining():
                    missing = "deleted" if not error and self._cloud.is_deleted(vip) else ""
                    results[vip.address] = AssignResult(vip, 0.0, attempt, "", error, missing=missing)
                    return
                self._clock.sleep(wait)

        in_parallel(move, vips, deadline)
        for vip in vips:
            yield results.get(vip.address) or AssignResult(vip, 0.0, 0, "", CloudError(ErrorKind.RETRYABLE, "too late"))

    def _call(self, seconds, deadline):
        """Let a call's time pass, and return the error of an outage, or None."""
        limit, slow = min(self.call_seconds, deadline.remaining()), self._node.has(API_SLOW)
        seconds = (slow.status or _SLOW) if slow else seconds
        if self._node.has(API_HANGS) or not self._node.has_link(FIRST) or (slow and limit < seconds):
            self._clock.sleep(limit)
            return CloudError(ErrorKind.RETRYABLE, "no answer")
        self._clock.sleep(seconds)
        return CloudError(ErrorKind.RETRYABLE, "503") if self._node.has(API_DOWN) else None

    def _move(self, vip, deadline):
        node, cloud = self._node, self._cloud
        error, refusal = self._call(_MOVE, deadline), node.has(REFUSED, subject=vip.address)
        if error or refusal:
            return error or CloudError(classify(refusal.status, ""), str(refusal.status))
        if cloud.is_deleted(vip):
            return None
        is_lost = node.has(API_LOSES)
        if not is_lost:
            cloud.unnoticed.discard(vip.address)
        elif cloud.owners.get(vip.address) is not node:
            cloud.unnoticed.add(vip.address)
        cloud.owners[vip.address] = node
        cloud.deliveries.add((node, vip.address))
        cloud.cluster.observe()
        return CloudError(ErrorKind.RETRYABLE, "connection reset") if is_lost else None

    def locate(self, vips, deadline):
        error = self._call(_READ, deadline)
        return {vip.address: unknown_location(error) if error else self._location(vip) for vip in vips}

    def _location(self, vip):
        refusal, owner = self._node.has(REFUSED, subject=vip.address), self._cloud.owners.get(vip.address)
        if refusal and refusal.status == 404:
            return unknown_location(CloudError(ErrorKind.PERMISSION, "404"))
        if self._cloud.is_deleted(vip):
            return gone_location("deleted")
        presence = Presence.HERE if owner is self._node else Presence.ELSEWHERE
        return Location(presence, owner=owner and owner.mac(vip.interface), free=owner is None)


class PlainNetwork:
    """The real driver runs. A client follows the last announcement, and asks again if that node no longer answers."""

    driver, unnoticed, deliveries = L2Driver, frozenset(), frozenset()

    def __init__(self, cluster):
        self._cluster, self._announced = cluster, {}
        cluster.patch("clouds.l2.driver.announce", self._announce)
        cluster.patch("clouds.l2.driver.find_owners", self._find_owners)

    def receiver(self, vip):
        last, _at = self._announced.get(vip.address, (None, 0))
        if last and last.has_link(vip.interface) and last.has_address(vip.address):
            return last
        return next(iter(self._answering(vip.address, vip.interface)), None)

    def can_deliver(self, _vip, _node):
        return True

    def _answering(self, address, interface):
        return [
            each for each in self._cluster.nodes if each.has_link(interface) and address in each.addresses[interface]
        ]

    def _announce(self, interface, _mac, addresses, _router):
        node = self._cluster.current()
        if node.has_link(interface):
            self._announced.update(dict.fromkeys(addresses, (node, self._cluster.simulation.now)))
            self._cluster.observe()

    def _find_owners(self, probes, seconds):
        node, began, found = self._cluster.current(), self._cluster.simulation.now, {}
        self._cluster.simulation.sleep(seconds)
        for interface, _mac, address, _sender in probes:
            others = self._answering(address, interface) if node.has_link(interface) else ()
            last, at = self._announced.get(address, (None, 0))
            announcing = {each.mac(interface) for each in others if each is last and at >= began}
            found[address] = ProbeReplies({each.mac(interface) for each in others}, announcing)
        return found
