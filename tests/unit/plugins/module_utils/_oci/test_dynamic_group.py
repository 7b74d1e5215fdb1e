# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of dynamic groups' matching rules."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.dynamic_group import (
    compartment_rule,
    same_rule,
)

RULE = "ANY {instance.id = 'a', instance.id = 'b'}"


@pytest.mark.parametrize(
    ("left", "right", "same"),
    [
        (RULE, "Any {instance.id='b',instance.id='a'}", True),
        (RULE, 'ANY { instance.id = "a" ,\n instance.id = "b" }', True),
        (RULE, "ANY {instance.id = 'a'}", False),
        (RULE, "ALL {instance.id = 'a', instance.id = 'b'}", False),
        (RULE, "ANY {instance.id != 'a', instance.id = 'b'}", False),
        ("ALL {tag.a.b.value}", "Tag.a.b.value ", True),
        ("ALL {tag.a.b.value = 'x, y'}", "ANY {tag.a.b.value='x, y'}", True),
        ("ALL {tag.a.b.value = 'x, y'}", "ANY {tag.a.b.value='x,y'}", False),
        (compartment_rule("c"), "instance.compartment.id = 'c'", True),
        (compartment_rule("c"), "ANY {instance.compartment.id = 'd'}", False),
        ("ANY {instance.id = 'a', instance.compartment.id = 'c'}", "ANY {instance.id = 'a'}", False),
        ("ALL {any {instance.id = 'a'}}", "ALL  {any {instance.id = 'a'}} ", True),
        ("ALL {any {instance.id = 'a'}}", "ALL {any {instance.id = 'b'}}", False),
    ],
)
def test_matching_rules_are_compared_regardless_of_order_case_and_white_space(
    left: str, right: str, same: bool
) -> None:
    assert same_rule(left, right) is same
