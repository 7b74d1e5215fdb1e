"""A model of Pacemaker without fencing. It runs the real resource agent with the operations and scores of the real CIB.

crm_simulate, which decides in the simulation of services, would take too long for the many states of three nodes.
"""

import io
import re
from collections import Counter
from dataclasses import dataclass, field

from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker import resources
from cloudvip.base.process import ProcessError
from cloudvip.core.evidence import OF_SERVICE, record_evidence
from cloudvip.engines.pacemaker import ocf

from tests.unit.agent.faults.cases import BROKEN_SERVICE, COMMAND

# Seconds until corosync has a new membership, until a booted node joins it, and until an agent's process has started.
_TOKEN, _JOIN, _AGENT_START = 2, 5, 0.15
# A failure expires at the scheduler's next run after its failure-timeout.
_BAN = int(resources.FAILURE_TIMEOUT.removesuffix("s")) + 1
# Seconds until the failed start of a service is noticed, and for which it bans the node.
_SERVICE_FAILURE, _SERVICE_BAN = 2, 40


@dataclass(eq=False)
class _Resource:
    """A VIP group on one node. role: Stopped, Starting, Started or Stopping. run: identifies the present start."""

    node: object
    group: str
    role: str = "Stopped"
    has_failed: bool = False
    banned_until: float = 0
    run: object = None
    is_busy: bool = False
    idle: list = field(default_factory=list)


class Pacemaker:
    name = "pacemaker"

    def __init__(self, cluster):
        self._cluster, self._simulation = cluster, cluster.simulation
        model = {"groups": [{"name": "main", "preferred_node": None}]}
        self._operations = resources.pacemaker_resources(model, {"main": "r1"})["resources"][0]["operations"]
        self._resources, self._attributes, self._members, self._joins = {}, {}, {}, Counter()
        self._pinned, self._failures, self._rings = {}, [], Counter()
        for command in ("attrd_updater", "crm_node", "corosync-cmapctl", "crm_mon", "cibadmin"):
            cluster.commands[command] = getattr(self, "_" + command.replace("-", "_"))
        case = cluster.case
        model |= {"nodes": case.nodes, "exclusive": case.cloud == "oci", "services": case.served}
        self._policy = resources.no_quorum_policy(model, False)
        cluster.commands["crm_attribute"] = lambda *_: self._policy.encode()
        cluster.patch("base.process.run_unchecked", self._votes)
        cluster.patch("engines.pacemaker.ocf._membership", lambda: str(self._rings[cluster.current()]))

    def boot(self, node):
        def join():
            self._simulation.sleep(_JOIN)
            self._resources[node] = {group: _Resource(node, group) for group in self._cluster.case.groups}
            self._attributes[node] = {}
            self._update_members()

        node.spawn(join)

    def faults_changed(self):
        self._resources = {node: each for node, each in self._resources.items() if node.is_on}
        self._simulation.after(_TOKEN, self._update_members)

    def file_written(self, _name):
        pass

    def _update_members(self):
        running = [node for node in self._cluster.nodes if node in self._resources]
        members = {node: [each for each in running if each is node or node.hears(each)] for node in running}
        for node in running:
            self._joins.update((node, peer) for peer in members[node] if peer not in self._members.get(node, ()))
        self._rings.update(node for node in running if members[node] != self._members.get(node))
        self._members = members
        self._reschedule()

    def has_quorum(self, members):
        return len(self._cluster.nodes) == 2 or 2 * len(members) > len(self._cluster.nodes)

    def _reschedule(self, seconds=0.05):
        self._simulation.after(seconds, self._schedule)

    def _schedule(self):
        for members in {members[0]: members for members in self._members.values()}.values():
            # Until corosync has noticed a dead member, the scheduler's actions wait for it.
            for group in self._cluster.case.groups if all(each in self._resources for each in members) else ():
                self._place([self._resources[node][group] for node in members])

    def _place(self, copies):
        active = [each for each in copies if each.role != "Stopped"]
        if any(each.role != "Started" for each in active):
            return
        allowed = [each for each in copies if each.banned_until <= self._simulation.now and not each.has_failed]
        if not self.has_quorum(copies):
            allowed = [each for each in allowed if each in active and self._policy == "freeze"]
        target = max(allowed, key=lambda each: self._score(each, active == [each]), default=None)
        for each in active if active != [target] else ():
            each.role, each.run = "Stopping", None
            each.node.spawn(lambda each=each: self._stop(each))
        if target and not active:
            target.role = "Starting"
            target.node.spawn(lambda: self._start(target))

    def _score(self, resource, is_sticky):
        node, group = resource.node, resource.group
        pinned, until = self._pinned.get(group, (None, 0))
        is_healthy = f"cloudvip-unhealthy-{group}" not in self._attributes[node]
        score = int(resources.STICKINESS) * is_sticky + int(resources.HEALTH) * is_healthy
        return pinned == node.name and self._simulation.now < until, score

    def _start(self, resource):
        has_started = self._execute(resource, self._operations[0])
        if has_started and resource.group in self._cluster.case.served:
            self._cluster.commands["systemctl"](["systemctl", "start", resource.group], b"")
            has_started = self._prove_service(resource)
        resource.role, resource.run = "Started", object()
        for operation in (each for each in self._operations if each["name"] == "monitor" and has_started):
            resource.node.spawn(lambda operation=operation, run=resource.run: self._monitor(resource, operation, run))
        self._reschedule()

    def _prove_service(self, resource):
        """Return whether the group's service runs. Otherwise do what its resource agent and the scheduler would."""
        if not resource.node.has(BROKEN_SERVICE):
            return True
        self._simulation.sleep(_SERVICE_FAILURE)
        mover = self._cluster.mover()
        record_evidence(mover.state, mover.clock, OF_SERVICE + resource.group, "it has failed to start")
        resource.has_failed, resource.banned_until = True, self._simulation.now + _SERVICE_BAN
        self._reschedule(_SERVICE_BAN + 0.01)
        return False

    def _stop(self, resource):
        if resource.group in self._cluster.case.served:
            resource.node.systemd(["stop", resource.group], 10)
        # Without fencing, Pacemaker repeats a failed stop when the failure has expired.
        while not self._execute(resource, self._operations[1]):
            if not self._cluster.has_had(resource.node, self._simulation.now - 30, [COMMAND], "ip"):
                self._cluster.problems.append((self._simulation.now, f"a stop has failed on {resource.node.name}"))
            self._simulation.sleep(_BAN)
        resource.role, resource.has_failed = "Stopped", False
        self._reschedule()

    def _monitor(self, resource, operation, run):
        while resource.run is run and self._execute(resource, operation, run):
            self._simulation.sleep(int(operation["interval"].removesuffix("s")))

    def _execute(self, resource, operation, run=None):
        """Run an operation when the resource has no other, unless a stop has cancelled it. Return whether it passed."""
        while resource.is_busy:
            self._simulation.wait(resource.idle)
        if run and resource.run is not run:
            return False
        timeout, interval = (int(each[:-1]) for each in (operation["attributes"]["timeout"], operation["interval"]))
        environment = operation["params"] | {"OCF_RESKEY_group": resource.group}
        environment |= {"OCF_RESKEY_CRM_meta_timeout": f"{timeout}000", "OCF_RESKEY_CRM_meta_interval": str(interval)}
        resource.is_busy, end = True, self._simulation.now + timeout
        self._simulation.sleep(_AGENT_START)
        code = ocf.main(["vips", operation["name"]], environment, io.StringIO(), io.StringIO(), self._cluster.mover)
        has_hung = self._cluster.has_had(resource.node, end - timeout, [COMMAND], "ip")
        assert has_hung or self._simulation.now <= end, f"the {operation['name']} has exceeded its timeout"
        resource.is_busy = False
        self._simulation.wake(resource.idle)
        if code:
            resource.has_failed, resource.banned_until = True, self._simulation.now + _BAN
            self._failures.append((resource, operation["name"]))
            self._reschedule()
            self._reschedule(_BAN + 0.01)
        return not code

    def _view(self):
        """Return the members that the calling node sees."""
        node = self._cluster.current()
        self._simulation.sleep(0.015)
        if node not in self._resources:
            raise ProcessError("Pacemaker does not run")
        return self._members[node]

    def _attrd_updater(self, argv, _data):
        members, name, own = self._view(), argv[2], self._attributes[self._cluster.current()]
        if "--query" in argv:
            values = ((node.name, self._attributes[node].get(name)) for node in members)
            return "".join(f'name="{name}" host="{node}" value="{value}"\n' for node, value in values if value).encode()
        own.pop(name, None)
        own.update({name: argv[-1].partition("=")[2]} if argv[-1] != "--delete" else {})
        if "--private" not in argv:
            self._reschedule()
        return b""

    def _votes(self, *_):
        return (0, "Quorate: Yes") if self.has_quorum(self._view()) else (2, "Quorate: No")

    def _crm_node(self, _argv, _data):
        members = self._view()
        words = ((node.name, "member" if node in members else "lost") for node in self._cluster.nodes)
        return "".join(f"{name[1]} {name} {word}\n" for name, word in words).encode()

    def _corosync_cmapctl(self, _argv, _data):
        counts = ((peer.name, count) for (node, peer), count in self._joins.items() if node is self._cluster.current())
        lines = [f"runtime.members.{name[1]}.join_count (u32) = {count}" for name, count in counts]
        lines += [f"runtime.members.{node.name[1]}.status (str) = joined" for node in self._view()]
        return "\n".join(lines).encode()

    def _cibadmin(self, argv, _data):
        self._view()
        for group, node in re.findall(r'id="cloudvip.move.(\w+)"(?:.* value="(\w+)")?', " ".join(argv)):
            self._pinned[group] = node, self._simulation.now + 60
            self._reschedule()
        return b"<constraints/>"

    def _crm_mon(self, _argv, _data):
        members = [node for node in self._view() if node in self._resources]
        nodes = "".join(f'<node name="{node.name}" online="true"/>' for node in members)
        active = "".join(
            f'<resource id="cloudvip-{each.group}" role="{each.role}" failed="{str(each.has_failed).lower()}">'
            f'<node name="{node.name}"/></resource>'
            for node in members
            for each in self._resources[node].values()
            if each.role != "Stopped"
        )
        failures = "".join(
            f'<failure node="{each.node.name}" op_key="cloudvip-{each.group}_{action}_0" call="{call}"/>'
            for call, (each, action) in enumerate(self._failures)
            if each.banned_until > self._simulation.now
        )
        return f"<s><nodes>{nodes}</nodes><resources>{active}</resources><failures>{failures}</failures></s>".encode()
