# SPDX-License-Identifier: GPL-3.0-or-later
"""vips.yml refuses exactly those changes of settings that need site.yml."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import agent_fingerprint, former_names, site
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import TABLE, Settings
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model import build
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.vips import POD_KEYS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import site_changes

from tests.unit.interpreter import ROOT
from tests.unit.plugins.models import installed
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
    return {node: installed(applied, node) for node in NODES}


def refused(wanted, nodes):
    return site_changes(wanted, nodes, agent_fingerprint())


def both_ways(one, other):
    assert refused(one, configured(one)) == refused(other, configured(other)) == []
    return refused(one, configured(other)) + refused(other, configured(one))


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

    subjects = [f"node {node}: cloudvip_{name} " for node in NODES] if TABLE[name].per_node else [f"cloudvip_{name} "]
    subjects = ["health check ssh "] if name == "checks" else subjects
    if TABLE[name].needs_site:
        assert [sum(line.startswith(subject) for line in lines) for subject in subjects] == [2] * len(subjects), lines
    else:
        assert lines == []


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
        ({}, {"failback_delay": 60}, "cloudvip_failback_delay 0 → 60"),
        (SCRIPT, {"command_timeout": 30}, "cloudvip_command_timeout 20 → 30"),
        ({"fencing": "oci"}, {"instance": "second"}, "node n0: instance first-n0 → second-n0"),
    ],
)
def test_a_refusal_shows_the_new_value_and_the_value_that_the_cluster_runs_with(before, after, said):
    assert refused(model(**before, **after), configured(model(**before)))[0] == said


def test_another_name_of_the_cluster_is_found():
    assert former_names(model(cluster="other"), configured(model())) == ["routers"]


def test_the_vips_playbook_reports_both_the_old_agent_version_and_the_differing_settings_of_a_node():
    nodes = {**configured(model()), "n1": installed(model(profile="fast"), "n1")}
    nodes["n1"]["site"]["program"] = "0123456789abcdef"

    assert refused(model(pods=[NEW_POD]), nodes) == [
        "n1 has the program of another version of this playbook",
        "cloudvip_profile fast → balanced",
    ]
