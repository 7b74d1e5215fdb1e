# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
name: cluster
author: The cloudvip authors (!UNKNOWN)
version_added: "0.9.0"
short_description: Return the name, the nodes or the model of the host's cluster
description:
  - V(name) and V(nodes) are C(cloudvip_cluster) and C(cloudvip_nodes). Without these variables, they are the name and
    the hosts of the inventory group below C(cloudvip) that contains the host. In an inventory without that group, the
    nodes are the hosts of the play.
  - V(model) is the model that the role P(cloudvip.ha.node#role) has built in this run, with the IDs that the cloud's
    role has added since. Until then, the lookup fails and names the page to read.
options:
  _terms:
    description: What to return, V(name), V(nodes) or V(model).
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Show the nodes of the host's cluster
  ansible.builtin.debug:
    msg: "{{ lookup('cloudvip.ha.cluster', 'nodes') }}"
"""

RETURN = r"""
_raw:
  description: The value for each term.
  type: list
  elements: raw
"""

from typing import Any

from ansible.errors import AnsibleLookupError, AnsibleUndefinedVariable
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._base.problems import RefusalError
from ..plugin_utils._inventory.clusters import cluster_of

_VARIABLES = {"name": "cloudvip_cluster", "nodes": "cloudvip_nodes"}
_NO_MODEL = (
    "This role needs the cluster's model, which no earlier play of this run has built. Import the playbook "
    "cloudvip.ha.site instead, and set the role's variables there or in the inventory: see docs/own-playbook.md"
)


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **_options: object) -> list[Any]:
        """Return the value for each term."""
        if unknown := set(terms) - {"model", *_VARIABLES}:
            raise AnsibleLookupError(f"{', '.join(sorted(unknown))}: expected name, nodes or model")
        return [_model(variables or {}) if term == "model" else self._named(term, variables or {}) for term in terms]

    def _named(self, term: str, variables: dict[str, Any]) -> Any:
        # Unlike Jinja's `default`, fail if the variable refers to an undefined one: a cluster keeps its first name.
        if _VARIABLES[term] in variables:
            return self._templar.template(variables[_VARIABLES[term]])
        if term == "nodes" and "cloudvip" not in variables["groups"]:
            return list(variables["ansible_play_hosts_all"])
        try:
            group = cluster_of(variables["group_names"], variables["groups"], hostvars=variables.get("hostvars"))
        except RefusalError as error:
            raise AnsibleLookupError(str(error)) from error
        return group if term == "name" else list(variables["groups"][group])


def _model(variables: dict[str, Any]) -> Any:
    """Return the model of the host's cluster, which only one of its nodes has as a fact."""
    for host in variables["groups"].get("cloudvip") or variables["groups"]["all"]:
        own = variables["hostvars"][host]
        if "node_built_model" in own and variables["inventory_hostname"] in (model := own["node_built_model"])["nodes"]:
            return own.get(f"{model['cloud']}_completed_model", model)
    raise AnsibleUndefinedVariable(_NO_MODEL)
