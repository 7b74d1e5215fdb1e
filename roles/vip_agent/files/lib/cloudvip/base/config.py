# SPDX-License-Identifier: GPL-3.0-or-later
"""The node's configuration, and how checked values are taken out of the files that the playbook writes."""

import json
import re
from types import MappingProxyType
from typing import Any, Callable, Dict, List, Mapping, NamedTuple, Optional, Tuple

from cloudvip.base.model import Group

CONFIG_FILE = "/etc/cloudvip/config.json"
CHECKS_FILE = "/etc/cloudvip/checks.json"
# While this file exists, all checks pass for keepalived. Its user cannot read /run/cloudvip.
CHECKS_MUTED = "/run/cloudvip-health/checks-muted"
_GROUP_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]*\Z")
_MAC = re.compile(r"[0-9a-f]{2}(:[0-9a-f]{2}){5}\Z")

# Whether the engine knows that VIPs have gone from the first group to the second.
IsTold = Callable[[Group, Group], bool]


def always_told(_old: Group, _new: Group) -> bool:
    """For callers that know the groups only from the configuration."""
    return True


class ConfigError(Exception):
    """The configuration cannot be used. The text names the key, its value and what was expected."""


def is_group_name(text: str) -> bool:
    """Whether a text can be a group's name. It becomes a part of a file's name, so it must not be able to leave it."""
    return bool(_GROUP_NAME.match(text))


def is_mac(value: str) -> bool:
    """Whether a text is a MAC address in the form that the kernel gives it."""
    return bool(_MAC.match(value))


class Reader:
    """Takes checked values out of decoded JSON and knows where in the file it stands. All of it raises ConfigError."""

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
    """What the playbook wrote: the cloud, the VIP groups by name, and what only some read, in `file`.

    exclusive: whether that cloud delivers an address to one node only. vrrp: the virtual router id of each group, for
    when keepalived decides about it. router: whether the cloud takes packets from this node whatever their source.
    nodes: the name of the node that has each interface, by what the cloud calls that. cluster, node: what the
    inventory calls them; empty in a configuration written by an earlier version.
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
        """What only the cloud's driver reads. Raises ConfigError."""
        return self.file.object(self.cloud)

    @property
    def elector(self) -> Optional[str]:
        """The URL that tells whether an external election has chosen this node. Empty if whoever elects calls the
        program, None if the cluster elects."""
        url = self.file.values().get("elector")
        return url if isinstance(url, str) else None

    @property
    def fence_agents(self) -> Dict[str, str]:
        """The agent of each node's fence device; empty if the cloud fences, or nobody."""
        return dict(self.file.values().get("fence_agents") or {})

    @property
    def lingering(self) -> List[str]:
        """The groups that linger after a planned stop."""
        return list(self.file.values().get("lingering") or ())

    @property
    def routed(self) -> List[str]:
        """The groups through which packets are routed."""
        return [name for name in self.file.values().get("routed_groups") or () if name in self.groups]

    @property
    def watches_health(self) -> bool:
        """Whether the nodes tell each other which VIPs they could not serve."""
        return self.file.values().get("watches_health") is True

    @property
    def site(self) -> Dict[str, Any]:
        """What the playbook has noted of the whole cluster."""
        return dict(self.file.values().get("site") or {})

    def holder(self, owner: Optional[str]) -> str:
        """What to call the node that has this interface."""
        return self.nodes.get(owner, owner) if owner else "nobody"

    def group(self, name: str) -> Group:
        """The group of that name. Raises ConfigError."""
        if name not in self.groups:
            expected = ", ".join(sorted(self.groups)) or "none is configured"
            raise ConfigError(f"group {name!r} is not configured on this node; expected one of: {expected}")
        return self.groups[name]

    def startable(self, name: str, is_told: IsTold = always_told) -> Group:
        """The same as the engine knows it, because a run changes the nodes first.

        The group may have another name by now, or VIPs may have left it that no other group would start yet.
        """
        left = (self.file.values().get("former_groups") or {}).get(name) or ()
        old = self.groups.get(name)
        awaited = [new for new in self.groups.values() if left and not (old and is_told(old, new))]
        kept = tuple(vip for new in awaited for vip in new.vips if vip.address in left)
        return Group(name, "former", (old.vips if old else ()) + kept) if kept else self.group(name)


def read(path: str) -> Any:
    """The decoded JSON of a file that the playbook writes. Raises ConfigError, also when there is none."""
    try:
        with open(path, encoding="utf-8") as stream:
            return json.load(stream)
    except OSError as error:
        raise ConfigError(f"{path}: {error.strerror}; the playbook writes it") from error
    except (ValueError, RecursionError) as error:
        raise ConfigError(f"{path}: not JSON: {error}") from error
