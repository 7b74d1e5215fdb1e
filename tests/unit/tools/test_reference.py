# SPDX-License-Identifier: GPL-3.0-or-later
"""tools/reference.py fails if an inventory variable or key has no description."""

from __future__ import annotations

import pytest

from tools import reference


@pytest.mark.parametrize(("known", "differing"), [(["name", "via"], "via"), ([], "name")])
def test_a_key_that_is_undocumented_or_documented_but_unknown_aborts_the_generator(
    known: list[str], differing: str
) -> None:
    with pytest.raises(SystemExit, match=f"the keys `{differing}`"):
        reference.keys({"name": "str | | A name."}, known)


def test_a_variable_without_a_description_aborts_the_generator() -> None:
    with pytest.raises(SystemExit, match="cloudvip_greeting: expected an input"):
        reference.described("greeting", [reference.ROOT / "roles/node"])
