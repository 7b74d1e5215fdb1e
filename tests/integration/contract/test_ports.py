# SPDX-License-Identifier: GPL-3.0-or-later
"""The security groups for the VIPs' `ports` in each cloud, and the `nsg_ids` of PODs."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.links import SecurityView
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.wording import traffic_text

from lab.cloud.records import now
from lab.cloud.security import NetworkSecurityGroup, SecurityRule
from lab.topology import ocid
from tests.integration.contract.tenancy import MACHINES, Site
from tests.integration.contract.test_ownership import differing, each_cloud

pytestmark = pytest.mark.slow
in_oci = pytest.mark.parametrize("cloud", ["oci"], indirect=True)
HTTPS, DNS = {"port": 443, "from": "0.0.0.0/0"}, {"port": 53, "protocol": "udp", "from": ["10.0.0.0/16", "10.1.0.7"]}
HTTPS_RULE, DNS_RULES = "TCP 443 from 0.0.0.0/0", ["UDP 53 from 10.0.0.0/16", "UDP 53 from 10.1.0.7/32"]


def shop(cloud, *ports):
    vips = [{"name": "shop", "address": cloud.address(50), "ports": list(ports)}]
    return Site(cloud, "web", {"n1": "m1", "n2": "m2"}, vips)


def opened(site, vip="shop"):
    """Return the rules of the cluster's groups for `ports` on a VIP's interfaces, which must be equal on all nodes."""
    view = SecurityView.of(site.step("examine", site.model())["security"])
    (link,) = (link for link in view.links if vip in (each["name"] for each in link.vips))
    rules = {
        node: sorted(traffic_text(rule) for each in interface.sets if each.is_for_ports for rule in each.rules)
        for node, interface in link.interfaces.items()
    }
    assert rules == dict.fromkeys(site.nodes, rules["n1"])
    return rules["n1"]


def many(count, first=10000):
    return [{"port": first + number, "from": "10.0.0.0/8"} for number in range(count)]


@each_cloud
def test_security_rules_follow_the_ports_listed_for_a_vip_and_a_teardown_removes_them(cloud):
    site, before = shop(cloud, HTTPS), cloud.snapshot()
    assert "add the security group cloudvip-web-ports-shop" in "\n".join(site.run(check=True).changes)
    assert cloud.snapshot() == before

    site.run()
    assert (opened(site), site.run().changes, site.lacks()) == ([HTTPS_RULE], [], [])

    site.vip("shop")["ports"] = [DNS]
    site.run()
    assert opened(site) == DNS_RULES

    site.teardown()
    assert cloud.snapshot() == before


@pytest.mark.parametrize("cloud", ["oci", "openstack"], indirect=True)
def test_a_renamed_security_group_is_not_taken_for_the_users_whose_ports_routers_forward(cloud):
    site = shop(cloud, HTTPS)
    site.run()

    cloud.rename(next(key for key, each in cloud.snapshot().items() if "-ports-" in str(each)))

    assert opened(site) == [HTTPS_RULE]


@each_cloud
def test_the_security_group_is_deleted_with_the_last_entry_of_ports(cloud):
    site = shop(cloud)
    site.run()
    before = cloud.snapshot()
    site.vip("shop")["ports"] = [HTTPS]
    site.run()

    site.vip("shop")["ports"] = []
    site.run()

    assert differing(before, cloud.snapshot()) == {}


@each_cloud
def test_the_security_group_is_reused_after_a_renamed_vip_a_new_vip_and_a_new_node(cloud):
    site = shop(cloud, HTTPS)
    site.run()
    site.vip("shop")["name"] = "store"
    site.vips.insert(0, {"name": "dns", "address": cloud.address(51), "ports": [DNS, HTTPS]})
    site.nodes["n3"] = MACHINES[2]

    changes = site.run().changes

    assert [line for line in changes if "add the security group" in line or "remove" in line] == []
    assert opened(site, "store") == [HTTPS_RULE, *DNS_RULES]


@each_cloud
def test_a_security_group_that_was_deleted_by_hand_is_reported_and_created_again(cloud):
    site = shop(cloud)
    site.run()
    before = cloud.snapshot()
    site.vip("shop")["ports"] = [HTTPS]
    site.run()
    new = [key for key in differing(before, cloud.snapshot())["security group"] if key not in before]
    (group,) = (key for key in new if "ports" in str(cloud.snapshot()[key]))

    cloud.delete(group)

    assert "a run would add the security group cloudvip-web-ports-shop" in site.lacks()
    site.run()
    assert opened(site) == [HTTPS_RULE]


@each_cloud
def test_more_security_rules_than_the_cloud_allows_are_refused_before_any_change(cloud, request):
    site, before = shop(cloud, *many(100)), cloud.snapshot()
    if cloud.name == "openstack":
        # The lab's projects have no limit, and this is Neutron's default.
        admin, project = cloud.plane.connect("admin").network, cloud.lan.project_id
        admin.update_quota(project, security_group_rules=100)
        request.addfinalizer(lambda: admin.delete_quota(project))
    site.vips.append({"name": "more", "address": cloud.address(51), "ports": many(21, 20000)})

    with pytest.raises(RefusalError, match=r"ports: expected (at most (60|120) rules|room for \d+ more)"):
        site.run()

    assert cloud.snapshot() == before


@pytest.mark.parametrize("cloud", ["openstack"], indirect=True)
def test_examining_openstack_returns_the_allowed_address_pairs_of_the_nodes_neutron_ports(cloud):
    site = shop(cloud)
    site.run()

    (link,) = SecurityView.of(site.step("examine", site.model())["security"]).links

    assert {each.address_pairs for each in link.interfaces.values()} == {(link.vips[0]["address"],)}


@each_cloud
def test_with_security_false_the_run_prints_the_ingress_rules_instead_of_creating_them(cloud):
    site = shop(cloud, HTTPS, DNS)
    site.settings["security"] = False

    said = site.run().said

    assert [rule for rule in (HTTPS_RULE, *DNS_RULES) if f"  - ingress, {rule}" not in said] == []
    assert opened(site) == []


def users_groups(cloud, count):
    groups = [NetworkSecurityGroup(ocid("networksecuritygroup", str(n)), f"theirs{n}", now()) for n in range(count)]
    known = cloud.cloud.network_security_groups
    cloud.lab.do(cloud.cloud.set_network_security_groups({**known, **{group.id: group for group in groups}}))
    return [group.id for group in groups]


def with_pod(cloud, **keys):
    site = shop(cloud)
    pod = {"name": "pod", "address": "10.10.2.50/24", "subnet_id": ocid("subnet", "pod"), **keys}
    site.variables |= {"pods": [pod], "predicted": True}
    return site, pod


def groups_of_pod(site):
    return [set(site.cloud.vnics(machine)[1].nsg_ids) for machine in site.nodes.values()]


@in_oci
def test_a_vips_port_opens_only_on_that_vips_interfaces_and_a_removed_pod_loses_its_security_group(cloud):
    site, pod = with_pod(cloud, ports=[DNS])
    site.vip("shop")["ports"] = [HTTPS]
    site.run()
    assert (opened(site), opened(site, "pod")) == ([HTTPS_RULE], DNS_RULES)

    pod["state"] = "absent"
    site.run()

    names = sorted(group.name for group in cloud.cloud.network_security_groups.values())
    assert names == ["cloudvip-web", "cloudvip-web-ports-shop"]


@in_oci
def test_a_rule_added_by_hand_to_the_clusters_security_group_is_removed(cloud):
    site = shop(cloud, HTTPS)
    site.run()
    (group,) = (each for each in cloud.cloud.network_security_groups.values() if "ports" in each.name)
    wide = NetworkSecurityGroup(**vars(group) | {"rules": (SecurityRule("INGRESS", "all", "0.0.0.0/0", "CIDR_BLOCK"),)})
    cloud.lab.do(cloud.cloud.set_network_security_groups({**cloud.cloud.network_security_groups, group.id: wide}))

    site.run()

    assert opened(site) == [HTTPS_RULE]


@in_oci
def test_a_vnic_that_would_exceed_the_limit_of_five_security_groups_is_refused(cloud):
    cloud.lab.do(
        cloud.cloud.update_vnic(cloud.vnics("m2")[0].id, {"nsg_ids": dict.fromkeys(users_groups(cloud, 4), now())})
    )
    before = cloud.snapshot()

    with pytest.raises(RefusalError, match="is in 4 others, and needs room for 2"):
        shop(cloud, HTTPS).run()

    assert cloud.snapshot() == before


@in_oci
def test_a_pods_vnics_join_the_security_groups_in_nsg_ids_and_stay_in_those_added_by_hand(cloud):
    first, second, by_hand = users_groups(cloud, 3)
    site, pod = with_pod(cloud, nsg_ids=[first])
    cloud.prepare(site)
    assert groups_of_pod(site) == [{first}] * 2
    site.run()
    site.nodes["n3"] = MACHINES[2]
    site.run()
    assert (groups_of_pod(site), site.run().changes) == ([{first}] * 3, [])

    cloud.lab.do(cloud.cloud.update_vnic(cloud.vnics("m1")[1].id, {"nsg_ids": {by_hand: now()}}))
    assert "security groups of n1's interface" in "".join(site.lacks())
    pod["nsg_ids"] = [second]
    site.run()

    assert groups_of_pod(site) == [{second, by_hand}, {second}, {second}]
    site.teardown()
    assert set(cloud.cloud.network_security_groups) == {first, second, by_hand}


@in_oci
def test_a_nonexistent_security_group_in_a_pods_nsg_ids_is_refused_before_a_vnic_is_attached(cloud):
    site, _pod = with_pod(cloud, nsg_ids=[ocid("networksecuritygroup", "typo")])

    with pytest.raises(RefusalError, match=r"nsg_ids = .*this one does not exist"):
        site.run()

    assert len(cloud.vnics("m1")) == 1


@pytest.mark.parametrize("cloud", ["openstack"], indirect=True)
def test_nodes_in_a_stateless_group_of_neutron_are_refused_before_any_change_with_the_way_out(cloud):
    site = shop(cloud, HTTPS)
    group = cloud.call("POST", "security-groups", security_group={"name": "theirs", "stateful": False})
    for port in cloud.call("GET", f"ports?network_id={cloud.lan.id}"):
        if port["device_owner"].startswith("compute"):
            cloud.change(port["id"], security_groups=[group["id"]])
    before = cloud.snapshot()

    with pytest.raises(RefusalError, match=r"'theirs' is stateless.*cloudvip_openstack_security: false"):
        site.run()

    assert cloud.snapshot() == before
    site.settings["security"] = False
    assert HTTPS_RULE in site.run().said
