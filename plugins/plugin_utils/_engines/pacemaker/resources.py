# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The filters about corosync and Pacemaker. Their documentation is in files beside this one."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ... import _units
from ..._problems import RefusalError
from . import corosync, fencing
from . import services as _service_plan

AGENT = "ocf:cloudvip:vips"
FENCE = "cloudvip-fence"
# The preference is below the stickiness: it decides where a group starts, but never moves a running one.
STICKINESS = "100"
PREFERENCE = "50"
# One failure moves a group, so that it leaves a broken node at once. If the cloud has failed, every node fails in turn.
# The first node must be allowed to try again by then. Otherwise no node would try, and the VIPs would stay away
# although the cloud is back. The stickiness keeps a running group from moving back.
FAILURE_TIMEOUT = "5s"
# A node that froze may wake up after another one has taken over. The cloud then delivers to only one of them, and
# Pacemaker cannot know to which. So it stops both and starts one, which claims the VIPs again. That takes less than a
# second.
MULTIPLE_ACTIVE = "stop_start"
# Tells the nodes that another one was lost or fenced, or is back.
ALERT = {"id": "cloudvip.lost", "path": "/usr/lib/cloudvip/alert", "events": ["nodes", "fencing"]}
# The advice for a former member of a cluster that must join as a new node.
RESIGN = "Stop pacemaker and corosync and remove /etc/corosync/authkey and /etc/corosync/corosync.conf"


def pacemaker_resources(
    model: Mapping[str, Any], revisions: Mapping[str, str], units: Sequence[str] = ()
) -> dict[str, Any]:
    """Return the options with which ``pacemaker_cib`` configures the model's VIP groups, and removes all others.

    Without services and notifications, the cluster gets nothing but these groups.

    :param revisions: group name -> revision of its addresses; a new one has the holder take them up by a reload
    :param units: what ``systemctl show`` says on each node of the units that follow VIP groups
    """
    groups = {group["name"]: group for group in model["groups"]}
    lost = sorted(groups.keys() - revisions.keys())
    if lost:
        raise RefusalError(f"revisions = {dict(revisions)!r}: expected one for each group, {lost} have none")
    services = _service_plan.plan(
        model.get("services", ()), _units.timeouts(map(_units.parse, units)), fencing.is_on(model)
    )
    fences = [{"id": FENCE, **fencing.device(model)}] if "fencing" in model else []
    vips = [
        {"id": _resource_id(name), **_present(name, revisions[name], fencing.meta(model, index))}
        for index, name in enumerate(groups)
    ]
    return {
        **services,
        "properties": fencing.properties(model),
        "resources": [*fences, *vips, *services["resources"]],
        "alerts": [ALERT] if model.get("notify") else [],
        "locations": [_location(name, groups[name]["preferred_node"]) for name in groups],
        # The nodes have no configuration for a removed group. Its resource would fail for ever, or keep addresses that
        # belong to another group now.
        "purge_agent": AGENT,
    }


def unit_problems(shown: str, node: str, model: Mapping[str, Any]) -> list[str]:
    """Say why the units among a model's services cannot run on a node."""
    return _units.problems(node, _units.of_services(model.get("services", ())), _units.parse(shown))


def _resource_id(group: str) -> str:
    return f"cloudvip-{group}"


def _present(group: str, revision: str, meta: Mapping[str, str]) -> dict[str, Any]:
    return {
        "state": "present",
        "agent": AGENT,
        "params": {"group": group, "revision": revision},
        "meta": {
            "migration-threshold": "1",
            "failure-timeout": FAILURE_TIMEOUT,
            "resource-stickiness": STICKINESS,
            "multiple-active": MULTIPLE_ACTIVE,
            **meta,
        },
        "operations": [
            _operation("start", "0s", "60s"),
            _operation("stop", "0s", "20s"),
            _operation("reload-agent", "0s", "60s"),
            # Checks the interfaces and their carrier. Runs often, and does not ask the cloud.
            _operation("monitor", "5s", "20s"),
            # Asks the cloud whether it still delivers the addresses to this node. Runs rarely.
            _operation("monitor", "60s", "30s", OCF_CHECK_LEVEL="10"),
        ],
    }


def _operation(name: str, interval: str, timeout: str, **params: str) -> dict[str, Any]:
    return {"name": name, "interval": interval, "attributes": {"timeout": timeout}, "params": params}


def _location(group: str, node: str | None) -> dict[str, Any]:
    location = {"id": f"{_resource_id(group)}-prefers", "state": "absent"}
    if node is None:
        return location
    return {**location, "state": "present", "resource": _resource_id(group), "node": node, "score": PREFERENCE}


def corosync_ids(
    nodes: Sequence[str],
    files: Mapping[str, str],
    running: Mapping[str, str],
    device: bool = False,
    addresses: Mapping[str, str] | None = None,
) -> dict[str, int]:
    """Return the node id of each node. Members keep theirs, and new nodes get numbers above all known ones.

    :param files: member -> its ``corosync.conf``
    :param running: member -> the settings of its corosync, as corosync-cmapctl prints them; else empty
    :param device: whether the cluster is to have a quorum device
    :param addresses: node -> its address. Another machine at another address gets an id of its own
    """
    names: dict[int, str] = {}
    ids: dict[str, int] = {}
    wanted = addresses or {}
    listed = {member: {node.name: node for node in corosync.in_file(text)} for member, text in files.items()}
    own = {member: known[member].address for member, known in listed.items() if member in known}
    for member, known in listed.items():
        if known and member not in known:
            raise RefusalError(
                f"corosync.conf of {member} has the nodes {sorted(known)}: expected {member} among them. "
                f"If it has been renamed, give it its name back. {RESIGN} if it is the copy of another node"
            )
        for name, (_, number, address) in known.items():
            if address != wanted.get(name, address) == own.get(name, wanted.get(name)):
                # Of the machine that had the name before.
                names.setdefault(number, name)
                continue
            known_id, known_name = ids.setdefault(name, number), names.setdefault(number, name)
            if (known_id, known_name) != (number, name):
                other = f"{known_id} for {name}" if known_id != number else f"{number} for {known_name}"
                raise RefusalError(
                    f"corosync.conf of {member} has nodeid {number} for {name}, that of another member {other}: "
                    "expected the same id for a node in all files, and a different one for each node. "
                    f"{RESIGN} on the node whose corosync does not run with the others"
                )
    counted = {member: [node.name for node in corosync.in_force(text)] for member, text in running.items()}
    # A new device has no vote before its daemons have started.
    voteless = device and not any("quorum.device." in text for text in running.values())
    _check_quorum(nodes, counted, voteless)
    for name in nodes:
        if name not in ids:
            ids[name] = max(names, default=0) + 1
            names[ids[name]] = name
    return {name: ids[name] for name in nodes}


def _check_quorum(nodes: Sequence[str], counted: Mapping[str, Sequence[str]], voteless: bool) -> None:
    """Refuse new nodes that would cost the running ones their quorum, because corosync counts new nodes at once."""
    up = [member for member in nodes if counted.get(member)]
    known = {name for names in counted.values() for name in names}
    # Count leaving nodes as running, because nobody asks them.
    if _quorate({*up, *known.difference(nodes)}, known) and not _quorate(up, nodes, voteless):
        raise RefusalError(
            f"corosync runs on {up}: expected that to be more than half of the nodes {list(nodes)}, or the VIPs stop "
            "until the others have joined. Start it on more of them, or add fewer at a time"
        )


def _quorate(up: Collection[str], nodes: Collection[str], voteless: bool = False) -> bool:
    # With two nodes, one is enough for a quorum, unless there is a device that does not vote.
    return len(up) > (len(nodes) // 2 if len(nodes) > 2 or voteless else 0)
