# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the cluster would have this node take a group over. Asks only what is answered at once."""

import os
from typing import Dict, Iterator, List, NamedTuple, Optional, Tuple
from xml.etree import ElementTree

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
_AGENT = "ocf:cloudvip:vips"


STANDBY, NO_QUORUM, NO_MEMBER = "standby", "no quorum", "no member"


class Obstacle(NamedTuple):
    """Why this node would not take over, and what to do about it. kind: for programs, of those that they ask for."""

    text: str
    remedy: str
    kind: str = ""


class Standing(NamedTuple):
    """name: of the engine, empty if there is none yet. unknown: why nobody can tell."""

    name: str
    obstacles: Tuple[Obstacle, ...] = ()
    unknown: str = ""


def standing(mover: Mover, config: Config) -> Standing:
    """What the engine of this node says."""
    name = KEEPALIVED if os.path.exists(_KEEPALIVED_MARK) else PACEMAKER if os.path.exists(_PACEMAKER_MARK) else ""
    if config.elector is not None:
        name = EXTERNAL
    if not name or config.elector == "":
        return Standing(name)
    try:
        found = list(_stopped(name))
        if not found:
            looks = {KEEPALIVED: _keepalived, EXTERNAL: _external}
            found = list(looks[name](mover, config) if name in looks else _pacemaker())
    except (ProcessError, ElementTree.ParseError) as error:
        return Standing(name, (), str(error))
    return Standing(name, tuple(found))


def _stopped(name: str) -> Iterator[Obstacle]:
    states = run(["systemctl", "show", "--property=ActiveState", "--value", *UNITS[name]], timeout=_SECONDS)
    for unit, state in zip(UNITS[name], states.decode("ascii", "replace").split()):
        # One that reloads is active.
        if state not in ("active", "reloading"):
            yield Obstacle(f"{unit} does not run ({state})", f"journalctl -u {unit}; systemctl start {unit}", NO_MEMBER)


def _keepalived(mover: Mover, config: Config) -> Iterator[Obstacle]:
    for group in config.vrrp:
        # The consumer writes down the last word of keepalived.
        if (mover.state.read("vrrp-" + group) or {}).get("word") == "FAULT":
            text = f"keepalived is in FAULT for group {group}: an interface is down, or a check or a claim fails"
            yield Obstacle(text, "cloudvip check; journalctl -u keepalived -u cloudvip-vrrp")


def _external(mover: Mover, config: Config) -> Iterator[Obstacle]:
    # The guard writes down the last word of the elector.
    if (mover.state.read(ELECTOR) or {}).get("word") == SILENT:
        yield Obstacle(f"the elector does not answer at {config.elector}", "does it run, and is that its address?")


def _pacemaker() -> Iterator[Obstacle]:
    me = run(["crm_node", "--name"], timeout=_SECONDS).decode("utf-8", "replace").strip()
    seen = run(["crm_mon", "--one-shot", "--include=all", "--output-as=xml"], timeout=_SECONDS)
    return read(ElementTree.fromstring(seen), me)


def read(seen: ElementTree.Element, me: str) -> Iterator[Obstacle]:
    """What stands in the way of the node `me` in the output of crm_mon."""
    options = _attributes(seen, "summary/cluster_options")
    maintenance = options.get("maintenance-mode") == "true"
    if maintenance:
        remedy = "crm_attribute --name maintenance-mode --delete"
        yield Obstacle("the cluster is in maintenance mode, so nobody takes over", remedy)
    if options.get("stop-all-resources") == "true":
        yield Obstacle("the cluster is to stop everything", "crm_attribute --name stop-all-resources --delete")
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
        yield Obstacle("this node is in maintenance", f"crm_attribute --node {me} --name maintenance --delete")
    history = _named(seen.findall("node_history/node"), me)
    failed = {e.get("id") for e in history if _has_failed(e)} if history is not None else set()
    bans = {b.get("resource"): b.get("id") for b in seen.findall("bans/ban") if b.get("node") == me}
    for resource in seen.iter("resource"):
        if resource.get("resource_agent") != _AGENT:
            continue
        name = resource.get("id", "")
        change = f"crm_resource --resource {name}"
        if resource.get("managed") == "false" and not maintenance and node.get("maintenance") != "true":
            yield Obstacle(f"{name} is not managed", f"{change} --meta --delete-parameter is-managed")
        if resource.get("target_role", "").lower() == "stopped":
            yield Obstacle(f"{name} is to be stopped", f"{change} --meta --delete-parameter target-role")
        if name in bans:
            yield Obstacle(f"{name} is banned from this node by the constraint {bans[name]}", f"{change} --clear")
        if name in failed:
            yield Obstacle(f"{name} has failed on this node", f"journalctl -t cloudvip; {change} --cleanup")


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
