# SPDX-License-Identifier: GPL-3.0-or-later
"""Elector URLs that differ between the nodes, and the elector's TLS settings."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import TABLE
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.inputs import settings_of
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import review
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.elector import node_settings

HTTPS = "https://localhost:8008/primary"


def reviewed(n1, n2, **shared):
    """The model and the problems of a cluster whose two nodes have these settings."""
    hosts = {"n1": {"cloud": "none", **shared, **n1}, "n2": {"cloud": "none", **shared, **n2}}
    hostvars = {node: {f"cloudvip_{name}": value for name, value in own.items()} for node, own in hosts.items()}
    inputs = {f"node_{name}": hosts["n1"].get(name, row.default) for name, row in TABLE.items()}
    return review([{"name": "db", "address": "10.0.0.50/24"}], settings_of(inputs.get, "db", list(hosts), hostvars))


def test_each_node_gets_its_own_url_and_certificates():
    own = {"elector": "https://10.0.0.12:8008/primary", "elector_tls": {"cafile": "/etc/ca.pem", "server_name": "n2"}}

    model = reviewed({}, own, engine="external")["model"]

    assert node_settings(model, "n1") == {"elector": "http://127.0.0.1:8008/primary"}
    assert node_settings(model, "n2") == own


def test_the_scheme_may_be_in_capitals():
    assert reviewed({}, {}, engine="external", elector="HTTPS://localhost:8008/primary")["model"]["elector"] == HTTPS


@pytest.mark.parametrize(
    ("second", "expected"),
    [
        ({"elector": ""}, "cloudvip_elector of n2 = '': expected a URL"),
        ({"elector_tls": {"cafile": "/etc/ca.pem"}}, "does not begin with https://"),
        ({"elector": HTTPS, "elector_tls": {"ca_file": "/etc/ca.pem"}}, "did you mean 'cafile'?"),
        ({"elector": HTTPS, "elector_tls": {"cafile": "/tmp/ca.pem"}}, "outside of /tmp"),
        ({"elector": HTTPS, "elector_tls": {"keyfile": "/etc/own.key"}}, "certfile is not set"),
        ({"elector": HTTPS, "elector_tls": True}, "expected a mapping"),
    ],
)
def test_an_empty_elector_url_or_invalid_tls_settings_are_refused(second, expected):
    (problem,) = reviewed({}, second, engine="external")["problems"]

    assert expected in problem


def test_a_key_that_was_pasted_in_place_of_its_path_is_not_shown():
    tls = {"certfile": "/etc/own.pem", "keyfile": "-----BEGIN PRIVATE KEY-----\ncanary"}

    (problem,) = reviewed({}, {}, engine="external", elector=HTTPS, elector_tls=tls)["problems"]

    assert "canary" not in problem


@pytest.mark.parametrize("query", ["token=canary", "lag=1MB&API_KEY=canary", "password=canary", "auth=canary"])
def test_a_secret_in_the_urls_query_is_refused_and_not_shown(query):
    (problem,) = reviewed({}, {"elector": f"{HTTPS}?{query}"}, engine="external")["problems"]

    assert "without a secret" in problem
    assert "canary" not in problem


@pytest.mark.parametrize("query", ["lag=1MB&tag_key=a", "key=service/leader"])
def test_the_url_may_have_other_parameters(query):
    assert reviewed({}, {}, engine="external", elector=f"{HTTPS}?{query}")["problems"] == []
