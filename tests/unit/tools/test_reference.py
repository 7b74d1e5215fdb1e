# SPDX-License-Identifier: GPL-3.0-or-later
"""The reference cannot be written while the inventory has a variable or a key that it does not explain."""

from __future__ import annotations

import pytest

from tools import reference


@pytest.mark.parametrize(("known", "differing"), [(["name", "via"], "via"), ([], "name")])
def test_a_key_that_only_one_side_knows_ends_the_program(known: list[str], differing: str) -> None:
    with pytest.raises(SystemExit, match=f"the keys `{differing}`"):
        reference.keys({"name": "str | | A name."}, known)


def test_so_does_a_variable_that_nothing_describes() -> None:
    with pytest.raises(SystemExit, match="cloudvip_greeting: expected an input"):
        reference.described("greeting", [reference.ROOT / "roles/node"])
