# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the cluster survives the loss of one more node, derived from corosync's votes."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from cloudvip.engines.engine import QuorumStatus
from cloudvip.engines.pacemaker.quorum import quorum, read

SHOWN = """Quorum information
------------------
Nodes:            2
Quorate:          Yes

Votequorum information
----------------------
Expected votes:   3
Highest expected: 3
Total votes:      {}
Quorum:           {}
Flags:            {}

Membership information
----------------------
    Nodeid      Votes    Qdevice Name
         1          1 {} n1 (local)
         2          1    A,V,NMW n2
         0          1            Qdevice
"""
SPARE, NONE = "one more node can be lost", "if one more node is lost, the VIPs may stop"
SILENT = "the quorum device qd1 does not answer this node; " + NONE


@pytest.mark.parametrize(
    ("votes", "quorum", "flags", "column", "device", "said", "answers"),
    [
        (2, 1, "2Node Quorate WaitForAll", "", "", SPARE, None),
        (1, 1, "2Node Quorate WaitForAll", "", "", NONE, None),
        (2, 1, "2Node Quorate WaitForAll", "", "qd1", SPARE, None),
        (3, 2, "Quorate", "", "", SPARE, None),
        (2, 2, "Quorate", "", "", NONE, None),
        (3, 2, "Quorate WaitForAll Qdevice", "   A,V,NMW", "qd1", SPARE, True),
        (2, 2, "Quorate WaitForAll Qdevice", "  A,NV,NMW", "qd1", SILENT, False),
        (2, 2, "Quorate WaitForAll", "        NR", "qd1", SILENT, False),
    ],
)
def test_the_quorum_status_says_whether_one_more_node_can_be_lost(
    votes: int, quorum: int, flags: str, column: str, device: str, said: str, answers: bool | None
) -> None:
    found = read(SHOWN.format(votes, quorum, flags, column), device)

    assert (found.text, found.device) == (said, answers)
    assert bool(found.remedy) == (said != SPARE)


@pytest.mark.parametrize("column", ["", "   A,V,NMW"])
def test_the_remedy_names_the_lost_nodes(column: str) -> None:
    assert read(SHOWN.format(2, 2, "Quorate", column), "", ["n1", "n2", "n3"]).remedy == "bring n3 back"


def test_the_quorum_status_is_empty_if_the_output_has_no_votes() -> None:
    assert read("Cannot initialize QUORUM service\n", "qd1") == QuorumStatus()


@pytest.mark.parametrize(("engine", "counts"), [("pacemaker", True), ("keepalived", False), ("external", False)])
def test_corosync_s_votes_are_ignored_if_the_cluster_does_not_use_pacemaker(monkeypatch, engine, counts):
    monkeypatch.setattr("cloudvip.engines.pacemaker.quorum.run", lambda *_, **__: b"Total votes: 2\nQuorum: 2\n")
    config = SimpleNamespace(site={"engine": engine})

    assert bool(quorum(config).remedy) is counts
