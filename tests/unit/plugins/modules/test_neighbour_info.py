# SPDX-License-Identifier: GPL-3.0-or-later
"""The module neighbour_info reports unexpected hosts that answer for an address."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import l2, neighbours
from ansible_collections.cloudvip.ha.plugins.modules import neighbour_info

from tests.unit.plugins.modules.conftest import Run

PRINTER, NODE = "02:aa:00:00:00:99", "02:aa:00:00:00:01"


def test_only_unexpected_mac_addresses_are_reported(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    heard = {"10.0.0.50": {PRINTER, NODE}, "10.0.0.51": {NODE}, "10.0.0.52": set()}
    monkeypatch.setattr(l2, "probe_targets", lambda addresses, **_: [("eth0", NODE, address) for address in addresses])
    monkeypatch.setattr(
        neighbours,
        "find_owners",
        lambda questions, _seconds: {q.address: neighbours.ProbeReplies(heard[q.address], set()) for q in questions},
    )

    answer = run(neighbour_info.main, addresses=list(heard), expected=[NODE.upper()])

    assert answer["strangers"] == {"10.0.0.50": [PRINTER]}
