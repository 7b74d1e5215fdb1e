# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Compare what a cluster needs with what the cloud has, and plan the changes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ....module_utils._peers import old_rules
from ..._engines import traffic_of
from ..preview import Preview, Result
from .failures import openstack_failures
from .requests import Vnics, openstack_model, openstack_needed, openstack_requests, openstack_unlisted_vips


@dataclass(frozen=True)
class Inputs:
    """The options of the action `openstack_plan`, which documents them. Each step gets only those that it needs.

    :param vnics: the fact ``cloudvip_vnic`` of each node
    """

    vnics: Vnics
    model: Mapping[str, Any] = field(default_factory=dict)
    cluster: str = ""
    engine: str = ""
    vips: object = None
    security: bool = True
    security_group: str = ""
    external_network: str | None = None
    credential_problems: Sequence[str] = ()
    ports: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    security_rules: Sequence[Mapping[str, Any]] = ()


def plan_main(given: Inputs, cloud: Preview) -> Result:
    """Return the requests that would change something, and what later entry points need to know."""
    model = given.model
    wanted, present, absent = (openstack_requests(model, given.vnics, state) for state in (None, "present", "absent"))
    reserved = cloud.check("openstack_vip", cluster=given.cluster, vips=wanted["vips"])
    # Without the removals, which a run makes last: a port needs room for the new pairs beside all old ones.
    pairs = cloud.check("openstack_address_pair", pairs=present["pairs"])
    if absent["pairs"]:
        cloud.check("openstack_address_pair", pairs=absent["pairs"])
    security = cloud.check("openstack_security_group", **_security_options(given, wanted)) if given.security else {}
    ports, floating = reserved.get("vips", {}), {}
    if reserved and (floating_ips := openstack_requests(model, given.vnics, "present", ports)["floating_ips"]):
        place = {"cluster": given.cluster, "network": given.external_network, "ports": wanted["members"]}
        floating = cloud.check("openstack_floating_ip", **place, floating_ips=floating_ips)
    cloud.problems += given.credential_problems
    if cloud.problems:
        return {"vips": ports}

    requests = {
        "security_group": (security, _security_options(given, wanted)),
        "vips": (reserved, present["vips"]),
        "pairs": (pairs, present["pairs"]),
    }
    rules = (security.get("security_group") or {}).get("rules", [])
    unlisted = openstack_unlisted_vips(reserved.get("unlisted", {}))
    return {
        "requests": {kind: request for kind, (planned, request) in requests.items() if cloud.differs(planned)},
        "vips": ports,
        "completed_model": openstack_model(model, ports),
        "notices": pairs["notices"],
        "changes_references": cloud.differs(floating),
        "security_rules": rules,
        "unlisted": unlisted,
        "has_leftovers": bool(unlisted or old_rules(traffic_of(model), rules)),
    }


def plan_model(given: Inputs, _cloud: Preview) -> Result:
    """Return the model with the ports that the role has just reserved."""
    return {"vips": given.ports, "completed_model": openstack_model(given.model, given.ports)}


def plan_references(given: Inputs, _cloud: Preview) -> Result:
    """Return the floating IPs of the VIPs that are present."""
    return {"requests": openstack_requests(given.model, given.vnics, "present", given.ports)}


def plan_absent(given: Inputs, _cloud: Preview) -> Result:
    """Return the requests that delete the absent VIPs, and the security rules of a previous engine."""
    rules = old_rules(traffic_of(given.model), given.security_rules)
    return {"requests": {**openstack_requests(given.model, given.vnics, "absent"), "rules": rules}}


def plan_permissions(given: Inputs, cloud: Preview) -> Result:
    """Return what each node lacks in the cloud. A module that fails is one of these failures."""
    needed = openstack_needed(given.vips, given.cluster, given.engine, given.vnics)
    pairs = cloud.run("openstack_address_pair", {"pairs": needed["pairs"]})
    security = cloud.run("openstack_security_group", _security_options(given, needed)) if given.security else {}
    return {"failures": openstack_failures(pairs, security, given.vnics), "notices": pairs.get("notices", [])}


def _security_options(given: Inputs, requests: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "name": given.security_group,
        "cluster": given.cluster,
        "rules": requests["rules"],
        # Keep the rules of the previous engine, which still runs.
        "purge_rules": False,
        "ports": requests["members"],
    }
