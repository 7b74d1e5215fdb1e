# SPDX-License-Identifier: GPL-3.0-or-later
"""A running cluster's inventory loses, empties or repeats one line: the run is refused, or changes nothing served."""

import contextlib
import random
import re

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory import role_inputs
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.networks import all_networks, networks_of

from tests.unit.plugins.properties.inventories import SUBNETS, Nodes

SEEDS = [*range(12), *(pytest.param(seed, marks=pytest.mark.soak) for seed in range(12, 1000))]
# The lists that lose an entry with its line.
FREE_LISTS = ("networks", "ports", "routes", "cloudvip_checks", "cloudvip_notify")


@pytest.fixture(autouse=True)
def _without_role_inputs(monkeypatch, tmp_path):
    """Skip the roles' argument specs, which are slow to check, and keep away from this machine's record."""
    monkeypatch.setattr(role_inputs, "yaml_load", lambda _text: {"argument_specs": {}})
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))


def some(draw, **keys):
    return {key: value for key, value in keys.items() if draw.random() < 0.5}


def draw_vip(draw, subnet, host, is_router, cloud):
    vip = {"name": f"vip{subnet}-{host}", "address": f"10.{subnet}.0.{host}/24"}
    vip |= some(draw, ports=[{"port": 53, "protocol": "udp", "from": "10.0.0.0/8"}, {"port": 80, "from": "0.0.0.0/0"}])
    if is_router and host == 50:
        vip |= some(draw, snat=True, networks=[{"name": f"net{subnet}", "destination": f"172.16.{subnet}.0/24"}])
        for network in vip.get("networks", ()):
            network |= some(draw, mapped_to=f"100.64.{subnet}.0/24", inbound=[{"port": 80, "from": "10.0.0.0/8"}])
            network |= some(draw, outbound=[])
        vip |= some(draw, isolated=True) if subnet else {}
        route = {"route_table_id": "ocid1.routetable.a", "destination": f"172.17.{subnet}.0/24"}
        vip |= some(draw, routes=[route]) if cloud == "oci" else {}
    return vip


def draw_inventory(draw):
    """Return the variables of a valid cluster."""
    cloud = draw.choice(["oci", "aws", "none"])
    engine = draw.choice(["pacemaker", "pacemaker", "keepalived", "external"])
    subnets, is_router = SUBNETS[: draw.randint(1, 3)], draw.random() < 0.6
    vips = [draw_vip(draw, net, host, is_router, cloud) for net in subnets for host in (50, 51)[: draw.randint(1, 2)]]
    group = some(draw, group="edge")
    found = {"engine": engine, "cloud": cloud, "vips": [vip | group for vip in vips], **some(draw, profile="fast")}
    if len(subnets) > 1:
        found["forwarding"] = draw.choice(["routed", "all"]) if is_router else "none"
    if cloud == "oci" and is_router and len(subnets) > 1:
        found["pods"] = [found["vips"].pop() | {"subnet_id": "ocid1.subnet.a"}]
    services = [{"name": "web", "unit": "nginx"}, {"name": "db", "unit": "mariadb", "essential": False}]
    if engine == "pacemaker" and cloud != "none":
        found |= {"fencing": cloud} | ({"fencing_tag": "ops.cluster=web"} if cloud == "oci" else {})
        services[:0] = some(draw, disk={"name": "disk", "agent": "ocf:heartbeat:Dummy"}).values()
    found |= some(draw, services=[each | group for each in services], notify=[{"command": "/bin/true"}])
    if engine == "external":
        found |= some(draw, elector="http://127.0.0.1:8008/leader")
    else:
        found |= some(draw, checks=[{"name": "ssh", "type": "tcp", "port": 22}])
    return {f"cloudvip_{name}": found[name] for name in draw.sample(sorted(found), len(found))}


def damaged(lines):
    """Yield what was done, the new lines, and whether a line of a free list was deleted."""
    for number, line in enumerate(lines):
        before, after = lines[:number], lines[number + 1 :]
        is_free = any(key in FREE_LISTS for key in keys_of(lines, number))
        yield f"dropped {line!r}", [*before, *after], is_free
        for value in re.finditer(r"(?<=\w:) (\[.*\]|[^,{}]+)", line):
            emptied = f"{line[: value.start()]} {line[value.end() :]}"
            yield f"emptied to {emptied!r}", [*before, emptied, *after], False
        yield f"repeated {line!r}", [*before, line, line, *after], False
        if line.startswith("cloudvip_"):
            yield f"repeated {line!r} at the end", [*lines, line], False


def keys_of(lines, number):
    """Yield the key of a line, and the keys in whose values it stands."""
    depth = len(lines[number])
    for line in reversed(lines[: number + 1]):
        indentation, key = re.match(r"([ -]*)\{?(\w*)", line).groups()
        if len(indentation) < depth:
            depth = len(indentation)
            yield key


def outcome(model, is_free):
    """Return what a cluster serves and what it keeps closed, without what a free list decides if `is_free`."""
    vips = [vip for group in model["groups"] for vip in group["vips"]]
    subnets = model.get("routing", {}).get("subnets", ())
    found = {
        "vips": {vip["address"] for vip in vips},
        "services": {each["unit"] or each["name"] for each in model["services"]},
        **{key: model.get(key) for key in ("cloud", "engine", "elector", "fencing")},
        **{key: {subnet["vip"] for subnet in subnets if subnet[key]} for key in ("snat", "isolated")},
    }
    forwarding = model["router"] and model["forwarding"]
    if is_free:
        # A router without its last route or network is none any more.
        return found
    return found | {
        "forwarding": forwarding,
        "ports": {vip["address"]: vip.get("ports") for vip in vips},
        "routes": {vip["address"]: vip["routes"] for vip in vips},
        "networks": {each["destination"] for _vip, each in networks_of(subnets)},
    }


def opened(running, planned):
    """Yield each network that stays, and loses its mapping or admits more."""
    had, wanted = ({n["name"]: n for _vip, n in all_networks(model)} for model in (running, planned))
    for name, before, after in ((name, had[name], wanted[name]) for name in had.keys() & wanted.keys()):
        if before.get("mapped_to") != after.get("mapped_to"):
            yield f"{name} is no longer mapped"
        for key in {"inbound", "outbound"} & before.keys():
            if key not in after or any(rule not in before[key] for rule in after[key]):
                yield f"{key} of {name} admits more"


@pytest.mark.parametrize("seed", SEEDS)
def test_no_dropped_emptied_or_repeated_line_changes_what_is_served_or_closed(seed, tmp_path):
    draw, nodes = random.Random(seed), Nodes(tmp_path)
    style = draw.choice([None, False])
    text = yaml.safe_dump(draw_inventory(draw), default_flow_style=style, sort_keys=False, width=200)
    running, harm = nodes.apply(text), []
    assert nodes.plan(text) == running

    for damage, lines, is_free in damaged(text.splitlines()):
        with contextlib.suppress(RefusalError, yaml.YAMLError):
            planned = nodes.plan("\n".join(lines))
            before, after = outcome(running, is_free), outcome(planned, is_free)
            harm += [f"{damage}: {key} {before[key]} -> {after[key]}" for key in before if before[key] != after[key]]
            harm += [f"{damage}: {text}" for text in opened(running, planned)]

    assert not harm, "\n".join([text, *harm])
