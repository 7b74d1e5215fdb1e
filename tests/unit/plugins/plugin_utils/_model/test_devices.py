# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing and validation of each node's `cloudvip_fence_device`."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.fencing import device
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.devices import fence_devices

from tests.unit.plugins.plugin_utils._model.test_elector import reviewed

FIRST = {"agent": "fence_ipmilan", "options": {"ip": "192.0.2.1", "password": "canary", "lanplus": True}}
SECOND = {"agent": "stonith:fence_pve", "options": {"plug": 102, "password": "canary"}}
DISK = {"name": "data", "agent": "ocf:heartbeat:Filesystem"}


def review(second=SECOND, **shared):
    return reviewed({"fence_device": FIRST}, {"fence_device": second}, **{"fencing": "devices", **shared})


def test_with_fence_devices_a_shared_disk_is_accepted_and_their_passwords_stay_out_of_the_cluster_model():
    model = review(services=[DISK])["model"]

    assert model["fence_agents"] == {"n1": "fence_ipmilan", "n2": "fence_pve"}
    assert device(model)["params"]["pcmk_host_map"] == "n1:n1;n2:n2"
    assert "canary" not in json.dumps(model)


def test_device_options_are_converted_to_the_strings_that_a_fence_agent_reads():
    hostvars = {"n1": {"cloudvip_fence_device": json.dumps(FIRST)}, "n2": {"cloudvip_fence_device": SECOND}}

    found = fence_devices(["n1", "n2"], hostvars)

    assert (found["n1"]["options"]["lanplus"], found["n2"]["options"]["plug"]) == ("1", "102")
    assert found["n1"]["secrets"] == ["canary"]


@pytest.mark.parametrize(
    ("second", "shared", "expected"),
    [
        (None, {}, "cloudvip_fence_device of n2 is not set"),
        (FIRST, {}, "the same for n1 and n2"),
        ({**SECOND, "agent": "fence_sbd"}, {}, "reads and switches the power"),
        ({**SECOND, "agent": "../../bin/sh -c canary"}, {}, "a fence agent, such as"),
        ({**SECOND, "password": "canary"}, {}, "there is no such key"),
        ({**SECOND, "options": "kg canary"}, {}, "a mapping"),
        ({**SECOND, "options": {"kg:canary": None}}, {}, "is a space missing"),
        ({**SECOND, "options": {"plug": "canary\naction=off"}}, {}, "one line of text"),
        ({**SECOND, "options": {"action": "on"}}, {}, "no such option"),
        ("{agent: fence_pve, options: {kg: canary}", {}, "the node's fence device"),
        (SECOND, {"engine": "keepalived"}, "only Pacemaker fences"),
        (SECOND, {"fencing": "none"}, "cloudvip_fencing: devices beside it"),
    ],
)
def test_an_invalid_fence_device_is_refused_without_showing_its_secrets(second, shared, expected):
    (problem,) = review(second, **shared)["problems"]

    assert expected in problem
    assert "canary" not in problem


def problems_of(agent, first, second):
    n1, n2 = ({"fence_device": {"agent": f"fence_{agent}", "options": options}} for options in (first, second))
    return reviewed(n1, n2, fencing="devices")["problems"]


@pytest.mark.parametrize(
    ("agent", "first", "second"),
    [
        ("ipmilan", {"ip": "192.0.2.1", "password": "canary"}, {"ip": "192.0.2.1", "password": "canary2"}),
        ("ipmilan", {"ip": "BMC.example.com."}, {"ipaddr": "bmc.example.com", "ipport": 623}),
        ("ipmilan", {"ip": "192.0.2.1", "plug": "n1"}, {"ip": "192.0.2.1", "plug": "n2"}),
        ("ipmilan", {"ip": "192.0.2.1"}, {"port-as-ip": True, "port": "192.0.2.1"}),
        ("redfish", {"ip": "2001:db8::1"}, {"ip": "[2001:DB8:0::1]"}),
        ("redfish", {"ip": "bmc", "systems_uri": "/Systems/1"}, {"ip": "bmc", "systems-uri": "/Systems/1/"}),
        ("pve", {"ip": "pve", "plug": 101}, {"ipaddr": "pve", "port": "101", "delay": 5}),
        ("apc", {"ip": "pdu", "plug": "1,2"}, {"ip": "pdu", "plug": "02,3"}),
        ("aws", {"plug": "i-1"}, {"port": "i-1", "power_timeout": 60}),
        ("own", {"machine": "a"}, {"machine": "a"}),
    ],
)
def test_two_nodes_whose_fence_devices_switch_the_same_machine_are_refused(agent, first, second):
    (problem,) = problems_of(agent, first, second)

    assert "the same for n1 and n2" in problem
    assert "canary" not in problem


def test_two_nodes_with_the_same_bmc_are_refused_even_with_different_fence_agents():
    (problem,) = review({"agent": "fence_redfish", "options": {"ip": "192.0.2.1"}})["problems"]

    assert "the same for n1 and n2" in problem


@pytest.mark.parametrize(
    ("agent", "shared", "option", "values"),
    [
        ("ipmilan", {}, "ip", ("192.0.2.1", "192.0.2.10")),
        ("ipmilan", {"ip": "192.0.2.1"}, "ipport", (623, 624)),
        ("ipmilan", {"ip": "192.0.2.1"}, "target", ("0x82", "0x84")),
        ("ipmilan", {"port_as_ip": True}, "plug", ("192.0.2.1", "192.0.2.2")),
        ("redfish", {"ip": "chassis"}, "systems_uri", ("/Systems/1", "/Systems/2")),
        ("virsh", {"ip": "host"}, "port", ("web", "Web")),
        ("virsh", {"plug": "web"}, "ip", ("host1", "host2")),
        ("vmware_soap", {"ip": "vcenter"}, "uuid", ("4221-1", "4221-2")),
        ("apc", {"ip": "pdu", "plug": 1}, "switch", (1, 2)),
        ("lpar", {"ip": "hmc", "plug": "db"}, "managed", ("one", "two")),
        ("azure_arm", {"plug": "web"}, "resourceGroup", ("east", "west")),
        ("own", {}, "machine", ("a", "b")),
    ],
)
def test_devices_that_differ_in_an_option_that_selects_the_machine_are_accepted(agent, shared, option, values):
    assert problems_of(agent, *({**shared, option: value} for value in values)) == []
