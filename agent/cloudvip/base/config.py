# SPDX-License-Identifier: GPL-3.0-or-later
"""The node's configuration, and a validating reader for the JSON files that the playbook writes."""

import json
import os
import re
import time
from types import MappingProxyType
from typing import Any, Callable, Dict, List, Mapping, NamedTuple, Optional, Tuple

from cloudvip.base.model import Group

CONFIG_FILE = "/etc/cloudvip/config.json"
CHECKS_FILE = "/etc/cloudvip/checks.json"
_SETTLING_SECONDS = 2
_GROUP_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]*\Z")
_MAC = re.compile(r"[0-9a-f]{2}(:[0-9a-f]{2}){5}\Z")

# Takes an old and a new group. Returns whether the engine already knows that VIPs have moved from the old to the new.
EngineKnows = Callable[[Group, Group], bool]


def engine_always_knows(_old: Group, _new: Group) -> bool:
    """Assume that the engine knows the current groups: the default for callers that have only the configuration."""
    return True


class ConfigError(Exception):
    """The configuration is invalid or unreadable. The message names the key, its value and what was expected."""


def is_group_name(text: str) -> bool:
    """Return whether `text` is a valid group name. Names become part of file names, so they must not be paths."""
    return bool(_GROUP_NAME.match(text))


def is_mac(value: str) -> bool:
    """Return whether `value` is a MAC address in the kernel's format: lower case, with colons."""
    return bool(_MAC.match(value))


class Reader:
    """Reads validated values from a decoded JSON object. Invalid values raise ConfigError.

    where: the object's path in the file, for error messages.
    """

    def __init__(self, data: Any, where: str) -> None:
        if not isinstance(data, dict):
            raise ConfigError(f"{where}: {data!r}: expected an object")
        self._data = data
        self._where = where

    def error(self, key: str, expected: str) -> ConfigError:
        if key not in self._data:
            return ConfigError(f"{self._where}.{key}: missing; expected {expected}")
        return ConfigError(f"{self._where}.{key}: {self._data[key]!r}: expected {expected}")

    def text(self, key: str, check: Callable[[str], bool], expected: str) -> str:
        value = self._data.get(key)
        if not isinstance(value, str) or not check(value):
            raise self.error(key, expected)
        return value

    def number(self, key: str, low: int, high: int) -> int:
        value = self._data.get(key)
        if not isinstance(value, int) or isinstance(value, bool) or not low <= value <= high:
            raise self.error(key, f"a whole number from {low} to {high}")
        return value

    def url(self, key: str, scheme: str) -> str:
        return self.text(key, lambda url: url.startswith(scheme + "://"), f"an {scheme}:// URL")

    def optional_text(self, key: str) -> Optional[str]:
        return None if self._data.get(key) is None else self.text(key, bool, "a text or null")

    def texts(self, key: str, check: Callable[[str], bool], expected: str) -> Tuple[str, ...]:
        value = self._data.get(key)
        if not isinstance(value, list) or not all(isinstance(text, str) and check(text) for text in value):
            raise self.error(key, expected)
        return tuple(value)

    def object(self, key: str) -> "Reader":
        if key not in self._data:
            raise self.error(key, "an object")
        return Reader(self._data[key], f"{self._where}.{key}")

    def names(self) -> List[str]:
        return list(self._data)

    def values(self) -> Dict[str, Any]:
        return dict(self._data)

    def objects(self, key: str) -> "List[Reader]":
        value = self._data.get(key)
        if not isinstance(value, list):
            raise self.error(key, "a list")
        return [Reader(item, f"{self._where}.{key}[{i}]") for i, item in enumerate(value)]


class Config(NamedTuple):
    """The node's configuration, as the playbook wrote it to config.json.

    exclusive: whether the cloud delivers an address to one node only.
    file: the whole file, for the settings that have no field here.
    vrrp: keepalived's virtual router ID of each group.
    router: whether the cloud lets this node send packets with any source address.
    nodes: maps the cloud's ID of each network interface to the name of its node.
    cluster, node: the names in the inventory; empty if unknown.
    """

    cloud: str
    exclusive: bool
    file: Reader
    groups: Dict[str, Group]
    vrrp: Dict[str, int]
    router: bool
    nodes: Mapping[str, str] = MappingProxyType({})
    cluster: str = ""
    node: str = ""

    @property
    def settings(self) -> Reader:
        """The cloud's own section of the configuration, which only its driver reads. Raises ConfigError."""
        return self.file.object(self.cloud)

    @property
    def elector(self) -> Optional[str]:
        """The URL to poll to learn whether an external election has chosen this node.

        Empty if the external elector calls the agent itself. None if the cluster has no external elector.
        """
        url = self.file.values().get("elector")
        return url if isinstance(url, str) else None

    @property
    def has_foreign_engine(self) -> bool:
        """Whether the user has built the cluster, so that cloudvip is only one of its resource agents."""
        return bool(self.file.values().get("foreign_engine"))

    @property
    def has_heartbeat_link(self) -> bool:
        """Whether the node talks to its peers by a link of its own, whose loss says nothing about the VIPs' links."""
        return bool(self.file.values().get("heartbeat_link"))

    @property
    def fence_agents(self) -> Dict[str, str]:
        """The fence agent of each node's fence device, by node; empty unless the cluster uses fence devices."""
        return dict(self.file.values().get("fence_agents") or {})

    @property
    def lingering(self) -> List[str]:
        """The names of the groups whose addresses linger (keep answering here for a while) after a planned stop."""
        return list(self.file.values().get("lingering") or ())

    @property
    def routed(self) -> List[str]:
        """The names of the groups whose VIPs are next hops for forwarded traffic."""
        return [name for name in self.file.values().get("routed_groups") or () if name in self.groups]

    @property
    def former_groups(self) -> Dict[str, List[str]]:
        """The addresses that have left each group, by its name. A run lists them until the engine is reconfigured."""
        return dict(self.file.values().get("former_groups") or {})

    @property
    def failback_delay(self) -> int:
        """The seconds for which a preferred node has to be healthy before its groups fail back; 0 for no failback."""
        return int(self.site.get("failback_delay") or 0)

    @property
    def preferred_nodes(self) -> Dict[str, str]:
        """The node to which each group fails back, by group; empty if failback is off."""
        return dict(self.file.values().get("preferred_nodes") or {})

    @property
    def site(self) -> Dict[str, Any]:
        """The cluster-wide settings that the playbook has recorded on this node, such as the engine and the members."""
        return dict(self.file.values().get("site") or {})

    def pace(self, name: str, least: float = 0.0) -> float:
        """Return the `claim_timeout` or `audit_interval` of a slow or rate-limited cloud, at least `least` seconds."""
        return max(least, float((self.file.values().get("pace") or {}).get(name, 0)))

    def node_name(self, owner: Optional[str]) -> str:
        """Return the name of the node that has the interface `owner`; `owner` itself if unknown, "nobody" if None."""
        return self.nodes.get(owner, owner) if owner else "nobody"

    def group(self, name: str) -> Group:
        """Return the configured group with this name. Raises ConfigError."""
        if name not in self.groups:
            expected = ", ".join(sorted(self.groups)) or "none is configured"
            raise ConfigError(f"group {name!r} is not configured on this node; expected one of: {expected}")
        return self.groups[name]

    def group_to_start(self, name: str, engine_knows: EngineKnows = engine_always_knows) -> Group:
        """Return the group to claim when the engine starts `name`. Raises ConfigError.

        A playbook run updates the nodes before the engine. So the engine may still use a group's former name, or not
        know that VIPs have moved to another group. Such VIPs stay in the returned group, or nothing would serve them.
        """
        left = self.former_groups.get(name) or ()
        old = self.groups.get(name)
        awaited = [new for new in self.groups.values() if left and not (old and engine_knows(old, new))]
        kept = tuple(vip for new in awaited for vip in new.vips if vip.address in left)
        return Group(name, "former", (old.vips if old else ()) + kept) if kept else self.group(name)


def read(path: str) -> Any:
    """Load a JSON file that the playbook writes. Raises ConfigError, also if the file is missing."""
    return decode(read_bytes(path), path)


def read_bytes(path: str) -> bytes:
    """Return the content of a file that the playbook writes. Raises ConfigError, also if the file is missing."""
    try:
        with open(path, "rb") as stream:
            return stream.read()
    except OSError as error:
        raise ConfigError(f"{path}: {error.strerror}; the playbook writes it") from error


def stamp_of(path: str) -> Tuple[int, ...]:
    """Return a value that changes with a file's content. It is empty if the file is missing, or has just changed."""
    try:
        found = os.stat(path)
    except OSError:
        return ()
    # The kernel's timestamps are coarse, so a second change at once might get the same one.
    is_settled = abs(time.time() - found.st_ctime) > _SETTLING_SECONDS
    return (found.st_ino, found.st_size, found.st_ctime_ns) if is_settled else ()


def decode(content: bytes, path: str) -> Any:
    """Decode the JSON of the file at `path`. Raises ConfigError."""
    try:
        return json.loads(content.decode("utf-8"))
    except (ValueError, RecursionError) as error:
        raise ConfigError(f"{path}: not JSON: {error}") from error


def read_text(path: str) -> str:
    """Return the content of another program's configuration file, which may have any encoding. Raises OSError."""
    with open(path, encoding="utf-8", errors="replace") as stream:
        return stream.read()


def read_optional_text(path: str) -> str:
    """Like read_text(), but a file that cannot be read counts as empty."""
    try:
        return read_text(path)
    except OSError:
        return ""
