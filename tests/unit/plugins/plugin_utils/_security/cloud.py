# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with security rules, the verdict on it, and a user who follows the printed advice."""

import json
import re
from itertools import product

from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.rule_sets import (
    GROUP,
    LIST,
    Rule,
    RuleSet,
    security_view,
)
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import ALL_IS_WELL, judge, report
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security import notices
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.links import SecurityView, describe

from tests.unit.plugins.models import vip_model
from tests.unit.plugins.plugin_utils._reports.test_verdict import node

WORLD, VENDOR, CUSTOMER, SECOND = "0.0.0.0/0", "172.20.0.0/24", "172.16.1.0/24", "172.16.2.0/24"
PORT = 7777
ALL_OUT = Rule("egress", "all", WORLD)
DEFAULT = (Rule("ingress", "6", WORLD, (22, 22)), Rule("ingress", "1", WORLD), ALL_OUT)
HTTPS = Rule("ingress", "6", WORLD, (443, 443))
SHOP = {"name": "shop", "address": "10.0.0.50/24"}
TABLE = "ocid1.routetable.oc1..a"
TRANSIT = {"name": "transit", "address": "10.0.0.50/24", "routes": [{"route_table_id": TABLE, "destination": CUSTOMER}]}
POD = {
    "name": "pod",
    "address": "10.0.1.50/24",
    "snat": True,
    "isolated": True,
    "networks": [{"name": "acme", "destination": CUSTOMER}],
    "routes": [{"route_table_id": TABLE, "destination": VENDOR}],
}


def listener(port, unit="web", address="0.0.0.0", program="nginx"):
    return {"address": address, "port": port, "program": program, "unit": unit}


def stateless(network, protocol="all", port=None):
    """Return stateless rules for connections from the network. Without a port, they also cover connections to it."""
    ports = port and (port, port)
    return Rule("ingress", protocol, network, ports, None, True), Rule("egress", protocol, network, None, ports, True)


class Cloud:
    """A fake cluster whose holder is n1. Each subnet has a list with the default rules.

    groups: those of all interfaces of a node. own: those of one, by the node and the interface's number.
    """

    def __init__(self, *vips, nodes=2, needs_stateless=True, **settings):
        self.facts = {
            f"n{n}": {
                "instance_id": f"ocid1.instance.{n}",
                "vnics": [
                    {
                        "vnic_id": f"n{n}-{third}", "mac": f"02:00:00:00:0{third}:0{n}", "interface": f"eth{third}",
                        "private_ip": f"10.0.{third}.1{n}", "subnet_cidr": f"10.0.{third}.0/24",
                        "virtual_router_ip": f"10.0.{third}.1",
                    }
                    for third in range(3)
                ],
            }
            for n in range(1, nodes + 1)
        }  # fmt: skip
        self.model = vip_model(list(vips), cluster="web", nodes=list(self.facts), vnics=self.facts, **settings)
        self.lists, self.groups = [list(DEFAULT) for _ in range(3)], {name: [] for name in self.facts}
        self.own = {place: [] for place in product(self.facts, range(3))}
        self.needs_stateless, self.services, self.pairs = needs_stateless, {}, {}
        self.route_tables = {}
        self.holder = {"listeners": [], "udp_listeners": []}

    def sets(self, name, third):
        """Return the lists and groups of a node's interface, or without a name those of another host in its subnet."""
        rules = self.lists[third]
        number = next(number for number, each in enumerate(self.lists) if each is rules)
        lists = [RuleSet(LIST, f"list{number}", f"subnet{number}", tuple(rules))] if rules is not None else []
        return [*lists, *self.groups.get(name, ()), *self.own.get((name, third), ())]

    @property
    def examined(self):
        interfaces = {f"{name}-{third}": self.sets(name, third) for name in self.facts for third in range(3)}
        view = security_view(interfaces, self.needs_stateless, self.pairs, self.route_tables, for_ports=["ports"])
        security = describe(self.model, self.facts, view)
        return json.loads(json.dumps({"security": security}))

    @property
    def answers(self):
        statuses = {name: node(holds=name == "n1", services=self.services, maintenance=None) for name in self.facts}
        for status in statuses.values():
            group = status["groups"]["a"]
            vips = [
                {**group["vips"][0], "name": v["name"], "address": v["address"]}
                for v in self.model["groups"][0]["vips"]
            ]
            status["groups"] = {"main": {**group, "vips": vips, "lingering": None}}
        statuses["n1"] |= self.holder
        return {name: {"rc": 0, "stdout": json.dumps(status)} for name, status in statuses.items()}

    @property
    def statuses(self):
        return ClusterStatuses.of(self.answers, "web", self.examined)

    def verdict(self):
        judged = judge(self.statuses)
        return "\n".join([*judged.lines(), judged.result] if judged.problems else report([judged], False)[2:])

    def is_well(self):
        return self.verdict().endswith(ALL_IS_WELL)

    def notices(self, had_vips=(), had_networks=()):
        networks = json.dumps([{"name": "somebody", "destination": network} for network in had_networks])
        applied = json.dumps({"routing": {"subnets": [{"vip": "192.0.2.50", "networks": networks}]}})
        facts = {name: {"vips": list(had_vips), "applied_model": applied} for name in self.facts}
        return "\n".join(notices.new_customers(self.model, facts, SecurityView.of(self.examined["security"])))

    def follow(self, advice):
        """Do as a message says, with PORT and the network on an interface's side for the placeholders."""
        joins = re.findall(r"add (n\d)'s interface eth(\d) \S+ to (.*)", advice)
        steps = re.findall(r"add to (.*?): (.*)", advice)
        assert steps or joins, advice
        for name, third, places in joins:
            groups = {each.id: each for each in self.every_group()}
            self.own[name, int(third)] += [groups[key] for key in re.findall(r"\((\S+)\)", places)]
        for place, texts in steps:
            side = re.search(r"eth(\d)", place)
            network = CUSTOMER if side and side[1] == "1" else VENDOR
            texts = re.sub(r"\w+_NETWORK", network, texts).replace("PORT", str(PORT))
            self._add(place, tuple(map(parsed, texts.split("; "))))

    def every_group(self):
        return [each for groups in (*self.groups.values(), *self.own.values()) for each in groups]

    def _add(self, place, rules):
        if found := re.match(r"the security list 'subnet(\d)'", place):
            self.lists[int(found[1])] += rules
        elif found := re.match(r"the security group .*?\((\S+)\)", place):
            for groups in (*self.groups.values(), *self.own.values()):
                groups[:] = [g._replace(rules=g.rules + rules) if g.id == found[1] else g for g in groups]
        else:
            group = RuleSet(GROUP, f"new{len(self.every_group())}", "advised", rules)
            for name, third in re.findall(r"(n\d) eth(\d)", place) or product(
                self.facts, re.findall(r"eth(\d)", place)
            ):
                self.own[name, int(third)].append(group)


def parsed(text):
    pattern = (
        r"(stateless )?(\w+), (all protocols|TCP|UDP|ICMP type 3 code 4|IP protocol \w+) ?([\d-]*)"
        r"(?: ?with source port ([\d-]+))? (?:from|to) (\S+)"
    )
    flag, direction, protocol, *ports, peer = re.fullmatch(pattern, text).groups()
    spans = [(int(p.split("-")[0]), int(p.split("-")[-1])) if p else None for p in ports]
    number = {"TCP": "6", "UDP": "17", "all": "all", "ICM": "1"}.get(protocol[:3], protocol.split()[-1])
    return Rule(direction, number, peer, *spans, bool(flag))
