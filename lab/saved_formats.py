# SPDX-License-Identifier: GPL-3.0-or-later
"""The versions of a saved lab's format, and the migration of its pickled topology and cloud from earlier versions."""

from __future__ import annotations

import io
import pickle
from collections.abc import Iterator, Mapping
from dataclasses import is_dataclass
from ipaddress import IPv4Network, IPv6Network
from typing import Any

from lab import topology
from lab.cloud.security import DIRECTIONS, SecurityRule

FORMAT = 2
"""The version that this lab writes. Raise it, with a migration, when a pickled class or a database changes."""
# Releases 0.6.0 and 0.7.0 wrote a digest of their source files.
_DIGESTS = {"17fd97473007": 1, "e3e1f30cc628": 2}
_ANYWHERE = IPv4Network("0.0.0.0/0")
_ANYWHERE6 = IPv6Network("::/0")


def version_of(written: object) -> int | None:
    """Return the version of a manifest's `format`, or None if this lab cannot read it."""
    version = _DIGESTS.get(str(written), written)
    return version if isinstance(version, int) and 1 <= version <= FORMAT else None


def load(content: bytes, version: int) -> tuple[topology.Topology, Any]:
    """Return the topology and the cloud's state as this version has them. Raises what `pickle` raises."""
    shape, cloud = _Unpickler(io.BytesIO(content)).load()
    if version < 2:
        _add_egress_and_ipv6(shape, cloud)
    return shape, cloud


class _Unpickler(pickle.Unpickler):
    def find_class(self, module: str, name: str) -> Any:
        return super().find_class(module, "ListRule" if name == "IngressRule" else name)


def _records(value: object) -> Iterator[Any]:
    """Yield the instances of data classes in a value, at any depth."""
    if is_dataclass(value):
        yield value
        value = vars(value)
    if isinstance(value, Mapping | list | tuple):
        for each in list(value.values() if isinstance(value, Mapping) else value):
            yield from _records(each)


def _add_egress_and_ipv6(shape: topology.Topology, cloud: Any) -> None:
    """Version 1 filtered only inbound IPv4, and gave a subnet one security list. The records are frozen."""
    for record in _records((shape, cloud)):
        fields = vars(record)
        if isinstance(record, topology.ListRule) and "source" in fields:
            fields["peer"] = fields.pop("source")
        elif isinstance(record, topology.Subnet) and "egress" not in fields:
            ipv6 = (topology.ListRule(_ANYWHERE6, "all"),) if record.ipv6 else ()
            fields.update(ingress=(*record.ingress, *ipv6), egress=(topology.ListRule(_ANYWHERE, "all"), *ipv6))
        elif "security_list_id" in fields:
            key = fields.pop("security_list_id")
            fields["security_list_ids"] = (key,)
            if record.ipv6:
                rules = (SecurityRule(direction, "all", str(_ANYWHERE6), "CIDR_BLOCK") for direction in DIRECTIONS)
                vars(cloud["security_lists"][key])["rules"] += tuple(rules)
