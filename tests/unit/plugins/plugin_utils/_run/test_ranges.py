# SPDX-License-Identifier: GPL-3.0-or-later
"""While a node is absent, a customer's range does not go to another customer."""

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError

from tests.unit.plugins.properties.inventories import Nodes

FIRST = {"name": "Acme", "destination": "172.16.1.0/24", "mapped_to": "100.64.1.0/24"}
SECOND = {"name": "second", "destination": "172.16.2.0/24", "mapped_to": "100.64.1.0/24"}
PLAIN = {"name": "plain", "destination": "172.16.9.0/24"}
WITHOUT_N2 = {"nodes": ["n1"], "absent": ["n2"]}


@pytest.fixture
def nodes(tmp_path, monkeypatch):
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    nodes = Nodes(tmp_path)
    nodes.apply(inventory(FIRST, PLAIN))
    return nodes


def inventory(*networks):
    inner = {"name": "inner", "address": "10.1.0.50/24", "networks": [{**each, "via": "10.1.0.1"} for each in networks]}
    vips = [{"name": "outer", "address": "10.0.0.50/24"}, inner]
    return yaml.safe_dump({"cloudvip_cloud": "none", "cloudvip_forwarding": "routed", "cloudvip_vips": vips})


@pytest.mark.parametrize(
    ("successor", "former"),
    [
        (SECOND, "Acme"),
        (SECOND | {"destination": "172.16.2.0/25", "mapped_to": "100.64.1.128/25"}, "Acme"),
        ({"name": "second", "destination": "100.64.0.0/16"}, "Acme"),
        (SECOND | {"mapped_to": PLAIN["destination"]}, "plain"),
    ],
)
@pytest.mark.parametrize("removals", [0, 1, 2])
def test_a_range_changes_hands_only_when_all_nodes_are_up(nodes, successor, former, removals):
    for _ in range(removals):
        nodes.apply(inventory(), **WITHOUT_N2)

    with pytest.raises(RefusalError, match=f"the network second has .* because n2 is absent, .* to {former} after"):
        nodes.plan(inventory(successor), ["n2"])
    nodes.apply(inventory())
    nodes.plan(inventory(successor), ["n2"])


@pytest.mark.parametrize(
    "networks",
    [
        [FIRST | {"name": "renamed"}, PLAIN | {"name": "too"}],
        [FIRST | {"destination": "172.16.0.0/23", "mapped_to": "100.64.0.0/23"}],
        [FIRST | {"mapped_to": "100.64.7.0/24"}],
        [SECOND | {"mapped_to": "100.64.2.0/24"}],
    ],
)
def test_customers_are_renamed_widened_removed_added_and_restored_while_a_node_is_absent(nodes, networks):
    first_run = nodes.apply(inventory(*networks), **WITHOUT_N2)

    assert nodes.plan(inventory(*networks), ["n2"])["former_owners"] == first_run["former_owners"]
    nodes.plan(inventory(FIRST, PLAIN), ["n2"])
