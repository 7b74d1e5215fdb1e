# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the cluster of a host, and compare the nodes of a cluster and the clusters of an inventory."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...module_utils._secrets.masking import masked, masked_key
from .._base.problems import ModelError, Problems

# Groups that the playbooks create at run time. They are never clusters.
MADE_BY_PLAYBOOKS = {
    "cloudvip_serving",
    "cloudvip_leaving",
    *(f"cloudvip_turn_{turn:02}" for turn in range(16)),
}

# The messages of Ansible and of sudo if a node answers, but its user cannot become root.
_NOT_ROOT = re.compile(r"(Missing|Incorrect) \w+ password|a password is required|not in the sudoers|sudo: .*not found")
_BECOME_ROOT = (
    "The SSH user has to become root. Add --ask-become-pass, set ansible_become_password, or allow this user sudo "
    "without a password"
)


def cluster_of(
    group_names: Iterable[str],
    groups: Mapping[str, Sequence[str]],
    root: str = "cloudvip",
    hostvars: object = None,
) -> str:
    """Return the inventory group below ``root`` that contains a host: the name of its cluster.

    A group counts as "below" if ``root`` contains all its hosts. If several groups do, the innermost one counts.

    :param hostvars: Ansible's own hostvars object, the only source of the group hierarchy
    :raises ModelError: if there is no such group, or more than one
    """
    members = set(groups.get(root, ()))
    own_groups = set(group_names) - {"all", "ungrouped", root} - MADE_BY_PLAYBOOKS
    candidates = sorted(name for name in own_groups if set(groups[name]) <= members)
    if len(candidates) > 1:
        candidates = _innermost(candidates, root, hostvars)
    if len(candidates) == 1:
        return candidates[0]
    problems = Problems()
    if candidates:
        name = min(candidates, key=lambda candidate: len(groups[candidate]))
        expected = (
            f"one group per cluster. If '{name}' is the cluster, write these two lines into group_vars/{name}.yml "
            "beside the inventory:\n"
            f"cloudvip_cluster: {json.dumps(name)}\n"
            f'cloudvip_nodes: "{{{{ groups[{name!r}] }}}}"'
        )
    else:
        expected = f"one group below '{root}' that holds the nodes of this host's cluster and nothing else"
    problems.add(f"groups below '{root}'", candidates, expected)
    raise ModelError(problems.messages)


def _innermost(names: Sequence[str], root: str, hostvars: object) -> list[str]:
    """Return the groups among `names` that are below ``root`` and contain no other group of `names`."""
    # Only Ansible's own hostvars object gives access to the group hierarchy. Without it the result stays ambiguous, and
    # the user has to name the cluster.
    known = getattr(getattr(hostvars, "_inventory", None), "groups", None) or {}
    below = {name: {group.name for group in known[name].get_descendants()} for name in (root, *names) if name in known}
    inside = [name for name in names if name in below.get(root, ())] or list(names)
    return [name for name in inside if not below.get(name, set()) & set(inside)]


def all_problems(
    hostvars: Mapping[str, Mapping[str, Any]], groups: Mapping[str, Sequence[str]], root: str
) -> list[str]:
    """Return an error message for the hosts whose cluster cannot be determined, without duplicates."""
    found: dict[str, None] = {}
    for host in groups.get(root, ()):
        try:
            nodes_of(host, hostvars, groups, root)
        except ModelError as error:
            found.update(dict.fromkeys(error.problems))
    return list(found)


def nodes_of(
    host: str, hostvars: Mapping[str, Mapping[str, Any]], groups: Mapping[str, Sequence[str]], root: str = "cloudvip"
) -> tuple[str, list[str]]:
    """Return the name and the nodes of a host's cluster. The host need not be the current one.

    :raises ModelError: if the host has no cluster, or several
    """
    variables = hostvars[host]
    name = _written(variables, "cloudvip_cluster", str)
    nodes = _written(variables, "cloudvip_nodes", list)
    if name is not None and nodes is not None:
        return name, nodes
    group = cluster_of(variables["group_names"], groups, root, hostvars)
    return group if name is None else name, list(groups[group]) if nodes is None else nodes


def _written(variables: Mapping[str, Any], name: str, convert: Callable[[Any], Any]) -> Any:
    """Return the converted value of a host's variable, or None if it is not set or cannot be evaluated."""
    try:
        return convert(variables[name]) if name in variables else None
    # A template may raise anything, and cannot use `hostvars` when Ansible evaluates it for another host.
    except Exception:
        return None


def shared_name(
    cluster: str, hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]], groups: Mapping[str, Sequence[str]]
) -> list[str]:
    """Return an error if several clusters of these hosts have the name `cluster`."""
    found = (nodes_of(host, hostvars, groups) for host in hosts)
    namesakes = [nodes for name, nodes in found if name == cluster and nodes]
    other = next((nodes for nodes in namesakes if set(nodes).isdisjoint(namesakes[0])), None)
    if other is None:
        return []
    return [
        f"cloudvip_cluster = '{cluster}': expected a name of its own for each cluster; those of {namesakes[0][0]} "
        f"and {other[0]} both have this one. Set the variable in the group_vars of one cluster's group, or "
        "remove it: a cluster then has the name of its group"
    ]


def differences(nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], variables: Iterable[str]) -> list[str]:
    """Return the settings in which a node differs from the first node of its cluster.

    :param hostvars: the variables of each node
    :param variables: the names of the variables that must have the same value on all nodes
    """
    problems = Problems()
    first, *others = nodes
    # Look the hosts up once: Ansible combines the variables of a host again for each look-up.
    settings = {node: hostvars[node] for node in nodes}
    for variable in variables:
        for node in others:
            for path, value, expected in _differing(
                variable, settings[node].get(variable), settings[first].get(variable)
            ):
                wanted = masked(path, expected)
                same = repr(wanted) if wanted != masked(path, value) else "the same, also in the part that is hidden,"
                expectation = f"{same} as on {first}: set it for all nodes of the cluster, not for a host"
                problems.add(f"{path} of {node}", value, expectation)
    return problems.messages


def router_id_conflicts(own: Mapping[str, Any], others: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return a message for each VRRP router id that another cluster in the same subnet uses too.

    :param own: the result of ``_model.vrrp_routers_of`` for the cluster
    :param others: the results for all clusters, which may include this one
    """
    problems = Problems()
    for other in others:
        subnet = None if other["cluster"] == own["cluster"] else _shared_subnet(own["vnics"], other["vnics"])
        if subnet is None:
            continue
        owners = {number: group for group, number in other["ids"].items()}
        for group, number in own["ids"].items():
            if number in owners:
                owner = f"group '{owners[number]}' of cluster '{other['cluster']}'"
                expectation = (
                    f"an id of its own in the subnet {subnet}: {owner} has this one; "
                    "set another in cloudvip_virtual_router_ids of one of the clusters"
                )
                problems.add(f"cloudvip_virtual_router_ids.{group} of cluster '{own['cluster']}'", number, expectation)
    return problems.messages


def failure_reason(answer: Mapping[str, Any]) -> str:
    """Return a readable reason why a task failed on a node, from the task's result."""
    message = str(answer.get("stderr") or answer.get("msg") or "no answer").strip()
    # If a node dies behind a persistent SSH connection, Ansible misreports that as a timeout of the sudo prompt.
    is_dead = "waiting for privilege escalation prompt" in message
    if is_dead:
        return "its SSH connection has timed out. Is it down?"
    return f"{message.rstrip('.')}. {_BECOME_ROOT}" if _cannot_become_root(answer) else message


def _cannot_become_root(answer: Mapping[str, Any]) -> bool:
    return any(_NOT_ROOT.search(str(answer.get(key))) for key in ("msg", "stderr", "module_stderr", "module_stdout"))


def unreachable_nodes(nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return a message for each node on which gathering the interface facts failed, followed by advice."""
    answers = {node: hostvars[node].get("__node_identity") or {} for node in nodes}
    # Ansible has already printed why a node failed.
    problems = [
        f"{node} does not answer: {failure_reason(answer)}" if answer.get("unreachable") else f"{node} failed"
        for node, answer in answers.items()
        if answer.get("unreachable") or answer.get("failed")
    ]
    if not problems:
        return []
    lost = [node for node, answer in answers.items() if answer.get("unreachable") or answer.get("failed")]
    if any(_cannot_become_root(answers[node]) for node in lost):
        return [*problems, _BECOME_ROOT]
    advice = f"To change the cluster without {' and '.join(lost)}, add -e cloudvip_absent_nodes={','.join(lost)}"
    if len(lost) == len(nodes):
        advice = (
            "No node of the cluster answers, so nothing can be changed. Check the addresses in hosts.yml, "
            "the SSH user and the key"
        )
    return [*problems, advice]


def shared_addresses(
    hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]], planned: str, key: str
) -> list[str]:
    """Return a message for each address that two clusters of the run want to use in the same subnet.

    :param planned: the variable in which a cluster's first node has the result of the cloud's module
    :param key: the key in that result that maps addresses to cloud objects
    """
    variables = {host: hostvars[host] for host in hosts}
    clusters = {
        nodes_of(host, hostvars, own.get("groups", {}))[0]: own[planned][key]
        for host, own in variables.items()
        if key in own.get(planned, {})
    }
    owners: dict[tuple[str, str], str] = {}
    problems = []
    for cluster, objects in clusters.items():
        for address, found in objects.items():
            owner = owners.setdefault((found["subnet_id"], address), cluster)
            if owner != cluster:
                problems.append(
                    f"VIP {address} of cluster '{cluster}': expected an address of its own; cluster '{owner}' has it "
                    "too, and each would take it from the other. Remove it from cloudvip_vips of one of them"
                )
    return problems


def _shared_subnet(own: Iterable[Mapping[str, str]], others: Iterable[Mapping[str, str]]) -> str | None:
    """Return the CIDR of a subnet that two clusters share, or None. Nodes do not know subnet OCIDs to compare.

    Two VCNs may use the same CIDR. If both clusters have a node with the same address, they are in different VCNs.
    """
    own_addresses = _addresses(own)
    other_addresses = _addresses(others)
    return next(
        (key[-1] for key in own_addresses if key in other_addresses and not own_addresses[key] & other_addresses[key]),
        None,
    )


def _addresses(interfaces: Iterable[Mapping[str, str]]) -> dict[tuple[str, str, str], set[str]]:
    found: dict[tuple[str, str, str], set[str]] = {}
    for interface in interfaces:
        found.setdefault((interface["tenancy_id"], interface["region"], interface["subnet_cidr"]), set()).add(
            interface["private_ip"]
        )
    return found


def _differing(path: str, value: object, expected: object) -> Iterator[tuple[str, object, object]]:
    """Compare two nested values, and yield (path, value, expected value) for each difference."""
    if value == expected:
        return
    parts = _parts(value)
    wanted = _parts(expected)
    if parts is None or wanted is None:
        yield path, value, expected
        return
    for key in dict.fromkeys([*wanted, *parts]):
        yield from _differing(path + masked_key(path, key), parts.get(key), wanted.get(key))


def _parts(value: object) -> dict[str, Any] | None:
    """Return the items of a list or mapping by path suffix (a list entry's name or index); None for a scalar."""
    if isinstance(value, Mapping):
        return {f".{key}": part for key, part in value.items()}
    if isinstance(value, (list, tuple)):
        return {
            f" ({part['name']})" if isinstance(part, Mapping) and "name" in part else f"[{index}]": part
            for index, part in enumerate(value)
        }
    return None
