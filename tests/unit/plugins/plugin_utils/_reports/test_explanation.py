# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of explain.yml."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.rule_sets import Rule
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.explanation import Asked, explain

from tests.unit.plugins.plugin_utils._security.cloud import CUSTOMER, POD, TRANSIT, VENDOR, WORLD, Cloud

CLIENT, SERVER = "172.16.1.10", "172.20.0.20"
PASSES = "the connection passes, as far as it was seen."


def answer(is_standby, cause="", is_declared=True):
    crossing = {"source": CLIENT, "destination": SERVER, "port": 8443}
    path = {
        "connection": "TCP from A to B",
        "protocol": "tcp",
        "is_declared": is_declared,
        "is_standby": is_standby,
        "passes": not cause,
        "cause": cause,
        "remedy": cause and "mend it",
        "steps": [{"step": "firewall", "text": cause or "no rule drops it"}],
        "arrival": {**crossing, "interface": "eth1"},
        "departure": None if cause else {**crossing, "interface": "eth0"},
    }
    return {"rc": int(bool(cause)), "stdout": json.dumps({"paths": [path]})}


@pytest.fixture
def cloud():
    made = Cloud(TRANSIT, POD)
    made.lists[1].append(Rule("ingress", "6", CUSTOMER, (8443, 8443)))
    return made


def report(cloud, second=None, **examined):
    answers = {"n1": answer(is_standby=False), "n2": second or answer(is_standby=True)}
    lines, passes = explain([Asked("web", answers, {**cloud.examined, **examined})])
    return "\n".join(lines), passes


def test_the_clouds_steps_surround_those_of_the_node(cloud):
    assert report(cloud) == (
        f"""\
TCP from A to B, in cluster web
n1:
  cloud route  {VENDOR} takes {SERVER} to pod
  cloud rules  eth1 admits TCP 8443 from {CLIENT}/32
  firewall     no rule drops it
  cloud rules  eth0 admits TCP 8443 to {SERVER}/32
  cloud route  {CUSTOMER} takes the answer for {CLIENT} to transit
n2, as if it held the VIPs: the same as n1

Now, through n1: {PASSES}
After a failover to n2: {PASSES}
Not seen: the client and the server themselves, and other routers and rules on the way.""",
        True,
    )


@pytest.mark.parametrize(
    ("second", "expected"),
    [
        (answer(True, "a rule drops it"), "After a failover to n2: the connection does not pass: a rule drops it.\n"),
        ({"unreachable": True, "msg": "No route to host"}, "n2: untested: No route to host."),
        ({"rc": 2, "stdout": "", "stderr": "invalid choice: 'explain'"}, "run playbooks/site.yml"),
    ],
)
def test_a_standby_that_drops_it_or_does_not_answer_is_named_beside_the_holders_result(cloud, second, expected):
    text, passes = report(cloud, second)

    assert (f"Now, through n1: {PASSES}" in text, expected in text, passes) == (True, True, False)


@pytest.mark.parametrize(
    ("side", "rules"),
    [
        (1, []),
        # The answers to a stateless rule need one of their own.
        (1, [Rule("ingress", "6", CUSTOMER, (8443, 8443), None, True)]),
        (0, [Rule("egress", "6", WORLD, (443, 443))]),
    ],
)
def test_a_security_list_that_refuses_it_is_named_and_the_advice_opens_it(cloud, side, rules):
    cloud.lists[side][:] = rules

    text, passes = report(cloud)

    assert (f"with the security list 'subnet{side}'" in text, passes) == (True, False)
    assert "is refused by" in text.partition("\n\n")[0].splitlines()[-1]
    cloud.follow(text.partition("-> ")[2].splitlines()[0])
    assert report(cloud)[1]


@pytest.mark.parametrize(("destination", "passes"), [(VENDOR, False), (CUSTOMER, False), ("172.16.2.0/24", True)])
def test_a_missing_route_stops_it_only_if_the_request_or_the_answer_needs_that(cloud, destination, passes):
    problem = f"a run would create the route to {destination} in a table"

    text, found = report(cloud, lacks=[problem])

    assert (problem in text, found) == (True, passes)


def test_a_port_without_an_address_pair_for_the_client_stops_it(cloud):
    cloud.pairs = {"n1-0": [CUSTOMER], "n2-0": []}

    assert "After a failover to n2: the connection does not pass: n2's interface eth0" in report(cloud)[0]


def test_what_cannot_be_seen_is_listed_and_is_no_failure():
    cloud = Cloud({**TRANSIT, "routes": []}, POD)
    cloud.lists[1].append(Rule("ingress", "6", "ocid1.networksecuritygroup.a"))

    text, passes = report(cloud)

    assert passes
    assert f"Not seen: whether a route of yours takes the answer for {CLIENT} to transit" in text
    assert "Not seen: whether eth1 refuses TCP 8443" in text
    assert "Not seen: the cloud's routes and rules: no key." in report(cloud, security={}, unexamined="no key.")[0]


def test_a_cluster_that_knows_neither_end_is_left_out_unless_none_knows_one():
    known = Asked("web", {"n1": answer(False)}, {})
    other = Asked("other", {"n3": answer(False, "no route", is_declared=False)}, {})
    wrong = Asked("third", {"n5": {"rc": 2, "stdout": "", "stderr": "expected an address"}}, {})

    assert explain([known, other, wrong]) == explain([known])
    assert explain([wrong]) == (["n5: expected an address"], False)


def test_it_does_not_pass_while_no_node_holds_the_vips():
    lines, passes = explain([Asked("web", {"n1": answer(True)}, {})])

    assert ("Now: no node" in "".join(lines), passes) == (True, False)
