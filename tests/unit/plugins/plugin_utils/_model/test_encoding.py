# SPDX-License-Identifier: GPL-3.0-or-later
"""A text with a byte that is not UTF-8 is refused before it reaches a node."""

import pytest
import yaml

from tests.unit.plugins.properties.inventories import Nodes, inventory

# Ansible reads a file in Latin-1 like this.
NAME = b"M\xfcller".decode("utf-8", "surrogateescape")
SHOP = {"name": "shop", "address": "10.0.0.50/24"}
POD = {"name": "pod", "address": "10.1.0.50/24"}
NETWORK = {"destination": "172.16.1.0/24"}
INVENTORIES = {
    "(pod).networks[0].name = 'M\\udcfcller'": inventory(SHOP, POD | {"networks": [NETWORK | {"name": NAME}]}),
    "(pod).networks has the key 'M\\udcfcller'": inventory(SHOP, POD | {"networks": {NAME: NETWORK}}),
    "(shop).display_name": inventory(SHOP | {"display_name": NAME}, cloud="oci"),
    "(shop).tags": inventory(SHOP | {"tags": {NAME: "yes"}}, cloud="oci"),
    "(web).process": inventory(checks=[{"name": "web", "type": "process", "process": NAME}]),
    "(web).files[0]": inventory(services=[{"name": "web", "unit": "nginx", "files": [f"/etc/{NAME}"]}]),
    "cloudvip_notify[0]": inventory(notify=[{"command": f"/usr/bin/logger {NAME}"}]),
    "cloudvip_metrics_directory": inventory(metrics_directory=f"/srv/{NAME}"),
}


@pytest.fixture
def nodes(tmp_path, monkeypatch):
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    # libyaml cannot yield such a text, unlike the lookups and templates that these inventories stand for.
    monkeypatch.setattr(yaml, "CSafeLoader", yaml.SafeLoader)
    return Nodes(tmp_path)


@pytest.mark.parametrize("variable", INVENTORIES)
def test_a_byte_that_is_not_utf_8_is_refused_with_its_variable_and_the_way_out(nodes, variable):
    refusal = nodes.refusal(INVENTORIES[variable])

    assert variable in refusal
    assert "expected a text in UTF-8" in refusal
    assert "iconv" in refusal
    assert NAME not in refusal


def test_a_name_in_utf_8_is_accepted(nodes):
    assert nodes.refusal(inventory(SHOP, POD | {"networks": [NETWORK | {"name": "Müller 株式会社"}]})) == ""
