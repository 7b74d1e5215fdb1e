# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Determine the members of a Pacemaker cluster from the nodes' states, and refuse unsafe membership changes."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ....module_utils._pacemaker import unfenced
from ..._base.problems import RefusalError, renamed_cluster
from ..._base.types import Model
from . import combined, corosync, new_key, owner
from .node_ids import corosync_ids
from .resources import AGENT, FENCE
from .services import PREFIX

NodeState = Mapping[str, Any]
# Takes a node out of its cluster, and keeps the files with which the user can undo that.
_SET_ASIDE = (
    "systemctl disable --now pacemaker corosync; mv --target-directory $(mktemp -d /root/former-cluster.XXXX) "
    "/etc/corosync/authkey* /etc/corosync/corosync.conf /var/lib/pacemaker/cib/cib*"
)


def pacemaker_membership(
    looks: Mapping[str, NodeState], model: Model, mark: str, leaving: str = "", device: str = ""
) -> dict[str, Any]:
    """Classify the nodes, and return the `problems` for which to refuse the run.

    `members` are the current members. `outdated` are the nodes that have to join as new ones, because the members have
    removed them or the inventory has renamed them. `own` are the nodes whose cluster this role has built, and
    `deciding` those on which Pacemaker manages the VIPs.

    :param looks: node -> the result of ``pacemaker_info``
    :param mark: a text in every ``corosync.conf`` that the role has written
    :param leaving: a node that the same run removes
    :param device: the address of the model's quorum device
    """
    own = [node for node, state in looks.items() if owner.is_own(state, mark, model.get("cluster", ""))]
    deciding = {node: looks[node] for node in own if _manages_vips(looks[node])}
    keyed = {node: state for node, state in looks.items() if state["key"]}
    if model["engine"] != "pacemaker":
        forgotten = _forgotten(deciding, model.get("addresses", {}), leaving)
        return _answer(keyed, [], own, deciding, [*_unsupervised_resources(deciding, model["engine"]), *forgotten])
    # Report a foreign cluster and nothing else, because the advice for the other problems would destroy that cluster.
    if foreign := list(owner.refusals(looks, mark, model["cluster"])):
        return _answer({}, [], own, deciding, foreign)
    views = {node: _view(state) for node, state in keyed.items()}
    outdated = corosync.outdated(
        {node: view for node, view in views.items() if view}, {node: model["addresses"][node] for node in looks}
    )
    outdated += _renamed({node: state for node, state in keyed.items() if node not in outdated}, model["addresses"])
    members = {node: state for node, state in keyed.items() if node not in outdated}
    problems = [
        *_different_keys(keyed),
        *_foreign_cluster_problems(looks, mark),
        *_new_names(members, model, mark),
        *_new_addresses(members, model["addresses"]),
        *_forgotten(members, model["addresses"], leaving),
        *_unfenced_nodes(members, model["addresses"]),
        *_lost_references(members, model),
    ]
    if not problems:
        problems += combined.refusals([state["running"] for state in members.values()], model["addresses"], device)
    if not problems:
        try:
            corosync_ids(
                list(looks), device="quorum_device" in model, addresses=model["addresses"], **_settings(members)
            )
        except RefusalError as error:
            problems.append(str(error))
    return _answer(members, outdated, own, deciding, problems)


def _answer(
    members: Mapping[str, NodeState],
    outdated: list[str],
    own: list[str],
    deciding: Iterable[str],
    problems: Iterable[str],
) -> dict[str, Any]:
    return {
        "members": list(members),
        "corosync": _settings(members),
        "outdated": outdated,
        "own": own,
        "deciding": list(deciding),
        "problems": list(problems),
    }


def _settings(members: Mapping[str, NodeState]) -> dict[str, dict[str, str]]:
    """Return the arguments `files` and `running` of ``corosync_ids``, for the members with a ``corosync.conf``."""
    files = {node: state["conf"] for node, state in members.items() if state["conf"]}
    return {"files": files, "running": {node: members[node]["running"] for node in files}}


def _view(state: NodeState) -> list[corosync.Member]:
    """Return a node's corosync node list: the running one, or else the one in its ``corosync.conf``."""
    return corosync.running_members(state["running"]) or corosync.configured_members(state["conf"])


def _renamed(members: Mapping[str, NodeState], addresses: Mapping[str, str]) -> list[str]:
    """Return the stopped members whose names the inventory has replaced, if a running member has the cluster's CIB."""
    if not any(state["running"] for state in members.values()):
        return []
    return [
        node
        for node, state in members.items()
        if not state["running"] and any(m.address == addresses[node] and m.name not in addresses for m in _view(state))
    ]


def _own_resources(state: NodeState) -> list[str]:
    return [resource["id"] for resource in state["resources"] if resource["agent"].startswith("ocf:cloudvip:")]


def _foreign_resources(state: NodeState) -> list[str]:
    return [resource["id"] for resource in state["resources"] if resource["id"] not in (*_own_resources(state), FENCE)]


def users_resources(state: NodeState) -> list[str]:
    """Return the resources that the user has added to the cluster by hand."""
    return [name for name in _foreign_resources(state) if not name.startswith(PREFIX)]


def _manages_vips(state: NodeState) -> bool:
    """Return whether the node's CIB has cloudvip's resources, and any unit in `services` is running or enabled."""
    states = state["services"].values()
    return bool(_own_resources(state)) and any(s["enabled"] or s["state"] in ("active", "activating") for s in states)


def _unsupervised_resources(deciding: Mapping[str, NodeState], engine: str) -> Iterator[str]:
    """Yield a refusal if Pacemaker is to stop but has resources of the user, which nothing would manage any more."""
    # In a teardown, the resources of `cloudvip_services` are meant to be removed with the cluster.
    find = users_resources if engine == "none" else _foreign_resources
    lost = {name: None for state in deciding.values() for name in find(state)}
    if lost:
        expectation = f"cloudvip_engine = '{engine}': expected 'pacemaker', as " if engine != "none" else ""
        yield (
            f"{expectation}Pacemaker has resources of yours, which nothing would watch any more: {', '.join(lost)}. "
            "Delete them first."
        )


def _different_keys(members: Mapping[str, NodeState]) -> Iterator[str]:
    by_key: dict[str, list[str]] = {}
    changed = new_key.installed_on(members)
    for node, state in members.items():
        if node not in changed:
            by_key.setdefault(state["key"], []).append(node)
    if len(by_key) > 1:
        yield (
            "/etc/corosync/authkey: expected the same key on all nodes that have one; the keys of "
            f"{' and of '.join(', '.join(nodes) for nodes in by_key.values())} differ, because these nodes were in "
            "different clusters, or a node is from before a new key. On each node with the wrong key, if it serves "
            f"nothing, run: {_SET_ASIDE}"
        )


def _foreign_cluster_problems(states: Mapping[str, NodeState], mark: str) -> Iterator[str]:
    """Yield a refusal if a node's CIB has resources and belongs to a cluster that this role did not build.

    pcs also creates an authkey, and removes the role's marker from a file that it edits. So an unmarked cluster with a
    key counts as the role's own only if it has cloudvip's resources.
    """
    found = {
        name: None
        for state in states.values()
        if state["conf"] and not owner.is_marked(state, mark) and not (state["key"] and _own_resources(state))
        for name in _foreign_resources(state)
    }
    if found:
        yield (
            f"/var/lib/pacemaker/cib/cib.xml has the resources {', '.join(found)}: expected none, as this node is in "
            "a cluster that somebody else has built. To keep it, set cloudvip_engine: existing_pacemaker "
            f"(docs/existing-pacemaker.md). If they are not needed any more, run on every node: {_SET_ASIDE}"
        )


def _new_names(current: Mapping[str, NodeState], model: Model, mark: str) -> Iterator[str]:
    """Yield a refusal for each rename of the cluster, or of a member that cannot join as a new node."""
    marked = [state["conf"] for state in current.values() if owner.is_marked(state, mark)]
    for name in dict.fromkeys(map(corosync.cluster_name, marked)):
        if name != model["cluster"]:
            yield renamed_cluster(model["cluster"], name)
    known = {(node.address, node.name): None for state in current.values() for node in _view(state)}
    for node in current:
        address = model["addresses"][node]
        for name in [name for at, name in known if at == address and name != node]:
            yield (
                f"node '{node}' at {address}: expected '{name}', its present name in the cluster. To rename it, run "
                "'cloudvip maintenance on' and 'systemctl stop pacemaker corosync' there, then this playbook again, "
                "and then 'cloudvip maintenance off' (docs/operations.md, 'Rename a node')"
            )


def _new_addresses(current: Mapping[str, NodeState], addresses: Mapping[str, str]) -> Iterator[str]:
    """Yield a refusal for each changed node address that a reload of corosync could not apply.

    corosync cannot change the address of a node id. A node with a new address is outdated, and joins with a new id
    like a machine that replaces a dead one. That needs a member which has kept its address.
    """
    running = {node.name: node for state in current.values() for node in corosync.running_members(state["running"])}
    online = {number for state in current.values() for number in corosync.online(state["running"])}
    for node, address in addresses.items():
        own = corosync.running_members(current[node]["running"]) if node in current else []
        member = running.get(node)
        if old := next((each.address for each in own if each.name == node and each.address != address), ""):
            yield (
                f"node '{node}' at {address}: expected {old}, as corosync runs with that address and no member with "
                f"an unchanged address is left. Run 'systemctl stop pacemaker corosync' on {node}, and this "
                "playbook again"
            )
        elif member and member.address != address and member.number in online:
            yield (
                f"node '{node}' at {address}: expected a machine that replaces one which is down, but the one at "
                f"{member.address} still runs. Switch it off, or give the new one a name of its own. If both are the "
                f"same machine, run 'systemctl stop pacemaker corosync' there"
            )


def _forgotten(current: Mapping[str, NodeState], addresses: Mapping[str, str], leaving: str) -> Iterator[str]:
    """Yield a refusal for each running member that the inventory omits. It would go on as a cluster of its own."""
    running = {node.number: node for state in current.values() for node in corosync.running_members(state["running"])}
    online = {number for state in current.values() for number in corosync.online(state["running"])}
    for number, node in sorted(running.items()):
        # A running member whose address is still in the inventory is being renamed, which `_new_names` refuses.
        if number in online and node.name not in (*addresses, leaving) and node.address not in addresses.values():
            yield (
                f"node '{node.name}' at {node.address} is not in the inventory, but still runs in the cluster, and "
                "would go on to claim the VIPs. Put it back into hosts.yml, and run playbooks/remove_node.yml with "
                f"-e cloudvip_removed_node={node.name}; or switch it off first"
            )


def _unfenced_nodes(current: Mapping[str, NodeState], addresses: Mapping[str, str]) -> Iterable[str]:
    """Return a refusal for each machine that may still run a disk, and that the inventory omits or replaces.

    The fence device would lose the machine, or switch its successor off in its place.
    """
    refusals: dict[str, str] = {}
    for member, state in current.items():
        staying = {node.name for node in _view(state) if addresses.get(node.name) == node.address}
        for node, resources in state.get("unfenced", {}).items():
            if node not in staying:
                refusals.setdefault(node, f"{unfenced.refusal(node, resources, member)} Nothing was touched.")
    return refusals.values()


def _lost_references(current: Mapping[str, NodeState], model: Model) -> Iterator[str]:
    """Yield a refusal if removing a VIP group would delete constraints of the user that refer to it."""
    staying = {f"cloudvip-{group['name']}" for group in model["groups"]}
    for resource in dict.fromkeys(
        resource["id"] for state in current.values() for resource in state["resources"] if resource["agent"] == AGENT
    ):
        lost = {
            reference["id"]: None
            for state in current.values()
            for reference in state["references"]
            if resource in reference["resources"]
            # Ignore the constraints of commands such as `crm_resource --move`, and this collection's own.
            and not reference["id"].startswith(("cli-", PREFIX))
            and reference["id"] != f"{resource}-prefers"
        }
        if lost and resource not in staying:
            group = resource.partition("-")[2]
            yield (
                f"cloudvip_vips has no VIP group '{group}': expected one, as the cluster would lose constraints of "
                f"yours that name it: {', '.join(lost)}. Keep the group, or delete them first with 'pcs constraint "
                "delete'; after the run you can create them again for another group"
            )
