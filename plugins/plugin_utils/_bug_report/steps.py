# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The steps of playbooks/report.yml. The last one, `write`, reads the registered results of the others."""

from __future__ import annotations

import contextlib
import importlib.metadata
import json
import os
import platform
import re
import tempfile
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

from ...module_utils._unexpected import describe
from .._agent.site import agent_fingerprint
from .._base.action import Action
from .._base.paths import ROLES
from .._base.problems import ModelError, RefusalError
from .._base.secret_values import secret_values
from .._clouds import cloud_named
from .._engines import ENGINES
from .._inventory.clusters import failure_reason, nodes_of
from .._run.cluster import ClusterInputs, check_inventory
from . import contents, variables
from .document import render
from .pseudonyms import Pseudonyms
from .sources import PACKAGES, SOURCES

Result = dict[str, Any]

_ROOT_GROUP = "cloudvip"
_COLLECTION = ROLES.parent


def _reason(error: Exception) -> str:
    """Return an exception's text for the report. Ansible's errors (dead node, locked vault) have it in `message`."""
    if isinstance(error, RefusalError):
        return str(error)
    lines = str(getattr(error, "message", "") or describe(error)).splitlines()
    # With -vvv, some releases of ansible-core include ssh's debug log, which names the controller's files.
    return " ".join(line for line in lines if not re.match(r"debug\d: ", line))


def _absent_nodes(task: Action) -> list[str]:
    return re.findall(r"[\w.-]+", str(task.variable("cloudvip_absent_nodes") or ""))


def _public_words(task: Action) -> list[str]:
    """Return words that must not be redacted even if they are a command's arguments, such as host and unit names."""
    groups = task.variables["groups"]
    units = [unit for engine in ENGINES.values() for unit in engine.units]
    return [_ROOT_GROUP, *groups, *groups.get(_ROOT_GROUP, ()), *ENGINES, *PACKAGES, *units]


def connect_for_report(task: Action) -> Result:
    """Test the connection to the node, and return either `is_reachable` or the `problem`."""
    if _ROOT_GROUP not in task.variables["group_names"]:
        return {}
    try:
        if task.node in _absent_nodes(task):
            return {"problem": "is listed in cloudvip_absent_nodes"}
        answer = task.command(["true"])
    except Exception as error:
        answer = {"msg": _reason(error)}
    return {"is_reachable": True} if answer.get("rc") == 0 else {"problem": failure_reason(answer)}


def collect_for_report(task: Action) -> Result:
    """Collect the node's sources and package versions, and the fact `cloudvip_vnic` for examining the cloud."""
    options = {"packages": PACKAGES, "public_words": _public_words(task)}
    sources = {source.name: source.as_option() for source in SOURCES}
    try:
        found = task.module_or_refuse("cloudvip.ha.node_report", {"sources": sources, **options})
    except Exception as error:
        return {"problem": _reason(error)}
    result = {key: found[key] for key in ("outputs", "versions")}
    try:
        task.load_role("node")
        if (cloud := cloud_named(task.variable("node_cloud"))).role:
            result["ansible_facts"] = task.module_or_refuse(*cloud.identity(task.variable))["ansible_facts"]
            result["is_identified"] = True
    except Exception as error:
        result["unidentified"] = _reason(error)
    return result


def review_for_report(task: Action) -> Result:
    """On the first node of a cluster, return the inventory's `refusal`, and the `model` to compare with the cloud."""
    if _ROOT_GROUP not in task.variables["group_names"]:
        return {}
    result: Result = {}
    try:
        task.load_role("node")
        nodes = task.variable("node_nodes")
        cluster = ClusterInputs(task, str(task.variable("node_cluster")), nodes, _absent_nodes(task))
        if task.in_play(nodes)[:1] != [task.node]:
            return {}
        try:
            cluster.check()
        except Exception as error:
            result["refusal"] = _reason(error)
        if not (role := cloud_named(task.variable("node_cloud")).role):
            return result
        if unknown := [node for node in nodes if "is_identified" not in task.variable_of(node, "report_node", {})]:
            return {**result, "problem": f"The interfaces of {', '.join(unknown)} are not known."}
        return {**result, "role": role, "model": cluster.running().get("model") or cluster.intended()}
    except Exception as error:
        return {**result, "problem": _reason(error)}


def write_report(task: Action, *, path: str, keep_addresses: bool) -> Result:
    """Write the report, and return a `summary` for the user. Raises RefusalError if the file cannot be written."""
    try:
        check_inventory(task)
        refusal = ""
    except Exception as error:
        refusal = _reason(error)
    hosts = task.variables["ansible_play_hosts_all"]
    clusters = _clusters(task)
    controller = _controller(task)
    secrets = secret_values(os.environ).union(*(secret_values(task.hostvars[host]) for host in hosts))
    versions = [controller, *(node.versions for cluster in clusters for node in cluster.nodes)]
    numbers = {word for each in versions for version in each.values() for word in version.split() if "." in word}
    ids = {each for cluster in clusters for node in cluster.nodes for each in node.hoster_ids()}
    text = render(
        f"cloudvip report of {time.strftime('%Y-%m-%d %H:%M:%S', time.gmtime())} UTC",
        contents.sections(controller, refusal, clusters),
        secrets - set(_public_words(task)),
        None if keep_addresses else Pseudonyms(kept=numbers, ids=ids - set(_public_words(task))),
    )
    file = Path(path).expanduser().absolute()
    _save(file, text)
    lines = [f"The report is in {file}. Read it before you attach it to a bug report."]
    lines += ["It has the real addresses and cloud IDs."] if keep_addresses else []
    lines += ['Its section "Not collected" says what is missing, and why.'] if contents.gaps(clusters) else []
    return {"summary": "\n".join(lines)}


def _clusters(task: Action) -> list[contents.ClusterReport]:
    """Return the clusters that have a node in the run, each with all of its nodes."""
    groups = task.variables["groups"]
    hosts = task.variables["ansible_play_hosts_all"]
    members: dict[str, list[str]] = {}
    for host in groups.get(_ROOT_GROUP, ()):
        name = "(none)"
        # Ignore a host without a cluster here: `check_inventory` reports the reason.
        with contextlib.suppress(ModelError):
            name, _nodes = nodes_of(host, task.hostvars, groups)
        members.setdefault(name, []).append(host)
    return [
        _cluster(name, {node: task.hostvars[node] for node in nodes})
        for name, nodes in members.items()
        if set(nodes) & set(hosts)
    ]


def _cluster(name: str, hostvars: Mapping[str, Mapping[str, Any]]) -> contents.ClusterReport:
    cluster = contents.ClusterReport(name)
    for host, own in hostvars.items():
        connection = own.get("report_connection", {"problem": "is not part of this run"})
        collected = own.get("report_node", {})
        reviewed = own.get("report_review", {})
        problem = "" if "outputs" in collected else _problem(connection) or _problem(collected) or "no answer"
        shown = dict(_variables(host, own, cluster.gaps))
        outputs = collected.get("outputs", {})
        versions = collected.get("versions", {})
        cluster.nodes.append(contents.NodeReport(host, problem, outputs, versions, shown))
        if "unidentified" in collected:
            cluster.gaps.append(f"the identity of {host} in its cloud: {collected['unidentified']}")
        cluster.refusal = reviewed.get("refusal", cluster.refusal)
        if reason := _problem(reviewed) or own.get("report_cloud_error"):
            cluster.cloud = {"unexamined": reason}
        elif "role" in reviewed:
            cluster.cloud = own[f"{reviewed['role']}_examined"]
    return cluster


def _problem(result: Mapping[str, Any]) -> str:
    """Return the error of a step's registered result, or "". The task may also have failed before the step ran."""
    return str(result.get("problem") or (result.get("msg") if result.get("failed") else "") or "")


def _variables(host: str, own: Mapping[str, Any], gaps: list[str]) -> Iterator[tuple[str, Any]]:
    for name in variables.relevant(own):
        try:
            yield name, variables.redacted(name, own)
        except Exception as error:
            gaps.append(f"{name} of {host}: {_reason(error)}")


def _controller(task: Action) -> dict[str, str]:
    """Return the versions of the collection, Ansible, Python and the clouds' SDKs."""
    # An installed collection has a manifest in place of galaxy.yml.
    if (manifest := _COLLECTION / "MANIFEST.json").exists():
        collection = json.loads(manifest.read_text(encoding="utf-8"))["collection_info"]
    else:
        collection = yaml.safe_load((_COLLECTION / "galaxy.yml").read_text(encoding="utf-8"))
    found = {
        "collection": f"{collection['version']} (program {agent_fingerprint()})",
        "ansible-core": str(task.variables["ansible_version"]["full"]),
        "Python": platform.python_version(),
        "system": platform.platform(),
    }
    for library in re.findall(
        r"(?m)^(?!ansible-core)\w+", (_COLLECTION / "requirements.txt").read_text(encoding="utf-8")
    ):
        try:
            found[library] = importlib.metadata.version(library)
        except importlib.metadata.PackageNotFoundError:
            found[library] = "not installed"
    return found


def _save(file: Path, text: str) -> None:
    """Write a file with the mode 0600, as the user who runs Ansible.

    A `copy` task is no option: it would obey the inventory's settings for become, connection and interpreter.
    """
    try:
        # Refuse a device or a symlink, such as /dev/stdout, because the rename below would replace it.
        if file.is_symlink() or (file.exists() and not file.is_file()):
            raise RefusalError(f"report_file = {str(file)!r}: expected the path of a regular file")
        with tempfile.TemporaryDirectory(dir=file.parent) as directory:
            new = Path(directory, file.name)
            new.touch(0o600)
            new.write_text(text, encoding="utf-8")
            new.replace(file)
    except OSError as error:
        raise RefusalError(
            f"Cannot write {file}: {error.strerror}. Name another file with -e report_file=PATH"
        ) from None
