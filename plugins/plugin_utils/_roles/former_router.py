# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide how a node that is no longer a router stops forwarding now. Its sysctl file only decides the next boot."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from itertools import permutations
from typing import Any

from .._agent.bindings import vip_interfaces
from .._base.action import Action
from .._base.problems import RefusalError
from .._base.types import Model

# The role's forwarding.yml deletes this table when the node becomes a router again.
_TABLE = "ip cloudvip_apart"
_IPSEC = "ipsec"
_OWN_SETTING = "own-setting"
_NFT = "nft"
# Prints the links, then a word each if the node uses IPsec, enables forwarding in a file of the owner's, or has nft.
_PROBE_SCRIPT = rf"""
ip -json -details link show
ip xfrm state | grep --quiet . && echo {_IPSEC}
grep -Eqs --exclude=zz-cloudvip.conf '^\s*-?net.ipv4.(ip_forward|conf.all.forwarding)\s*=\s*1' \
  /etc/sysctl.conf /etc/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf && echo {_OWN_SETTING}
command -v nft >/dev/null && echo {_NFT}
"""


def stop_command(task: Action, model: Model, was_on: bool) -> list[str]:
    """Return the command that ends the forwarding that only cloudvip has wanted; empty if there is none.

    :param was_on: whether the node forwarded before it became a router
    :raises RefusalError: if the node needs nft for that, and lacks it
    """
    links, _newline, rest = task.command(["sh", "-c", _PROBE_SCRIPT])["stdout"].strip().partition("\n")
    found = rest.split()
    fact = task.variables["ansible_facts"].get("cloudvip_vnic", {})
    ports = [each["interface"] for each in fact.get("vnics", ()) if each["interface"]]
    routed = {*ports[:1], *vip_interfaces(model, task.node)}
    routed.update((fact.get("site") or {}).get("interfaces", ()))
    guests = _guests(json.loads(links), ports) - routed
    if _OWN_SETTING in found:
        return []
    if not guests and _IPSEC not in found:
        return [] if was_on else ["sysctl", "--write", "net.ipv4.ip_forward=0"]
    # Containers and VPNs need forwarding. Docker, which has found it enabled at the last boot, has not restricted it.
    apart = sorted(routed.union(ports) - guests)
    if len(apart) > 1 and _NFT not in found:
        raise RefusalError(
            f"{task.node} is no router any more, but still forwards between {', '.join(apart)}. Its containers or VPNs "
            "need forwarding, so only a rule can end that. Install the package nftables, and run the playbook again."
        )
    return ["nft", _rules(apart, _IPSEC in found)] if len(apart) > 1 else []


def _guests(links: Sequence[Mapping[str, Any]], ports: Collection[str]) -> set[str]:
    """Return the links behind which containers, virtual machines or VPN peers may be routed."""
    kinds = {link["ifname"]: link.get("linkinfo", {}).get("info_kind") for link in links if "master" not in link}
    # In a container, the node's own interfaces are veths too.
    return {
        name
        for name, kind in kinds.items()
        if kind in ("bridge", "tun", "wireguard") or (kind == "veth" and name not in ports)
    }


def _rules(apart: Sequence[str], has_ipsec: bool) -> str:
    """Return a table that drops plain forwarding between these interfaces, but not the owner's DNAT and IPsec."""
    pairs = ", ".join(f'"{one}" . "{other}"' for one, other in permutations(apart, 2))
    rules = ["ct status dnat accept", *["meta secpath exists accept", "rt ipsec exists accept"] * has_ipsec]
    chain = "; ".join(["type filter hook forward priority 0", *rules, f"iifname . oifname {{ {pairs} }} drop"])
    return f"table {_TABLE}; delete table {_TABLE}; table {_TABLE} {{ chain forward {{ {chain}; }}; }}"
