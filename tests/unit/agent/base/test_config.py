# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the node's configuration."""

from __future__ import annotations

import copy
import json
import os
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from cloudvip.base.config import ConfigError, is_group_name
from cloudvip.base.interfaces import vip_interfaces
from cloudvip.core.config_file import load, parse

from tests.unit.agent.fakes import POD1

GOOD: dict[str, Any] = {
    "version": 1,
    "cloud": "oci",
    "oci": {
        "tenancy_id": "ocid1.tenancy.oc99..t",
        "instance_id": "ocid1.instance.oc99.lab.vr1",
        "endpoint": "https://iaas.lab-emu-1.ocilab.internal",
        "federation_endpoint": "https://auth.lab-emu-1.ocilab.internal/v1/x509",
        "ca_bundle": None,
        "metadata_url": "http://169.254.169.254/opc/v2",
    },
    "groups": {"main": {"revision": "0f3c2a9b71de", "vips": [POD1]}},
}


@pytest.mark.parametrize(
    ("path", "value", "message"),
    [
        (["version"], 2, "version: 2: expected a whole number from 1 to 1"),
        (["cloud"], "gcp", "cloud: 'gcp': expected one of: oci"),
        (["groups"], [], "groups: []: expected an object"),
        (["groups", "main", "vips"], {}, "groups.main.vips: {}: expected a list"),
        (["groups", "main", "vips", 0, "mac"], "x", "groups.main.vips[0].mac: 'x': expected a MAC address"),
        (["groups", "main", "vips", 0, "address"], "10.0.0", "vips[0].address: '10.0.0': expected an IPv4 or IPv6"),
        (["groups", "main", "vips", 0, "address"], "2001:db8::g", "address: '2001:db8::g': expected an IPv4 or IPv6"),
        (["groups", "main", "vips", 0, "address"], "10.0.0.4\0", "expected an IPv4 or IPv6 address"),
        (["groups", "main", "vips", 0, "prefix"], 33, "vips[0].prefix: 33: expected a whole number from 1 to 32"),
        (["groups", "main", "vips", 0, "prefix"], True, "vips[0].prefix: True: expected a whole number"),
        (["groups", "../x"], {"revision": "x", "vips": []}, "groups: '../x': expected letters"),
    ],
)
def test_a_config_error_names_the_key_the_value_and_the_expected_value(
    path: list[Any], value: Any, message: str
) -> None:
    data = copy.deepcopy(GOOD)
    target: Any = data
    for key in path[:-1]:
        target = target[key]
    target[path[-1]] = value

    with pytest.raises(ConfigError) as error:
        parse(data, "config.json")

    assert message in str(error.value)


INTERFACE: dict[str, Any] = {
    "mac": "02:00:17:00:00:07",
    "address": "10.0.2.5",
    "prefix": 28,
    "gateway": "10.0.2.1",
    "table": 7000,
    "vips": ["10.0.2.9"],
    "mtu": 9000,
}


@pytest.mark.parametrize(
    ("key", "value", "message"),
    [
        ("mac", "02:00:17:00:00:0G", "expected a MAC address"),
        ("address", "10.0.2.5/28", "expected an IPv4 address"),
        ("gateway", "10.0.2.1; reboot", "expected an IPv4 address"),
        ("table", 254, "expected a whole number from 7000 to 7999"),
        ("vips", ["10.0.2.9", "2001:db8::4"], "expected a list of IPv4 addresses"),
        ("mtu", 90000, "expected a whole number from 1280 to 65535"),
    ],
)
def test_an_invalid_interface_setting_is_refused_with_its_key_and_value(key: str, value: Any, message: str) -> None:
    config = parse({**GOOD, "interfaces": [{**INTERFACE, key: value}]}, "config.json")

    with pytest.raises(ConfigError) as error:
        vip_interfaces(config.file)

    assert f"config.json.interfaces[0].{key}: {value!r}: {message}" in str(error.value)


def test_a_missing_key_is_named() -> None:
    with pytest.raises(ConfigError, match=r"config\.json\.cloud: missing; expected one of: oci"):
        parse({key: value for key, value in GOOD.items() if key != "cloud"}, "config.json")


@pytest.mark.parametrize("text", ["", "{", "[]"])
def test_a_file_that_is_not_a_json_object_is_refused(tmp_path: Path, text: str) -> None:
    file = tmp_path / "config.json"
    file.write_text(text)

    with pytest.raises(ConfigError, match=r"config\.json: "):
        load(str(file))


@pytest.mark.parametrize(
    ("name", "good"), [("main", True), ("a.b-c_1", True), ("", False), ("../x", False), ("a\n", False)]
)
def test_vip_group_names_allow_only_safe_characters(name: str, good: bool) -> None:
    assert is_group_name(name) is good


def test_the_file_is_decoded_again_only_after_a_change_of_its_content(bench, monkeypatch) -> None:
    first = bench.mover.config()
    with monkeypatch.context() as patched:
        patched.setattr(json, "loads", Mock(side_effect=AssertionError("decoded again")))
        assert bench.mover.config() is first

    written = bench.config_file.stat()
    bench.config_file.write_text(bench.config_file.read_text().replace("pod1", "pod9"))
    os.utime(bench.config_file, ns=(written.st_atime_ns, written.st_mtime_ns))

    assert "pod9" in [vip.name for vip in bench.mover.config().groups["main"].vips]
