# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Turn what earlier releases have left on a node, or report from it, into today's format.

Format 1 of config.json, up to release 0.8.0, has no key `format`, and each release has added keys to it. A setting that
its section `site` lacks is unknown. The files of releases that kept no record are recognised in `_record/marks.py`.
"""

import json
from typing import Any, Dict, Iterable, List, Mapping

from ._secrets.sealed import shown_check

# A comment that identifies a corosync.conf from before the role wrote its marker.
COROSYNC_MARK = "A node that dies silently is given up after token + consensus"
# The id and the value of the property `maintenance-mode` with which 0.7.0 stops a cluster.
STOP_MODE = ("cloudvip-stopped", "true")
# The keys of `site` up to 0.9.0 whose content is in model.json now.
IN_MODEL = ("behind", "customers", "services", "mtus")
# The settings that a cluster had before a release began to store them in `site`.
_STORED_LATER = ("cloud", "engine", "profile", "fencing", "linger", "sync_connections", "router")
# The keys of the inventory that config.json does not show, by the kind of entry in the model.
_NOT_IN_CONFIG = {
    "cluster": ["command", "fencing_cloud", "fencing_scope", "notify", "virtual_router_ids", "order"],
    "node": ["command_secrets", "fence_device", "interface"],
    "group": ["preferred_node"],
    "vip": ["interface", "id", "display_name", "tags", "defined_tags", "public_ip", "routes", "subnet_id", "nsg_ids"],
    "service": ["name", "options", "check", "test", "files", "timeouts"],
}


def config(stored: Dict[str, Any]) -> Dict[str, Any]:
    """Return the content of config.json in today's format. Release 0.1.0 has no `site`."""
    if "format" in stored:
        return stored
    return {"interfaces": [], "shared_interfaces": [], "groups": {}, "site": {}, "generation": {}, **stored}


def forwarding(site: Mapping[str, Any]) -> str:
    """Return the `forwarding` of a `site`. Before 0.3.0, routers forward everything, and 0.1.0 builds only routers."""
    stored = site.get("forwarding", "all" if site.get("router", True) else "routed")
    return "all" if stored == "kept" else str(stored)


def applied_model(config: Mapping[str, Any], checks: Mapping[str, Any]) -> Dict[str, Any]:
    """Derive the applied model of a node without model.json, which came after 0.9.0. `unknown` has what it lacks.

    :param checks: the content of checks.json
    """
    site = config["site"]
    derived = ("program", "interfaces", "strict_arp", "routing", "tests", "ports", *IN_MODEL)
    unknown = [*_NOT_IN_CONFIG["cluster"], *(name for name in _STORED_LATER if name not in site)]
    elector = {"elector": config["elector"]} if "elector" in config else {}
    # Up to 0.4.0, a node has only the names of the services with an OCF agent.
    of_services = ["agent", "group", "essential"] if site.get("agents") and "ocf_services" not in config else []
    return {
        **elector,
        **{key: value for key, value in site.items() if key not in derived},
        "forwarding": forwarding(site),
        "nodes": list(site.get("addresses", ())),
        "groups": [_applied_group(name, group, site) for name, group in config["groups"].items()],
        "routing": {"subnets": [_applied_subnet(each, site) for each in config.get("routing", {}).get("subnets", ())]},
        "services": _applied_services(config),
        "checks": [shown_check(check) for check in checks.get("checks", ())],
        "unknown": {**_NOT_IN_CONFIG, "cluster": unknown, "service": [*_NOT_IN_CONFIG["service"], *of_services]},
    }


def _applied_group(name: str, group: Mapping[str, Any], site: Mapping[str, Any]) -> Dict[str, Any]:
    vips = []
    for vip in group["vips"]:
        ports = [port for port in site.get("ports", ()) if port["address"] == vip["address"]]
        vips.append(
            {
                **{key: vip[key] for key in ("name", "address", "prefix")},
                "group": name,
                "ports": [{key: port[key] for key in ("protocol", "ports", "source")} for port in ports],
                "mtu": site.get("mtus", {}).get(vip["address"]),
            }
        )
    return {"name": name, "vips": vips}


def _applied_subnet(subnet: Mapping[str, Any], site: Mapping[str, Any]) -> Dict[str, Any]:
    # config.json has the subnet's gateway in `via` if the inventory has no such key.
    gateways = {nic.get("virtual_router_ip") for each in site.get("members", {}).values() for nic in each["vnics"]}
    networks = [
        {key: value for key, value in network.items() if key != "via" or value not in gateways}
        for network in subnet["networks"]
    ]
    return {**subnet, "networks": json.dumps(networks)}


def _applied_services(config: Mapping[str, Any]) -> List[Dict[str, Any]]:
    services = {}
    for group in config["groups"]:
        for each in (*config.get("ocf_services", {}).get(group, ()), *config.get("services", {}).get(group, ())):
            name = each.get("unit") or each["name"]
            known = {key: each.get(key) for key in ("unit", "agent", "essential")}
            services[name] = {"name": name, "group": group, **known}
    for name in config["site"].get("agents", ()):
        services.setdefault(name, {"name": name, "unit": None})
    return list(services.values())


def status(printed: Dict[str, Any]) -> Dict[str, Any]:
    """Complete the output of `cloudvip status --json`. Earlier agents list failed services only for the whole node."""
    failed = printed.get("failed_services")
    if failed:
        for group in printed.get("groups", {}).values():
            group.setdefault("failed_services", failed)
    return {"program_version": "0.1.0", **printed}


def has_missed(own: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Return whether a node without a generation has missed a change, by its status and another node's.

    Upgrading an unchanged cluster gives it generation 1. If nodes without a generation differ, either may be newer.
    """
    ours, theirs = (
        {name: group["revision"] for name, group in each["groups"].items() if group.get("revision")}
        for each in (own, other)
    )
    return bool(other.get("generation", {}).get("number", 0) > 1 or ours != theirs)


def ban_removals(groups: Iterable[str], nodes: List[str]) -> List[Dict[str, Any]]:
    """Return the `locations` that delete the bans of 0.4.0's agent on groups with services. They block a failover."""
    return [{"id": f"cloudvip-damping.{group}.{node}", "state": "absent"} for group in groups for node in nodes]
