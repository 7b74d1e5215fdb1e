# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Put a change of the inventory into one line, with the name of what changes, its old value and its new one."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...module_utils._secrets.masking import masked
from .._base.settings import TABLE
from .._base.values import format_value
from .._model.filters import EVERYONE, PEER_KEYS
from .._model.vips import DEFAULT_GROUP
from .difference import Change, by_content
from .entries import Kind, ModelEntry

# If two lists have more items in common, these are only counted.
_MOST_UNCHANGED = 8
# The values that the line of a new or a removed entry leaves out, besides empty ones.
_USUAL = {"group": DEFAULT_GROUP, "essential": True, "may_run_twice": False}
_WORDS = {"router": "packet forwarding", "order": "order of the services"}


def line_of(change: Change) -> str:
    """Return the line of a change, such as `customer3: outbound 443, 8443 → all`."""
    entry = change.entry
    if not change.key:
        verb = "added" if change.after else "removed"
        return f"{entry.kind.value} {entry.name} {verb}: {_all_values(entry)}"
    old, new = _both_values(change)
    text = f"{_key_name(change)} {old} → {new}"
    if entry.kind is Kind.CLUSTER:
        return text
    return f"{entry.name}: {text}" if entry.kind is Kind.NETWORK else f"{entry.kind.value} {entry.name}: {text}"


def _key_name(change: Change) -> str:
    is_setting = change.entry.kind in (Kind.CLUSTER, Kind.NODE) and change.key in TABLE
    return f"cloudvip_{change.key}" if is_setting else _WORDS.get(change.key, change.key)


def _all_values(entry: ModelEntry) -> str:
    values = dict(entry.values)
    values.pop("name", None)
    if entry.kind is Kind.VIP:
        values["address"] += f"/{values.pop('prefix')}"
    return "; ".join(f"{key} {_text(key, value)}" for key, value in values.items() if _is_notable(key, value))


def _is_notable(key: str, value: object) -> bool:
    # An empty filter lets nothing pass, whereas any other empty value is a default.
    return key in PEER_KEYS or (value not in (None, "", [], {}) and value != _USUAL.get(key))


def _both_values(change: Change) -> tuple[str, str]:
    key = change.key
    old = change.old
    new = change.new
    if key == "order" or not (isinstance(old, list) and isinstance(new, list)):
        return _text(key, old), _text(key, new)
    unchanged = by_content(old).keys() & by_content(new).keys()
    if len(unchanged) <= _MOST_UNCHANGED:
        return _text(key, old), _text(key, new)
    return _besides(key, old, unchanged), _besides(key, new, unchanged)


def _besides(key: str, items: Sequence[Any], unchanged: Collection[str]) -> str:
    others = [_item(key, item) for content, item in by_content(items).items() if content not in unchanged]
    return ", ".join([*others, f"{len(unchanged)} unchanged"])


def _text(key: str, value: object) -> str:
    if value in (None, "", [], {}):
        return "none"
    if key == "router":
        return "on" if value else "off"
    if isinstance(value, list):
        return ", ".join(_item(key, item) for item in value)
    if key == "elector":
        return str(masked("cloudvip_elector", value))
    return value if isinstance(value, str) else format_value(value)


def _item(key: str, item: Any) -> str:
    if not isinstance(item, Mapping):
        return str(item)
    if key == "routes":
        return f"{item['destination']} in {item['route_table_id']}"
    ports = item["ports"] if item["protocol"] == "tcp" else "/".join(filter(None, (item["ports"], item["protocol"])))
    if key == "ports":
        return f"{ports} from {item['source']}"
    return str(ports) if item["peer"] == EVERYONE else f"{ports} {PEER_KEYS[key]} {item['peer']}"
