# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Read a node's interfaces, network managers and cloudvip configuration locally, in any cloud.

This runs on the nodes: Python 3.6 and the standard library only.
"""

import glob
import json
import os
import re
import subprocess
from contextlib import suppress
from pathlib import Path
from typing import Any, Dict, FrozenSet, List, Mapping, NamedTuple, Optional, Sequence

from .. import _migrations
from .._record.marks import has_mark
from .._record.store import Record
from . import persistence as _persistence
from .managers import Run
from .persistence import Persistence

CONFIG_FILE = "/etc/cloudvip/config.json"
MODEL_FILE = "/etc/cloudvip/model.json"

# The directory in which NetworkManager keeps profiles that a reboot deletes.
PROFILES = "/run/NetworkManager/system-connections"
# Stores the newest generation (version) of the configuration that the node's peers have reported.
_PEER_GENERATION_FILE = "/var/lib/cloudvip/generation.json"
_CLAIM_FILES = "/run/cloudvip/claimed-*.json"
_ROUTER_UNIT = "/etc/systemd/system/cloudvip-router.service"
# The drop-in with which only the cluster can start a service's unit. The drop-in for nm-cloud-setup in AWS has the
# same file name, so `has_mark` tells them apart by their content.
_SERVICE_DROP_IN = re.compile(r"/([^/]+)\.service\.d/50-cloudvip\.conf$")

# The priority and the routing tables of the mover's `ip rule` entries. A rule with both counts as cloudvip's.
_RULE_PRIORITY = 7000
_TABLES = range(7000, 8000)

# A documentation address (RFC 5737). No local subnet contains it, so a route lookup for it finds the default route.
_OUTSIDE = "198.51.100.1"

# Daemons that configure every interface that they find, unless their configuration excludes it.
NETWORKD = "systemd-networkd"
NETWORK_MANAGERS = ("NetworkManager", NETWORKD)

# Matches an interface's heading and its "Network File" line in the output of `networkctl status`.
_LINK = re.compile(r"^\S+ +\d+: (\S+)\s*$|^ *Network File: (/\S+)$", re.MULTILINE)
_ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C"}
_PROGRAM_TIMEOUT = 20.0


class NodeError(Exception):
    """Information about the node could not be read. The message names the source and the expected form."""


class Host(NamedTuple):
    """The node's network state and cloudvip configuration, as read on the node itself.

    :param interfaces: MAC address -> name of the Linux interface
    :param addresses: name of the interface -> its IPv4 addresses
    :param tables: MAC address -> routing table of each interface that cloudvip configures
    :param shared: MAC address -> routing table of each interface that the system configures, and on which cloudvip only
        routes the replies of VIPs
    :param rules: address -> the routing table that cloudvip's rule selects for it
    :param network_managers: the members of NETWORK_MANAGERS that are running
    :param network_files: name of the interface -> the .network file with which systemd-networkd configures it
    :param original_mac_interfaces: names of the interfaces that have their original MAC address
    :param auto_profile_interfaces: the interfaces that NetworkManager configures with an auto-generated profile
    :param served: MAC addresses of the interfaces that carry a VIP already
    :param default_route_interface: name of the interface with the default route, if there is one
    :param applied_model: the model of the last run, as JSON: Ansible visits every value of the facts for every task
    :param site: the cluster's settings that the site playbook has applied to the node
    :param vips: the addresses of the VIPs in the node's configuration
    :param tables_by_address: the routing tables of `shared`, by the interface's own IP address
    :param left_to_ocid: names of the interfaces that Oracle's daemon `ocid` may have configured
    :param persistence: which addresses a reboot would restore
    :param mtus: name of the interface -> its present MTU
    :param configured: MAC address -> the entry in config.json of each interface that cloudvip configures
    :param claims: the VIP groups that the node serves
    """

    interfaces: Mapping[str, str]
    addresses: Mapping[str, FrozenSet[str]]
    tables: Mapping[str, int]
    rules: Mapping[str, int]
    network_managers: Sequence[str]
    network_files: Mapping[str, str]
    original_mac_interfaces: FrozenSet[str]
    shared: Mapping[str, int]
    default_route_interface: Optional[str]
    auto_profile_interfaces: FrozenSet[str]
    served: FrozenSet[str]
    applied_model: str = ""
    site: Mapping[str, Any] = {}
    vips: Sequence[str] = ()
    tables_by_address: Mapping[str, int] = {}
    left_to_ocid: FrozenSet[str] = frozenset()
    persistence: Persistence = Persistence()
    mtus: Mapping[str, int] = {}
    configured: Mapping[str, Mapping[str, Any]] = {}
    claims: Sequence[Mapping[str, Any]] = ()

    def node_fact(self) -> Dict[str, Any]:
        """Return the keys of the fact ``cloudvip_vnic`` that are the same in every cloud."""
        return {
            "network_managers": list(self.network_managers),
            "applied_model": self.applied_model,
            "site": dict(self.site),
            "vips": list(self.vips),
            **({"claims": list(self.claims)} if self.claims else {}),
        }

    def persistence_fact(self, name: str, mac: str, own: str) -> Dict[str, Any]:
        """Return the keys of an interface's fact that say what a reboot would lose. Empty values are omitted."""
        is_transient = own in self.persistence.transient and mac not in self.configured
        unmanaged = self.persistence.unmanaged.intersection(self.addresses.get(name, ()))
        entry = self.configured.get(mac, {})
        fact = {
            "transient": is_transient,
            "transient_routes": is_transient and list(self.persistence.routes.get(name, ())),
            "has_profile": is_transient and name in self.persistence.connected,
            "further_addresses": sorted(unmanaged - {own, *self.vips}),
            "mtu": self.mtus.get(name) if is_transient else entry.get("default_mtu", entry.get("mtu")),
        }
        return {key: value for key, value in fact.items() if value}


def interfaces_by_mac(root: str = "/sys/class/net") -> Dict[str, str]:
    """Return the Linux interface of each MAC address.

    VLANs, bridges and bonds share the MAC address of their underlying interface, which is the one returned.
    """
    found: Dict[str, str] = {}
    for name in sorted(os.listdir(root)):
        directory = os.path.join(root, name)
        mac = _read(os.path.join(directory, "address"))
        stacked = mac is not None and any(entry.startswith("lower_") for entry in os.listdir(directory))
        if mac and not stacked:
            found.setdefault(mac.lower(), name)
    return found


def permanent_interfaces(root: str = "/sys/class/net") -> FrozenSet[str]:
    """Return the Linux interfaces that have their original MAC address, the only one that NetworkManager knows."""
    return frozenset(name for name in os.listdir(root) if _read(os.path.join(root, name, "addr_assign_type")) == "0")


def _read(path: str) -> Optional[str]:
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read().strip()
    except OSError:
        # An interface may disappear between the listing and the reading. bonding_masters is a file, not an interface.
        return None


def addresses_by_interface(text: str) -> Dict[str, FrozenSet[str]]:
    """Return the IPv4 addresses of each interface in the output of ``ip -json -4 address show``.

    :raises NodeError: if the output has another form
    """
    try:
        # iproute2 prints an empty object for every interface that a filter left out.
        links = [link for link in json.loads(text) if link]
        return {
            link["ifname"]: frozenset(entry["local"] for entry in link["addr_info"] if "local" in entry)
            for link in links
        }
    except (ValueError, KeyError, TypeError) as error:
        raise NodeError(f"ip -json -4 address show: the output is not understood: {error!r}") from error


def tables_by_source(text: str) -> Dict[str, int]:
    """Return the routing table of cloudvip's rule for each address, from the output of ``ip -json -4 rule show``.

    :raises NodeError: if the output has another form
    """
    try:
        rules = [rule for rule in json.loads(text) if rule["priority"] == _RULE_PRIORITY]
        # Some tables are printed by name, and some rules have no table.
        tables = [(rule["src"], str(rule.get("table"))) for rule in rules]
        return {source: int(table) for source, table in tables if table.isdigit() and int(table) in _TABLES}
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise NodeError(f"ip -json -4 rule show: the output is not understood: {error!r}") from error


def network_files_by_interface(text: str) -> Dict[str, str]:
    """Return the .network file of each interface that has one, from the output of ``networkctl status``."""
    found: Dict[str, str] = {}
    name = ""
    for interface, file in _LINK.findall(text):
        if interface:
            name = interface
        else:
            found[name] = file
    return found


class ConfiguredState(NamedTuple):
    """The fields of ``Host`` that come from the node's config.json, and from the files beside it."""

    tables: Mapping[str, int]
    shared: Mapping[str, int]
    served: FrozenSet[str]
    site: Mapping[str, Any] = {}
    vips: Sequence[str] = ()
    tables_by_address: Mapping[str, int] = {}
    configured: Mapping[str, Mapping[str, Any]] = {}
    applied_model: str = ""


def read_config(path: str = CONFIG_FILE) -> ConfiguredState:
    """Read the node's config.json. A missing file gives an empty result.

    An unreadable file is an error: cloudvip would no longer recognise its own interfaces, and stop configuring them.

    :raises NodeError: when there is a file that cannot be read
    """
    try:
        with open(path, encoding="utf-8") as file:
            config = _migrations.config(json.load(file))
        tables, shared = (
            {entry["mac"]: entry["table"] for entry in config[kind]} for kind in ("interfaces", "shared_interfaces")
        )
        vips = [vip for group in config["groups"].values() for vip in group["vips"]]
        served = frozenset(vip["mac"] for vip in vips)
        by_address = {entry.get("address"): entry["table"] for entry in config["shared_interfaces"]}
        addresses = [vip["address"] for vip in vips]
        configured = {entry["mac"]: entry for entry in config["interfaces"]}
        applied = _applied_model(config, os.path.dirname(path))
        return ConfiguredState(tables, shared, served, _site(config), addresses, by_address, configured, applied)
    except FileNotFoundError:
        return ConfiguredState({}, {}, frozenset())
    except OSError as error:
        raise NodeError(f"{path}: {error.strerror}: expected to be able to read it, which needs root") from error
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise NodeError(f"{path}: {error!r}: expected what the playbook wrote; restore it") from error


def _applied_model(config: Mapping[str, Any], directory: str) -> str:
    """Return the model in model.json as JSON. Without that file, return as much of it as config.json shows."""
    model = _json_object(os.path.join(directory, os.path.basename(MODEL_FILE))).get("model")
    if not model:
        model = _migrations.applied_model(config, _json_object(os.path.join(directory, "checks.json")))
    return json.dumps(model, sort_keys=True)


def _site(config: Mapping[str, Any]) -> Dict[str, Any]:
    """Return the cluster settings that site.yml has stored in config.json, plus the state that a run must know.

    That state is the VIP groups (including former ones that still need cleanup), the configuration's
    generations, whether the router service is installed, and the metrics files and drop-ins in the node's record.
    """
    # The services' tests may have secrets.
    site = {key: value for key, value in config["site"].items() if key not in ("tests", *_migrations.IN_MODEL)}
    if site:
        groups = {name: [vip["address"] for vip in group["vips"]] for name, group in config["groups"].items()}
        for name, left in config.get("former_groups", {}).items():
            groups.setdefault(name, []).extend(left)
        site["groups"] = groups
        site["generations"] = _generations(config)
        if os.path.exists(_ROUTER_UNIT):
            site["routing"] = True
        # The module that writes the record reports one that cannot be read.
        with suppress(OSError):
            recorded = Record(check_mode=True).entries["files"]
            files = [path for path in recorded if path.endswith("/cloudvip.prom")]
            site.update({"metrics_files": files} if files else {})
            drop_ins = filter(None, map(_SERVICE_DROP_IN.search, recorded))
            units = sorted(found.group(1) for found in drop_ins if has_mark(Path(found.string)))
            site.update({"controlled_units": units} if units else {})
    return site


def _generations(config: Mapping[str, Any]) -> List[Dict[str, Any]]:
    """Return the generation of the node's configuration, and the newest generation that its peers have reported.

    A run must reach the peers' generation even if the peer that had it is gone, or the node would stay out of date.
    No series of runs reaches a number near the agent's limit of 2**53, so such a report is false.
    """
    return [
        {"number": each["number"], "digest": each["digest"]}
        for each in (config["generation"], _json_object(_PEER_GENERATION_FILE))
        if isinstance(each.get("number"), int) and each["number"] < 2**52 and isinstance(each.get("digest"), str)
    ]


def claims(config_file: str = CONFIG_FILE, files: str = _CLAIM_FILES) -> List[Dict[str, Any]]:
    """Return each VIP group that the node serves, with its addresses and its virtual router ID."""
    routers = _json_object(config_file).get("vrrp", {})
    stored = {os.path.basename(path)[len("claimed-") : -len(".json")]: _json_object(path) for path in glob.glob(files)}
    return [
        {"group": name, "addresses": [vip["address"] for vip in claim["vips"]], "virtual_router_id": routers.get(name)}
        for name, claim in sorted(stored.items())
        if claim.get("complete")
    ]


def automatic_profiles(run: Run, folder: str = PROFILES) -> FrozenSet[str]:
    """Return the interfaces that NetworkManager configures with an auto-generated profile ("Wired connection 2").

    NetworkManager also generates profiles, marked as external, for interfaces that another program configures. Those do
    not count.
    """
    if not os.path.isdir(folder):
        return frozenset()
    found = set()
    for name in os.listdir(folder):
        text = _read(os.path.join(folder, name)) or ""
        interface = re.search(r"^interface-name=(\S+)$", text, re.MULTILINE)
        if interface and "nm-generated=true" in text and "external=true" not in text:
            # A generated profile stays on disk after another profile replaces it, so check which one is active.
            active = run(["nmcli", "--get-values", "GENERAL.CONNECTION", "device", "show", interface.group(1)])
            if active.strip() == os.path.splitext(name)[0]:
                found.add(interface.group(1))
    return frozenset(found)


def left_to_ocid(run: Run, folder: str = "/etc/oci-utils.conf.d") -> FrozenSet[str]:
    """Return the interfaces that Oracle's `ocid` may configure at boot: all that NetworkManager does not."""
    if not os.path.isdir(folder) or run(["systemctl", "is-enabled", "ocid.service"]).strip() != "enabled":
        return frozenset()
    devices = (line.partition(":") for line in run(["nmcli", "--get-values", "DEVICE,STATE", "device"]).splitlines())
    return frozenset(name for name, _colon, state in devices if state != "connected")


def default_route_interface(text: str) -> Optional[str]:
    """Return the interface from the output of ``ip -json -4 route get``, or None if there is no route."""
    found = re.search(r'"dev": *"([^"]+)"', text)
    return found.group(1) if found else None


def _json_object(path: str) -> Dict[str, Any]:
    try:
        with open(path, encoding="utf-8") as file:
            found = json.load(file)
    except (OSError, ValueError):
        return {}
    return found if isinstance(found, dict) else {}


def run_program(argv: Sequence[str]) -> str:
    """Return the output of a program, whatever its exit status.

    :raises NodeError: when it cannot be run
    """
    try:
        done = subprocess.run(
            argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, check=False,
            env=_ENVIRONMENT, timeout=_PROGRAM_TIMEOUT,
        )  # fmt: skip
    except subprocess.TimeoutExpired as error:
        raise NodeError(f"{argv[0]} did not finish within {_PROGRAM_TIMEOUT:g} s") from error
    except OSError as error:
        raise NodeError(f"{argv[0]} cannot be run: {error.strerror}") from error
    return done.stdout.decode("utf-8", "replace")


def read_host(run: Run = run_program, config_file: str = CONFIG_FILE) -> Host:
    """Read the node's interfaces, routing rules, network managers and cloudvip configuration.

    :raises NodeError: if the node cannot be examined
    """
    managers = [m for m in NETWORK_MANAGERS if run(["systemctl", "is-active", f"{m}.service"]).strip() == "active"]
    links = run(["networkctl", "--no-pager", "--all", "status"]) if NETWORKD in managers else ""
    if NETWORKD in managers and not links.strip():
        # Fail now: without this output, systemd-networkd cannot be configured to keep the VIPs when it restarts.
        raise NodeError("networkctl status: no output: expected the interfaces of the running systemd-networkd")
    config = read_config(config_file)
    addresses = addresses_by_interface(run(["ip", "-json", "-4", "address", "show"]))
    return Host(
        interfaces=interfaces_by_mac(),
        addresses=addresses,
        tables=config.tables,
        rules=tables_by_source(run(["ip", "-json", "-4", "rule", "show"])),
        network_managers=managers,
        network_files=network_files_by_interface(links),
        original_mac_interfaces=permanent_interfaces(),
        shared=config.shared,
        default_route_interface=default_route_interface(run(["ip", "-json", "-4", "route", "get", _OUTSIDE])),
        auto_profile_interfaces=automatic_profiles(run) if "NetworkManager" in managers else frozenset(),
        served=config.served,
        applied_model=config.applied_model,
        site=config.site,
        vips=config.vips,
        tables_by_address=config.tables_by_address,
        left_to_ocid=left_to_ocid(run) if "NetworkManager" in managers else frozenset(),
        persistence=_persistence.read(run, addresses, "NetworkManager" in managers, links),
        mtus={name: int(_read(f"/sys/class/net/{name}/mtu") or 0) for name in addresses},
        configured=config.configured,
        claims=claims(config_file),
    )
