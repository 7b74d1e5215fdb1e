# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the cluster would have this node take a group over. Asks only what is answered within seconds."""

import os
import re
from typing import Dict, Iterator, List, NamedTuple, Optional, Tuple
from xml.etree import ElementTree

from cloudvip import hearing
from cloudvip.config import Config
from cloudvip.mover import Mover
from cloudvip.process import ProcessError, run

PACEMAKER, KEEPALIVED, EXTERNAL = "pacemaker", "keepalived", "external"
# What the playbook leaves where each of them decides. A node that has had both has the first one only while it decides.
_KEEPALIVED_MARK = "/etc/systemd/system/cloudvip-vrrp.service"
_PACEMAKER_MARK = "/etc/corosync/corosync.conf"
UNITS = {
    PACEMAKER: ("corosync.service", "pacemaker.service"),
    KEEPALIVED: ("keepalived.service", "cloudvip-vrrp.service"),
    EXTERNAL: ("cloudvip-elector.service",),
}
# The state file with the last word of somebody else's election, and what stands there when it does not answer.
ELECTOR, SILENT = "elector", "silent"
_SECONDS = 5.0
_AGENT, _UNIT_AGENT = "ocf:cloudvip:vips", "ocf:cloudvip:unit"
_AGENT_FILE = "/usr/lib/ocf/resource.d/cloudvip/vips"
_SERVICE = "cloudvip.service."
_KEEPALIVED_FILE = "/etc/keepalived/keepalived.conf"
_VRRP_TRAFFIC, _COROSYNC_TRAFFIC = "VRRP (IP protocol 112)", "corosync (UDP 5405)"

# Kinds of obstacles. A person has asked for the first two. SILENT is one too.
STANDBY, MAINTENANCE, NO_QUORUM, NO_MEMBER, SETUP = "standby", "maintenance", "no quorum", "no member", "setup"
# Those that do not go away by themselves.
LASTING = (STANDBY, MAINTENANCE, SETUP)


class Obstacle(NamedTuple):
    """Why this node would not take over, and what to do about it. kind: for programs, of those that they ask for."""

    text: str
    remedy: str
    kind: str = ""


class Agent(NamedTuple):
    """A service that Pacemaker runs with a resource agent. node: where; empty if nowhere."""

    name: str
    agent: str
    node: str
    state: str


class Standing(NamedTuple):
    """name: of the engine, empty if there is none yet. unknown: why nobody can tell.

    master_of: the groups for which the engine has chosen this node, where it may choose two. unheard: the nodes that
    this one does not hear, and which may be down. hearing_remedy: what to do if another node is up and not heard.
    """

    name: str
    obstacles: Tuple[Obstacle, ...] = ()
    unknown: str = ""
    master_of: Tuple[str, ...] = ()
    unheard: Tuple[str, ...] = ()
    hearing_remedy: str = ""
    agents: Tuple[Agent, ...] = ()


def standing(mover: Mover, config: Config) -> Standing:
    """What the engine of this node says."""
    name = KEEPALIVED if os.path.exists(_KEEPALIVED_MARK) else PACEMAKER if os.path.exists(_PACEMAKER_MARK) else ""
    if config.elector is not None:
        name = EXTERNAL
    if not name or config.elector == "":
        return Standing(name)
    try:
        stopped = tuple(_stopped(name))
        if stopped:
            return Standing(name, stopped)
        if name == EXTERNAL:
            chosen = (mover.state.read(ELECTOR) or {}).get("word") == "this node"
            return Standing(name, tuple(_external(mover, config)), master_of=tuple(config.groups) if chosen else ())
        return _keepalived(mover, config) if name == KEEPALIVED else _pacemaker(config)
    except (ProcessError, ElementTree.ParseError, OSError) as error:
        return Standing(name, (), str(error))


def _stopped(name: str) -> Iterator[Obstacle]:
    for unit, state in zip(UNITS[name], _show("ActiveState", *UNITS[name])):
        # keepalived has no standby of its own: a person disables it.
        if unit == "keepalived.service" and state == "inactive" and _show("UnitFileState", unit) == ["disabled"]:
            yield Obstacle(f"this node is in standby: {unit} is disabled", f"systemctl enable --now {unit}", STANDBY)
        # One that reloads is active.
        elif state not in ("active", "reloading"):
            yield Obstacle(f"{unit} does not run ({state})", f"journalctl -u {unit}; systemctl start {unit}", NO_MEMBER)


def _show(name: str, *units: str) -> List[str]:
    shown = run(["systemctl", "show", "--property=" + name, "--value", *units], timeout=_SECONDS)
    return shown.decode("ascii", "replace").split()


def _keepalived(mover: Mover, config: Config) -> Standing:
    """Raises OSError."""
    with open(_KEEPALIVED_FILE, encoding="utf-8", errors="replace") as stream:
        text = stream.read()
    instances = re.findall(r"^vrrp_instance (\S+)", text, re.MULTILINE)
    interval = max(map(float, re.findall(r"^\s*advert_int ([\d.]+)", text, re.MULTILINE)), default=1.0)

    def word(group: str) -> str:
        # The consumer writes down the last word of keepalived.
        return str((mover.state.read("vrrp-" + group) or {}).get("word", ""))

    # A master hears nobody if all is well, so it only listens for the one advert of a second master.
    backups = [config.vrrp[group] for group in config.vrrp if word(group) != "MASTER"]
    adverts = hearing.listen(backups or list(config.vrrp.values()), 1 + 2 * interval if backups else 1.1 * interval)
    remedy = hearing.remedy(config, _VRRP_TRAFFIC)
    found = []
    for group in config.vrrp:
        if group in instances:
            found += _instance(mover, config, group, word(group), adverts)
        else:
            found.append(Obstacle(f"keepalived has no instance for group {group}", "run the playbook again", SETUP))
    master_of = tuple(group for group in config.vrrp if word(group) == "MASTER")
    return Standing(KEEPALIVED, tuple(dict.fromkeys(found)), master_of=master_of, hearing_remedy=remedy)


def _instance(mover: Mover, config: Config, group: str, word: str, adverts: hearing.Adverts) -> List[Obstacle]:
    """The one cause, if any, for which keepalived would not have this node take a group over."""
    router, peers, remedy = config.vrrp[group], hearing.peers(config), hearing.remedy(config, _VRRP_TRAFFIC)
    heard, sender = router in adverts.heard, adverts.arrived.get(router)
    if sender and not heard:
        text = f"it does not hear {peers.get(sender, sender)}: the firewall of this node drops the VRRP adverts"
        return [Obstacle(text, remedy, SETUP)]
    fault, journal = f"keepalived is in FAULT for group {group}: ", "journalctl -u keepalived -u cloudvip-vrrp"
    if word == "FAULT" and not _has_stepped_back(mover, group):
        return [Obstacle(fault + "a health check fails, or an interface is down", journal)]
    if word != "MASTER" and peers and not heard:
        text = f"it does not hear {' or '.join(peers.values())}: no VRRP advert of group {group} arrives at this node"
        return [Obstacle(text, f"if another node is master, {remedy}")]
    if word == "FAULT":
        return [Obstacle(fault + "this node has stepped back, because its claim or a service has failed", journal)]
    return []


def _has_stepped_back(mover: Mover, group: str) -> bool:
    """Whether the consumer has put keepalived into FAULT, which it does with a weight below 0."""
    try:
        with open(mover.state.path("weight-" + group), encoding="ascii") as stream:
            return stream.read().startswith("-")
    except OSError:
        return False


def _external(mover: Mover, config: Config) -> Iterator[Obstacle]:
    # The guard writes down the last word of the elector.
    if (mover.state.read(ELECTOR) or {}).get("word") == SILENT:
        # The query may have a secret.
        url = str(config.elector).partition("?")[0]
        yield Obstacle(f"the elector does not answer at {url}", "does it run, and is that its address?", SILENT)


def _pacemaker(config: Config) -> Standing:
    me = run(["crm_node", "--name"], timeout=_SECONDS).decode("utf-8", "replace").strip()
    seen = ElementTree.fromstring(run(["crm_mon", "--one-shot", "--include=all", "--output-as=xml"], timeout=_SECONDS))
    found = list(read(seen, me))
    if len(_of_vips(seen)) < len(config.groups):
        found.append(Obstacle("Pacemaker does not have a resource for each VIP group", "run the playbook again"))
    try:
        run([_AGENT_FILE, "meta-data"], timeout=_SECONDS)
    except ProcessError as error:
        found.append(Obstacle(f"Pacemaker could not run the resource agent: {error}", "run the playbook again"))
    return Standing(
        PACEMAKER,
        tuple(found),
        unheard=tuple(node.get("name", "") for node in seen.findall("nodes/node[@online='false']")),
        hearing_remedy=hearing.remedy(config, _COROSYNC_TRAFFIC),
        agents=tuple(_agents(seen)),
    )


def read(seen: ElementTree.Element, me: str) -> Iterator[Obstacle]:
    """What stands in the way of the node `me` in the output of crm_mon."""
    options = _attributes(seen, "summary/cluster_options")
    maintenance = options.get("maintenance-mode") == "true"
    if maintenance:
        remedy = "crm_attribute --name maintenance-mode --delete"
        yield Obstacle("the cluster is in maintenance mode, so nobody takes over", remedy, MAINTENANCE)
    if options.get("stop-all-resources") == "true":
        yield Obstacle("the cluster is to stop everything", "crm_attribute --name stop-all-resources --delete", SETUP)
    node = _named(seen.findall("nodes/node"), me)
    if node is None or node.get("online") != "true":
        remedy = "corosync-cfgtool -s; journalctl -u corosync -u pacemaker"
        yield Obstacle("this node is not a member of the cluster", remedy, NO_MEMBER)
        return
    if _attributes(seen, "summary/current_dc").get("with_quorum") == "false":
        yield Obstacle("the cluster has no quorum", "bring the other nodes back; see corosync-quorumtool", NO_QUORUM)
    if node.get("standby") == "true":
        yield Obstacle("this node is in standby", f"crm_standby --node {me} --delete", STANDBY)
    if node.get("maintenance") == "true":
        yield Obstacle(
            "this node is in maintenance", f"crm_attribute --node {me} --name maintenance --delete", MAINTENANCE
        )
    history = _named(seen.findall("node_history/node"), me)
    failed = {e.get("id") for e in history if _has_failed(e)} if history is not None else set()
    bans = {b.get("resource"): b.get("id") for b in seen.findall("bans/ban") if b.get("node") == me}
    # The essential services of a VIP group are a group of resources, which takes the VIPs along.
    for name in [resource.get("id", "") for resource in seen.findall("resources/group/resource")]:
        if name.startswith(_SERVICE) and name in failed:
            text = f"service {name[len(_SERVICE) :]} has failed on this node"
            yield Obstacle(text, f"repair it, and then: crm_resource --resource {name} --cleanup")
    for resource in _of_vips(seen):
        name = resource.get("id", "")
        change = f"crm_resource --resource {name}"
        if resource.get("managed") == "false" and not maintenance and node.get("maintenance") != "true":
            yield Obstacle(f"{name} is not managed", f"{change} --meta --delete-parameter is-managed", MAINTENANCE)
        if resource.get("target_role", "").lower() == "stopped":
            yield Obstacle(f"{name} is to be stopped", f"{change} --meta --delete-parameter target-role", SETUP)
        if name in bans:
            yield Obstacle(
                f"{name} is banned from this node by the constraint {bans[name]}", f"{change} --clear", SETUP
            )
        if name in failed:
            yield Obstacle(f"{name} has failed on this node", f"journalctl -t cloudvip; {change} --cleanup")


def _agent_of(resource: ElementTree.Element) -> str:
    # Pacemaker 2.0 writes two colons after the standard.
    return resource.get("resource_agent", "").replace("::", ":")


def _of_vips(seen: ElementTree.Element) -> List[ElementTree.Element]:
    return [resource for resource in seen.iter("resource") if _agent_of(resource) == _AGENT]


def _agents(seen: ElementTree.Element) -> Iterator[Agent]:
    for resource in seen.iter("resource"):
        name = resource.get("id", "")
        if name.startswith(_SERVICE) and _agent_of(resource) != _UNIT_AGENT:
            state = "FAILED" if resource.get("failed") == "true" else resource.get("role", "")
            yield Agent(
                name[len(_SERVICE) :], _agent_of(resource), _attributes(resource, "node").get("name", ""), state
            )


def _has_failed(entry: ElementTree.Element) -> bool:
    """Whether a resource has failed so often that the cluster does not start it on the node."""
    # As Pacemaker writes an endless number.
    failures, limit = (
        1_000_000 if text == "INFINITY" else int(text)
        for text in (entry.get("fail-count", "0"), entry.get("migration-threshold", "0"))
    )
    return 0 < limit <= failures


def _attributes(seen: ElementTree.Element, path: str) -> Dict[str, str]:
    element = seen.find(path)
    return {} if element is None else dict(element.attrib)


def _named(elements: List[ElementTree.Element], name: str) -> Optional[ElementTree.Element]:
    return next((element for element in elements if element.get("name") == name), None)
