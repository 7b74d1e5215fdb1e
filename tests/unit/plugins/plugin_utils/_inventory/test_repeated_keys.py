# SPDX-License-Identifier: GPL-3.0-or-later
"""A key that stands twice in a file is refused if cloudvip would lose its first value."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.repeated_keys import repeated_keys
from hypothesis import given

from tests.unit.plugins.properties.damage import damaged

HOSTS = "web:\n  vars: {cloudvip_fencing: oci}\n  hosts: {n1: }\n  vars: {ansible_user: opc}\n"


def found(text):
    return [problem.partition(": expected")[0] for problem in repeated_keys({"f": text}, ["pacemaker_properties"])]


@pytest.mark.parametrize(
    ("text", "key", "first", "again"),
    [
        ("cloudvip_vips:\n  - {name: a}\nx: !vault y\n'cloudvip_vips': []\n", "cloudvip_vips", 1, 4),
        ("cloudvip_vips:\n  - name: a\n    address: b\n    address: c\n", "address", 3, 4),
        ("pacemaker_properties: {a: 1}\npacemaker_properties: {b: 2}\n", "pacemaker_properties", 1, 2),
        ('{"cloudvip_engine": "a",\n "cloudvip_engine": "b"}', "cloudvip_engine", 1, 2),
        (HOSTS, "vars", 2, 4),
        ("mine: &mine {snat: true, snat: false}\ncloudvip_vips: [*mine]\n", "snat", 1, 1),
        ("[web:vars]\ncloudvip_vips=[]\n[db]\nn1\n[web:vars] ; more\ncloudvip_vips = []\n", "cloudvip_vips", 2, 6),
    ],
)
def test_a_repeated_key_is_named_with_both_of_its_lines(text, key, first, again):
    assert found(text) == [f"f, line {again}: {key} also stands in line {first}"]


@pytest.mark.parametrize(
    "text",
    [
        "nginx_user: a\nnginx_user: b\ncloudvip_engine: keepalived\n",
        "a: &a {snat: true}\nb: &b {mtu: 1500}\ncloudvip_vips:\n  - {<<: *a, <<: *b, snat: false}\n",
        "[web:vars]\ncloudvip_engine=a\n[db:vars]\ncloudvip_engine=b\n",
        "cloudvip_vips: &loop [*loop]\n",
    ],
)
def test_other_peoples_variables_merges_and_other_groups_are_no_repetitions(text):
    assert found(text) == []


@given(damaged(HOSTS))
def test_a_damaged_file_gives_no_traceback(text):
    found(text)
