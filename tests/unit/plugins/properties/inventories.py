# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the input checks of site.yml on the text of an inventory, against nodes on which an earlier one was applied."""

import json
import re
from dataclasses import dataclass, field
from pathlib import Path

import yaml
from ansible_collections.cloudvip.ha.plugins.module_utils._network.host import read_config
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.generation import known_generations
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import agent_fingerprint
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import TABLE
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model import absence, complete
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.applied import model_file
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run import cluster
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import changes

NODES = ["n1", "n2"]
SUBNETS = range(3)
# What the nodes need of a VIP's object, in any cloud.
CLOUD_OBJECT = {"subnet_id": "ocid1.subnet.a", "routes": [], "anchors": {}}


def bare_fact(number):
    """Return the fact of a new node with an interface in each subnet 10.N.0.0/24."""
    vnics = [
        {
            "vnic_id": f"ocid1.vnic.{number}{subnet}",
            "mac": f"02:00:00:00:0{subnet}:0{number}",
            "private_ip": f"10.{subnet}.0.1{number}",
            "subnet_cidr": f"10.{subnet}.0.0/24",
            "virtual_router_ip": f"10.{subnet}.0.1",
            "interface": f"eth{subnet}",
            "addressed": True,
            "owned": False,
            "table": None,
            "way_out": not subnet,
        }
        for subnet in SUBNETS
    ]
    identity = {"instance_id": f"ocid1.instance.{number}", "tenancy_id": "ocid1.tenancy.a", "region": "r"}
    return {**identity, "vnics": vnics, "site": {}, "vips": []}


class Task:
    """The first node's task in the role `node`, with a file of group_vars."""

    node, check_mode = NODES[0], False

    def __init__(self, text, facts, extra):
        self.text, self.extra, written = text, extra, yaml.load(text, yaml.CSafeLoader)
        if not isinstance(written, dict):
            raise yaml.YAMLError("Ansible refuses variables that are no mapping")
        self.hostvars = {
            node: {**written, "group_names": ["cloudvip", "web"], "ansible_facts": {"cloudvip_vnic": fact}}
            for node, fact in facts.items()
        }
        self.variables = self.values = {
            **written,
            **{f"node_{name}": written.get(f"cloudvip_{name}", row.default) for name, row in TABLE.items()},
            "node_vips": written.get("cloudvip_vips", [] if "cloudvip_pods" in written else None),
            "groups": dict.fromkeys(("all", "cloudvip", "web"), NODES),
            "ansible_inventory_sources": [],
            **dict.fromkeys(("ansible_play_hosts", "ansible_play_hosts_all"), NODES),
            **extra,
        }
        self.variable = self.variables.get

    def is_extra_variable(self, name):
        return name in self.extra

    def loaded_files(self):
        return ["web.yml"]

    def file_text(self, _path):
        return self.text


@dataclass
class Nodes:
    """The nodes of a cluster, whose config.json lie in a directory."""

    directory: Path
    facts: dict = field(default_factory=lambda: {node: bare_fact(number) for number, node in enumerate(NODES, 1)})

    def plan(self, text, absent=(), **extra):
        """Return the model that a run with these extra variables would apply. Raises RefusalError."""
        task = Task(text, self.facts, extra)
        task.variables["compared"] = {"remembered": absence.stored_facts(NODES, absent, task.hostvars, (), "")[0]}
        cluster.ClusterInputs(task, "web", NODES).check()
        return cluster.predict_model(task, cluster="web", nodes=NODES, compared="compared")["model"]

    def apply(self, text, nodes=NODES, absent=(), **extra):
        """Write the nodes' config.json as a run does, read their facts again, and return the model."""
        model = self.plan(text, absent, **extra)
        addresses = [vip["address"] for group in model["groups"] for vip in group["vips"]]
        completed = complete(model, {address: {"id": address, **CLOUD_OBJECT} for address in addresses})
        known = known_generations(self.facts.values())
        for node in nodes:
            path = self.directory / node / "config.json"
            path.parent.mkdir(exist_ok=True)
            path.with_name("model.json").write_text(json.dumps(model_file(completed)))
            path.write_text(json.dumps(agent_config(completed, node, self.facts[node]["vnics"], known=known)))
            self.read(node)
        return model

    def read(self, node):
        stored = read_config(str(self.directory / node / "config.json"))
        self.facts[node] |= {"site": stored.site, "vips": stored.vips, "applied_model": stored.applied_model}

    def changes(self, text, **extra):
        """Return the inventory's part of the list of a run's changes, without the cluster's name."""
        lines = changes(self.plan(text, **extra), self.facts, agent_fingerprint())
        return [line.removeprefix("web: ") for line in lines]

    def refusal(self, text, **extra):
        """Return the refusal of a run, or "" if there is none."""
        try:
            self.plan(text, **extra)
        except RefusalError as error:
            return str(error)
        return ""


def consent_in(refusal):
    """Return the extra variables that a refusal prints."""
    return dict(re.findall(r"-e (cloudvip_confirm)=(\S+)", refusal))


def inventory(*vips, **settings):
    """Return the text of a cluster's variables. By default, it has one VIP in a plain network."""
    written = {"cloud": "none", "vips": list(vips or [{"name": "shop", "address": "10.0.0.50/24"}]), **settings}
    return yaml.safe_dump({f"cloudvip_{name}": value for name, value in written.items()}, sort_keys=False)
