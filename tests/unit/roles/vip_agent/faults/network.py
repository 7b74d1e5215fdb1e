"""The simulated networks: a cloud that delivers each VIP to one node, and a plain one that follows announcements."""

from cloudvip.base.errors import CloudError, ErrorKind, classify
from cloudvip.base.model import Presence
from cloudvip.base.retry import backoff, in_parallel
from cloudvip.clouds.driver import AssignResult, Driver, Location, unknown_location
from cloudvip.clouds.l2.driver import L2Driver
from cloudvip.clouds.l2.neighbours import ProbeReplies

from tests.unit.roles.vip_agent.faults.cases import API_DOWN, API_HANGS, API_LOSES, FIRST, REFUSED

# Seconds that a move and a read take, and the time limit of a call.
_MOVE, _READ, _TIMEOUT = 0.7, 0.1, 8


class Cloud:
    """owners: the node to which each address is delivered. unnoticed: those whose last move was not answered."""

    def __init__(self, cluster):
        self.cluster, self.owners, self.unnoticed = cluster, {}, set()

    def driver(self, _config, _state, clock):
        return _Driver(self, self.cluster.current(), clock)

    def receiver(self, vip):
        return self.owners.get(vip.address)

    def can_deliver(self, vip, node):
        """Return whether the node gets the VIP if it asks."""
        is_refused = node.has(API_DOWN, API_HANGS) or node.has(REFUSED, subject=vip.address)
        return self.receiver(vip) is node or not is_refused


class _Driver(Driver):
    """Retries as the drivers of Oracle Cloud and AWS do."""

    def __init__(self, cloud, node, clock):
        self._cloud, self._node, self._clock = cloud, node, clock

    def assign(self, vips, deadline, done, abort_reason):
        results = {}

        def move(vip):
            for attempt in range(1, 1000):
                error = CloudError(ErrorKind.FATAL, abort_reason()) if abort_reason() else self._move(vip, deadline)
                if error:
                    self.attempt_failed(str(error))
                wait = error and backoff(error, attempt, len(vips), self._clock.uniform)
                if wait is None or wait >= deadline.remaining():
                    results[vip.address] = AssignResult(vip, 0.0, attempt, "", error)
                    return
                self._clock.sleep(wait)

        in_parallel(move, vips, deadline)
        for vip in vips:
            done(results.get(vip.address) or AssignResult(vip, 0.0, 0, "", CloudError(ErrorKind.RETRYABLE, "too late")))

    def _call(self, seconds, deadline):
        """Let a call's time pass, and return the error of an outage, or None."""
        if self._node.has(API_HANGS) or not self._node.has_link(FIRST):
            self._clock.sleep(min(_TIMEOUT, deadline.remaining()))
            return CloudError(ErrorKind.RETRYABLE, "no answer")
        self._clock.sleep(seconds)
        return CloudError(ErrorKind.RETRYABLE, "503") if self._node.has(API_DOWN) else None

    def _move(self, vip, deadline):
        node, cloud = self._node, self._cloud
        error, refusal = self._call(_MOVE, deadline), node.has(REFUSED, subject=vip.address)
        if error or refusal:
            return error or CloudError(classify(refusal.status, ""), str(refusal.status))
        is_lost = node.has(API_LOSES)
        if not is_lost:
            cloud.unnoticed.discard(vip.address)
        elif cloud.owners.get(vip.address) is not node:
            cloud.unnoticed.add(vip.address)
        cloud.owners[vip.address] = node
        cloud.cluster.observe()
        return CloudError(ErrorKind.RETRYABLE, "connection reset") if is_lost else None

    def locate(self, vips, deadline):
        error = self._call(_READ, deadline)
        return {vip.address: unknown_location(error) if error else self._location(vip) for vip in vips}

    def _location(self, vip):
        refusal, owner = self._node.has(REFUSED, subject=vip.address), self._cloud.owners.get(vip.address)
        if refusal and refusal.status == 404:
            return unknown_location(CloudError(ErrorKind.PERMISSION, "404"))
        presence = Presence.HERE if owner is self._node else Presence.ELSEWHERE
        return Location(presence, owner=owner and owner.mac(vip.interface), free=owner is None)


class PlainNetwork:
    """The real driver runs. A client follows the last announcement, and asks again if that node no longer answers."""

    driver, unnoticed = L2Driver, frozenset()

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
