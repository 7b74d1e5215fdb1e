# SPDX-License-Identifier: GPL-3.0-or-later
"""A run takes nothing from a running cluster because a line is missing, and both ways out of a refusal work."""

import re

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError

from tests.unit.plugins.properties.inventories import Nodes

SHOP, MAIL = {"name": "shop", "address": "10.0.0.50/24"}, {"name": "mail", "address": "10.0.0.51/24"}
INNER = {"name": "inner", "address": "10.1.0.50/24"}
ROUTED = {"name": "routed", "address": "198.51.100.7/32", "interface": "eth0"}
WEB = {"name": "web", "unit": "postgresql@17-main"}
DISK = {"name": "disk", "agent": "ocf:heartbeat:Filesystem", "options": {"device": "/dev/sdb"}}
FENCED = {"cloud": "oci", "fencing": "oci", "fencing_tag": "ops.cluster=web"}
NETWORK = {"networks": [{"name": "one", "destination": "172.16.1.0/24"}]}
ABSENT = {"state": "absent"}


@pytest.fixture
def nodes(tmp_path, monkeypatch):
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    return Nodes(tmp_path)


def inventory(*vips, **settings):
    written = {"cloud": "none", "vips": list(vips or [SHOP]), **settings}
    return yaml.safe_dump({f"cloudvip_{name}": value for name, value in written.items()})


def refusal(nodes, text):
    with pytest.raises(RefusalError) as refused:
        nodes.plan(text)
    _heading, problem = str(refused.value).splitlines()
    assert "Restore" in problem
    return problem


def printed_entry(problem):
    return yaml.safe_load(re.search(r"\{.*\}", problem)[0])


@pytest.mark.parametrize(("vip", "rest"), [(MAIL, [SHOP]), (ROUTED, [SHOP]), (MAIL, [SHOP | {"name": "mail"}])])
def test_a_served_vip_goes_only_with_the_entry_that_the_refusal_prints(nodes, vip, rest):
    nodes.apply(inventory(SHOP, vip))

    problem = refusal(nodes, inventory(*rest))
    nodes.apply(inventory(*rest, printed_entry(problem)))

    assert f"lacks {vip['address'].partition('/')[0]} ({vip['name']})" in problem
    assert nodes.plan(inventory(*rest))["absent"] == []


@pytest.mark.parametrize("service", [WEB, DISK])
@pytest.mark.parametrize("rest", [{}, {"services": None}, {"services": []}])
def test_a_service_goes_only_with_the_entry_that_the_refusal_prints(nodes, service, rest):
    nodes.apply(inventory(services=[service], **FENCED))

    entry = printed_entry(refusal(nodes, inventory(**rest, **FENCED)))

    assert nodes.apply(inventory(services=[entry], **FENCED))["services"] == []
    nodes.plan(inventory(**FENCED))


@pytest.mark.parametrize(
    ("kept", "dropped"),
    [
        ({}, {"engine": "keepalived"}),
        ({}, {"engine": "external"}),
        ({"cloud": "oci"}, {"fencing": "oci", "fencing_tag": "ops.cluster=web"}),
        ({"engine": "external"}, {"elector": "http://127.0.0.1:8008/leader"}),
        ({"engine": "external"}, {"elector": ""}),
        ({"engine": "external", "elector": None}, {"elector": "http://127.0.0.1:8008/leader"}),
    ],
)
def test_a_setting_changes_only_with_one_of_the_lines_that_the_refusal_prints(nodes, kept, dropped):
    name, value = next(iter(dropped.items()))
    nodes.apply(inventory(**kept | dropped))

    lines = re.search(r"Restore (.*); or, to change it, write (.*)", refusal(nodes, inventory(**kept))).groups()

    restored, changed = (yaml.safe_load(line)[f"cloudvip_{name}"] for line in lines)
    assert restored == value
    assert nodes.plan(inventory(**kept | {name: changed}))[name] == changed != value


@pytest.mark.parametrize("key", ["snat", "isolated"])
def test_snat_and_isolation_end_only_with_false_also_if_another_vip_inherits_the_subnet(nodes, key):
    heir = {"name": "heir", "address": "10.1.0.51/24"}
    nodes.apply(inventory(SHOP, INNER | {key: True}, forwarding="routed"))

    for vips, name in (([INNER], "inner"), ([INNER, heir | {key: False}], "inner"), ([INNER | ABSENT, heir], "heir")):
        assert f"({name}).{key} is not set" in refusal(nodes, inventory(SHOP, *vips, forwarding="routed"))
    for vips in ([INNER | {key: False}], [INNER, heir | {key: True}], [INNER | ABSENT]):
        nodes.plan(inventory(SHOP, *vips, forwarding="routed"))


def test_routers_stop_forwarding_only_with_none_or_with_a_removal(nodes):
    edge = {"group": "edge"}
    nodes.apply(inventory(SHOP | edge, INNER | edge, forwarding="routed"))

    assert "cloudvip_forwarding: none" in refusal(nodes, inventory(SHOP | edge, INNER, forwarding="routed"))
    assert not nodes.plan(inventory(SHOP | edge, INNER, forwarding="none"))["router"]
    assert not nodes.plan(inventory(SHOP | edge, INNER | ABSENT))["router"]


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (inventory(SHOP), inventory(SHOP | {"name": "store", "group": "new"})),
        (inventory(services=[WEB]), inventory(services=[WEB | {"name": "db"}])),
        (inventory(services=[DISK], **FENCED), inventory(services=[DISK | {"name": "data"}], **FENCED)),
        (inventory(SHOP | NETWORK | {"ports": [{"port": 80, "from": "10.0.0.0/8"}]}), inventory(SHOP)),
        (inventory(checks=[{"name": "a", "type": "tcp", "port": 22}], notify=[{"command": "/bin/a"}]), inventory()),
        (inventory(engine="pacemaker", fencing="none"), inventory()),
        (inventory(generated_vips=[MAIL]), inventory(SHOP, MAIL | {"address": "10.0.0.52/24"}, generated_vips=[MAIL])),
        (inventory(generated_vips=[MAIL]), inventory(generated_vips=[MAIL | ABSENT])),
    ],
)
def test_renaming_replacing_a_generated_vip_and_deleting_other_lines_need_no_more_words(nodes, before, after):
    nodes.apply(before)

    nodes.plan(after)


def test_only_the_newest_configuration_counts_when_a_node_returns(nodes):
    nodes.apply(inventory(SHOP, MAIL, services=[WEB]))
    nodes.apply(inventory(SHOP, MAIL | ABSENT, INNER | {"group": "inner"}, services=[WEB | ABSENT]), ["n2"])

    nodes.plan(inventory(SHOP, INNER | {"group": "inner"}))
    assert "10.1.0.50" in refusal(nodes, inventory(SHOP))


def test_a_vip_can_be_removed_after_the_nodes_have_lost_its_subnet(nodes):
    nodes.apply(inventory(SHOP, INNER | {"group": "inner"}))
    for fact in nodes.facts.values():
        del fact["vnics"][1]

    nodes.plan(inventory(SHOP, printed_entry(refusal(nodes, inventory(SHOP)))))


def test_the_vips_of_the_first_release_are_guarded_although_it_stored_no_settings(nodes):
    for fact in nodes.facts.values():
        fact["vips"] = ["10.0.0.50", "10.0.0.51"]

    nodes.plan(inventory(SHOP, MAIL))
    assert "lacks 10.0.0.51:" in refusal(nodes, inventory(SHOP))


@pytest.mark.parametrize("engine", ["keepalived", "pacemaker", "external"])
def test_a_cluster_keeps_the_name_under_which_it_was_built(nodes, engine):
    nodes.apply(inventory(engine=engine))
    for fact in nodes.facts.values():
        fact["site"]["cluster"] = "edge"

    with pytest.raises(RefusalError, match="cloudvip_cluster = 'web': expected 'edge'"):
        nodes.plan(inventory(engine=engine))
