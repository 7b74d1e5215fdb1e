# SPDX-License-Identifier: GPL-3.0-or-later
"""Fencing in Oracle Cloud gives a node no power over other instances that the inventory has not granted."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError

from tests.unit.plugins.properties.inventories import Nodes

FENCED = "cloudvip_vips: [{name: web, address: 10.0.0.50/24}]\ncloudvip_fencing: oci\n"


@pytest.mark.parametrize(
    ("compartment", "line", "remedy"),
    [
        ("compartment", "", "compartment"),
        ("compartment", "cloudvip_fencing_scope: project", "compartment"),
        ("compartment", "cloudvip_fencing_scope: tenancy", None),
        ("compartment", "cloudvip_oci_iam: false", None),
        ("tenancy", "", "tenancy"),
        ("tenancy", "cloudvip_fencing_scope: compartment", "tenancy"),
        ("tenancy", "cloudvip_fencing_tag: operations.cluster=web", None),
    ],
)
def test_fencing_needs_a_tag_or_consent(tmp_path: Path, compartment: str, line: str, remedy: str | None) -> None:
    nodes = Nodes(tmp_path)
    for fact in nodes.facts.values():
        fact["compartment_id"] = f"ocid1.{compartment}.a"

    if remedy:
        with pytest.raises(RefusalError, match=f"could stop every instance .* write cloudvip_fencing_scope: {remedy}"):
            nodes.plan(FENCED + line)
        line = f"cloudvip_fencing_scope: {remedy}"

    assert nodes.plan(FENCED + line)["fencing"] == "oci"
