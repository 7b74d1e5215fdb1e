# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark takeovers in AWS against the ClusterLabs resource agents and the AWS CLI, as packaged by Debian."""

from __future__ import annotations

import functools
import json
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import boto3
import botocore.session

from bench.failover import until
from bench.measures import turns
from bench.rig import AGENT, CACHE, COMMAND, OCF_ENVIRONMENT, ROOT, Node, Run, host, new_lab
from bench.stats import Measure, Series
from lab import paths
from lab.aws.account import VPC, stable_id
from lab.control import Control
from lab.probe import NS_PER_MS, Probe, Target
from lab.topology import REGION

_TABLES = [stable_id("rtb", name) for name in ("app", "second", "third", "fourth", "fifth")]
_CONFIG = paths.STATE / "aws/config"
_CA = paths.STATE / "pki/ca.pem"
_ROUTED = "10.99.0.10"
_GROUPS = {"addresses": [f"10.20.1.{101 + number}" for number in range(10)], "routed": [_ROUTED]}
_LATENCY = {"effect": "latency", "service": "api", "latency_ms": 150}
_THEIRS = "/usr/lib/ocf/resource.d/heartbeat"
_ENVIRONMENT = {
    **OCF_ENVIRONMENT,
    "AWS_CA_BUNDLE": "/etc/ssl/certs/ca-certificates.crt",
    "OCF_RESOURCE_INSTANCE": "bench",
    "OCF_RESKEY_CRM_meta_timeout": "60000",
    "OCF_RESKEY_CRM_meta_interval": "5000",
    "OCF_RESKEY_ip": _ROUTED,
    "OCF_RESKEY_interface": "ens3",
    "OCF_RESKEY_routing_table": ",".join(_TABLES),
    "OCF_RESKEY_secondary_private_ip": _GROUPS["addresses"][0],
}
_INSTALL = f"""
DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends resource-agents awscli curl &&
aws configure set region {REGION}
"""


def _settings() -> dict[str, Any]:
    vips = [{"name": f"a{n}", "address": f"{a}/24", "group": "addresses"} for n, a in enumerate(_GROUPS["addresses"])]
    return {
        "cloudvip_cloud": "aws",
        "cloudvip_aws_profile": "lab",
        "cloudvip_aws_config_file": str(_CONFIG),
        "cloudvip_aws_ca_bundle": str(_CA),
        "cloudvip_vips": [*vips, {"name": "routed", "address": f"{_ROUTED}/32", "group": "routed"}],
        "cloudvip_aws_route_tables": _TABLES,
    }


class Contest:
    """Two nodes in the emulated AWS, for timing VIP takeovers from n1 to n2. The methods raise BenchError.

    keepalived is stopped, so only the benchmark moves the VIPs.
    """

    def __init__(self) -> None:
        new_lab("--cloud", "aws", "--topology", str(ROOT / "bench/topology_aws.yml"))
        settings = ("--extra-vars", json.dumps(_settings()))
        host(
            "ansible-playbook",
            "site.yml",
            "--inventory",
            "bench/inventory_failover",
            *settings,
            log=CACHE / "playbook.log",
        )
        self._old = Node("n1")
        self._new = Node("n2")
        for node in (self._new, self._old):
            node.sh("systemctl stop keepalived cloudvip-vrrp")
        self._new.sh(_INSTALL)
        core = botocore.session.Session(profile="admin")
        core.set_config_variable("config_file", str(_CONFIG))
        iam = boto3.Session(botocore_session=core).client("iam", verify=str(_CA))
        policy = {"Statement": [{"Effect": "Allow", "Action": "ec2:DescribeInstances", "Resource": "*"}]}
        iam.put_role_policy(RoleName=f"cloudvip-failover-{VPC}", PolicyName="bench", PolicyDocument=json.dumps(policy))
        Control().add_fault(_LATENCY)

    def run(self, script: str, group: str, node: Node | None = None) -> Run:
        """Run and time a shell script that calls resource agents, by default on the node that takes the VIPs over."""
        return (node or self._new).time(["/bin/sh", "-ec", script], {**_ENVIRONMENT, "OCF_RESKEY_group": group})

    def takeover(self, group: str, script: str) -> float:
        """Return the ms from starting the resource agents until every VIP answers from the node that takes over."""
        targets = [Target("vip", address, "client", address) for address in _GROUPS[group]]
        # Use `cloudvip release`: the resource agent's stop would keep the VIPs on loopback for a while, where they
        # would still answer.
        self._new.sh(f"{COMMAND} release {group}")
        self.run(f"{AGENT} stop; {AGENT} start", group, self._old)

        def first_answers(node: str, since: int) -> list[int]:
            found = (next((s.sent for s in probe.samples(t, since) if s.by == node), 0) for t in targets)
            return [sent for sent in found if sent]

        with Probe(targets, interval_ms=20) as probe:
            until(lambda: len(first_answers("n1", 0)) == len(targets), "answers of n1")
            began = self.run(script, group).began
            until(lambda: len(first_answers("n2", began)) == len(targets), "answers of n2")
        return (max(first_answers("n2", began)) - began) / NS_PER_MS


def _awsvip(addresses: Sequence[str], is_hurried: bool) -> str:
    """Return a script that starts the resource agent awsvip for each address, and adds the address with `ip`.

    The agents run sequentially, as in a Pacemaker group, or with `is_hurried` in parallel and with api_delay=0.
    """
    start = f"OCF_RESKEY_api_delay={0 if is_hurried else 3} {_THEIRS}/awsvip start"
    end = "&" if is_hurried else ";"
    each = (f"(OCF_RESKEY_secondary_private_ip={a} {start}; ip address add {a}/24 dev ens3){end}" for a in addresses)
    return " ".join([*each, "wait"])


def aws(count: int) -> list[Measure]:
    """Run each AWS measurement `count` times. Raises BenchError."""
    contest = Contest()
    addresses = _GROUPS["addresses"]

    def measure(contenders: Mapping[str, Callable[[], float]]) -> dict[str, Series]:
        values: dict[str, list[float]] = {name: [] for name in contenders}
        turns(count, *(functools.partial(lambda name: values[name].append(contenders[name]()), n) for n in contenders))
        return {name: Series(tuple(found), "ms") for name, found in values.items()}

    def cpu(agent: str, group: str) -> float:
        return contest.run(f"{agent} monitor", group).cpu * 1000

    measures = []
    for group, title, agent, theirs in (
        (
            "addresses",
            "10 addresses",
            "awsvip",
            {"": _awsvip(addresses, False), ", at once, api_delay=0": _awsvip(addresses, True)},
        ),
        ("routed", "5 route tables", "aws-vpc-move-ip", {"": f"{_THEIRS}/aws-vpc-move-ip start"}),
    ):
        scripts = {"cloudvip": f"{AGENT} start", **{agent + how: script for how, script in theirs.items()}}
        took = measure({name: functools.partial(contest.takeover, group, each) for name, each in scripts.items()})
        ours = took.pop("cloudvip")
        measures += [Measure(f"takeover of {title}", name, ours, series, 1 / 2) for name, series in took.items()]
        contest.takeover(group, scripts["cloudvip"])
        # Set the parameter `monapi`. Without it, the monitor action of the resource agent aws-vpc-move-ip would not
        # call the EC2 API at all.
        monitors = {"ours": AGENT, "theirs": f"OCF_RESKEY_monapi=true {_THEIRS}/{agent}"}
        used = measure({name: functools.partial(cpu, each, group) for name, each in monitors.items()})
        measures.append(Measure(f"CPU of a monitor for {title}", f"one {agent}", used["ours"], used["theirs"], 1 / 10))
    return measures
