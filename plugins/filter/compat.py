# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Deprecated filters that the roles no longer use. Each forwards to the function of its name in `plugin_utils`."""

from __future__ import annotations

import importlib
from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError
from jinja2 import pass_context

from ..plugin_utils._base.problems import RefusalError

# The filter names, keyed by the module in `plugin_utils` that implements them.
_FILTERS = {
    "_agent.config": "agent_config",
    "_agent.site": "site_changes",
    "_engines.keepalived.instances": "keepalived_first_groups keepalived_instances",
    "_engines.keepalived.lines": "keepalived_own_lines",
    "_engines.pacemaker.membership": "pacemaker_membership",
    "_engines.pacemaker.node_ids": "corosync_ids",
    "_engines.pacemaker.resources": "pacemaker_resources unit_problems",
    "_inventory.review": """
        absent_nodes absent_problems cluster_conflicts cluster_differences former_nodes
        inventory_problems silent_nodes vip_model vip_problems vip_review virtual_router_conflicts
        virtual_routers
    """,
    "_inventory.role_inputs": "role_input_problems",
    "_operations.drill": "drill_plan drill_result",
    "_operations.removal": "belongings removal_plan",
    "_provisioning.oci.pods": "oci_new_addresses oci_new_vnics oci_old_vnics",
    "_provisioning.oci.released": """
        oci_foreign_group oci_foreign_members oci_foreign_policy oci_foreign_routes oci_is_own oci_old_rules
        oci_peer_rules oci_shared_addresses oci_features oci_permissions oci_statements
    """,
    "_provisioning.oci.requests": """
        oci_foreign_references oci_forwarding_vnics oci_model oci_private_ip_requests oci_public_ip_requests
        oci_route_rules oci_unlisted_vips
    """,
    "_provisioning.openstack.failures": "openstack_failures",
    "_provisioning.openstack.released": """
        openstack_model openstack_needed openstack_old_rules openstack_requests openstack_shared_addresses
        openstack_unlisted_vips
    """,
    "_reports.history": "cluster_history",
    "_reports.nodes": """
        checks_report doctor_awaited update_order vip_disagreements vip_holders vip_unsettled
    """,
    "_reports.status": "cluster_status",
    "_roles.files": "file_tree is_written",
    "_roles.firewall_opening": "rich_rules",
}
# These filters get Jinja's context, which holds the task's variables, as their first argument.
_WITH_CONTEXT = ("role_input_problems",)


def target(name: str) -> Callable[..., Any]:
    """Import and return the function that implements a filter."""
    module = next(module for module, names in _FILTERS.items() if name in names.split())
    function: Callable[..., Any] = getattr(importlib.import_module(f"..plugin_utils.{module}", __package__), name)
    return function


def _forwarder(name: str) -> Callable[..., Any]:
    # Import only when the filter is called, because Ansible loads all filters of a collection when a task uses one.
    def forward(*arguments: Any, **options: Any) -> Any:
        try:
            return target(name)(*arguments, **options)
        except RefusalError as refusal:
            raise AnsibleFilterError(str(refusal)) from refusal

    return pass_context(forward) if name in _WITH_CONTEXT else forward


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {name: _forwarder(name) for names in _FILTERS.values() for name in names.split()}
