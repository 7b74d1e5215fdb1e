# SPDX-License-Identifier: GPL-3.0-or-later
"""List the files, units, routes, firewall rules and CIB objects that cloudvip has set up, for a test to remove."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from shlex import quote
from xml.etree import ElementTree

from lab.shell import attempt, exec_in

_RECORD = "/var/lib/cloudvip-record/record.json"
_ASIDE = "/var/tmp/swept"
_TABLE = "inet cloudvip"
# The cluster properties that Pacemaker sets itself.
_OWN_PROPERTIES = ("have-watchdog", "dc-version", "cluster-infrastructure", "last-lrm-refresh")


@dataclass(frozen=True)
class Item:
    """One piece of a cluster's configuration, such as a file, a unit or a route, that a test removes and restores.

    :param node: the node that has the piece; empty if it is in Pacemaker's CIB or in the cloud
    :param put_back: restores the piece; None if only the playbook can do that
    """

    kind: str
    name: str
    node: str
    undo: Callable[[], object]
    is_there: Callable[[], bool]
    put_back: Callable[[], object] | None = None


def sh(node: str, command: str) -> str:
    """Run a shell command on a node, and return its output. Raises LabError."""
    return exec_in(node, ["sh", "-c", command])


def _by_commands(kind: str, name: str, node: str, undo: str, test: str, put_back: str = "") -> Item:
    return Item(
        kind,
        name,
        node,
        lambda: sh(node, undo),
        lambda: attempt(exec_in, node, ["sh", "-c", test]) is not None,
        (lambda: sh(node, put_back)) if put_back else None,
    )


def of_node(node: str) -> Iterator[Item]:
    """Yield the files, systemd units, sysctls, routes and firewall rules that cloudvip has set up on a node."""
    record = json.loads(sh(node, f"cat {_RECORD}"))
    for declared in (role["declared"] for role in record["converged"].values()):
        for path in map(quote, declared["files"]):
            yield _by_commands("file", path, node, f"mv {path} {_ASIDE}", f"test -e {path}", f"mv {_ASIDE} {path}")
        for unit in declared["units"]:
            yield from _unit(node, unit)
    for key in record["settings"]:
        value = int(sh(node, f"sysctl -n {key}"))
        test = f"test $(sysctl -n {key}) = {value}"
        yield _by_commands("setting", key, node, f"sysctl {key}={int(not value)}", test, f"sysctl {key}={value}")
    yield from _routing(node)
    yield from _nftables(node)
    yield from _firewalld(node)


def _unit(node: str, unit: str) -> Iterator[Item]:
    ways = [("running unit", ("stop", "is-active", "start"))]
    if sh(node, f"systemctl is-enabled {unit}").strip() == "enabled":
        ways.append(("enabled unit", ("disable", "is-enabled", "enable")))
    for kind, (undo, test, put_back) in ways:
        yield _by_commands(kind, unit, node, *(f"systemctl {verb} {unit}" for verb in (undo, test, put_back)))


def _routing(node: str) -> Iterator[Item]:
    for route in re.findall(
        r"(?m)^.* (?:metric 7000|table 7\d{3})\b.*?(?= *$)", sh(node, "ip -4 route show table all")
    ):
        test = f"ip -4 route show table all | grep -qF {quote(route)}"
        yield _by_commands("route", route, node, f"ip route delete {route}", test, f"ip route replace {route}")
    for priority, rule in re.findall(r"(?m)^(6998|6999|7000):\s+(.*)", sh(node, "ip -4 rule")):
        undo, put_back = (f"ip rule {verb} {rule} priority {priority}" for verb in ("delete", "add"))
        yield _by_commands("routing rule", rule, node, undo, f"ip -4 rule | grep -qF {quote(rule)}", put_back)


def _nftables(node: str) -> Iterator[Item]:
    table = attempt(exec_in, node, ["nft", "--stateless", "list", "table", _TABLE]) or ""
    for chain, body in re.findall(r"(?s)chain (\w+) \{\n[^\n]*\n(.*?)\n\t\}", table):
        for rule in map(str.strip, body.splitlines()):
            find = f"nft --stateless --handle list chain {_TABLE} {chain} | grep -m1 -F {quote(rule + ' #')}"
            undo = f"nft delete rule {_TABLE} {chain} $({find} | sed 's/.*# //')"
            yield _by_commands("firewall rule", f"{chain}: {rule}", node, undo, find)


def _firewalld(node: str) -> Iterator[Item]:
    policies = (attempt(exec_in, node, ["firewall-cmd", "--get-policies"]) or "").split()
    # cloudvip's rules for traffic from the other nodes are in one of firewalld's built-in policies until firewalld is
    # first reloaded. So search all policies if there is no cloudvip policy yet.
    for policy in [name for name in policies if name.startswith("cloudvip")] or policies:
        for rule in sh(node, f"firewall-cmd --policy={policy} --list-rich-rules").strip().splitlines():
            # The rules that drop have no effect until somebody is banned.
            if "icmp-type" not in rule and not rule.endswith(" drop"):
                commands = (
                    f"firewall-cmd --policy={policy} --{v}-rich-rule={quote(rule)}" for v in ("remove", "query", "add")
                )
                yield _by_commands("firewall rule", rule, node, *commands)


def of_cib(node: str) -> Iterator[Item]:
    """Yield the CIB's resources, constraints, alerts and properties, or nothing if the node has no CIB."""
    configuration = attempt(exec_in, node, ["cibadmin", "--query", "--scope", "configuration"])
    if configuration is None:
        return
    root = ElementTree.fromstring(configuration)
    for element in (
        each for part in ("resources//primitive", "constraints/*", "alerts/*") for each in root.iterfind(part)
    ):
        name = element.attrib["id"]
        xpath = quote(f"/cib/configuration//*[@id='{name}']")
        # Delete a resource with pcs, which also removes the constraints that refer to it.
        command = "stonith" if element.get("class") == "stonith" else "resource"
        undo = f"pcs {command} delete {name}" if element.tag == "primitive" else f"cibadmin --delete --xpath {xpath}"
        yield replace(_by_commands("CIB object", name, node, undo, f"cibadmin --query --xpath {xpath}"), node="")
    for pair in root.iterfind("crm_config//nvpair"):
        name = pair.attrib["name"]
        value = quote(pair.attrib["value"])
        change = f"crm_attribute --name {name}"
        # To break a boolean cluster property, invert it. Deleting it would have no effect if its value equals the
        # default.
        undo = {"true": "--update false", "false": "--update true"}.get(value, "--delete")
        commands = f"{change} {undo}", f'test "$({change} --query --quiet)" = {value}', f"{change} --update {value}"
        if name not in _OWN_PROPERTIES:
            yield replace(_by_commands("CIB property", name, node, *commands), node="")
