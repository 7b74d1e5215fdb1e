#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: pacemaker_cib
short_description: Change a Pacemaker cluster's configuration in one transaction
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Reads the cluster's configuration (CIB), changes it, lets Pacemaker check it, and writes the difference as one
    patch. The cluster sees either all changes or none, except that O(purge_prefix) stops its resources first.
  - Changes only what the options name, and writes nothing if nothing differs.
  - Runs on one node of the cluster, as root.
  - Then waits until the cluster has applied the change, and fails if a resource has failed.
  - Fails if the check finds new errors, and passes new warnings on.
  - Warns of a cluster in maintenance mode and of O(resources) that are unmanaged.
requirements:
  - "Pacemaker's command-line tools: C(cibadmin), C(crm_verify), C(crm_diff), C(crm_mon), C(crm_resource),
    C(crm_attribute) and C(crm_node)"
attributes:
  check_mode:
    description:
      - Predicts the change without writing or waiting.
      - If the tools are missing or the cluster does not run, it assumes an empty configuration.
    support: full
  diff_mode:
    description: Shows the named parts of the configuration before and after, as text.
    support: full
options:
  properties:
    description: Cluster properties to set, by name. Others stay.
    type: dict
    default: {}
  resource_defaults:
    description: Defaults for the meta attributes of all resources, by name. Others stay.
    type: dict
    default: {}
  resources:
    description: Primitive resources.
    type: list
    elements: dict
    default: []
    suboptions:
      id:
        description: Id of the resource.
        type: str
        required: true
      state:
        description: Whether the resource exists. V(absent) removes the constraints that name it, too.
        type: str
        choices: [present, absent]
        default: present
      agent:
        description:
          - The resource agent, as C(class:provider:type), or C(stonith:type) for a fence agent.
          - Required with O(resources[].state=present).
        type: str
      params:
        description: All parameters of the resource.
        type: dict
        default: {}
      meta:
        description: Meta attributes to set. Others stay, because they hold the decisions of operators.
        type: dict
        default: {}
      operations:
        description: All operations of the resource.
        type: list
        elements: dict
        default: []
        suboptions:
          name:
            description: Name of the operation.
            type: str
            required: true
          interval:
            description: Time between two runs.
            type: str
            default: 0s
          attributes:
            description: Attributes of the operation, such as C(timeout).
            type: dict
            default: {}
          params:
            description: Parameters for the agent when it runs this operation, such as C(OCF_CHECK_LEVEL).
            type: dict
            default: {}
  locations:
    description: Preferences of resources for nodes.
    type: list
    elements: dict
    default: []
    suboptions:
      id:
        description: Id of the constraint.
        type: str
        required: true
      state:
        description: Whether the constraint exists.
        type: str
        choices: [present, absent]
        default: present
      resource:
        description: Id of the resource. Required with O(locations[].state=present).
        type: str
      node:
        description: Name of the node. Required with O(locations[].state=present).
        type: str
      score:
        description: Strength of the preference. Required with O(locations[].state=present).
        type: str
  groups:
    description: Groups of O(resources), which run on one node.
    type: list
    elements: dict
    default: []
    version_added: "0.2.0"
    suboptions:
      id:
        description: Id of the group.
        type: str
        required: true
      members:
        description:
          - Ids of the resources, in the order in which they start. Resources that a person has added to the group stay.
        type: list
        elements: str
        required: true
  last_choices:
    description: Preferences of resources for the nodes that do not have an attribute.
    type: list
    elements: dict
    default: []
    version_added: "0.3.0"
    suboptions:
      id:
        description: Id of the constraint.
        type: str
        required: true
      resource:
        description: Id of the resource.
        type: str
        required: true
      attribute:
        description: Name of the node attribute.
        type: str
        required: true
      score:
        description: Strength of the preference.
        type: str
        required: true
  colocations:
    description: Resources or groups that only run on the node of another one.
    type: list
    elements: dict
    default: []
    version_added: "0.2.0"
    suboptions:
      id:
        description: Id of the constraint.
        type: str
        required: true
      resource:
        description: Id of the resource or group that follows.
        type: str
        required: true
      with_resource:
        description: Id of the resource or group that it follows.
        type: str
        required: true
  orders:
    description: Resources or groups that start after another one, and stop before it.
    type: list
    elements: dict
    default: []
    version_added: "0.2.0"
    suboptions:
      id:
        description: Id of the constraint.
        type: str
        required: true
      first:
        description: Id of the resource or group that starts first.
        type: str
        required: true
      then:
        description: Id of the one that starts after it.
        type: str
        required: true
  alerts:
    description: Programs that the cluster runs on every node when something happens.
    type: list
    elements: dict
    default: []
    version_added: "0.2.0"
    suboptions:
      id:
        description: Id of the alert.
        type: str
        required: true
      path:
        description: The absolute path of the program.
        type: path
        required: true
      events:
        description: The kinds of event for which the cluster runs the program.
        type: list
        elements: str
        choices: [nodes, fencing, resources]
        required: true
  purge_prefix:
    description:
      - The module removes every resource, group, constraint and alert whose id begins with this text, except those that
        the options name.
      - A patch of its own first stops these resources, so that their stop timeouts apply.
    type: str
    version_added: "0.2.0"
  purge_agent:
    description:
      - An agent, as C(class:provider:type). The module removes every resource of this agent that is not in
        O(resources), and the constraints that name it.
      - The cluster may start a new resource before it has stopped one that the same transaction removes.
    type: str
  protected_agent:
    description:
      - An agent, as C(class:provider:type). The module simulates the change first, and fails if a member of
        O(resources) with this agent would stop, or could no longer fail over.
      - The module does not simulate the failover if O(properties) sets C(maintenance-mode).
    type: str
    version_added: "0.2.0"
  running:
    description:
      - The node on which each resource runs already, by id. Pacemaker finds that out by a probe, after the change.
      - Changes nothing. RV(interrupted) then omits the resources that only follow such a new resource.
    type: dict
    default: {}
    version_added: "0.7.0"
  nodes:
    description: Nodes that must be online in the cluster before anything is written.
    type: list
    elements: str
    default: []
  purge_nodes:
    description:
      - Whether to delete the cluster's nodes that are not in O(nodes). Otherwise a new node that gets the corosync id
        of an old one would also get its attributes, such as standby.
      - Remote nodes and guest nodes stay.
      - The module fails if such a node is not fenced yet and may still run a resource that must not run twice.
    type: bool
    default: false
  end_maintenance:
    description:
      - Whether to first end the maintenance of O(nodes) that would last until their Pacemaker stops (the node attribute
        C(maintenance) with the lifetime C(reboot)). Permanent maintenance stays.
      - Also ends the cluster's maintenance mode if the role P(cloudvip.ha.pacemaker#role) has set it to stop Pacemaker.
    type: bool
    default: false
  wait_timeout:
    description:
      - How many seconds to wait until the cluster is ready, and again until it has applied the change.
      - The second wait is longer by the start and stop timeouts of the resources with O(purge_prefix).
    type: int
    default: 120
  patience:
    description:
      - After how many seconds the module returns even if the cluster is not ready. It then returns the unmet conditions
        in RV(awaited), and has changed nothing. A playbook can show them and run the module again.
    type: int
"""

EXAMPLES = r"""
- name: Push the VIP group
  cloudvip.ha.pacemaker_cib:
    properties:
      stonith-enabled: false
    resources:
      - id: cloudvip-main
        agent: ocf:cloudvip:vips
        params: {group: main, revision: 0f3c2a9b71de}
        meta: {migration-threshold: 1}
        operations:
          - {name: monitor, interval: 5s, attributes: {timeout: 20s}}
    purge_agent: ocf:cloudvip:vips
    nodes: [vr1, vr2, vr3]
  run_once: true
"""

RETURN = r"""
harmful:
  description: Whether the module has failed because a resource of O(protected_agent) would stop, or could not fail
    over.
  returned: failure
  type: bool
  version_added: "0.3.0"
awaited:
  description: The conditions that the cluster does not meet yet, such as offline nodes. Empty if the module has
    finished.
  returned: success
  type: list
  elements: str
  sample: ["node 'vr3' is not online in the cluster"]
departed:
  description: The former nodes that the module has deleted from the CIB. Other nodes may still have them in their
    caches.
  returned: success
  type: list
  elements: str
  version_added: "0.2.0"
interrupted:
  description: The resources that the change stops, restarts or moves, except those that it removes. Also in check mode.
  returned: success
  type: list
  elements: str
  sample: ["Restart cloudvip.service.db ( vr1 ) due to required cloudvip.service.data start"]
patch:
  description: The difference that was sent to the cluster, as XML.
  returned: when changed, except in check mode
  type: str
"""

import re
import tempfile
import time
from functools import partial
from typing import Any, Callable, Dict, List, NamedTuple, Optional, Sequence, Tuple
from xml.etree.ElementTree import Element

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._pacemaker import cib as _cib
from ..module_utils._pacemaker import cib_groups, cib_simulation
from ..module_utils._pacemaker import unfenced as _unfenced
from ..module_utils._unexpected import run_module

TOOLS = ("cibadmin", "crm_verify", "crm_diff", "crm_mon", "crm_resource", "crm_attribute", "crm_node")
PAUSE = 0.5
# For how many seconds to poll crm_simulate before falling back to `crm_resource --wait`, and the polling interval.
WATCH = 5.0
WATCH_PAUSE = 0.1
# Matches a pending action in the output of crm_simulate.
ACTION = re.compile(r"\* (Resource action:|Cluster action:|Fencing )")
# The exit status of crm_verify for a configuration with errors or warnings.
INVALID = 78
# Matches crm_verify's last line if it found only warnings. The wording changed in Pacemaker 3.0.2.
ONLY_WARNINGS = re.compile("warnings|may need attention", re.IGNORECASE)

ARGUMENTS: Dict[str, Any] = {
    "properties": {"type": "dict", "default": {}},
    "resource_defaults": {"type": "dict", "default": {}},
    "resources": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "id": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "agent": {"type": "str"},
            "params": {"type": "dict", "default": {}},
            "meta": {"type": "dict", "default": {}},
            "operations": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": {"type": "str", "required": True},
                    "interval": {"type": "str", "default": "0s"},
                    "attributes": {"type": "dict", "default": {}},
                    "params": {"type": "dict", "default": {}},
                },
            },
        },
        "required_if": [("state", "present", ["agent"])],
    },
    "locations": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "id": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "resource": {"type": "str"},
            "node": {"type": "str"},
            "score": {"type": "str"},
        },
        "required_if": [("state", "present", ["resource", "node", "score"])],
    },
    "groups": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "id": {"type": "str", "required": True},
            "members": {"type": "list", "elements": "str", "required": True},
        },
    },
    "last_choices": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {name: {"type": "str", "required": True} for name in ("id", "resource", "attribute", "score")},
    },
    "colocations": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {name: {"type": "str", "required": True} for name in ("id", "resource", "with_resource")},
    },
    "orders": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {name: {"type": "str", "required": True} for name in ("id", "first", "then")},
    },
    "alerts": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "id": {"type": "str", "required": True},
            "path": {"type": "path", "required": True},
            "events": {"type": "list", "elements": "str", "choices": list(cib_groups.EVENTS), "required": True},
        },
    },
    "purge_prefix": {"type": "str"},
    "purge_agent": {"type": "str"},
    "protected_agent": {"type": "str"},
    "running": {"type": "dict", "default": {}},
    "nodes": {"type": "list", "elements": "str", "default": []},
    "purge_nodes": {"type": "bool", "default": False},
    "end_maintenance": {"type": "bool", "default": False},
    "wait_timeout": {"type": "int", "default": 120},
    "patience": {"type": "int"},
}


class PacemakerClient:
    """A client of the running Pacemaker cluster, through its command-line tools."""

    def __init__(self, module: AnsibleModule) -> None:
        self._module = module
        self._paths = {tool: module.get_bin_path(tool) for tool in TOOLS}

    @property
    def missing(self) -> List[str]:
        """Return the tools that are not installed."""
        return [tool for tool, path in self._paths.items() if path is None]

    def run(
        self, tool: str, *args: str, data: Optional[str] = None, good: Tuple[int, ...] = (0,)
    ) -> Tuple[int, str, str]:
        """Run a tool and return its exit status, its output and its errors.

        :raises CibError: if the exit status is not in ``good``
        """
        rc, out, err = self._module.run_command(
            [self._paths[tool], *args], data=data, environ_update={"LC_ALL": "C"}, handle_exceptions=False
        )
        if rc not in good:
            raise _cib.CibError(f"{tool} {args[0].partition('=')[0]} failed with status {rc}: {(err or out).strip()}")
        return rc, out, err

    def configuration(self) -> str:
        """Return the live CIB as XML."""
        return self.run("cibadmin", "--query")[1]

    def status(self) -> str:
        """Return the cluster's status as XML."""
        return self.run("crm_mon", "--one-shot", "--output-as=xml")[1]

    def verify(self, before: str, after: str) -> List[str]:
        """Check the CIB in the file `after` with crm_verify, and return the warnings that `before` does not cause.

        crm_verify fails for any warning, and for an operator's existing mistakes, which must not block all later
        changes. So only new lines that may be errors count as failures. Not every release labels each line, but the
        last line always states whether there are only warnings.

        :raises CibError: if there are new errors
        """
        rc, lines = self._check(after)
        if rc == 0:
            return []
        known = self._check(before)[1]
        new = [line for line in lines if line not in known]
        harmless = lines and ONLY_WARNINGS.search(lines[-1])
        if not harmless and any("warning:" not in line for line in new):
            raise _cib.CibError(f"crm_verify --xml-file failed with status {rc}: {'; '.join(new)}")
        # Pacemaker 2.1.5 prints nothing but the last line for a change that removes a running service.
        return [] if new == lines[-1:] else new

    def _check(self, path: str) -> Tuple[int, List[str]]:
        rc, _out, lines = self.run("crm_verify", f"--xml-file={path}", "--verbose", good=(0, INVALID))
        return rc, [line.strip() for line in lines.splitlines() if line.strip()]

    def simulate(self, path: Optional[str] = None, failed: Optional[str] = None) -> str:
        """Return the output of crm_simulate for the CIB in a file, or for the live CIB. Empty if the tool fails.

        :param failed: a node whose failure to simulate
        """
        tool = self._module.get_bin_path("crm_simulate")
        if tool is None:
            return ""
        source = "--live-check" if path is None else f"--xml-file={path}"
        failure = [f"--node-fail={failed}"] if failed else []
        rc, out, _errors = self._module.run_command(
            [tool, source, "--simulate", *failure], environ_update={"LC_ALL": "C"}, handle_exceptions=False
        )
        return str(out) if rc == 0 else ""

    def difference(self, before: str, after: str) -> str:
        """Return the patch between the configurations in two files. Empty if they are equal."""
        # Omit the CIB's version from the patch: Pacemaker increments it on every status change, and rejects a patch for
        # a CIB that has changed since.
        _rc, patch, _errors = self.run(
            "crm_diff", f"--original={before}", f"--new={after}", "--no-version", good=(0, 1)
        )
        return patch.strip()

    def patch(self, patch: str) -> None:
        """Apply an XML patch to the live CIB."""
        self.run("cibadmin", "--patch", "--xml-pipe", data=patch)

    def end_maintenance(self, node: str) -> None:
        """End a node's transient maintenance, so that Pacemaker monitors and manages its resources again."""
        self.run("crm_attribute", f"--node={node}", "--name=maintenance", "--lifetime=reboot", "--delete")

    def end_stop_mode(self, pair_id: str) -> None:
        """End the maintenance mode in which the role has stopped the cluster."""
        self.run("crm_attribute", "--name=maintenance-mode", f"--id={pair_id}", "--delete")

    def remove_node(self, node: str) -> None:
        """Delete a node that has left the cluster."""
        self.run("crm_node", "--force", f"--remove={node}")

    def settle(self, timeout: int) -> None:
        """Wait until Pacemaker has no pending actions."""
        # Poll crm_simulate first, because most changes are fast. `crm_resource --wait` polls only every two seconds,
        # and in 2.1.5 also sleeps before the first poll.
        deadline = time.monotonic() + min(WATCH, timeout)
        while time.monotonic() < deadline:
            planned = self.simulate()
            if not planned:
                break
            if not ACTION.search(planned):
                return
            time.sleep(WATCH_PAUSE)
        self.run("crm_resource", "--wait", f"--timeout={timeout}s")


class HarmfulChangeError(_cib.CibError):
    """The new CIB would stop a protected resource, or prevent its failover."""


class NotReadyError(_cib.CibError):
    """The cluster was not ready in time.

    :param problems: the conditions that were still unmet
    """

    def __init__(self, timeout: float, problems: List[str]) -> None:
        super().__init__(f"after {timeout:g} s: " + "; ".join(problems))
        self.problems = problems


def wait_until_good(read: Callable[[], str], check: Callable[[str], List[str]], timeout: float) -> str:
    """Poll `read` until `check` finds no problem in its result, and return that result.

    :raises NotReadyError: after the timeout, with the problems of the last check
    """
    deadline = time.monotonic() + timeout
    while True:
        try:
            text = read()
            problems = check(text)
        except _cib.CibError as error:
            problems = [str(error)]
        if not problems:
            return text
        if time.monotonic() >= deadline:
            raise NotReadyError(timeout, problems)
        time.sleep(PAUSE)


def write(module: AnsibleModule, name: str, text: str) -> str:
    """Write a temporary file that only root can read, and return its path. Ansible deletes it at exit."""
    # Avoid module.tmpdir, which Ansible would create in root's home directory, with a warning.
    descriptor, path = tempfile.mkstemp(suffix=f"-{name}")
    module.add_cleanup_file(path)
    with open(descriptor, "w", encoding="utf-8") as file:
        file.write(text)
    return path


class Remnants(NamedTuple):
    """What earlier runs and departed nodes have left in the cluster, and a patch of the configuration does not remove.

    :param former_nodes: the nodes that have left the cluster
    :param in_maintenance: the nodes whose transient maintenance is to end
    :param stop_mode: the id of the property with which the role has stopped the cluster, or ""
    :param failed_probes: each node and resource whose probe has failed for lack of the agent
    """

    former_nodes: List[str]
    in_maintenance: List[str]
    stop_mode: str
    failed_probes: Sequence[Tuple[str, str]]

    def describe(self) -> str:
        """Return the lines for the module's diff. Empty if there is nothing to remove."""
        lines = [f"node {node}\n" for node in self.former_nodes]
        lines += [f"node {node} maintenance=true\n" for node in self.in_maintenance]
        if self.stop_mode:
            lines.append("property maintenance-mode=true\n")
        lines += [f"node {node} lacks the agent of {resource}\n" for node, resource in self.failed_probes]
        return "".join(lines)

    def remove(self, cluster: PacemakerClient, timeout: float) -> None:
        """Remove the remnants, and wait until the CIB no longer has the former nodes and the maintenance."""
        for node in self.former_nodes:
            cluster.remove_node(node)
        for node in self.in_maintenance:
            cluster.end_maintenance(node)
        if self.stop_mode:
            cluster.end_stop_mode(self.stop_mode)
        for node, resource in self.failed_probes:
            cluster.run("crm_resource", "--refresh", f"--resource={resource}", f"--node={node}")
        wait_until_good(
            cluster.configuration, lambda text: left_over(text, self.former_nodes, self.in_maintenance), timeout
        )


class CibChange:
    """The step from the current CIB to the wanted one, each also in a temporary file for Pacemaker's tools."""

    def __init__(self, module: AnsibleModule, cluster: PacemakerClient, before: Element, after: Element) -> None:
        self._module = module
        self._cluster = cluster
        self._before = before
        self._after = after
        self._removed = _cib.ids(before) - _cib.ids(after)
        # Serialise the old CIB too: before Python 3.8, ElementTree sorts attributes, and a patch against the original
        # text would contain the whole status section.
        self._old_file = write(module, "old.xml", _cib.serialise(before))
        self._new_file = write(module, "new.xml", _cib.serialise(after))

    def verify(self) -> None:
        """Raise CibError if the new CIB is invalid, or would harm a protected resource."""
        warnings = self._cluster.verify(self._old_file, self._new_file)
        if warnings:
            self._module.warn(f"crm_verify: {'; '.join(warnings)}")
        simulate_change(self._module.params, self._cluster, self._old_file, self._new_file)
        simulate_opt_in(self._module, self._cluster, self._before, self._after)

    def interruptions(self) -> List[str]:
        """Return the actions by which Pacemaker would interrupt running resources that stay."""
        known = _cib.ids(self._before)
        adopted = {name: node for name, node in self._module.params["running"].items() if name not in known}
        probed = write(self._module, "probed.xml", _cib.serialise(cib_simulation.as_if_running(self._after, adopted)))
        return cib_groups.interrupted(self._cluster.simulate(probed), self._removed)

    def apply(self, request: _cib.CibRequest) -> str:
        """Patch the live CIB, wait until the cluster has settled, and return the patch."""
        prefix = request.extras.prefix
        restart_seconds = max(cib_groups.restart_seconds(cib, prefix) for cib in (self._before, self._after))
        timeout = self._module.params["wait_timeout"] + restart_seconds
        current_file = self._stop_leaving(prefix, timeout)
        patch = self._cluster.difference(current_file, self._new_file)
        self._cluster.patch(patch)
        self._cluster.settle(timeout)
        kept = _cib.parse(self._cluster.configuration())
        if _cib.serialise(_cib.apply(kept, request)) != _cib.serialise(kept):
            raise _cib.CibError("the cluster took the patch, but its configuration is not the wanted one")
        return patch

    def _stop_leaving(self, prefix: str, timeout: int) -> str:
        """Stop the resources with the prefix that the change deletes. Return the file with the resulting CIB.

        Pacemaker would stop a deleted resource with the default timeout of 20 s, and fence a slower node.
        """
        leaving = {name for name in self._removed if prefix and name.startswith(prefix)}
        if not leaving:
            return self._old_file
        banned = cib_groups.with_stopped(self._before, leaving, prefix)
        stopped_file = write(self._module, "stopped.xml", _cib.serialise(banned))
        ban = self._cluster.difference(self._old_file, stopped_file)
        # An interrupted run may have written the ban already, and cibadmin rejects an empty patch.
        if ban:
            self._cluster.patch(ban)
        self._cluster.settle(timeout)
        return stopped_file


def await_members(params: Dict[str, Any], cluster: PacemakerClient) -> List[str]:
    """Wait until all nodes are members. Return what is still awaited once `patience` has run out.

    :raises NotReadyError: without `patience`, after `wait_timeout`
    """
    patience = params["patience"]
    timeout = params["wait_timeout"] if patience is None else patience
    try:
        wait_until_good(cluster.status, lambda status: _cib.membership_problems(status, params["nodes"]), timeout)
    except NotReadyError as missing:
        if patience is None:
            raise
        return missing.problems
    return []


def await_resources(module: AnsibleModule, cluster: PacemakerClient, request: _cib.CibRequest) -> None:
    """Wait until the resources are as requested, and warn of maintenance. Raises NotReadyError."""
    timeout = module.params["wait_timeout"]
    status = wait_until_good(cluster.status, lambda status: _cib.resource_problems(status, request), timeout)
    for warning in _cib.maintenance_warnings(status, request):
        module.warn(warning)


def run(module: AnsibleModule, cluster: PacemakerClient) -> Dict[str, Any]:
    """Compute the new CIB, verify it, and apply it unless in check mode. Return the module's result."""
    params = module.params
    applies = not module.check_mode
    request = _cib.CibRequest.from_params(params)
    awaited = await_members(params, cluster) if applies else []
    if awaited:
        return {"changed": False, "awaited": awaited, "msg": "; ".join(awaited)}

    text = current_text(module, cluster)
    before = _cib.parse(text or _cib.EMPTY)
    has_adoption_entries = _cib.remove_adoption_entries(before)
    stop_mode = _cib.end_stop_mode(before) if params["end_maintenance"] else ""
    after = _cib.apply(before, request)
    differs = _cib.serialise(before) != _cib.serialise(after)
    remnants = Remnants(
        former_nodes=_cib.former_nodes(before, params["nodes"]) if params["purge_nodes"] else [],
        in_maintenance=_cib.in_maintenance(before, params["nodes"]) if params["end_maintenance"] else [],
        stop_mode=stop_mode,
        failed_probes=_cib.failed_probes(before),
    )
    refuse_unfenced(cluster, remnants.former_nodes, params["nodes"])
    remnant_lines = remnants.describe()
    result: Dict[str, Any] = {
        "changed": differs or bool(remnant_lines),
        "awaited": [],
        "departed": remnants.former_nodes,
        "interrupted": [],
        "diff": {"before": remnant_lines + _cib.describe(before, request), "after": _cib.describe(after, request)},
    }

    if remnant_lines and applies:
        remnants.remove(cluster, params["wait_timeout"])
    if differs and text:
        change = CibChange(module, cluster, before, after)
        change.verify()
        result["interrupted"] = change.interruptions()
        if result["interrupted"]:
            module.warn(f"this change interrupts running resources: {'; '.join(result['interrupted'])}")
        if applies:
            if has_adoption_entries:
                cluster.run("cibadmin", "--delete-all", "--force", f"--xpath={_cib.ADOPTION_ENTRIES}")
            result["patch"] = change.apply(request)
    if applies:
        await_resources(module, cluster, request)
    return result


def refuse_unfenced(cluster: PacemakerClient, former_nodes: List[str], members: List[str]) -> None:
    """Raise CibError if deleting a node would end the wait for its fencing."""
    unfenced = _unfenced.unfenced(cluster.status()) if former_nodes else {}
    for node in (node for node in former_nodes if node in unfenced):
        raise _cib.CibError(_unfenced.refusal(node, unfenced[node], " or ".join(members)))


def simulate_change(params: Dict[str, Any], cluster: PacemakerClient, old: str, new: str) -> None:
    """Simulate the old and the new CIB, both given as paths, and compare the protected resources.

    :raises HarmfulChangeError: if the new CIB would stop a protected resource, or prevent its failover
    """
    agent = params["protected_agent"]
    protected = [r["id"] for r in params["resources"] if agent and r["agent"] == agent and r["state"] == "present"]
    if not protected:
        return
    failover = "maintenance-mode" not in params["properties"]
    regressions = cib_simulation.regressions(
        partial(cluster.simulate, old), partial(cluster.simulate, new), protected, failover
    )
    if regressions:
        raise HarmfulChangeError(
            f"with this change, {'; '.join(regressions)}. The cluster's configuration was not changed. Correct the "
            f"cluster properties {params['properties']} or the resource defaults {params['resource_defaults']}"
        )


def simulate_opt_in(module: AnsibleModule, cluster: PacemakerClient, before: Element, after: Element) -> None:
    """With symmetric-cluster=false, repeat the simulation without the constraints of `last_choices`.

    In such a cluster they permit a node to run a resource, but only while that node is healthy.
    """
    if str(module.params["properties"].get("symmetric-cluster", True)).lower() != "true":
        ids = [entry["id"] for entry in module.params["last_choices"]]
        old, new = (_cib.serialise(cib_simulation.without_constraints(cib, ids)) for cib in (before, after))
        simulate_change(module.params, cluster, write(module, "old.xml", old), write(module, "new.xml", new))


def left_over(configuration: str, former_nodes: List[str], in_maintenance: List[str]) -> List[str]:
    """Return a message for each former node still in the CIB, and each of `in_maintenance` still in maintenance."""
    root = _cib.parse(configuration)
    known = [
        f"node '{node}' is still known to the cluster" for node in _cib.former_nodes(root, []) if node in former_nodes
    ]
    return known + [f"node '{node}' is still in maintenance" for node in _cib.in_maintenance(root, in_maintenance)]


def current_text(module: AnsibleModule, cluster: PacemakerClient) -> Optional[str]:
    """Return the cluster's configuration, or None in check mode if the cluster does not run yet."""
    if not module.check_mode:
        return cluster.configuration()
    if cluster.missing:
        return None
    try:
        return cluster.configuration()
    except _cib.CibError as error:
        module.warn(f"no cluster runs here, its configuration counts as empty: {error}")
        return None


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    cluster = PacemakerClient(module)
    try:
        if cluster.missing and not module.check_mode:
            raise _cib.CibError(f"not installed: {', '.join(cluster.missing)} (package pacemaker-cli-utils)")
        result = run(module, cluster)
    except _cib.CibError as error:
        module.fail_json(msg=str(error), harmful=isinstance(error, HarmfulChangeError))
    else:
        module.exit_json(**result)


if __name__ == "__main__":
    run_module(main)
