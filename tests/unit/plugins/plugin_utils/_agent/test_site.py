# SPDX-License-Identifier: GPL-3.0-or-later
"""vips.yml refuses exactly those changes of settings that need site.yml."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import site, site_changes
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import TABLE, Settings
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model import build
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.vips import POD_KEYS

from tests.unit.interpreter import ROOT
from tests.unit.plugins.plugin_utils._model.test_routing import CUSTOMER, TRANSIT, vnics

NODES = ["n0", "n1"]
VIPS = [{**TRANSIT, "preferred_node": "n0"}, {"name": "inner", "address": "10.1.0.100/24"}]
POD = {"name": "pod", "address": "10.1.0.101/24", "subnet_id": "ocid1.subnet.oc1..a"}
NEW_POD = {**POD, "address": "10.2.0.100/24"}
SCRIPT = {"cloud": "command", "command": str(ROOT / "playbooks/files/hetzner-floating-ip")}
EXTERNAL = {"engine": "external", "elector": "https://127.0.0.1:8008/primary"}
DEVICES = {node: {"agent": "fence_ipmilan", "options": {"ip": f"192.0.2.1{n}"}} for n, node in enumerate(NODES)}
# Maps each setting that has a parser or prerequisites to those prerequisite settings and a changed value.
CHANGES = {
    "engine": ({}, "keepalived"),
    "cloud": ({}, "none"),
    "command": (SCRIPT, str(ROOT / "tools/in-lab")),
    "command_secrets": (SCRIPT, {"TOKEN": "secret"}),
    "command_node_id": (SCRIPT, {"n0": "4711", "n1": "4712"}),
    "command_packages": (SCRIPT, ["jq"]),
    "command_timeout": (SCRIPT, 30),
    "command_rate_limit": (SCRIPT, 7200),
    "failback_delay": ({}, 300),
    "forwarding": ({}, "all"),
    "pods": ({}, [NEW_POD]),
    "generated_vips": ({}, [{"name": "more", "address": "10.0.0.101/24"}]),
    "generated_pods": ({}, [NEW_POD]),
    "fencing": ({}, "oci"),
    "fence_device": (
        {"fencing": "devices", "fence_device": DEVICES},
        {node: {**device, "agent": "fence_redfish"} for node, device in DEVICES.items()},
    ),
    "fencing_cloud": ({"cloud": "openstack", "fencing": "openstack", "fencing_cloud": "one"}, "two"),
    "fencing_tag": ({"fencing": "oci"}, "operations.cluster=web"),
    "quorum_device": ({}, "witness"),
    "elector": (EXTERNAL, ""),
    "elector_tls": (EXTERNAL, {"cafile": "/etc/ca.pem"}),
    "checks": ({}, [{"name": "ssh", "type": "tcp", "port": 22}]),
    "notify": ({}, [{"command": "/bin/true"}]),
    "services": ({}, [{"name": "web", "unit": "nginx"}]),
    "virtual_router_ids": ({"engine": "keepalived"}, {"main": 7}),
}
KEYS = {
    "name": "other",
    "address": "10.1.0.102/24",
    "prefix": 24,
    "group": "other",
    "preferred_node": "n0",
    "interface": "eth1",
    "state": "absent",
    "display_name": "other",
    "tags": {"team": "net"},
    "defined_tags": {"operations": {"team": "net"}},
    "public_ip": True,
    "routes": [{"route_table_id": "ocid1.routetable.oc1..a", "destination": "172.16.0.0/16"}],
    "ports": [{"port": 443, "from": "0.0.0.0/0"}],
    "mtu": 1500,
    "networks": [CUSTOMER],
    "snat": True,
    "isolated": True,
    "subnet_id": "ocid1.subnet.oc1..b",
    "nsg_ids": ["ocid1.networksecuritygroup.oc1..a"],
}


def model(vips=VIPS, cluster="routers", instance="first", **settings):
    facts = {node: {"vnics": vnics(n), "instance_id": f"{instance}-{node}"} for n, node in enumerate(NODES)}
    differing = {name: settings.pop(name) for name in ("command_node_id", "fence_device") if name in settings}
    return build(vips, Settings(cluster, NODES, facts, predicted=True, differing=differing, **settings))


def configured(applied):
    """Return the nodes' facts after a run with this model."""
    checks = {"checks": applied["checks"]}
    return {node: {"site": json.loads(json.dumps(site(applied, node))), "health_checks": checks} for node in NODES}


def both_ways(one, other):
    assert site_changes(one, configured(one)) == site_changes(other, configured(other)) == []
    return site_changes(one, configured(other)) + site_changes(other, configured(one))


def change_of(name):
    if name in CHANGES:
        return CHANGES[name]
    default, others = TABLE[name].default, [each for each in TABLE[name].choices if each != TABLE[name].default]
    return {}, others[0] if others else not default if isinstance(default, bool) else default * 2 or type(default)(1)


# Another `cloudvip_interface` shows as other addresses of the nodes: see test_cluster_interface.py.
@pytest.mark.parametrize("name", [name for name in TABLE if name != "interface"])
def test_the_vips_playbook_refuses_exactly_the_changed_settings_that_need_a_full_run_of_site_yml(name):
    others, value = change_of(name)

    lines = both_ways(model(**others), model(**{**others, name: value}))

    assert [line.split()[0] for line in lines] == [f"cloudvip_{name}"] * (4 if TABLE[name].needs_site else 0)


@pytest.mark.parametrize("pod", [POD, NEW_POD], ids=["attached", "new"])
@pytest.mark.parametrize("key", [key for key in POD_KEYS if key != "id"])
def test_adding_or_changing_a_customer_subnet_in_cloudvip_pods_does_not_need_a_run_of_site_yml(key, pod):
    changed = model(pods=[{**pod, key: KEYS[key]}])

    assert both_ways(model(pods=[pod]), changed) == both_ways(model(), changed) == []


def test_an_unknown_key_in_the_cluster_model_is_not_stored_on_nodes_and_needs_no_run_of_site_yml():
    later = {**model(), "of_a_later_version": [{"bindings": {}}]}

    assert both_ways(model(), later) == []
    assert site(later, "n0") == site(model(), "n0")


def test_a_new_vip_needs_no_run_of_site_yml_although_it_changes_how_the_api_rate_limit_is_divided():
    one, two = (model(vips, **SCRIPT, command_rate_limit=300) for vips in (VIPS[:1], VIPS))

    assert one["cloud_settings"] != two["cloud_settings"]
    assert both_ways(one, two) == []


@pytest.mark.parametrize(
    ("before", "after", "said"),
    [
        ({}, {"cluster": "other"}, "cloudvip_cluster = 'other': on n0, the cluster runs with 'routers'"),
        ({}, {"failback_delay": 60}, "cloudvip_failback_delay = 60: on n0, the cluster runs with 0"),
        (SCRIPT, {"command_timeout": 30}, "cloudvip_command_timeout = 30: on n0, the cluster runs with 20"),
        ({"fencing": "oci"}, {"instance": "second"}, "n0 is another instance than the one that n0 would fence"),
    ],
)
def test_a_refusal_shows_the_new_value_and_the_value_that_the_cluster_runs_with(before, after, said):
    assert site_changes(model(**before, **after), configured(model(**before)))[0] == said


def test_the_vips_playbook_reports_both_the_old_agent_version_and_the_differing_settings_of_a_node():
    nodes = configured(model())
    stored = {"cluster": "routers", "engine": "pacemaker", "profile": "fast", "unattached": [{"bindings": {}}]}
    nodes["n1"]["site"] = {**stored, "program": "0123456789abcdef", "addresses": model()["addresses"]}

    lines = site_changes(model(give_way=False, pods=[NEW_POD]), nodes)

    assert [line for line in lines if "n1" in line] == [
        "cloudvip_profile = 'balanced': on n1, the cluster runs with 'fast'",
        "n1 has the program of another version of this playbook",
    ]
