# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The dataclass `CloudRecord`, through which code that is not cloud-specific learns a cloud's properties."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from .._base.problems import Problems
from .._base.settings import Settings
from .._base.types import Model

# A function that returns the value of an Ansible variable, given its name.
VariableLookup = Callable[[str], Any]
Data = Mapping[str, Any]
# The tags of each VIP that is present, by the VIP's name.
Tags = Mapping[str, Mapping[str, str]]


@dataclass(frozen=True)
class CloudRecord:
    """The properties and hooks of one cloud. The defaults describe a plain network without an API.

    :param title: the cloud's name in messages
    :param role: the role that manages its objects; empty if there are none. See plugins/README.md, 'Add a cloud'
    :param variables: the cloud's inventory variables, without the prefix `cloudvip_`
    :param switches: the cloud's boolean inventory variables, likewise
    :param exclusive: whether it delivers an address to one node only, even if several have configured it
    :param has_ports: whether it gives a node its interfaces, each with a MAC address that stays and one subnet. It then
        delivers no address outside of these subnets
    :param routes_addresses: whether it can route an address outside of these subnets to a node all the same. Its
        role, if it has one, then has the entry point `routes`
    :param route_table: the prefix of route table IDs
    :param vip_keys: the keys of ``cloudvip_vips`` that only some clouds have
    :param pods: whether the playbook can attach interfaces for ``cloudvip_pods``
    :param most_vips: how many VIPs an interface can hold, by the version of IP
    :param largest_mtu: the largest MTU that its networks carry
    :param check: validates the cloud's settings. It is also called for clusters in other clouds
    :param model_keys: given the number of VIPs, validates the cloud's settings and returns its keys of the model
    :param runs_script: whether the nodes get the user's script and its secrets, which the trial tests on new nodes too
    :param identity: returns the module that gathers the fact ``cloudvip_vnic``, and the module's arguments
    :param on_node: returns a VIP's cloud-specific keys for config.json; None if VIPs have no cloud objects
    :param node_settings: returns a node's API settings, from the inputs and its ``cloudvip_vnic`` fact
    :param topic_settings: returns the further settings for notification topics; None if the cloud has no topics
    :param node_files: returns further files for a node with this fact, as entries of the role `vip_agent`
    :param units: the units that run on every node
    :param time_server: the address of its NTP server, which needs no way to the internet
    :param fences: whether nodes can fence each other
    :param fencing_credential: whether they need the fact `NAME_fencing_credential` of the cloud's role for that
    :param excess_fencing: returns refusals if the role would permit the nodes to stop other machines than the
        inventory allows, given the settings with the nodes' facts, and the inputs
    :param standby_is_blind: whether a standby cannot check its own cloud setup, so that the controller must
    :param checks_removal: whether the role has the entry points `members` and `removable`, which may refuse the removal
        of a node and a teardown
    :param tries_assumptions: whether the role has the entry point `assumptions`, which a drill may play
    :param objects: the cloud objects that a teardown deletes, for its prompt; `{cluster}` is the cluster's name
    :param kinds: the kinds of objects that its role makes or changes. The contract suite tries each
    :param of_vips: given the model and the result of the module `NAME_cluster`, returns the updated model and each
        VIP's cloud objects by address
    """

    title: str
    role: str = ""
    variables: tuple[str, ...] = ()
    switches: tuple[str, ...] = ()
    exclusive: bool = False
    has_ports: bool = False
    routes_addresses: bool = False
    route_table: str = "ocid1.routetable."
    vip_keys: tuple[str, ...] = ()
    pods: bool = False
    most_vips: Mapping[int, int] = field(default_factory=dict)
    largest_mtu: int = 65535
    check: Callable[[Settings, Tags, Problems], None] = lambda _settings, _tags, _problems: None
    model_keys: Callable[[Settings, int, Problems], Model] = lambda _settings, _vips, _problems: {}
    runs_script: bool = False
    identity: Callable[[VariableLookup], tuple[str, dict[str, Any]]] = lambda _: (
        "cloudvip.ha.vnic_facts",
        {"cloud": "none"},
    )
    on_node: Callable[[Mapping[str, Any], Mapping[str, Any]], dict[str, Any]] | None = None
    node_settings: Callable[[VariableLookup, Mapping[str, Any]], dict[str, Any]] = lambda _inputs, _fact: {}
    topic_settings: Callable[[VariableLookup], dict[str, Any]] | None = None
    node_files: Callable[[Mapping[str, Any]], list[dict[str, Any]]] = lambda _fact: []
    units: tuple[str, ...] = ()
    time_server: str = ""
    fences: bool = False
    fencing_credential: bool = False
    excess_fencing: Callable[[Settings, VariableLookup], list[str]] = lambda _settings, _inputs: []
    standby_is_blind: bool = False
    checks_removal: bool = False
    tries_assumptions: bool = False
    objects: str = ""
    kinds: tuple[str, ...] = ()
    of_vips: Callable[[Model, Data], tuple[Model, Mapping[str, Data]]] = lambda model, _result: (model, {})
