# SPDX-License-Identifier: GPL-3.0-or-later
"""A run takes nothing from a running cluster because a line is missing, and both ways out of a refusal work."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base import losses
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model import checks, networks, services, vips
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run import cluster

from tests.unit.plugins.properties.inventories import NODES, Nodes, Task, consent_in, inventory

SHOP, MAIL = {"name": "shop", "address": "10.0.0.50/24"}, {"name": "mail", "address": "10.0.0.51/24"}
INNER = {"name": "inner", "address": "10.1.0.50/24"}
OUTER = {"name": "outer", "address": "10.2.0.50/24"}
POD = {**INNER, "subnet_id": "ocid1.subnet.a"}
ROUTED = {"name": "routed", "address": "198.51.100.7/32", "interface": "eth0"}
WEB = {"name": "web", "unit": "postgresql@17-main"}
DISK = {"name": "disk", "agent": "ocf:heartbeat:Filesystem", "options": {"device": "/dev/sdb"}}
FENCED = {"cloud": "oci", "fencing": "oci", "fencing_scope": "compartment"}
CUSTOMERS = [{"name": f"customer {number}", "destination": f"172.16.{number}.0/24"} for number in range(40)]
FILTERED = {"name": "acme", "destination": "172.17.0.0/24", "inbound": [{"port": 443}]}
OPEN = {"name": "acme", "destination": "172.17.0.0/24"}
PORTS = [{"port": 53, "protocol": "udp", "from": "10.0.0.0/8"}, {"port": 80, "from": "10.0.0.0/8"}]
ROUTES = [{"route_table_id": "ocid1.routetable.a", "destination": "172.16.0.0/16"}]
CHECK = {"name": "ssh", "type": "tcp", "port": 22}
ABSENT = {"state": "absent"}


@pytest.fixture
def nodes(tmp_path, monkeypatch):
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    return Nodes(tmp_path)


def routers(*entries, **settings):
    return inventory(SHOP, *entries, forwarding="routed", **settings)


def test_each_key_of_the_inventory_says_what_its_loss_means():
    of_checks = {*checks.KEYS, "group", *checks.COMMON_OPTIONS}.union(*checks.TYPE_OPTIONS.values())

    assert set(losses.OF_VIP) == set(vips.POD_KEYS)
    assert set(losses.OF_NETWORK) == set(networks.KEYS)
    assert set(losses.OF_SERVICE) == set(services.KEYS)
    assert set(losses.OF_CHECK) == of_checks


# The running inventory, one that lacks something, the line of the refusal, and an inventory that asks for the change.
OMISSIONS = {
    "a VIP": (inventory(SHOP, MAIL), inventory(), "VIP mail removed", inventory(SHOP, MAIL | ABSENT)),
    "a routed VIP": (inventory(SHOP, ROUTED), inventory(), "VIP routed removed", inventory(SHOP, ROUTED | ABSENT)),
    "a VIP whose name has another address": (
        inventory(SHOP, MAIL),
        inventory(SHOP | {"name": "mail"}),
        "VIP mail removed: address 10.0.0.51/24",
        inventory(SHOP | {"name": "mail"}, MAIL | ABSENT | {"name": "old"}),
    ),
    "a service": (
        inventory(services=[WEB]),
        inventory(services=[]),
        "service web removed: unit postgresql@17-main",
        inventory(services=[WEB | ABSENT]),
    ),
    "a disk": (
        inventory(services=[DISK], **FENCED),
        inventory(**FENCED),
        "service disk removed",
        inventory(services=[DISK | ABSENT], **FENCED),
    ),
    "the group of a disk": (
        inventory(SHOP, MAIL | {"group": "db"}, services=[DISK | {"group": "db"}], **FENCED),
        inventory(SHOP, MAIL | {"group": "db"}, services=[DISK], **FENCED),
        "service disk: group db → main",
        inventory(SHOP, MAIL | {"group": "db"}, services=[DISK | {"group": "main"}], **FENCED),
    ),
    "the checks": (inventory(checks=[CHECK]), inventory(), "health check ssh removed", inventory(checks=[])),
    "the engine": (
        inventory(engine="keepalived"),
        inventory(),
        "cloudvip_engine keepalived → pacemaker",
        inventory(engine="pacemaker"),
    ),
    "the fencing": (
        inventory(**FENCED),
        inventory(cloud="oci"),
        "cloudvip_fencing oci → none",
        inventory(cloud="oci", fencing="none"),
    ),
    "the profile": (inventory(profile="fast"), inventory(), "fast → balanced", inventory(profile="balanced")),
    "the quorum device": (inventory(quorum_device="q"), inventory(), "device q → none", inventory(quorum_device="")),
    "the elector": (
        inventory(engine="external", elector="http://127.0.0.1:8008/leader"),
        inventory(engine="external"),
        "node n1: cloudvip_elector http://127.0.0.1:8008/leader → http://127.0.0.1:8008/primary",
        inventory(engine="external", elector="http://127.0.0.1:8008/primary"),
    ),
    "the connection sync": (
        routers(INNER, sync_connections=True),
        routers(INNER),
        "cloudvip_sync_connections true → false",
        routers(INNER, sync_connections=False),
    ),
    "the ports": (
        inventory(SHOP | {"ports": PORTS}),
        inventory(SHOP | {"ports": None}),
        "VIP shop: ports 53/udp from 10.0.0.0/8, 80 from 10.0.0.0/8 → none",
        inventory(SHOP | {"ports": []}),
    ),
    "a port's protocol": (
        inventory(SHOP | {"ports": PORTS[:1]}),
        inventory(SHOP | {"ports": [PORTS[0] | {"protocol": None}]}),
        "the rule for 53 has no value for `protocol`",
        inventory(SHOP | {"ports": [PORTS[0] | {"protocol": "tcp"}]}),
    ),
    "the routes": (
        inventory(SHOP | {"routes": ROUTES}, cloud="oci"),
        inventory(SHOP | {"routes": None}, cloud="oci"),
        "routes 172.16.0.0/16 in ocid1.routetable.a → none",
        inventory(SHOP | {"routes": []}, cloud="oci"),
    ),
    "all networks": (
        routers(INNER | {"networks": CUSTOMERS}),
        routers(INNER | {"networks": None}),
        "network customer 39 removed",
        routers(INNER | {"networks": []}),
    ),
    "most networks": (
        routers(INNER | {"networks": CUSTOMERS}),
        routers(INNER | {"networks": CUSTOMERS[:34]}),
        "network customer 34 removed",
        routers(INNER | {"networks": CUSTOMERS} | ABSENT),
    ),
    "the isolation": (
        routers(INNER | {"isolated": True}),
        routers(INNER, MAIL | {"address": "10.1.0.51/24", "isolated": False}),
        "subnet 10.1.0.0/24: isolated true → false",
        routers(INNER | {"isolated": False}),
    ),
    "the SNAT of a subnet that another VIP inherits": (
        routers(INNER | {"snat": True}),
        routers(INNER | ABSENT, MAIL | {"address": "10.1.0.51/24"}),
        "VIP mail has no value for `snat`",
        routers(INNER | ABSENT, MAIL | {"address": "10.1.0.51/24", "snat": True}),
    ),
    "the forwarding": (
        routers(INNER),
        routers(INNER | {"group": "inner"}),
        "packet forwarding on → off",
        inventory(SHOP, INNER, forwarding="none"),
    ),
    "a mapping": (
        routers(INNER | {"networks": [OPEN | {"mapped_to": "100.64.0.0/24"}]}),
        routers(INNER | {"networks": [OPEN]}),
        "acme: mapped_to 100.64.0.0/24 → none",
        routers(INNER | {"networks": [OPEN | {"mapped_to": OPEN["destination"]}]}),
    ),
    "a rule's clients": (
        routers(INNER | {"networks": [OPEN | {"inbound": [{"port": 443, "from": "10.0.0.0/8"}]}]}),
        routers(INNER | {"networks": [FILTERED]}),
        "acme: inbound 443 from 10.0.0.0/8 → 443",
        routers(INNER | {"networks": [OPEN | {"inbound": [{"port": 443, "from": "0.0.0.0/0"}]}]}),
    ),
}


@pytest.mark.parametrize(("running", "lacking", "line", "written"), OMISSIONS.values(), ids=OMISSIONS)
def test_an_omission_is_refused_until_it_is_written_or_confirmed(nodes, running, lacking, line, written):
    nodes.apply(running)

    refusal = nodes.refusal(lacking)

    assert line in refusal
    assert nodes.refusal(written) == ""
    nodes.apply(lacking, **consent_in(refusal))
    assert nodes.changes(lacking) == []


@pytest.mark.parametrize("node", NODES)
def test_an_empty_model_json_on_one_node_changes_neither_a_refusal_nor_the_list_of_changes(nodes, node):
    nodes.apply(inventory(SHOP, MAIL | {"routes": ROUTES}, services=[DISK], **FENCED))
    lacking = inventory(**FENCED)
    refusal = nodes.refusal(lacking)
    listed = nodes.changes(lacking, **consent_in(refusal))

    (nodes.directory / node / "model.json").write_text("")
    nodes.read(node)

    assert nodes.refusal(lacking) == refusal
    assert nodes.changes(lacking, **consent_in(refusal)) == listed


@pytest.mark.parametrize(
    ("inner", "outer"),
    [
        pytest.param([OPEN], [], id="in place"),
        pytest.param([], [OPEN], id="behind another VIP"),
        pytest.param([OPEN | {"destination": "172.17.0.0/23"}], [], id="with another prefix"),
        pytest.param([OPEN | {"destination": "172.18.0.0/24"}], [], id="with other addresses"),
        pytest.param([], [OPEN | {"name": "Acme Corp"}], id="renamed and moved"),
        pytest.param(
            [FILTERED | {"destination": "172.17.0.0/25"}, {"name": "rest", "destination": "172.17.0.128/25"}],
            [],
            id="split",
        ),
    ],
)
def test_a_network_does_not_lose_its_filter_while_it_changes_otherwise(nodes, inner, outer):
    nodes.apply(routers(INNER | {"networks": [FILTERED]}, OUTER))

    assert "inbound 443 → all" in nodes.refusal(routers(INNER | {"networks": inner}, OUTER | {"networks": outer}))


def test_a_network_that_moves_to_a_new_pod_is_compared_before_the_pod_has_interfaces(nodes):
    new_pod = {"name": "pod", "address": "10.9.0.50/24", "subnet_id": "ocid1.subnet.b"}
    nodes.apply(routers(INNER | {"networks": [FILTERED, *CUSTOMERS]}, cloud="oci"))

    def moved(first):
        return routers(INNER, cloud="oci", pods=[new_pod | {"networks": [first, *CUSTOMERS]}])

    assert nodes.refusal(moved(FILTERED)) == ""
    assert "acme: inbound 443 → all" in nodes.refusal(moved(OPEN))


def test_a_generated_list_that_is_empty_needs_consent_unlike_a_written_one(nodes):
    nodes.apply(routers(INNER | {"networks": CUSTOMERS}))
    task = Task(routers(INNER | {"networks": []}), nodes.facts, {})
    untemplated = [SHOP, INNER | {"networks": "{{ customers }}"}]
    task.variables = {**task.variables, "node_vips": "{{ cloudvip_vips }}", "cloudvip_vips": untemplated}

    result, _problems = cluster.ClusterInputs(task, "web", NODES).build(True, {})

    assert "more than 5 networks are missing" in result["refusals"][0]


def test_a_consent_counts_only_on_the_command_line_for_its_own_list_and_only_once(nodes):
    nodes.apply(inventory(SHOP, MAIL, profile="fast"))
    consent = consent_in(nodes.refusal(inventory(profile="fast")))

    assert nodes.refusal(inventory(profile="fast", confirm=consent["cloudvip_confirm"]))
    assert nodes.refusal(inventory(), **consent)
    nodes.apply(inventory(profile="fast"), **consent)
    nodes.apply(inventory(SHOP, MAIL, profile="fast"))
    assert nodes.refusal(inventory(profile="fast"), **consent)


def test_the_refusal_keeps_the_codes_that_other_clusters_need(nodes):
    nodes.apply(inventory(SHOP, MAIL))

    consent = consent_in(nodes.refusal(inventory(), cloudvip_confirm="c012345678"))

    assert consent["cloudvip_confirm"].startswith("c012345678,")
    assert nodes.refusal(inventory(), **consent) == ""


def test_a_confirmed_removal_names_the_public_ip_and_removes_a_pod_as_state_absent_does(nodes):
    nodes.apply(routers(cloud="oci", pods=[POD | {"public_ip": True}]))

    refusal = nodes.refusal(routers(cloud="oci"))

    assert "This deletes its public IP for good" in refusal
    written = nodes.plan(routers(cloud="oci", pods=[POD | ABSENT]))
    assert nodes.plan(routers(cloud="oci"), **consent_in(refusal)) == written


ORDINARY_CHANGES = {
    "a VIP": routers(INNER | {"networks": [OPEN]}, MAIL),
    "a POD": routers(INNER | {"networks": [OPEN]}, pods=[OUTER | {"subnet_id": "ocid1.subnet.a"}]),
    "a customer": routers(INNER | {"networks": [OPEN, CUSTOMERS[0]]}),
    "a filter": routers(INNER | {"networks": [FILTERED]}),
    "a mapping": routers(INNER | {"networks": [OPEN | {"mapped_to": "100.64.0.0/24"}]}),
    "SNAT and isolation": routers(INNER | {"networks": [OPEN], "snat": True, "isolated": True}),
    "ports": routers(INNER | {"networks": [OPEN], "ports": PORTS}),
    "a service": routers(INNER | {"networks": [OPEN]}, services=[WEB]),
    "another engine": routers(INNER | {"networks": [OPEN]}, engine="keepalived"),
    "fencing": routers(INNER | {"networks": [OPEN]}, **FENCED),
}


@pytest.mark.parametrize("changed", ORDINARY_CHANGES.values(), ids=ORDINARY_CHANGES)
def test_a_revert_needs_at_most_the_printed_consent(nodes, changed):
    original = routers(INNER | {"networks": [OPEN]}, cloud="oci")
    before = nodes.apply(original)
    nodes.apply(changed.replace("cloud: none", "cloud: oci"))

    nodes.apply(original, **consent_in(nodes.refusal(original)))

    assert nodes.plan(original) == before
    assert nodes.changes(original) == []


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (inventory(SHOP), inventory(SHOP | {"name": "store", "group": "new"})),
        (inventory(services=[WEB]), inventory(services=[WEB | {"name": "db"}])),
        (inventory(services=[DISK], **FENCED), inventory(services=[DISK | {"name": "data"}], **FENCED)),
        (inventory(SHOP | {"ports": PORTS}), inventory(SHOP | {"ports": PORTS[1:]})),
        (routers(INNER | {"networks": CUSTOMERS}), routers(INNER | {"networks": CUSTOMERS[5:]})),
        (inventory(checks=[CHECK, CHECK | {"name": "b"}], notify=[{"command": "/bin/a"}]), inventory(checks=[CHECK])),
        (inventory(engine="pacemaker", fencing="none"), inventory()),
        (inventory(engine="external", elector=""), inventory(engine="keepalived")),
        (inventory(fencing_tag="a.b=c", **FENCED), inventory(cloud="oci", fencing="none")),
        (routers(INNER), inventory(SHOP, INNER | ABSENT)),
        (inventory(generated_vips=[MAIL]), inventory(SHOP, MAIL | {"address": "10.0.0.52/24"}, generated_vips=[MAIL])),
        (inventory(generated_vips=[MAIL]), inventory(generated_vips=[MAIL | ABSENT])),
    ],
)
def test_renaming_replacing_a_generated_vip_and_deleting_other_lines_need_no_consent(nodes, before, after):
    nodes.apply(before)

    assert nodes.refusal(after) == ""


def test_a_renamed_service_keeps_its_resource_and_a_new_one_may_take_its_name(nodes):
    renamed = WEB | {"name": "db"}
    nodes.apply(inventory(services=[WEB]))
    nodes.apply(inventory(services=[renamed]))

    model = nodes.apply(inventory(services=[renamed, {"name": "web", "unit": "nginx"}]))

    assert [service["resource"] for service in model["services"]] == ["web", "web-2"]
    assert nodes.plan(inventory(services=[renamed, {"name": "web", "unit": "nginx"}])) == model


def test_only_the_newest_configuration_counts_when_a_node_returns(nodes):
    nodes.apply(inventory(SHOP, MAIL, services=[WEB]))
    nodes.apply(inventory(SHOP, MAIL | ABSENT, INNER | {"group": "inner"}, services=[WEB | ABSENT]), ["n2"])

    assert nodes.refusal(inventory(SHOP, INNER | {"group": "inner"})) == ""
    assert "10.1.0.50" in nodes.refusal(inventory(SHOP))


def test_a_vip_can_be_removed_after_the_nodes_have_lost_its_subnet(nodes):
    nodes.apply(inventory(SHOP, INNER | {"group": "inner"}))
    for fact in nodes.facts.values():
        del fact["vnics"][1]

    assert nodes.refusal(inventory(SHOP), **consent_in(nodes.refusal(inventory(SHOP)))) == ""


@pytest.mark.parametrize("engine", ["keepalived", "pacemaker", "external"])
def test_a_cluster_keeps_the_name_under_which_it_was_built(nodes, engine):
    nodes.apply(inventory(engine=engine))
    for fact in nodes.facts.values():
        fact["site"]["cluster"] = "edge"

    assert "cloudvip_cluster = 'web': expected 'edge'" in nodes.refusal(inventory(engine=engine))


@pytest.mark.parametrize(
    "mistake",
    [
        inventory(SHOP, MAIL, checks=[{"name": "a", "type": "script", "command": "/bin/a | b"}]),
        inventory(SHOP | {"isolated": None}, MAIL),
        inventory(SHOP | {"address": "10.0.0.500/24"}),
        inventory(SHOP, MAIL) + "cloudvip_cloud: none\n",
    ],
)
def test_the_status_and_the_teardown_have_a_model_although_the_inventory_has_a_mistake(nodes, mistake):
    nodes.apply(inventory(SHOP, MAIL))
    task = Task(mistake, nodes.facts, {})

    assert nodes.refusal(mistake)
    cluster.ClusterInputs(task, "web", NODES).check(with_settings=False)
    running = cluster.build_running_model(task, cluster="web", nodes=NODES)["model"]
    removable = cluster.predict_model(task, cluster="web", nodes=NODES, compared="", tears_down=True)["model"]
    assert running == removable == nodes.plan(inventory(SHOP, MAIL))
