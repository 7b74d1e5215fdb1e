# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing and formatting of inventory values in their various spellings."""

from __future__ import annotations

from datetime import date, datetime

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.values import (
    format_value,
    match_node,
    parse_collection,
    parse_int,
    quoted,
    strip_strings,
    text,
)

pytestmark = pytest.mark.ansible

VIPS = [{"name": "shop", "public_ip": True}]


def test_surrounding_white_space_and_invisible_characters_are_stripped() -> None:
    pasted = {"\ufeffaddress ": ["\u00a010.0.0.4\t", "\u200b10.0.0.5"], "note": "a\u00a0b", "prefix": 24}

    assert strip_strings(pasted) == {"address": ["10.0.0.4", "10.0.0.5"], "note": "a\u00a0b", "prefix": 24}


@pytest.mark.parametrize(
    "written",
    [
        '[{"name": "shop", "public_ip": true}]',
        "[{'name': 'shop', 'public_ip': True}]",
        "[{name: shop, public_ip: yes}]",
        "\n- name: shop\n  public_ip: true\n",
        VIPS,
    ],
    ids=["JSON", "Python", "YAML on one line", "YAML", "a list"],
)
def test_a_list_written_as_a_json_python_or_yaml_string_is_parsed(written: object) -> None:
    assert parse_collection(written) == VIPS


@pytest.mark.parametrize("written", ["shop", "[shop", "2026-13-45", "!!bool x", "&a [*a]", "", None])
def test_a_value_that_is_not_a_serialised_collection_is_returned_unchanged(written: object) -> None:
    assert parse_collection(written) == written


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        ("4711", "4711"),
        ("'1.10'", "1.10"),
        ("2026-01-31", "2026-01-31"),
        ("yes", None),
        ("1.10", None),
        ("2026-01-31 10:00:00", None),
        ("", None),
    ],
)
def test_a_scalar_is_accepted_as_text_only_if_yaml_has_preserved_its_spelling(written: str, meant: str | None) -> None:
    assert text(yaml.safe_load(written)) == meant


@pytest.mark.parametrize(
    ("value", "number"), [(24, 24), ("24", 24), (24.0, 24), (0.5, None), (True, None), ("-1", None), (256, None)]
)
def test_parse_int_accepts_whole_numbers_in_range_also_as_strings(value: object, number: int | None) -> None:
    assert parse_int(value, 1, 255) == number


@pytest.mark.parametrize(
    ("written", "nodes", "meant"),
    [
        ("web1", ["web1.example.com", "web2.example.com"], "web1.example.com"),
        ("WEB1.example.com", ["web1", "web2"], "web1"),
        ("web1", ["web1", "web1.example.com"], "web1"),
        ("web1", ["web1.a", "web1.b"], None),
        ("web1.a", ["web1.b", "web2.b"], None),
        ("web", ["web1", "web2"], None),
        (101, ["101", "102"], "101"),
    ],
)
def test_a_node_is_matched_by_its_short_or_its_full_name_if_that_is_unambiguous(
    written: object, nodes: list[str], meant: str | None
) -> None:
    assert match_node(written, nodes) == meant


def test_a_value_is_formatted_in_yaml_flow_style() -> None:
    value = {"a": [None, True, 1.5], "b": "x", "c": date(2026, 1, 31)}

    assert format_value(value) == "{a: [null, true, 1.5], b: 'x', c: 2026-01-31}"


@pytest.mark.parametrize(
    ("value", "written"),
    [(True, "'true'"), (1.1, "'1.1'"), (None, "''"), (datetime(2026, 1, 31, 10), "'2026-01-31 10:00:00'")],
)
def test_a_value_that_yaml_would_convert_is_suggested_in_quotes(value: object, written: str) -> None:
    assert quoted(value) == written


def test_a_number_that_is_too_long_for_python_is_out_of_bounds() -> None:
    assert parse_int("9" * 5000, 1, 255) is None
