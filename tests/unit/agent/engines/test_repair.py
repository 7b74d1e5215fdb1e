# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived is reloaded when it has lost its interface, and only then."""

import pytest
from cloudvip.engines.keepalived import adverts, repair

TABLE = "  sl  local_address rem_address   st\n   1: 00000000:0001 00000000:0000 07\n"


@pytest.mark.parametrize(
    ("state", "has_socket", "is_renamed", "reloads"),
    [
        ("BACKUP", False, False, True),
        ("FAULT", True, True, True),
        ("MASTER", True, False, False),
        ("FAULT", False, False, False),
        ("", False, False, False),
    ],
)
def test_keepalived_is_reloaded_only_after_a_lost_socket_or_a_renamed_interface(
    bench, monkeypatch, tmp_path, state, has_socket, is_renamed, reloads
):
    bench.amend(vrrp={"main": 51})
    bench.mover.state.write("vrrp-main", {"word": state})
    (tmp_path / "raw").write_text(TABLE + " 112: 0B01140A:0070 00000000:0000 07\n" * has_socket)
    monkeypatch.setattr(repair, "has_socket", lambda: adverts.has_socket(str(tmp_path / "raw")))
    monkeypatch.setattr(repair, "name_interfaces", lambda _: is_renamed)
    calls = []
    monkeypatch.setattr(repair, "systemctl", lambda arguments, _: calls.append(arguments[0]))

    repair.repair(bench.mover)

    assert calls == ["reload"] * reloads
