# SPDX-License-Identifier: GPL-3.0-or-later
"""The preflight asks for the kernel module of each expression that nft makes of a router's table."""

import re
import subprocess

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import kernel_modules
from cloudvip.core.config_file import load
from cloudvip.core.router import kernel, rules
from cloudvip.core.router.settings import routing_of

from tests.unit.plugins.properties.inventories import Nodes, inventory

# These expressions are a part of nf_tables itself since Linux 4.18.
BUILT_IN = {"bitwise", "byteorder", "cmp", "exthdr", "immediate", "lookup", "meta", "payload", "range", "rt"}
MODULES = {"fib": "nft_fib_inet"}
CUSTOMER = {"name": "acme", "destination": "172.16.1.0/24"}
FEATURES = {
    "routes": {"networks": [CUSTOMER]},
    "snat": {"snat": True},
    "isolation": {"isolated": True},
    "mapping": {"networks": [CUSTOMER | {"mapped_to": "100.64.1.0/24"}]},
    "filter": {"networks": [CUSTOMER | {"inbound": [{"port": 443}]}]},
}


@pytest.mark.parametrize("setting", [None, "log_drops", "sync_connections"])
@pytest.mark.parametrize("feature", FEATURES)
def test_the_preflight_asks_for_every_module_that_the_table_needs(tmp_path, monkeypatch, feature, setting):
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    vips = (
        {"name": "transit", "address": "10.0.0.50/24"},
        {"name": "pod", "address": "10.1.0.50/24"} | FEATURES[feature],
    )
    model = Nodes(tmp_path).apply(inventory(*vips, **({setting: True} if setting else {})))
    routing = routing_of(load(str(tmp_path / "n1/config.json")))
    table = rules.table(kernel.all_chains(routing, [], routing.isolated, is_waiting=True, has_gate=routing.is_gated))

    # nft prints the expressions before it asks the kernel, which refuses some of them in a user namespace.
    command = ["unshare", "--map-root-user", "--net", "/usr/sbin/nft", "--check", "--debug=netlink", "--file", "-"]
    printed = subprocess.run(command, input=table, capture_output=True, text=True, check=False).stdout
    expressions = set(re.findall(r"(?m)^\s+\[ ([a-z]+) ", printed))

    assert "meta" in expressions
    assert {MODULES.get(name, f"nft_{name}") for name in expressions - BUILT_IN} <= set(kernel_modules.needed(model))
