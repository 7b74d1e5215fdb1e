# SPDX-License-Identifier: GPL-3.0-or-later
"""A customer cannot reach a port. The verdict and explain.yml name the cause, wherever it is."""

import contextlib

from lab.topology import ocid
from tests.lab.routers.faults import with_defect
from tests.lab.routers.story import ADDRESSES, KEEPALIVED
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import ask, without_loss

CUSTOMER, VENDOR, NEIGHBOUR = (ADDRESSES[name] for name in ("customer3", "vendor", "customer1"))
# The port at which the lab's clients answer.
PROBE = 7


def filter_a_customer(cluster):
    cluster.vips[2]["networks"][0]["outbound"] = [{"port": PROBE, "protocol": "udp"}, {"port": 8443}]


FILTERED = KEEPALIVED.then("routers-filtered", filter_a_customer, cloudvip_log_drops=True)


def owners_rule(hook, rule):
    """Return the scripts that add and remove a rule in a table of the owner's."""
    chain = f"add chain ip owner {hook} {{ type filter hook {hook} priority 0; }}"
    return f"nft 'add table ip owner; {chain}; add rule ip owner {hook} {rule}'", "nft delete table ip owner"


def explain(cluster, target=f"{VENDOR}:{PROBE}"):
    """Return the exit status of explain.yml for a connection of the customer, and its output in one line."""
    play = cluster.play(
        "playbooks/explain.yml", *extra(explain_from=CUSTOMER, explain_to=target, explain_protocol="udp")
    )
    assert not any(play.changed.values())
    return play.returncode, " ".join(play.output.split())


@contextlib.contextmanager
def without_security_rule(network):
    """Remove the rule by which the customer's POD admits it."""
    (list_id,) = network.get_subnet(ocid("subnet", "pod2")).data.security_list_ids
    rules = network.get_security_list(list_id).data.ingress_security_rules
    others = [rule for rule in rules if rule.source != "172.16.3.0/24"]
    network.update_security_list(list_id, {"ingressSecurityRules": others})
    yield
    network.update_security_list(list_id, {"ingressSecurityRules": rules})


@contextlib.contextmanager
def without_route(network):
    table = ocid("routetable", "customer3")
    rules = network.get_route_table(table).data.route_rules
    network.update_route_table(table, {"routeRules": []})
    yield
    network.update_route_table(table, {"routeRules": rules})


@on(FILTERED)
def test_a_standby_that_drops_a_customers_port_fails_the_verdict_and_does_not_get_the_group(cluster):
    holder = cluster.holder
    rule = f"ip saddr {CUSTOMER}/24 udp dport {PROBE} drop"
    with with_defect(cluster, cluster.standbys, owners_rule("forward", rule)), without_loss(cluster):
        verdict = cluster.play("playbooks/status.yml")
        move = cluster.play("playbooks/move.yml")

        assert (verdict.returncode != 0, move.returncode != 0, cluster.holder) == (True, True, holder)
        for play in (verdict, move):
            assert f"udp dport {PROBE} drop` of nft, table ip owner, chain forward" in " ".join(play.output.split())

    assert "All is well" in cluster.run("playbooks/status.yml").output


@on(FILTERED)
def test_an_output_chain_that_drops_the_adverts_is_named_on_the_sender(cluster):
    with cluster.damaged(cluster.standby, *owners_rule("output", "ip protocol vrrp drop")) as node:
        _status, output = cluster.command(node, "cloudvip doctor")
        verdict = cluster.play("playbooks/status.yml")

    assert "`ip protocol vrrp drop` of nft, table ip owner, chain output drops VRRP to" in output
    assert verdict.returncode != 0


@on(FILTERED)
def test_one_command_names_each_cause_of_a_connection_that_fails(cluster, lab, subtests):
    holder, (broken, sound) = cluster.holder, cluster.standbys
    now = f"Now, through {holder}: the connection"

    def assert_named(cause, **question):
        status, output = explain(cluster, **question)
        assert status != 0
        assert cause in output

    with subtests.test("none"), without_loss(cluster):
        status, output = explain(cluster)
        assert (status, output.count("the connection passes, as far")) == (0, 3), output
        assert ask("customer3", VENDOR) == "vendor"

    with subtests.test("the filter"):
        assert_named(f"{now} does not pass: `outbound` of customer3 has no port 53/udp", target=f"{VENDOR}:53")

    with subtests.test("the isolation"):
        assert_named(f"{now} does not pass: pod2 and pod1: `isolated`", target=f"{NEIGHBOUR}:{PROBE}")
        assert ask("customer3", NEIGHBOUR) is None

    with subtests.test("a standby's rule"), cluster.damaged(broken, *owners_rule("forward", "udp dport 7 drop")):
        status, output = explain(cluster)
        assert f"{now} passes" in output
        assert f"After a failover to {sound}: the connection passes" in output
        assert f"After a failover to {broken}: the connection does not pass: the rule `udp dport 7 drop`" in output
        assert status != 0

    with subtests.test("a security list"), without_security_rule(lab.network()):
        wait_until("the customer to be cut off", lambda: ask("customer3", VENDOR) is None)
        assert_named(f"{now} does not pass: UDP 7 from {CUSTOMER}/32 is refused by")

    with subtests.test("a route of the cloud"), without_route(lab.network()):
        wait_until("the customer to be cut off", lambda: ask("customer3", VENDOR) is None)
        assert_named(f"{now} does not pass: the route that takes {VENDOR} to pod2 is missing")
