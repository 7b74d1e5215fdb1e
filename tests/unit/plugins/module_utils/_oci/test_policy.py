# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of two policies' statements."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.policy import same_statements

ONE, TWO = "allow group a to inspect vnics in tenancy", "allow group a to inspect private-ips in tenancy"


@pytest.mark.parametrize(
    ("there", "same"),
    [
        ((ONE, TWO), True),
        ((f" {TWO} ", ONE.replace(" ", "  ")), True),
        ((ONE,), False),
        ((ONE, TWO, TWO), False),
    ],
)
def test_statements_are_compared_regardless_of_order_and_white_space(there: tuple[str, ...], same: bool) -> None:
    assert same_statements([ONE, TWO], there) is same
