# SPDX-License-Identifier: GPL-3.0-or-later
"""What the client sends to Neutron. The modules' tests have a real one."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.neutron import Neutron
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.resources import Pair, Port
from ansible_collections.cloudvip.ha.plugins.module_utils._retry import Patience
from ansible_collections.cloudvip.ha.plugins.module_utils._security_rules import Rule

MAC = "fa:16:3e:00:00:01"


class Network:
    """Stands for the SDK's client, and notes the changes of ports."""

    def __init__(self, *extensions: str) -> None:
        self.known = [SimpleNamespace(alias=alias) for alias in extensions]
        self.changes: list[dict[str, Any]] = []

    def extensions(self) -> list[Any]:
        return self.known

    def update_port(self, port_id: str, **attributes: Any) -> None:
        self.changes.append({"id": port_id, **attributes})


def neutron(network: Any) -> Neutron:
    return Neutron(SimpleNamespace(network=network, current_project_id="mine"), Patience(0))


@pytest.mark.parametrize(
    ("extensions", "revision", "tries"),
    [
        (("revision-if-match",), 3, 1),
        (("revision-if-match",), None, 0),
        (("standard-attr-revisions",), 3, 0),
    ],
)
def test_a_change_is_only_tried_where_neutron_compares_revisions(
    extensions: tuple[str, ...], revision: int | None, tries: int
) -> None:
    network = Network(*extensions)
    port = Port("p", "", "lan", "demo", MAC, {}, revision=revision)

    neutron(network).check_pairs(port, [Pair("192.0.2.50", MAC)])

    assert len(network.changes) == tries


@pytest.mark.parametrize(("project_id", "owner"), [("mine", {}), ("theirs", {"project_id": "theirs"})])
def test_an_administrator_creates_objects_in_the_project_of_the_nodes(project_id: str, owner: dict[str, str]) -> None:
    made: list[dict[str, Any]] = []

    def note(**attributes: Any) -> SimpleNamespace:
        made.append({key: value for key, value in attributes.items() if key == "project_id"})
        return SimpleNamespace(security_group_rules=[])

    client = neutron(SimpleNamespace(create_ip=note, create_security_group=note, create_security_group_rule=note))

    client.create_floating_ip("internet", "p", "cloudvip-cluster=web", project_id)
    client.create_security_group("peers", "cloudvip-cluster=web", project_id)
    client.add_rule("g", Rule("ingress", "112", "self"), project_id)

    assert made == [owner] * 3
