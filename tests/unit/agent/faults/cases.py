"""Draw a cluster, and the faults of its nodes. All times are in seconds."""

import math
import random
from typing import NamedTuple

MISSING, NO_CARRIER, NO_ADDRESS = "lacks the interface", "has no carrier on", "cannot add"
REFUSED, API_DOWN, API_HANGS, API_LOSES = "is refused", "gets 503", "gets no answer", "loses the answers of its moves"
CHECK, DEAD, SPLIT = "fails its check", "is off", "is cut off from its peers"
API_SLOW, DELETED = "gets each answer late", "has lost the cloud's object of"
# The subject of these is a VIP's address.
CLOSED_PORT, NO_FORWARDING, UNASSIGNED = "closes the port of", "forwards nothing for", "has lost the assignment of"
# CLOSED_PORT spares the VIP's other declared ports, and this does not.
CLOSED_PORTS = "closes all ports of"
# The change has added the VIP that is the subject. Without a subject, it has changed the customers.
MISSED, BROKEN_SERVICE = "has missed a change", "cannot run its services"
LINKS, OF_API = (MISSING, NO_CARRIER), (API_DOWN, API_HANGS, API_LOSES, API_SLOW)
# Defects, which by themselves cost no client anything.
NO_HEALTH, FROZEN_HEALTH, SLOW_HEALTH = (f"has a {each} health service" for each in ("stopped", "frozen", "slow"))
FULL, READ_ONLY, DAMAGED, KEEPS_RUN = "has a full /run", "has a read-only /run", "finds in its files", "keeps /run"
COMMAND, CLOCK, OLD_FAILURE = "cannot run", "has a clock that is off by", "has once failed to start its services"
FINDING, FLAW = "has doctor's finding", "has the flaw"
# The subject says how the copy of the network fails.
NO_COPY, COPY_FAILURES = "cannot try its firewall:", ("error", "timeout", "hang", "crash")
SILENT = (NO_HEALTH, FROZEN_HEALTH, SLOW_HEALTH)
_SUBJECTS = {
    DAMAGED: ("", "{", "[1]"),
    COMMAND: ("ip", "systemd-run", "crm_node", "crm_mon", "attrd_updater", "cibadmin", "corosync-cmapctl"),
    FINDING: ("failure", "defect", "timeout"),
    FLAW: ("behind", "unsynced", "failed", "suspect", "flapping", "unproven"),
}
_DEFECTS = (*SILENT, NO_HEALTH, FULL, FULL, READ_ONLY, KEEPS_RUN, CLOCK, CLOCK, OLD_FAILURE, *_SUBJECTS, *_SUBJECTS)
# Defects that cost some clients while their node has the VIP.
_DRAWN_COSTLY = (CLOSED_PORT, NO_FORWARDING, MISSED)
COSTLY = (*_DRAWN_COSTLY, CLOSED_PORTS)
# The clients of each VIP: of one port that a firewall may close, of the other ports, and of the networks behind it.
OF_PORT, OF_OTHER_PORTS, ROUTED = CLIENTS = "the clients of the port", "the other clients", "the customers"
# The interface that carries the heartbeat and the calls of the API.
FIRST = "eth0"
# When defects and the first fault begin, and the length of a phase in which the cluster has to come to rest.
EARLIER, START, LONG = 20, 30, 170


class Vip(NamedTuple):
    address: str
    interface: str
    group: str


class Fault(NamedTuple):
    """subject: an interface or a VIP's address.

    status: the cloud's answer (with 404, it refuses reads too), a clock's error or the API's delay in seconds, or 1 if
    a command hangs, or if a firewall closes ports without a change of its rules.
    """

    kind: str
    nodes: tuple
    since: float
    until: float
    subject: str = ""
    status: int = 0

    def __str__(self):
        detail = " ".join(str(each) for each in (self.kind, self.subject, self.status) if each)
        return f"{self.since:.1f} to {self.until:.1f}: {'+'.join(self.nodes)} {detail}"


class Case(NamedTuple):
    """served: the groups that have a service, which starts in `start_seconds`. cloud: `none` is a plain network."""

    nodes: tuple
    vips: tuple
    faults: tuple
    served: tuple = ()
    cloud: str = "oci"
    defects: tuple = ()
    start_seconds: float = 1

    @property
    def groups(self):
        return {name: [vip for vip in self.vips if vip.group == name] for name in sorted({v.group for v in self.vips})}

    @property
    def changes(self):
        """The times at which a fault begins or ends, and those after the first at which a defect does."""
        times = {at for fault in (*self.faults, *self.defects) for at in (fault.since, fault.until)}
        return sorted(at for at in times if self.faults[0].since <= at < math.inf)

    def __str__(self):
        service = f" with a service of {self.start_seconds} s"
        groups = (
            f"{name}{service * (name in self.served)}: {', '.join(vip.address for vip in vips)}"
            for name, vips in self.groups.items()
        )
        return "\n".join([f"{len(self.nodes)} nodes in {self.cloud}", *groups, *map(str, self.faults + self.defects)])


def vip(interface, host=4, group="main"):
    return Vip(f"10.0.{interface}.{host}", f"eth{interface}", group)


def draw(seed):
    rng = random.Random(seed)
    nodes = ("n1", "n2", "n3", "n4")[: rng.choice((2, 2, 3, 3, 4))]
    interfaces = rng.randint(1, 4)
    names = ("main", "other")[: rng.choice((1, 1, 2))]
    # The first interface of some clusters has no VIP.
    first = int(interfaces > 1 and rng.random() < 0.2)
    vips = tuple(
        vip(number, host, rng.choice(names))
        for number in range(first, interfaces)
        for host in (4, 5)[: rng.choice((1, 1, 2))]
    )
    cloud = rng.choice(("oci", "oci", "oci", "none"))
    times = _times(rng, 2 * rng.choice((1, 2, 2, 3)))
    # The first fault begins in a well cluster. The others may overlap it and each other in any way.
    order = [times[0], *rng.sample(times[1:], len(times) - 1)]
    spans = sorted(sorted(order[index : index + 2]) for index in range(0, len(order), 2))
    faults = tuple(_fault(rng, nodes, vips, cloud, *span) for span in spans)
    if rng.random() < 0.1:
        faults = _split_with_a_death(rng, nodes, times[0])
    served = tuple(name for name in names if rng.random() < 0.4)
    defects = tuple(_defect(rng, nodes, times) for _ in range(rng.choice((0, 1, 1, 2, 3))))
    for _ in range(rng.choice((0, 0, 1, 1, 2))):
        defects += _costly_defects(rng, nodes, vips, times)
    start_seconds = rng.choice((1, 5, 20))
    if rng.random() < 0.3:
        defects = tuple(each._replace(kind=CLOSED_PORTS) if each.kind == CLOSED_PORT else each for each in defects)
    if rng.random() < 0.15:
        chosen = rng.choice((nodes[:1], nodes[1:], nodes[1:2], nodes))
        defects += (Fault(NO_COPY, chosen, EARLIER, math.inf, rng.choice(COPY_FAILURES)),)
    return Case(nodes, vips, faults, served, cloud, defects, start_seconds)


def _split_with_a_death(rng, nodes, since):
    """Draw a split that cuts the first holder off, and ends after another node has died."""
    death = since + rng.choice((5, 10, 25))
    end = death + rng.choice((0.5, 3, 10))
    return Fault(SPLIT, nodes[:1], since, end), Fault(DEAD, (rng.choice(nodes[1:3]),), death, end + LONG)


def _costly_defects(rng, nodes, vips, times):
    kind, target = rng.choice(_DRAWN_COSTLY), rng.choice(vips)
    standbys = rng.choice((nodes[1:], nodes[1:2], nodes[-1:]))
    until = rng.choice((math.inf, math.inf, rng.choice(times) + 1))
    if kind != MISSED:
        return (Fault(kind, rng.choice((standbys, standbys, nodes)), EARLIER, until, target.address),)
    # The change has concerned the customers, and may have added a VIP to a group.
    is_addable = sum(each.group == target.group for each in vips) > 1 and target is vips[-1]
    return tuple(Fault(MISSED, standbys, 0, until, subject) for subject in ("", target.address)[: 1 + is_addable])


def _defect(rng, nodes, times):
    """Draw a defect. Most have begun before the first fault, and many are never repaired."""
    kind, since = rng.choice(_DEFECTS), rng.choice((0, EARLIER, EARLIER, rng.choice(times) + rng.choice((0.05, 2))))
    since = since or (0 if kind == CLOCK else EARLIER)
    until = rng.choice((math.inf, math.inf, since + 3, rng.choice([at for at in times if at > since] or [math.inf])))
    chosen = rng.choice((nodes[:1], nodes[1:], nodes[1:2], nodes[-1:], nodes))
    subject = rng.choice(_SUBJECTS.get(kind, [""]))
    status = rng.choice({CLOCK: (-3e5, -120, -5, 5, 120, 3e5), COMMAND: (0, 1)}.get(kind, [0]))
    # Without `ip`, a node can neither add nor remove an address, so somebody has to repair it.
    return Fault(kind, chosen, since, min(until, since + 40) if subject == "ip" else until, subject, status)


def _times(rng, count):
    times = [START + round(rng.uniform(0, 5), 1)]
    while len(times) < count:
        times.append(times[-1] + rng.choice((0.1, 3, 20, round(rng.uniform(1, 60), 1), LONG, LONG)))
    return times


def _fault(rng, nodes, vips, cloud, since, until):
    kinds = [*LINKS, *LINKS, NO_ADDRESS, CHECK, CHECK, DEAD, DEAD, SPLIT]
    kind = rng.choice(kinds + [REFUSED, REFUSED, REFUSED, API_DOWN, *OF_API, DELETED] * (cloud == "oci"))
    is_shared = kind == DELETED or (kind not in (CHECK, DEAD, SPLIT) and rng.random() < 0.4)
    some = rng.choice((nodes[:1], nodes[:1], rng.sample(nodes, 1), rng.sample(nodes, rng.randint(1, len(nodes)))))
    chosen, target = nodes if is_shared else tuple(sorted(some)), rng.choice(vips)
    if kind in LINKS:
        # Nobody can detach an instance's first interface.
        interface = FIRST if rng.random() < 0.05 else target.interface
        return Fault(NO_CARRIER if interface == FIRST else kind, chosen, since, until, interface)
    subject = target.address if kind in (NO_ADDRESS, REFUSED, DELETED) else ""
    return Fault(kind, chosen, since, until, subject, rng.choice((400, 404, 409)) if kind == REFUSED else 0)
