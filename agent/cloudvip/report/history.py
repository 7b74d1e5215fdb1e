# SPDX-License-Identifier: GPL-3.0-or-later
"""The history of this node: collect new events, add their reasons, store them, and queue notifications."""

import os
import pwd
import time
from typing import Any, Dict, List, Optional, Sequence

from cloudvip.base.config import Config, ConfigError, read
from cloudvip.base.state import DURABLE_DIRECTORY, State
from cloudvip.core import events as kinds
from cloudvip.core.events import QUEUE
from cloudvip.core.evidence import OF_SERVICE, persist_evidence, record_evidence
from cloudvip.core.mover import Mover
from cloudvip.core.services import agent_names, service_states
from cloudvip.engines.keepalived.states import last_state
from cloudvip.engines.pacemaker import alerts
from cloudvip.engines.pacemaker.alerts import PacemakerMembers

NOTIFY_FILE = "/etc/cloudvip/notify.json"
# Notifications wait here for a service without privileges, which owns the directory.
SPOOL = "/var/lib/cloudvip-notify"
USER = "cloudvip-notify"
_FILE = "history"
_KEPT = 1000
_NO_EVENTS = "no group has moved to or from this node; playbooks/history.yml shows the moves of all nodes\n"
_GROUP_PHRASES = {
    kinds.MOVED: "moved to",
    kinds.RELEASED: "released by",
    kinds.GAVE_UP: "let go by",
    kinds.STAYED: "stays on",
    kinds.FLAPPING: "is flapping on",
}
_VIP_PHRASES = {
    kinds.TAKEN: "taken by somebody from",
    kinds.MISSING: "cannot be served in full by",
    kinds.RESTORED: "is back on",
}
_NODE_PHRASES = {kinds.MAINTENANCE_ON: "has entered maintenance", kinds.MAINTENANCE_OFF: "has left maintenance"}
_PEER_PHRASES = {
    kinds.LOST: "is lost",
    kinds.LEFT: "has left the cluster",
    kinds.FENCED: "was fenced",
    kinds.RETURNED: "is back",
}


def store_new(mover: Mover) -> None:
    """Move the new events into the history, and copy those that a hook wants into its spool. Raises OSError."""
    directory = State(DURABLE_DIRECTORY)
    # `cloudvip history` and the history service may run at the same time, so wait for the lock.
    with directory.lock(_FILE, wait=True):
        _store_new(mover, directory)


def _store_new(mover: Mover, directory: State) -> None:
    queue = mover.state.subdirectory(QUEUE)
    queued = {name: queue.read(name) for name in queue.names()}
    alerted = alerts.pending()
    if not queued and not alerted:
        return
    members = PacemakerMembers()
    config = mover.readable_config()
    node = (config and config.node) or os.uname().nodename
    known_events = [
        event for event in queued.values() if event and event.get("event") in (*_GROUP_PHRASES, *_VIP_PHRASES)
    ]
    events = [_explained(mover, event, members, config) for event in known_events]
    events += [event for event in queued.values() if event and event.get("event") in _NODE_PHRASES]
    before = history()
    events += alerts.events(alerted, before)
    for event in events:
        about = event.get("group") or alerts.peer_of(event)
        event.update(node=node, id=f"{node}-{event['at'] * 1000:.0f}-{event['event']}-{about}")
    events.sort(key=_time)
    known = {event.get("id") for event in before}
    # Skip duplicates: an earlier run may have stored events and died before it deleted their files.
    new = [event for event in events if event["id"] not in known]
    # Queue notifications before storing the events. After a crash in between, a hook gets a duplicate, which it can
    # recognise by the id, instead of missing an event.
    _queue_for_hooks(mover, [event for event in new if _should_notify(event, node, members)], config)
    directory.write(_FILE, {"events": sorted(before + new, key=_time)[-_KEPT:]})
    names = agent_names(config.file) if config else {}
    for resource, problem in alerts.service_results(alerted):
        if resource in names:
            record_evidence(mover.state, mover.clock, OF_SERVICE + names[resource], problem)
    for name in queued:
        queue.remove(name)
    persist_evidence(mover.state, mover.durable)
    alerts.remove(alerted)


def _explained(
    mover: Mover, event: Dict[str, Any], members: PacemakerMembers, config: Optional[Config]
) -> Dict[str, Any]:
    """Return the event, with a reason derived from the engine's state if the mover has recorded none."""
    if event.get("reason"):
        return event
    vrrp = last_state(mover.state, str(event.get("group")))
    if members.present:
        verb = "started it here" if event["event"] == kinds.MOVED else "stopped it here"
        reason = f"the cluster {verb}"
        if event["event"] == kinds.MOVED and members.lost:
            left = [node for node in members.lost if alerts.has_left_cleanly(node)]
            lost = [node for node in members.lost if node not in left]
            reason += f", without {', '.join(left)}" if left else ""
            reason += f", and has lost {', '.join(lost)}" if lost else ""
    elif vrrp:
        reason = f"keepalived says {vrrp.lower()}"
    else:
        reason = "no cluster runs on this node any more"
    if config and event["event"] == kinds.RELEASED:
        services = service_states(
            config.file, str(event.get("group")), lambda words, _: alerts.run_command(["systemctl", *words])
        )
        reason += "".join(f"; {unit} has failed" for unit, state in services.items() if state == "failed")
    return dict(event, reason=reason)


def _queue_for_hooks(mover: Mover, events: Sequence[Dict[str, Any]], config: Optional[Config]) -> None:
    if not os.path.exists(NOTIFY_FILE):
        return
    try:
        wanted = {kind for hook in read(NOTIFY_FILE)["hooks"] for kind in hook["on"]}
        events = [event for event in events if event["event"] in wanted]
        if not events:
            return
        owner = pwd.getpwnam(USER)
    except (ConfigError, KeyError, TypeError) as error:
        mover.log.warning(f"notifications cannot be queued: {error}")
        return
    for event in events:
        enqueue(dict(event, cluster=config.cluster if config else ""), State(DURABLE_DIRECTORY), owner)


def enqueue(event: Dict[str, Any], staging: State, owner: pwd.struct_passwd) -> None:
    """Put an event into the notifier's spool directory. Raises OSError.

    staging: a root-owned directory on the same file system, for the temporary file.
    """
    os.makedirs(SPOOL, mode=0o700, exist_ok=True)
    os.chown(SPOOL, owner.pw_uid, owner.pw_gid)
    # Write and chown the file first, then rename it, so that the notifier never sees a partial or unreadable file.
    name = "news-" + event["event"]
    staging.write(name, event)
    os.chown(staging.path(name), owner.pw_uid, owner.pw_gid)
    os.replace(staging.path(name), os.path.join(SPOOL, event["id"] + ".json"))


def _should_notify(event: Dict[str, Any], node: str, members: PacemakerMembers) -> bool:
    """Return whether this node sends the event to the hooks.

    An event about a peer is seen by all other members, so only the first of them sends it.
    """
    witnesses = [name for name in members.present if name != alerts.peer_of(event)]
    return event["event"] not in _PEER_PHRASES or node not in witnesses or node == witnesses[0]


def _time(event: Dict[str, Any]) -> float:
    return float(event.get("at", 0.0))


def history() -> List[Dict[str, Any]]:
    """Return this node's stored events, the oldest first."""
    events = (State(DURABLE_DIRECTORY).read(_FILE) or {}).get("events")
    return [event for event in events if isinstance(event, dict)] if isinstance(events, list) else []


def sentence(event: Dict[str, Any]) -> str:
    if event["event"] == kinds.TEST:
        return f"Test from {event['node']}: this hook works; nothing has moved"
    if event["event"] in _PEER_PHRASES:
        text = f"{alerts.peer_of(event)} {_PEER_PHRASES[event['event']]}"
    elif event["event"] in _NODE_PHRASES:
        text = f"{event['node']} {_NODE_PHRASES[event['event']]}"
    elif event["event"] in _VIP_PHRASES:
        text = f"{event['addresses']} of {event['group']} {_VIP_PHRASES[event['event']]} {event['node']}"
    else:
        text = f"{event['group']} {_GROUP_PHRASES[event['event']]} {event['node']}"
    if event.get("reason"):
        text += f": {event['reason']}"
    if "outage_seconds" in event:
        text += f" (the claim alone took {event['outage_seconds']:.1f} s)"
    if "linger_seconds" in event:
        text += f" (it lingers there for {event['linger_seconds']} s)"
    return text


def table(events: Sequence[Dict[str, Any]]) -> str:
    """Format the events as the output of `cloudvip history`, with times in this node's time zone."""
    lines = [f"{time.strftime('%Y-%m-%d %H:%M:%S', time.localtime(_time(e)))}  {sentence(e)}\n" for e in events]
    return "".join(lines) or _NO_EVENTS
