# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The table of a cluster's settings.

A row `NAME` of `Settings` is the variable `cloudvip_NAME`, the input `node_NAME` of the role `node`, and `NAME` in the
model that every role reads. `make reference` writes the role's default and argument spec from it.
"""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import Any, NamedTuple

from .losses import LossKind


class Setting(NamedTuple):
    """The definition of one cluster setting.

    :param default: the default value, whose type (str, int or bool) is also the type of the setting
    :param description: for the reference, in Ansible's markup
    :param loss: what a running cluster with another value loses if the setting falls back to its default
    :param choices: the allowed values of a string; empty allows any
    :param has_parser: whether a dedicated parser in `_model` validates the value and adds it to the model
    :param per_node: whether each node may have a value of its own
    :param needs_site: whether only site.yml applies a change, so that vips.yml refuses it
    """

    default: Any
    description: str
    loss: LossKind
    choices: tuple[str, ...] = ()
    has_parser: bool = False
    per_node: bool = False
    needs_site: bool = True


def setting(default: Any, description: str, *, loss: LossKind, choices: tuple[str, ...] = (), **flags: bool) -> Any:
    """Return a dataclass field of `Settings` that carries the setting's definition for `TABLE`."""
    row = Setting(default, description, loss, choices, **flags)
    return field(default_factory=lambda: copy.copy(default), metadata={"row": row})


@dataclass(frozen=True)
class Settings:
    """The inputs of a cluster besides ``cloudvip_vips``.

    :param facts: node -> ``cloudvip_vnic`` fact; None checks only what can be checked without connecting to a node.
    :param predicted: whether a POD's interface may not exist yet, as in check mode. A POD with none is left out
    :param settings: further variables, by name, that are searched for placeholders
    :param differing: for each setting in which the nodes differ, the value of each node
    :param dropped: entries with `state: absent` for the VIPs that the user has removed by consent
    """

    cluster: str
    nodes: Sequence[str]
    facts: Mapping[str, Mapping[str, Any] | None] | None = None
    predicted: bool = False
    settings: Mapping[str, Any] = field(default_factory=dict)
    differing: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    dropped: Sequence[Mapping[str, Any]] = ()

    engine: str = setting(
        "pacemaker",
        "The program that decides which node serves a VIP group: `pacemaker`, `keepalived`, `external` or "
        "`existing_pacemaker`.",
        loss=LossKind.SERVICE,
        has_parser=True,
    )
    cloud: str = setting(
        "oci",
        "The cloud in which the cluster runs, V(command) for any other provider, or V(none) for a plain network.",
        loss=LossKind.SERVICE,
        has_parser=True,
    )
    command: object = setting(
        "",
        "The absolute path on the controller of the script that moves VIPs.",
        loss=LossKind.HARMLESS,
        has_parser=True,
        needs_site=False,
    )
    command_secrets: object = setting(
        {},
        "The script's environment variables.",
        loss=LossKind.SERVICE,
        has_parser=True,
        per_node=True,
        needs_site=False,
    )
    command_node_id: object = setting(
        "", "The provider's ID or name of this node.", loss=LossKind.SERVICE, has_parser=True, per_node=True
    )
    command_packages: object = setting(
        [], "The packages that the script needs.", loss=LossKind.HARMLESS, has_parser=True
    )
    command_timeout: object = setting(
        20, "The seconds that the script may take to claim one VIP.", loss=LossKind.SERVICE, has_parser=True
    )
    command_rate_limit: object = setting(
        3600, "The provider's limit of API requests per hour.", loss=LossKind.SERVICE, has_parser=True
    )
    profile: str = setting(
        "balanced",
        "How quickly the cluster fails over when a node stops responding.",
        loss=LossKind.SERVICE,
        choices=("fast", "balanced", "tolerant"),
    )
    interface: object = setting(
        "",
        "The interface by which the nodes talk to each other, such as a heartbeat link. Each node may have its own. "
        "By default, a running cluster keeps its interface. A new one takes that of the default route, or that of a "
        "VIP if there is no default route or the nodes have equal addresses there. In Oracle Cloud, AWS and OpenStack, "
        "it is always the primary interface.",
        loss=LossKind.HARMLESS,
        has_parser=True,
        per_node=True,
    )
    linger: bool = setting(
        True,
        "Whether the old holder of a VIP group without services goes on answering for 30 seconds after a planned "
        "stop, which bridges a slow cloud in a planned move.",
        loss=LossKind.HARMLESS,
    )
    give_way: bool = setting(
        True,
        "Whether a holder at which a VIP has all its ports closed, or forwards nothing, moves the group to a healthier "
        "node, within the limit of voluntary moves. A holder that dies fails over in any case.",
        loss=LossKind.HARMLESS,
    )
    failback_delay: object = setting(
        0,
        "Seconds for which a group's C(preferred_node) has to be healthy before the group moves back there. V(0) turns "
        "failback off.",
        loss=LossKind.HARMLESS,
        has_parser=True,
    )
    sync_connections: bool = setting(
        False,
        "Whether routers synchronise their connection tracking with conntrackd, so that connections through SNAT or a "
        "stateful firewall survive a failover.",
        loss=LossKind.SERVICE,
    )
    log_drops: bool = setting(
        False,
        "Whether routers log the packets that a network's filter, C(isolated) or the check of the source drops, with "
        "the network's name and at a limited rate.",
        loss=LossKind.HARMLESS,
    )
    forwarding: str = setting(
        "auto",
        "The traffic that the firewall of routers forwards. V(routed) is IPv4 between the routed interfaces, and "
        "V(all) is everything that a node forwards. With V(own), the nodes route, and your own firewall rules say "
        "what is forwarded. With V(none), the nodes do not become routers. V(auto) is V(routed) for a cluster with "
        "PODs, or with a VIP that has routes, networks, snat or isolated, but V(own) on a node whose rules forward "
        "between the VIPs' interfaces already. It is refused if only a group's VIPs in several subnets suggest "
        "routers, if it would change what the routers forward now, or if their firewall cannot be tried on a copy.",
        loss=LossKind.OPENS,
        choices=("auto", "routed", "all", "own", "none"),
    )
    pods: object = setting(
        [],
        "VIPs for which the playbook attaches VNICs. The same as O(node_vips), and each also has C(subnet_id), the "
        "OCID of its subnet.",
        loss=LossKind.SERVICE,
        has_parser=True,
        needs_site=False,
    )
    generated_vips: object = setting(
        [],
        "VIPs that a program such as Terraform has written into the inventory. The cluster has them in addition to "
        "O(node_vips), where an entry with the same name or address replaces a generated one.",
        loss=LossKind.SERVICE,
        has_parser=True,
        needs_site=False,
    )
    generated_pods: object = setting(
        [],
        "PODs that a program has written into the inventory, in addition to O(node_pods), where an entry with the "
        "same name or address replaces a generated one.",
        loss=LossKind.SERVICE,
        has_parser=True,
        needs_site=False,
    )
    fencing: str = setting(
        "none",
        "How the cluster fences (powers off) an unresponsive node. V(none) is for clusters that serve only VIPs. "
        "With V(oci), V(openstack) or V(aws), the other nodes stop its instance in that cloud. "
        "With V(devices), they run a fence agent of the distribution, see O(node_fence_device).",
        loss=LossKind.SERVICE,
        has_parser=True,
    )
    fence_device: object = setting(
        {},
        "The fence device of this node, with C(cloudvip_fencing=devices). C(agent) is a fence agent, such as "
        "C(fence_ipmilan), and C(options) are its parameters. Set C(cloudvip_fence_device) in the inventory, so that "
        "each node has its own.",
        loss=LossKind.SERVICE,
        has_parser=True,
        per_node=True,
    )
    fencing_cloud: object = setting(
        "",
        "The cloud in C(clouds.yaml) with the application credential with which the nodes fence each other. "
        "Only with C(cloudvip_fencing=openstack), which needs it.",
        loss=LossKind.HARMLESS,
        has_parser=True,
        needs_site=False,
    )
    fencing_tag: object = setting(
        "",
        "A defined tag that the instances of all nodes have, as C(NAMESPACE.KEY=VALUE). The nodes may then stop "
        "only instances with this tag. Oracle's documentation says that a tag cannot limit this permission. A "
        "compartment for the cluster alone, with C(cloudvip_fencing_scope=compartment), is the sure way.",
        loss=LossKind.OPENS,
        has_parser=True,
    )
    fencing_scope: str = setting(
        "nodes",
        "The machines that fencing may permit a node to stop. A run refuses a permission that goes further. In Oracle "
        "Cloud, fencing without a tag needs V(compartment), or V(tenancy) in the root compartment. In OpenStack, a "
        "credential for all servers needs V(project).",
        loss=LossKind.HARMLESS,
        choices=("nodes", "compartment", "tenancy", "project"),
        needs_site=False,
        has_parser=True,
    )
    quorum_device: object = setting(
        "",
        "A host of the inventory, outside of the cluster, that runs corosync-qnetd and decides which half keeps "
        "quorum in an even split. Only for clusters with an even number of nodes.",
        loss=LossKind.SERVICE,
        has_parser=True,
    )
    elector: object = setting(
        "http://127.0.0.1:8008/primary",
        "Only for the engine V(external). A URL that answers 200 on the node that is to serve the VIPs, and "
        "anything else on the others. It has to name the node itself, so each node may have its own. The "
        "default is Patroni's; in a standby cluster, use C(/leader) in place of C(/primary). Empty if your own "
        "program calls C(cloudvip claim) and C(cloudvip release) on the nodes.",
        loss=LossKind.SERVICE,
        has_parser=True,
        per_node=True,
    )
    elector_tls: object = setting(
        {},
        "For an elector with https. C(cafile) is the CA bundle that verifies it, by default the system's. "
        "C(certfile) and C(keyfile) are a client certificate. All three are paths on the nodes. C(server_name) is the "
        "name in its certificate, if that is not the host of the URL. Each node may have its own.",
        loss=LossKind.SERVICE,
        has_parser=True,
        per_node=True,
    )
    checks: object = setting(
        [],
        "Health checks that a node must pass to hold a VIP group. Each has a C(name) and a C(type), which decides "
        "its other keys. C(tcp) needs C(port) and has C(host), 127.0.0.1 by default. C(http) needs C(url), which "
        "begins with http://, and has C(status), 200 by default. C(process) needs C(process), the name of an "
        "executable. C(script) needs C(command), an absolute path with arguments. It runs without a shell. All have "
        "C(interval), 2 seconds by default, and C(timeout), 1 second by default. C(fall) and C(rise), 2 by default, "
        "say how often in a row a check must fail or pass to count.",
        loss=LossKind.SERVICE,
        has_parser=True,
    )
    notify: object = setting(
        [],
        "Notification hooks for events such as a VIP move. Each entry has C(command), an absolute path with arguments, "
        "C(url), to which the node sends JSON, or C(topic), the OCID of a topic of OCI Notifications. C(on) lists "
        "the events, some of C(moved), C(released), C(let_go), C(stayed), C(flapping), C(taken), C(missing), "
        "C(restored), C(lost), C(left), C(fenced), C(returned), C(maintenance_on) and C(maintenance_off). By default "
        "all but C(released), C(let_go) and the last two.",
        loss=LossKind.HARMLESS,
        has_parser=True,
        needs_site=False,
    )
    services: object = setting(
        [],
        "Services that run on the holder of a VIP group. They start in this order after the VIPs, and stop "
        "in the reverse before them. Each has a C(name) and a C(unit) of systemd. With fencing, an OCF C(agent) "
        "with C(options) can take the place of a unit. C(group) is the VIP group, by default C(main). With "
        "C(essential=false), the VIPs stay where they are if the service fails. With fencing, a service starts only "
        "when a lost holder is off, unless it has C(may_run_twice=true). A unit may have a C(check), a "
        "health check that counts only where the service runs. C(test) is a command that shows whether the "
        "service could start on a standby. C(files) must be equal on all nodes. An agent may have C(timeouts).",
        loss=LossKind.SERVICE,
        has_parser=True,
        needs_site=False,
    )
    virtual_router_ids: object = setting(
        {},
        "For each VIP group by name, the id of its virtual router, 1 to 255. Needed only if another router in the "
        "subnet already uses the id that follows from the names of cluster and group. Only for the engine "
        "keepalived.",
        loss=LossKind.SERVICE,
        has_parser=True,
        needs_site=False,
    )

    def of_nodes(self, name: str) -> dict[str, Any]:
        """Return each node's value of a setting."""
        return {node: self.differing.get(name, {}).get(node, getattr(self, name)) for node in self.nodes}

    def label(self, name: str, node: str) -> str:
        """Return the setting's name for error messages, with the node's name if the nodes have different values."""
        return f"cloudvip_{name} of {node}" if name in self.differing else f"cloudvip_{name}"


TABLE: Mapping[str, Setting] = {column.name: column.metadata["row"] for column in fields(Settings) if column.metadata}
