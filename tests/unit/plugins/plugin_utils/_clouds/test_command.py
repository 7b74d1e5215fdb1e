# SPDX-License-Identifier: GPL-3.0-or-later
"""The model and the nodes' configuration with `cloudvip_cloud: command`, and the inventories that it refuses."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config, vip_revisions
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import agent_fingerprint
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.secret_values import secret_values
from ansible_collections.cloudvip.ha.plugins.plugin_utils._bug_report.variables import redacted
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.resources import pacemaker_resources
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import site_changes

from tests.unit.plugins.models import installed, vip_model, vip_problems
from tests.unit.plugins.module_utils._network.test_l2 import DEFAULT, address, gather, link
from tests.unit.plugins.plugin_utils._model.test_ordinary_hosts import facts, inputs

SECRET = "s3cr3t-of-the-provider"
WEB = {"name": "web", "address": "203.0.113.5/32", "id": 123}


def vips(count):
    return [{"name": f"vip{number}", "address": f"203.0.113.{number + 1}/32"} for number in range(count)]


@pytest.fixture
def script(tmp_path):
    path = tmp_path / "move-address"
    path.write_text("#!/bin/sh\n")
    return path


@pytest.fixture
def given(script):
    return {**inputs("command"), "command": str(script), "command_secrets": {"KEY": SECRET}}


def test_with_a_custom_cloud_script_a_vip_outside_all_subnets_defaults_to_the_primary_interface(given):
    model = vip_model([WEB], **given, differing={"command_node_id": {"n1": 4711, "n2": ""}})
    config = agent_config(model, "n1", facts(1)["vnics"])

    (vip,) = config["groups"]["main"]["vips"]
    assert (vip["interface"], vip["id"]) == ("eth0", "123")
    assert config["nodes"] == {"4711": "n1", "n2": "n2"}
    assert SECRET not in json.dumps([model, config])


@pytest.mark.parametrize("keys", [{}, {"interface": "enp7s0"}])
def test_a_private_vip_is_on_the_private_interface_of_servers_with_only_host_addresses(given, keys):
    routes = [DEFAULT, {"dst": "10.50.0.0/16", "gateway": "10.50.0.1", "dev": "enp7s0"}]
    for n in (1, 2):
        public = link("eth0", f"02:aa:00:00:00:0{n}", address(f"198.51.100.{n}", 32))
        private = link("enp7s0", f"02:aa:00:00:01:0{n}", address(f"10.50.0.1{n}", 32))
        given["vnics"][f"n{n}"] = gather(private, public, routes=routes)

    model = vip_model([WEB, {"name": "db", "address": "10.50.0.100/32", **keys}], **given)

    assert [vip["bindings"]["n2"]["interface"] for vip in model["groups"][0]["vips"]] == ["eth0", "enp7s0"]
    assert (model["addresses"]["n1"], model["router"]) == ("198.51.100.1", False)


def test_a_node_id_may_be_pasted_with_invisible_characters(given):
    model = vip_model([WEB], **given, differing={"command_node_id": {"n1": "4711\u200b", "n2": "4712\n"}})

    assert model["node_ids"] == {"n1": "4711", "n2": "4712"}


def test_changing_a_vips_provider_id_changes_the_revision_hash_so_that_the_vip_is_assigned_again(given):
    assert vip_revisions(vip_model([WEB], **given)) != vip_revisions(vip_model([{**WEB, "id": 124}], **given))


def test_adding_a_vip_does_not_need_the_site_playbook(given):
    before = vip_model(vips(1), **given)
    nodes = {node: installed(before, node) for node in before["nodes"]}

    assert site_changes(vip_model(vips(2), **given), nodes, agent_fingerprint()) == []


@pytest.mark.parametrize(("timeout", "count", "expected"), [(20, 1, "60s"), (20, 5, "120s"), (90, 2, "270s")])
def test_pacemakers_timeouts_grow_with_the_command_timeout_and_the_number_of_vips(given, timeout, count, expected):
    model = vip_model(vips(count), **given, command_timeout=timeout)

    operations = pacemaker_resources(model, vip_revisions(model))["resources"][-1]["operations"]

    assert [each["attributes"]["timeout"] for each in operations if each["name"] in ("start", "reload-agent")] == [
        expected
    ] * 2


@pytest.mark.parametrize(
    ("entries", "settings", "expected"),
    [
        ([{**WEB, "public_ip": True}], {}, "public_ip = true: expected nothing, as this key is not supported"),
        ([{**WEB, "routes": [{"destination": "0.0.0.0/0"}]}], {}, "routes = [{destination: '0.0.0.0/0'}]: expected no"),
        ([WEB], {"pods": [{**vips(1)[0], "subnet_id": "x"}]}, "nodes get no interfaces with cloudvip_cloud: command"),
        ([WEB], {"fencing": "oci"}, "cloudvip_fencing = 'oci': expected none, as the cluster is not in Oracle"),
        ([WEB], {"fencing": "command"}, "cloudvip_fencing = 'command': expected none or oci"),
        ([WEB, {**vips(1)[0], "id": "123"}], {}, "id = '123': expected an ID of its own"),
        ([WEB], {"command_node_id": 7}, "cloudvip_command_node_id of n2 = 7: expected an ID of its own: n1 has"),
        ([WEB], {"command_node_id": "nobody"}, "one word, not nobody, other or null"),
        ([WEB], {"command_node_id": "my server"}, "one word"),
        (vips(2), {"command_rate_limit": 100}, "limit = 100: expected at least 200 requests an hour for 2 VIPs"),
        ([WEB], {"command_timeout": 0}, "cloudvip_command_timeout = 0: expected a whole number from 1 to 600"),
        ([WEB], {"command_packages": "curl"}, "expected a list of packages"),
        ([WEB], {"command": ""}, "cloudvip_command is not set: expected the absolute path"),
        ([WEB], {"command": "files/move"}, "expected the absolute path"),
        ([WEB], {"command": "/no/such/script"}, "No such file or directory"),
        ([WEB], {"command_secrets": SECRET}, "cloudvip_command_secrets: expected a mapping"),
        ([WEB], {"command_secrets": {f"KEY:{SECRET}": None}}, "cloudvip_command_secrets: expected a mapping"),
        ([WEB], {"command_secrets": {"CLOUDVIP_NODE_ID": SECRET}}, "without PATH, HOME and CLOUDVIP_*"),
        ([WEB], {"command_secrets": {"PIN": 0o123}}, "put it in quotes"),
        ([WEB], {"command_secrets": {"KEY": [SECRET]}}, "expected a text that is not empty"),
        ([WEB], {"cloud": "none"}, "expected cloudvip_cloud: command beside it"),
        ([WEB], {"cloud": "none"}, "id = 123: expected nothing, as this key is not supported"),
    ],
)
def test_invalid_settings_for_the_command_cloud_are_refused_by_variable_name(given, entries, settings, expected):
    found = "\n".join(vip_problems(entries, **{**given, **settings}))

    assert expected in found
    assert SECRET not in found


@pytest.mark.parametrize(
    ("content", "mode", "expected"),
    [
        (b"echo nobody\n", 0o755, "whose first line names its interpreter"),
        (b"#!/bin/sh\r\n", 0o755, "Unix line ends"),
        (b"\xef\xbb\xbf#!/bin/sh\n", 0o755, "no byte order mark"),
        (b"#!/bin/sh\n# \xe9\n", 0o755, "a script in UTF-8"),
        (b"\x7fELF\xff", 0o755, "install it on the nodes, and call it from a script"),
        (b"#!/bin/sh\n", 0o757, "not everybody may change"),
    ],
)
def test_a_custom_cloud_script_with_unusable_content_or_unsafe_permissions_is_refused(
    given, script, content, mode, expected
):
    script.write_bytes(content)
    script.chmod(mode)

    (problem,) = vip_problems([WEB], **given)

    assert expected in problem


def test_a_bug_report_hides_the_secrets_whatever_their_names():
    variables = {"cloudvip_command_secrets": {"KEY": SECRET}}

    assert SECRET not in str(redacted("cloudvip_command_secrets", variables))
    assert SECRET in secret_values(variables)
