# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on whether clients can reach a cluster through its security rules, and the printed remedies."""

import re

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.rule_sets import (
    GROUP,
    Rule,
    RuleSet,
)
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations import maintenance, move, update
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.drill import drill_plan
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.removal import removal_plan
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import judge
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.admission import OPPOSITE

from tests.unit.plugins.plugin_utils._security.cloud import (
    ALL_OUT,
    CUSTOMER,
    DEFAULT,
    HTTPS,
    POD,
    SECOND,
    SHOP,
    TABLE,
    TRANSIT,
    VENDOR,
    WORLD,
    Cloud,
    listener,
    parsed,
    stateless,
)

PACEMAKER = [Rule("ingress", "6", WORLD, (port, port)) for port in (2224, 3121, 21064)]
NAT = {**TRANSIT, "snat": True, "routes": [{"route_table_id": TABLE, "destination": WORLD}]}
UNTESTED = "All is well, but not everything is tested."


def routers(*more, transit=TRANSIT, **settings):
    cloud = Cloud(transit, POD, *more, **settings)
    cloud.lists[0] += stateless(VENDOR)
    cloud.lists[1] += stateless(CUSTOMER)
    return cloud


def web_server(*ports, **keys):
    cloud = Cloud({**SHOP, **keys})
    cloud.services, cloud.holder["listeners"] = {"web": "active"}, [listener(port) for port in ports]
    return cloud


def only_on_the_holder(*rules, nodes=2):
    cloud = Cloud(SHOP, nodes=nodes)
    cloud.holder["listeners"] = [listener(443), listener(2222, "sshd", program="sshd")]
    cloud.groups["n1"] = [RuleSet(GROUP, "group1", "clients", rules)]
    return cloud


# Routers


@pytest.mark.parametrize("needs_stateless", [True, False])
def test_routers_with_ocis_default_security_lists_are_unhealthy_until_the_suggested_rules_are_added(needs_stateless):
    cloud = Cloud(TRANSIT, POD, sync_connections=True, needs_stateless=needs_stateless)

    verdict = cloud.verdict()

    assert judge(cloud.statuses).is_critical
    assert (
        "nothing but SSH and ICMP: n1's interface eth0 (10.0.0.11), with the security list 'subnet0' (list0)" in verdict
    )
    assert re.search(f"only n1 eth1, n2 eth1: (stateless )?ingress, TCP PORT .*from {CUSTOMER}", verdict)
    assert ("CLIENT_NETWORK" in verdict, WORLD in verdict, "all protocols" in verdict) == (True, False, False)
    assert cloud.notices() == ""
    cloud.follow(verdict)
    assert cloud.is_well() if needs_stateless else "forward nothing" not in cloud.verdict(), cloud.verdict()


@pytest.mark.parametrize(
    ("transit", "pod"),
    [
        ([Rule("ingress", "6", "172.20.0.5/32", (8443, 8443))], []),
        ([], [Rule("ingress", "17", CUSTOMER, (514, 514))]),
        ([Rule("ingress", "esp", VENDOR)], []),
        ([Rule("ingress", "6", VENDOR, (22, 22))], []),
        ([], [Rule("egress", "6", CUSTOMER, (22, 22))]),
        ([Rule("ingress", "all", "ocid1.networksecuritygroup.vendor")], []),
    ],
)
def test_one_narrow_security_rule_is_enough_for_routers_to_count_as_reachable(transit, pod):
    cloud = Cloud(TRANSIT, POD)
    cloud.lists[0] += transit
    cloud.lists[1] += pod

    assert cloud.is_well(), cloud.verdict()


@pytest.mark.parametrize(
    ("transit", "pod"),
    [
        pytest.param([*DEFAULT, *stateless(CUSTOMER)], [*DEFAULT, *stateless(VENDOR)], id="swapped subnets"),
        pytest.param([*DEFAULT, Rule("ingress", "all", VENDOR)], DEFAULT[:2], id="no egress"),
        pytest.param([*DEFAULT[:2], stateless(VENDOR)[0]], DEFAULT, id="no rule for the answers"),
        pytest.param([*DEFAULT, *PACEMAKER], [*DEFAULT, *PACEMAKER], id="Oracle's rules for Pacemaker"),
        pytest.param([*DEFAULT, Rule("ingress", "all", "10.0.0.12/32")], DEFAULT, id="only the other node"),
        pytest.param([*DEFAULT, Rule("ingress", "17", "10.0.0.0/24", (5405, 5412))], DEFAULT, id="only corosync"),
    ],
)
def test_routers_count_as_unreachable_unless_security_rules_let_some_client_through_both_interfaces(transit, pod):
    cloud = Cloud(TRANSIT, POD)
    cloud.lists[:2] = [list(transit), list(pod)]

    assert "forward nothing but SSH and ICMP" in cloud.verdict()
    cloud.follow(cloud.verdict())
    assert cloud.is_well(), cloud.verdict()


@pytest.mark.parametrize("clients", [VENDOR, "sg-clients"])
def test_synced_nat_routers_need_a_rule_for_the_internets_answers_which_is_described_and_not_printed(clients):
    cloud = Cloud(NAT, sync_connections=True, needs_stateless=False)
    assert "ingress, TCP PORT from CLIENT_NETWORK" in cloud.verdict()

    cloud.lists[0] += [Rule("ingress", "all", clients)]
    assert ("would not survive a failover" in cloud.verdict(), "add to" in cloud.verdict()) == (True, False)

    cloud.lists[0] += [Rule("ingress", protocol, WORLD, (1024, 65535)) for protocol in ("6", "17")]
    assert cloud.is_well(), cloud.verdict()


def test_a_new_customer_network_without_a_security_rule_gives_a_one_time_notice_and_no_failure():
    cloud = Cloud(TRANSIT, {**POD, "networks": [*POD["networks"], {"name": "new", "destination": SECOND}]})
    cloud.lists[1] += stateless(CUSTOMER)
    vips = ["10.0.0.50", "10.0.1.50"]

    notice = cloud.notices(vips, [CUSTOMER])

    assert f"the customers in new ({SECOND}) can open no connection" in notice
    assert "n1's interface eth1 (10.0.1.11), with the security list 'subnet1'" in notice
    assert (cloud.notices(vips, [CUSTOMER, SECOND]), cloud.is_well()) == ("", True)
    cloud.follow(notice)
    assert cloud.notices(vips, [CUSTOMER]) == ""


def test_a_new_customer_subnet_with_no_networks_behind_it_gets_suggested_security_rules_for_its_own_cidr():
    cloud = routers({"name": "pod2", "address": "10.0.2.50/24"}, sync_connections=True)
    cloud.lists[2] += [Rule("ingress", "all", "192.168.0.0/16", is_stateless=True)]

    notice = cloud.notices(["10.0.0.50", "10.0.1.50"], [CUSTOMER])

    assert "the customers in pod2 (10.0.2.0/24) can open no connection" in notice
    assert (
        "n1 eth2, n2 eth2: stateless ingress, TCP PORT with source port 32768-65535 from 10.0.2.0/24; stateless"
        in notice
    )


@pytest.mark.parametrize("isolated", [True, False])
def test_the_notice_about_blocked_customers_names_the_outgoing_interface_if_only_that_one_blocks_them(isolated):
    cloud = Cloud(TRANSIT, {**POD, "isolated": isolated})
    cloud.lists[0] = [Rule("ingress", "all", VENDOR)]
    cloud.lists[1] += stateless(CUSTOMER)

    assert "can open no connection, apart from SSH and ICMP: n1's interface eth0" in cloud.notices()
    cloud.follow(cloud.notices())
    assert cloud.notices() == ""


@pytest.mark.parametrize("snat", [False, True])
def test_routers_with_conntrack_sync_are_healthy_with_stateless_rules_beside_the_default_security_list(snat):
    cloud = routers(transit={**TRANSIT, "snat": snat}, sync_connections=True)
    cloud.lists[0] += [Rule("ingress", "6", "10.9.0.0/24", (9100, 9100))]
    cloud.holder["listeners"] = [listener(9100, "exporter")]

    assert cloud.is_well(), cloud.verdict()


@pytest.mark.parametrize(
    ("transit", "pod", "named"),
    [
        ([Rule("ingress", "6", VENDOR, (443, 443))], [], f"eth1 .* admits TCP 443 to {CUSTOMER}"),
        (stateless(VENDOR), [], f"eth1 .* admits TCP 1-32767 to {CUSTOMER}"),
        ([], stateless(CUSTOMER), f"eth0 .* admits TCP 1-32767 to {VENDOR}"),
    ],
)
def test_stateful_security_rules_for_forwarded_traffic_are_a_problem_only_with_conntrack_sync(transit, pod, named):
    plain, synced = Cloud(TRANSIT, POD), Cloud(TRANSIT, POD, sync_connections=True)
    for cloud in (plain, synced):
        cloud.lists[0] += transit
        cloud.lists[1] += pod

    assert plain.is_well()
    assert re.search(f"{named}.* only by stateful rules", synced.verdict()), synced.verdict()
    assert not judge(synced.statuses).is_critical
    synced.follow(synced.verdict())
    assert synced.is_well(), synced.verdict()


def test_a_standby_that_would_refuse_forwarded_traffic_on_its_way_out_would_not_take_over():
    cloud = routers()
    cloud.lists[1] = list(DEFAULT[:2])
    cloud.groups["n1"] = [RuleSet(GROUP, "group1", "customers", (Rule("egress", "all", CUSTOMER),))]

    assert (
        f"n2: would not take over: n2's interface eth1 (10.0.1.12) refuses all protocols to {CUSTOMER}"
        in cloud.verdict()
    )


def test_a_standby_whose_port_lacks_the_holders_address_pair_would_not_take_over():
    cloud = routers()
    cloud.pairs = {"n1-1": [VENDOR, "10.0.1.99"], "n2-1": []}

    assert (
        f"n2: would not take over: n2's interface eth1 (10.0.1.12) drops forwarded packets from {VENDOR}, which"
        in cloud.verdict()
    )
    for pairs in ([VENDOR], ["172.20.0.0/25", "172.20.0.128/25"]):
        cloud.pairs["n2-1"] = pairs
        assert cloud.is_well(), cloud.verdict()
    del cloud.pairs["n2-1"]
    assert cloud.is_well(), cloud.verdict()


def test_the_advice_for_a_vendor_who_calls_its_tenants_at_one_port_is_for_that_port_and_its_answers():
    cloud = Cloud({**TRANSIT, "routes": []}, {**POD, "routes": [], "snat": False}, sync_connections=True)
    cloud.lists = [[*DEFAULT, Rule("ingress", "6", VENDOR, (5666, 5666))]] * 3

    verdict = cloud.verdict()

    rules = [parsed(text) for line in re.findall(r"add to .*?: (.*)", verdict) for text in line.split("; ")]
    assert {frozenset((rule.ports, rule.source_ports)) for rule in rules} == {frozenset([(5666, 5666), (32768, 65535)])}
    assert "the security list 'subnet0' (list0) (it applies to whole subnets), or better to a security group" in verdict
    cloud.follow(verdict)
    assert cloud.is_well(), cloud.verdict()


def test_the_advice_for_a_pod_with_snat_covers_the_random_source_ports_of_its_connections():
    cloud = Cloud(TRANSIT, POD, sync_connections=True)
    cloud.lists[0] += stateless(VENDOR, "6", 5666)
    request = Rule("egress", "6", CUSTOMER, (5666, 5666), (32768, 65535), True)
    cloud.lists[1] += [request, Rule("ingress", "6", CUSTOMER, (32768, 65535), (5666, 5666), True)]

    verdict = cloud.verdict()

    assert f"stateless ingress, TCP 1024-65535 with source port 5666 from {CUSTOMER}" in verdict
    cloud.follow(verdict)
    assert "would not survive" not in cloud.verdict()


def test_advice_for_stateless_rules_has_path_mtu_discovery_unless_icmp_is_admitted():
    cloud = Cloud(TRANSIT, POD, sync_connections=True)
    assert "ICMP type" not in cloud.verdict()

    cloud.lists[1] = [ALL_OUT]

    assert f"ingress, ICMP type 3 code 4 from {WORLD}" in cloud.verdict()


def test_synced_routers_in_a_group_that_admits_everything_are_untested_and_get_no_rule():
    cloud = Cloud(TRANSIT, POD, sync_connections=True)
    cloud.groups = {
        name: [RuleSet(GROUP, "open", rules=(Rule("ingress", "all", WORLD), ALL_OUT))] for name in cloud.facts
    }

    verdict = cloud.verdict()

    assert ("may not survive a failover" in verdict, "add to" in verdict) == (True, False)
    assert verdict.endswith(UNTESTED)


def test_a_stateful_rule_for_the_routers_own_exporter_is_no_problem_beside_stateless_rules_for_one_port():
    cloud = Cloud(TRANSIT, POD, sync_connections=True)
    cloud.lists[0] += [*stateless(VENDOR, "6", 5666), Rule("ingress", "6", VENDOR, (9100, 9100))]
    cloud.lists[1] += [rule._replace(direction=OPPOSITE[rule.direction]) for rule in stateless(CUSTOMER, "6", 5666)]
    cloud.holder["listeners"] = [listener(9100, "exporter")]

    assert cloud.is_well(), cloud.verdict()


@pytest.mark.parametrize("ports", [[], [{"port": 443, "from": WORLD}]])
def test_a_proxy_that_forwards_nothing_fails_no_run_and_learns_how_to_decline_forwarding(ports):
    cloud = Cloud({**SHOP, "ports": ports}, {"name": "inner", "address": "10.0.1.50/24"})
    cloud.lists[:2] = [[DEFAULT[0], HTTPS], [Rule("egress", "6", "10.0.1.0/24", (8080, 8080))]]

    assert "set cloudvip_forwarding: none" in cloud.verdict()
    assert (judge(cloud.statuses).fails(strict=True), "add to" in cloud.verdict()) == (False, False)


@pytest.mark.parametrize(("pairs", "is_well"), [([], False), (["172.16.0.0/12"], True)])
def test_routers_whose_ports_all_lack_an_address_pair_for_their_networks_are_not_well(pairs, is_well):
    cloud = routers()
    cloud.pairs = {f"{name}-{third}": pairs for name in cloud.facts for third in range(2)}

    assert cloud.is_well() is is_well
    assert (f"add {CUSTOMER} to the allowed address pairs" in cloud.verdict()) is not is_well


# Services


def test_a_service_whose_ports_the_security_rules_all_block_is_reported_with_a_ports_entry_to_add():
    cloud = web_server(80, 443)

    verdict = cloud.verdict()

    assert "no client can reach web: TCP 80, TCP 443 is closed by the security rules of n1's interface eth0" in verdict
    assert "give VIP shop `ports: [{port: 80, from: CLIENT_NETWORK}]`" in verdict
    assert ("or add to a security group that has only n1 eth0, n2 eth0" in verdict, WORLD in verdict) == (True, False)
    assert judge(cloud.statuses).fails(strict=True)
    assert not judge(cloud.statuses, with_clients=False).problems
    cloud.follow(verdict)
    assert cloud.is_well()


@pytest.mark.parametrize("peer", ["198.51.100.7/32", "sg-load-balancer"])
def test_a_service_counts_as_reachable_if_one_port_is_open_to_one_client(peer):
    cloud = web_server(80, 443)
    cloud.lists[0] += [HTTPS._replace(peer=peer)]

    assert cloud.is_well()


@pytest.mark.parametrize(
    "sockets", [[], [listener(80, address="127.0.0.1")], [listener(80, address="10.0.0.11")], [listener(80, "other")]]
)
def test_a_service_that_does_not_listen_for_the_vip_needs_no_port(sockets):
    cloud = web_server()
    cloud.holder |= {"listeners": sockets, "udp_listeners": [listener(41234) | {"ephemeral": True}]}

    assert cloud.is_well()


@pytest.mark.parametrize("has_nat", [True, False])
def test_a_closed_port_is_untested_if_the_node_may_redirect_an_open_one_to_it(has_nat):
    cloud = web_server(8443)
    cloud.lists[0] += [HTTPS]
    # The status leaves out a VIP that is under destination NAT.
    cloud.holder["closed_at_vips"] = {} if has_nat else {"10.0.0.50": {"tcp": [], "udp": []}}

    assert (cloud.verdict().endswith(UNTESTED), "no client can reach" in cloud.verdict()) == (has_nat, not has_nat)


def test_a_port_counts_as_open_only_if_both_the_cloud_and_the_firewall_admit_it():
    cloud = web_server(80, 443)
    cloud.lists[0] += [HTTPS]
    cloud.holder["closed_at_vips"] = {"10.0.0.50": {"tcp": [[81, 65535]], "udp": []}}
    assert "by the firewall of n1" in cloud.verdict()

    cloud.holder["udp_listeners"] = [listener(53, address="10.0.0.50")]
    cloud.lists[0] += [Rule("ingress", "17", WORLD, (53, 53))]
    assert cloud.is_well()


def test_without_a_cloud_a_service_that_the_firewall_blocks_is_still_reported():
    cloud = web_server(80)
    cloud.holder["closed_at_vips"] = {"10.0.0.50": {"tcp": [[23, 65535]], "udp": []}}

    verdict = judge(ClusterStatuses.of(cloud.answers, "web"))

    assert verdict.result == "Cluster 'web' has its VIPs, but no client can reach its services."


def test_a_declared_vip_port_that_the_cloud_blocks_is_a_problem():
    cloud = web_server(ports=[{"port": 443, "from": WORLD}])
    cloud.lists[0] += [HTTPS._replace(peer="10.0.0.0/8")]

    assert f"VIP shop has the port TCP 443 from {WORLD}, refused by n1's interface eth0" in cloud.verdict()
    drifted = judge(ClusterStatuses.of(cloud.answers, "web", {**cloud.examined, "lacks": ["a run would add a rule"]}))
    assert [line for line in drifted.lines() if "->" in line] == ["  -> run site.yml"]
    cloud.follow(cloud.verdict())
    assert cloud.is_well()


# Standbys


@pytest.mark.parametrize("rule", [HTTPS, HTTPS._replace(peer="sg-load-balancer"), Rule("ingress", "50", WORLD)])
def test_a_standby_outside_the_holders_security_group_is_a_problem(rule):
    cloud = only_on_the_holder(rule)

    verdict = cloud.verdict()

    assert re.search(r"n2's interface eth0 .* refuses .* n1 admits by the security group 'clients'", verdict)
    assert "-> add n2's interface eth0 (10.0.0.12) to the security group 'clients' (group1)" in verdict
    # The inventory does not name these clients, so status.yml fails and site.yml passes.
    assert [judge(cloud.statuses).fails(strict) for strict in (True, False)] == [True, False]


def test_a_standby_that_refuses_the_clients_of_a_declared_service_would_not_take_over():
    cloud = only_on_the_holder(HTTPS)
    cloud.services = {"web": "active"}

    assert "n2: would not take over: n2's interface eth0 (10.0.0.12) refuses TCP 443" in cloud.verdict()
    assert judge(cloud.statuses).is_critical


def test_a_dashboard_that_only_the_holder_runs_and_admits_is_no_problem_beside_declared_traffic():
    cloud = web_server(5432, ports=[{"port": 5432, "from": VENDOR}])
    cloud.lists[0] += [Rule("ingress", "6", VENDOR, (5432, 5432))]
    cloud.holder["listeners"] += [listener(3000, "dashboard")]
    cloud.groups["n1"] = [RuleSet(GROUP, "group1", "dashboard", (Rule("ingress", "6", WORLD, (3000, 3000)),))]

    assert cloud.is_well(), cloud.verdict()
    assert move.plan(cloud.answers, "", "", examined=cloud.examined)["moves"]


def test_a_holder_that_blocks_traffic_which_the_standby_admits_is_a_problem():
    cloud = only_on_the_holder()
    cloud.groups["n2"] = [RuleSet(GROUP, "group2", "clients", (HTTPS,))]

    assert "n1's interface eth0 (10.0.0.11) refuses TCP 443 from 0.0.0.0/0, which n2 admits" in cloud.verdict()


@pytest.mark.parametrize(
    ("holder", "standby"),
    [
        pytest.param([HTTPS], [HTTPS._replace(peer="0.0.0.0/1"), HTTPS._replace(peer="128.0.0.0/1")], id="other words"),
        pytest.param([Rule("ingress", "6", "192.0.2.0/24", (2222, 2222))], [], id="SSH at another port"),
        pytest.param([Rule("ingress", "all", "10.0.0.12/32")], [Rule("ingress", "all", "10.0.0.11/32")], id="peers"),
        pytest.param([HTTPS._replace(peer="::/0")], [], id="IPv6 without such a VIP"),
        pytest.param([Rule("egress", "6", "::/0")], [], id="a server's own connections"),
    ],
)
def test_differences_between_security_groups_that_affect_no_client_raise_no_alarm(holder, standby):
    cloud = only_on_the_holder(*holder)
    cloud.groups["n2"] = [RuleSet(GROUP, "group2", "other", tuple(standby))]

    assert cloud.is_well(), cloud.verdict()


def test_a_rule_admitting_a_shared_security_group_does_not_hide_that_the_standby_blocks_clients():
    cloud = only_on_the_holder(HTTPS)
    cloud.lists[0] += [Rule("ingress", "all", "sg-default")]

    assert "n2's interface eth0 (10.0.0.12) refuses TCP 443" in cloud.verdict()


@pytest.mark.parametrize(
    ("rule", "standby", "line"),
    [
        (HTTPS._replace(ports=(9100, 9100)), None, "n2's interface eth0 (10.0.0.12) may refuse TCP 9100"),
        (HTTPS, RuleSet(GROUP, "group2", rules=(HTTPS._replace(peer="pl-1"),)), "may refuse TCP 443"),
        (HTTPS, RuleSet(GROUP, "group2", problem="404"), "the rules of the security group group2 cannot be read"),
    ],
)
def test_security_rules_whose_effect_is_unknown_are_reported_as_untested(rule, standby, line):
    cloud = only_on_the_holder(rule)
    cloud.groups["n2"] = [standby] if standby else []

    assert [each for each in cloud.verdict().splitlines() if each.startswith("untested: ") and line in each]
    assert cloud.verdict().endswith("All is well, but not everything is tested.")


@pytest.mark.parametrize("services", [{}, {"web": "active"}])
def test_only_a_forced_move_goes_to_a_standby_whose_security_rules_would_block_the_clients(services):
    cloud = only_on_the_holder(HTTPS, nodes=3)
    cloud.services = services
    cloud.groups["n3"] = cloud.groups["n1"]
    answers, examined, nodes = cloud.answers, cloud.examined, list(cloud.facts)
    hostvars = {
        name: {"cloudvip_cluster": "web", "status": answers[name], "__verdict_cloud": examined} for name in nodes
    }
    refusal = "n2 would not take over: n2's interface eth0"

    assert move.plan(answers, "", "", examined=examined)["moves"][0]["target"] == "n3"
    assert move.plan(answers, "", "n2", force=True, examined=examined)["moves"][0]["target"] == "n2"
    for operation in (
        lambda: move.plan(answers, "", "n2", examined=examined),
        lambda: update.plan("web", "n1", answers, examined),
        lambda: maintenance.check(cloud.statuses, "n1", is_on=True),
    ):
        with pytest.raises(RefusalError, match=refusal):
            operation()
    assert refusal in drill_plan(nodes, hostvars, "status")["problems"][0]
    # A removal moves the VIPs to n3.
    assert (refusal in str(removal_plan(nodes, "n1", nodes, hostvars, "status")["problems"])) == bool(services)
    maintenance.check(cloud.statuses, "n2", is_on=True)


def test_the_reachability_check_handles_a_thousand_customer_networks_with_security_rules_for_a_fifth():
    networks = [{"name": f"c{n}", "destination": f"172.{17 + n // 128}.{n % 128 * 2}.0/24"} for n in range(1000)]
    cloud = Cloud(TRANSIT, {**POD, "networks": networks, "routes": []}, sync_connections=True)
    cloud.lists[0] += stateless("192.168.0.0/24")
    cloud.lists[1] = [rule for each in networks[::5] for rule in stateless(each["destination"])]

    assert cloud.is_well(), cloud.verdict()
    assert "and 794 more can open no connection" in cloud.notices()


def test_interfaces_with_different_route_tables_are_a_problem_that_fails_no_run():
    cloud = Cloud(SHOP)
    cloud.route_tables = {"n2-0": "own", "n2-1": "of-an-interface-without-vips"}

    assert (
        "a failover of group main changes its routing: n1's interface eth0 (10.0.0.11) has its subnet's route table, "
        "n2's interface eth0 (10.0.0.12) has the route table own\n"
    ) in cloud.verdict()
    assert not judge(cloud.statuses).is_critical

    cloud.route_tables["n1-0"] = "own"
    assert cloud.is_well()


@pytest.mark.parametrize(("address", "name"), [("10.0.0.50", "VIP shop"), ("10.0.0.12", "n2's address 10.0.0.12")])
def test_an_address_with_a_route_table_of_its_own_is_named_as_untested(address, name):
    cloud = Cloud(SHOP)
    cloud.route_tables = {address: "own"}

    assert f"{name} has a route table of its own, own" in cloud.verdict()
    assert not judge(cloud.statuses).problems
