# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing and validation of `cloudvip_notify`."""

from __future__ import annotations

from typing import Any

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import Problems
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.notify import parse_hooks

URL = {"url": "https://hooks.example/T0/secret"}


def parsed(raw: object, cloud: str = "oci") -> tuple[list[dict[str, Any]], list[str]]:
    problems = Problems()
    return parse_hooks(raw, cloud, problems), problems.messages


def test_url_topic_and_command_hooks_are_parsed_with_their_given_or_default_events() -> None:
    raw = """
    - {url: "https://hooks.example/x"}
    - {topic: ocid1.onstopic.oc1.iad.x, on: lost}
    - {command: /usr/local/bin/after-move '/srv data', on: [moved, released]}
    """

    assert parsed(yaml.safe_load(raw)) == (
        [
            {
                "kind": "url",
                "target": "https://hooks.example/x",
                "on": [
                    "moved",
                    "stayed",
                    "flapping",
                    "taken",
                    "missing",
                    "restored",
                    "lost",
                    "left",
                    "fenced",
                    "returned",
                ],
            },
            {"kind": "topic", "target": "ocid1.onstopic.oc1.iad.x", "on": ["lost"]},
            {"kind": "command", "target": "/usr/local/bin/after-move '/srv data'", "on": ["moved", "released"]},
        ],
        [],
    )


@pytest.mark.parametrize("raw", [None, "", []])
def test_an_empty_value_means_no_hooks(raw: object) -> None:
    assert parsed(raw) == ([], [])


@pytest.mark.parametrize(
    ("raw", "message"),
    [
        ("https://hooks.example/x", "expected a list of hooks"),
        ([{}], "none of them"),
        ([{**URL, "command": "/bin/true"}], "command and url"),
        ([{"command": "after-move"}], "the absolute path of a program"),
        ([{"command": "/bin/true 'x"}], "the absolute path of a program"),
        ([{"topic": "ocid1.instance.x"}], "ocid1.onstopic."),
        ([{"url": "ftp://hooks.example/x"}], "begins with https:// or http://"),
        ([{"url": "https://me:secret@hooks.example/x"}], "without a user name"),
        ([{**URL, "on": ["move"]}], "did you mean 'moved'?"),
        ([{**URL, "on": []}], "some of moved, released, let_go, stayed"),
        ([{**URL, "when": "moved"}], "there is no such key"),
        ([URL, {**URL, "on": "lost"}], "another entry has the same"),
    ],
)
def test_an_invalid_hook_is_refused_without_showing_its_secret(raw: object, message: str) -> None:
    _, problems = parsed(raw)

    assert len(problems) == 1
    assert message in problems[0]
    assert "secret" not in problems[0]


def test_notifying_an_oci_topic_is_refused_outside_of_oci() -> None:
    _, problems = parsed([{"topic": "ocid1.onstopic.oc1.iad.x"}], "none")

    assert "cloudvip_cloud: none cannot reach topics" in problems[0]
