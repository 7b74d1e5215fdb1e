# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Read the settings of a cluster that are not ``cloudvip_vips``."""

from __future__ import annotations

import difflib
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from .._checks import http_url
from .._clouds import CLOUDS
from .._problems import Problems, read_choice
from .._secrets import masked
from .._values import shown, switch

CHOICES = {
    "engine": ("pacemaker", "keepalived", "external"),
    "cloud": tuple(CLOUDS),
    "profile": ("fast", "balanced", "tolerant"),
    "fencing": ("none", "oci", "openstack"),
}

# What an inventory may set, without the prefix `cloudvip_`.
VARIABLES = (
    *("absent_nodes", "checks", "cloud", "cluster", "elector", "engine", "fencing", "fencing_cloud"),
    *("fencing_tag", "nodes", "notify", "pods", "profile", "quorum_device", "secure_logging", "services", "vips"),
    *("oci_auth_type", "oci_ca_bundle", "oci_cli", "oci_config_file", "oci_config_profile", "oci_domain"),
    *("oci_endpoint", "oci_identity_endpoint", "oci_metadata_url", "oci_region", "oci_security", "oci_timeout"),
    *("oci_whole_verbs", "openstack_cloud", "openstack_config_file", "openstack_metadata_url", "openstack_region"),
    *("openstack_access_rules", "openstack_security", "virtual_router_ids", "metrics", "metrics_directory"),
)

# Those of them that are on or off.
SWITCHES = (
    *("metrics", "oci_cli", "oci_security", "oci_whole_verbs", "openstack_access_rules", "openstack_security"),
    "secure_logging",
)

MIN_NODES = 2
MAX_NODES = 16

CLUSTER = re.compile(r"[A-Za-z][A-Za-z0-9_-]{0,31}")
NODE = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,62}")


@dataclass(frozen=True)
class Settings:
    """The inputs of a cluster besides ``cloudvip_vips``.

    :param pods: the value of ``cloudvip_pods``
    :param vnics: node -> ``cloudvip_vnic`` fact; None checks only what can be checked without connecting to a node.
    :param fencing_cloud: the value of ``cloudvip_fencing_cloud``
    :param fencing_tag: the value of ``cloudvip_fencing_tag``
    :param quorum_device: the value of ``cloudvip_quorum_device``
    :param elector: the value of ``cloudvip_elector``, which only the engine `external` needs
    :param checks: the value of ``cloudvip_checks``
    :param notify: the value of ``cloudvip_notify``
    :param services: the value of ``cloudvip_services``
    :param virtual_router_ids: the value of ``cloudvip_virtual_router_ids``, which only keepalived needs
    :param predicted: whether nodes may lack the interface of a POD, as in check mode. PODs without any are left out
    :param settings: further variables, by name, that are searched for placeholders
    """

    cluster: str
    nodes: Sequence[str]
    vnics: Mapping[str, Mapping[str, Any] | None] | None = None
    pods: object = ()
    engine: str = "pacemaker"
    cloud: str = "oci"
    profile: str = "balanced"
    fencing: str = "none"
    fencing_cloud: object = ""
    fencing_tag: object = ""
    quorum_device: object = ""
    elector: object = ""
    checks: object = ()
    notify: object = ()
    services: object = ()
    virtual_router_ids: object = None
    predicted: bool = False
    settings: Mapping[str, Any] = field(default_factory=dict)


def check_names(vips: object, settings: Settings, problems: Problems) -> None:
    """Report misspelt variables, which would leave a default in force. People may have variables of their own."""
    given = {name.removeprefix("cloudvip_"): value for name, value in settings.settings.items() if "cloudvip_" in name}
    known = {"vips": vips, "cluster": True, "nodes": True}
    known.update({name: getattr(settings, name) for name in ("pods", "checks", "notify", "services")})
    missing = [name for name in VARIABLES if name not in given and not known.get(name)]
    for name, value in given.items():
        if name not in VARIABLES:
            for meant in difflib.get_close_matches(name.lower(), missing, n=1, cutoff=0.8):
                written = shown(masked(f"cloudvip_{name}", value))
                problems.say(
                    f"cloudvip_{name} = {written}: there is no such variable (did you mean 'cloudvip_{meant}'?)"
                )


def check_switches(settings: Settings, problems: Problems) -> None:
    """Report what is neither on nor off. A role would only notice after others have changed the nodes."""
    for name in SWITCHES:
        value = settings.settings.get(f"cloudvip_{name}")
        if value not in (None, "") and switch(value) is None:
            problems.add(f"cloudvip_{name}", value, "true or false")


def read_settings(settings: Settings, problems: Problems) -> Settings:
    """Check the settings of a cluster and return them in their normal form."""
    chosen: dict[str, Any] = {}
    for name, choices in CHOICES.items():
        # An empty value counts as none. Templates turn it into a text.
        value = getattr(settings, name)
        value = getattr(Settings, name) if value in (None, "") else value
        chosen[name] = read_choice(f"cloudvip_{name}", value, choices, problems) or value
    if not CLUSTER.fullmatch(str(settings.cluster)):
        problems.say(
            f"The cluster is called {shown(settings.cluster)}, by its group in the inventory or by cloudvip_cluster: "
            "expected a letter, then up to 31 letters, digits, '_' or '-'"
        )
    nodes = settings.nodes
    if isinstance(nodes, str):
        nodes = re.findall(r"[^\s,]+", nodes)
        problems.add("cloudvip_nodes", settings.nodes, f"a list; write cloudvip_nodes: [{', '.join(nodes)}]")
    elif len(nodes) > MAX_NODES:
        problems.say(f"Cluster '{settings.cluster}' has {len(nodes)} nodes: expected {MIN_NODES} to {MAX_NODES} nodes")
    elif len(nodes) < MIN_NODES:
        problems.say(
            f"Cluster '{settings.cluster}' has {f'one node, {nodes[0]}' if nodes else 'no node'}: expected {MIN_NODES} "
            f"to {MAX_NODES} hosts in its group of the inventory. If the other one is down, leave it there, "
            "and add -e cloudvip_absent_nodes=ITS-NAME"
        )
    for node in nodes:
        if not NODE.fullmatch(str(node)):
            problems.say(f"The host {shown(node)} is a node: expected a name of letters, digits, '.', '_' or '-'")
    return replace(settings, nodes=[str(node) for node in nodes], **chosen)


def check_elector(settings: Settings, checks: Sequence[object], services: Sequence[object], problems: Problems) -> None:
    """Refuse what nobody would do if somebody else elects."""
    if settings.engine != "external":
        return
    if settings.elector and not http_url(settings.elector):
        expected = "a URL that begins with http:// and answers 200 on the node that is to serve the VIPs"
        example = "http://127.0.0.1:8008/primary, or /leader in a Patroni standby cluster"
        problems.add("cloudvip_elector", settings.elector, f"{expected}, such as {example}")
    if checks:
        problems.say("cloudvip_checks: expected none, as cloudvip_engine is external: whoever elects has to check")
    if services and not settings.elector:
        problems.say("cloudvip_services: expected none, as cloudvip_elector is empty: nobody would start them")
