# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filters that the playbooks and roles use. Each is documented in a YAML file of its name in this directory."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible import context
from ansible.errors import AnsibleFilterError
from ansible.utils.collection_loader import AnsibleCollectionConfig

from ..plugin_utils._agent.bindings import vip_interfaces
from ..plugin_utils._agent.config import notify_hooks, vip_revisions
from ..plugin_utils._base.problems import RefusalError
from ..plugin_utils._clouds import cloud_name, cloud_named
from ..plugin_utils._inventory import clusters, files
from ..plugin_utils._inventory.command_line import collection_of, foreign_playbooks, start_problem, tags_problem
from ..plugin_utils._model.devices import fence_devices
from ..plugin_utils._operations.removal import without_vips
from ..plugin_utils._reports.nodes import doctor_report


def cluster_of(
    group_names: Sequence[str],
    groups: Mapping[str, Sequence[str]],
    root: str = "cloudvip",
    hostvars: Mapping[str, Mapping[str, Any]] | None = None,
) -> str:
    """Return the name of the cluster that a host belongs to."""
    try:
        return clusters.cluster_of(group_names, groups, root, hostvars)
    except RefusalError as error:
        raise AnsibleFilterError(str(error)) from error


def cluster_hosts(
    groups: Mapping[str, Sequence[str]], root: str = "cloudvip", sources: Sequence[str] | None = None
) -> str:
    """Return the `hosts` of a playbook's first play: the root group, or localhost to report that it is empty."""
    # Refuse these options here: Ansible would skip a task that checks them, but evaluates the hosts of every play.
    options = context.CLIARGS
    problem = start_problem(options.get("start_at_task"))
    if problem := problem or tags_problem(options.get("args", ()), options.get("tags", ())):
        raise AnsibleFilterError(problem)
    # Ansible reads host_vars and group_vars next, and its own error for a broken file would not name the file.
    if unreadable := files.unreadable_variables(sources or [], groups):
        raise AnsibleFilterError("; ".join(unreadable))
    return root if groups.get(root) else "localhost"


def restore_default_collection(file: str) -> str:
    """Return `file`, and undo that the import of our playbook has made cloudvip.ha Ansible's default collection."""
    if AnsibleCollectionConfig.default_collection == "cloudvip.ha":
        collections = map(collection_of, foreign_playbooks(context.CLIARGS.get("args", ())))
        AnsibleCollectionConfig.default_collection = next(collections, None)
    return file


def cloud_record(written: object) -> dict[str, Any]:
    """Return a cloud's name and the plain fields of its record. `written` is the value of `cloudvip_cloud`."""
    return {"name": cloud_name(written), **_as_data(cloud_named(written))}


def _as_data(record: object) -> dict[str, Any]:
    """Return the fields of a record that Jinja can use: strings, booleans, and lists of strings."""
    return {
        name: list(value) if isinstance(value, tuple) else value
        for name, value in vars(record).items()
        if isinstance(value, (str, bool)) or (isinstance(value, tuple) and all(isinstance(v, str) for v in value))
    }


def for_platform(table: Mapping[Any, Any], facts: Mapping[str, Any]) -> Any:
    """Return the most specific entry of a table for a platform."""
    # The facts may be missing, because Ansible evaluates a role's defaults before the role has gathered facts.
    distribution, family, version = map(facts.get, ("distribution", "os_family", "distribution_major_version"))
    names = [f"{distribution} {version}", distribution, f"{family} {version}", family]
    return next((table[name] for name in names if name in table), table["default"])


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        functions: tuple[Callable[..., Any], ...] = (
            cloud_record,
            cluster_hosts,
            cluster_of,
            doctor_report,
            fence_devices,
            for_platform,
            notify_hooks,
            restore_default_collection,
            vip_interfaces,
            vip_revisions,
            without_vips,
        )
        return {function.__name__: function for function in functions}
