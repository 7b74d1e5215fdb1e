# SPDX-License-Identifier: GPL-3.0-or-later
"""The Engine for Pacemaker, which derives this node's status from crm_mon and a simulated failover."""

import os
import re
from typing import Iterator

from cloudvip.base import process
from cloudvip.base.config import Config
from cloudvip.base.findings import PLAYBOOK, defect
from cloudvip.base.link_loss import LinkLoss
from cloudvip.base.process import ProcessError
from cloudvip.core.mover import Mover
from cloudvip.core.services import agent_names
from cloudvip.engines.engine import Engine, EngineStatus, Obstacle, QuorumStatus, disabled_by_hand, stopped_units
from cloudvip.engines.exchange import HealthExchange
from cloudvip.engines.pacemaker.exchange import AttributeHealthExchange, withdraw
from cloudvip.engines.pacemaker.properties import cluster_property
from cloudvip.engines.pacemaker.quorum import quorum
from cloudvip.engines.peers import firewall_remedy
from cloudvip.engines.regrouping import former_groups_of, regrouping_defects
from cloudvip.engines.steering import Steering
from cloudvip.engines.withdrawal import Withdrawal

UNITS = ("corosync.service", "pacemaker.service")
_MARK = "/etc/corosync/corosync.conf"
_KEY = "/etc/corosync/authkey"
_AGENT_FILE = "/usr/lib/ocf/resource.d/cloudvip/vips"
_SECONDS = 5.0
_QNETD_PORT = 5403
_KEEPS_VOTE = "the node would keep the vote of the quorum device over another link, and the standby would lose it"
_MANAGED = """cloudvip: the cluster manages group {0} as resource {1} and does not learn of this.
  {2}
  To move the group for good: cloudvip move {0} --to NODE
"""


def _is_changing_key() -> bool:
    """Return whether a run has installed a new key and not finished, so that a restarted node may not rejoin."""
    try:
        with open(_KEY + ".new", "rb") as new, open(_KEY, "rb") as installed:
            return new.read() == installed.read()
    except OSError:
        return False


class PacemakerEngine(Engine):
    """The Pacemaker engine. It imports crm_mon lazily, so that `cloudvip claim` does not load an XML parser."""

    name = "pacemaker"
    has_membership = chooses_target = True
    # Without an agent's metadata, the controller restarts a resource for a change that a reload would apply.
    unprivileged_commands = (
        ("hacluster", (_AGENT_FILE, "meta-data")),
        ("hacluster", ("/usr/lib/ocf/resource.d/cloudvip/unit", "meta-data")),
        ("hacluster", ("/usr/sbin/fence_cloudvip", "--action=metadata")),
        ("hacluster", ("/usr/lib/cloudvip/alert",)),
    )

    def is_set_up(self, config: Config) -> bool:
        del config
        return os.path.exists(_MARK)

    def engine_status(self, mover: Mover, config: Config) -> EngineStatus:
        """Return this node's status. Simulate a failover only if some group has no other obstacle."""
        from cloudvip.core.services import all_services
        from cloudvip.engines.pacemaker import crm_mon
        from cloudvip.engines.pacemaker.ocf import knows_by_revision
        from cloudvip.engines.pacemaker.scheduler import Scheduler

        del mover
        stopped = stopped_units(*UNITS)
        if stopped:
            standby = disabled_by_hand(UNITS[-1])
            if standby:
                return EngineStatus(
                    self.name, (standby, *(o._replace(remedy=standby.remedy) for o in stopped.values()))
                )
            return EngineStatus(self.name, tuple(stopped.values()))
        me = process.run(["crm_node", "--name"], timeout=_SECONDS).decode("utf-8", "replace").strip()
        status = crm_mon.query()
        found = list(crm_mon.find_obstacles(status, me))
        scheduler = Scheduler(status)
        known = {name: knows_by_revision(revision) for name, revision in scheduler.revisions().items()}
        former_names = former_groups_of(config, known)
        if config.groups.keys() - known.keys() - former_names.keys():
            found.append(Obstacle("Pacemaker does not have a resource for each VIP group", PLAYBOOK))
        try:
            process.run([_AGENT_FILE, "meta-data"], timeout=_SECONDS)
        except ProcessError as error:
            found.append(Obstacle(f"Pacemaker could not run the resource agent: {error}", PLAYBOOK))
        objects = config.file.values().get("engine_objects", ())
        is_fencing = crm_mon.DEVICE in objects
        barred = {group for each in found for group in each.groups or known}
        is_barred = found and barred.issuperset(known)
        problems = [] if is_barred else list(scheduler.failover_problems(me, is_fencing))
        problems = [each for each in problems if not (each.groups and barred.issuperset(each.groups))]
        found += [Obstacle(each.text, each.remedy, groups=each.groups) for each in problems if each.is_vital]
        # During a regrouping, a resource with a former name serves the VIPs of other groups.
        found = [each if config.groups.keys() >= set(each.groups) else each._replace(groups=()) for each in found]
        findings = [defect("failover", problem.text, problem.remedy) for problem in problems if not problem.is_vital]
        findings += regrouping_defects(former_names)
        has_disk = any(each.disk for group in config.groups for each in all_services(config.file, group))
        if has_disk and status.find("summary/cluster_options[@no-quorum-policy='ignore']") is not None:
            findings.append(defect("no-quorum-policy", "is ignore, so two nodes could mount a disk", PLAYBOOK))
        findings += crm_mon.frozen_findings(status)
        if _is_changing_key():
            findings.append(
                defect(
                    "corosync's key",
                    "its change is not finished on all nodes, so a restarted node may not rejoin",
                    PLAYBOOK,
                )
            )
        lacking = scheduler.missing_ids(objects)
        if lacking:
            findings.append(defect("CIB", "lacks " + ", ".join(lacking), PLAYBOOK))
        if is_fencing:
            findings += crm_mon.fencing_findings(status)
        names = agent_names(config.file)
        return EngineStatus(
            self.name,
            tuple(found),
            findings=tuple(findings),
            unreachable=tuple(node.get("name", "") for node in status.findall("nodes/node[@online='false']")),
            firewall_remedy=firewall_remedy(config, "corosync (UDP 5405)"),
            agents=tuple(each._replace(name=names.get(each.name, each.name)) for each in crm_mon.agents(status)),
        )

    def manual_move_warning(self, group: str, consequence: str) -> str:
        """Return the warning for a manual claim or release, if the cluster runs and has a resource for the group."""
        having = f"instance_attributes/nvpair[@name='group' and @value='{group}']"
        query = ["cibadmin", "--query", "--xpath", f"//primitive[@provider='cloudvip' and {having}]"]
        try:
            found = re.search(rb"<primitive\b[^>]*\sid=\"([^\"]+)\"", process.run(query, timeout=_SECONDS))
        except ProcessError:
            return ""
        return _MANAGED.format(group, found.group(1).decode("utf-8", "replace"), consequence) if found else ""

    def steering(self, mover: Mover, config: Config, group: str, target: str) -> Steering:
        from cloudvip.engines.pacemaker.steering import PacemakerSteering

        return PacemakerSteering(group, target, lambda node: AttributeHealthExchange(mover, config).starts(node, group))

    def withdrawal(self, mover: Mover, config: Config) -> Withdrawal:
        from cloudvip.engines.pacemaker.withdrawal import PacemakerWithdrawal

        return PacemakerWithdrawal(mover, config)

    def votes(self, config: Config) -> QuorumStatus:
        return quorum(config)

    def isolation_risks(self, config: Config, loss: LinkLoss) -> Iterator[str]:
        """Yield the reasons why the loss of the heartbeat would not end in a clean failover. Raises ProcessError."""
        site = config.site
        is_fenced = cluster_property("stonith-enabled") in ("true", "on", "yes", "y", "1")
        if is_fenced and "off" in map(cluster_property, ("stonith-action", "fencing-action")):
            yield "the node would be fenced, and stay off: stonith-action is off"
        # In a larger cluster, a node that is cut off has no quorum, so it neither fences nor starts anything.
        if len(site.get("addresses") or ()) != 2:
            return
        if site.get("quorum_device"):
            if _QNETD_PORT not in loss.cut_ports:
                yield _KEEPS_VOTE
            return
        # A cloud's API is behind the default route. A fence device may be in any network.
        if is_fenced and (loss.keeps_default_route if site.get("instances") else loss.keeps_network):
            yield "in a pair without a quorum device, the node could fence the standby over another link"
        if loss.intact_groups:
            groups = ", ".join(sorted(loss.intact_groups))
            yield f"in a pair without a quorum device, both nodes would claim the groups on other links: {groups}"

    def exchange(self, mover: Mover, config: Config) -> HealthExchange:
        return AttributeHealthExchange(mover, config)

    def withdraw_health(self, mover: Mover, config: Config) -> None:
        del mover
        withdraw(config.node, config.groups)
