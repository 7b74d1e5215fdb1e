# SPDX-License-Identifier: GPL-3.0-or-later
"""A group's record: what survives a reboot, damaged files, and the files of release 0.8.0."""

import pytest
from cloudvip.base.state import State
from cloudvip.core.evidence import persist_evidence
from cloudvip.core.record import GroupRecord, RecordFile

from tests.unit.agent.fakes import FakeClock

A, B = "10.0.0.4", "10.0.1.4"
OF_0_8_ON_DISK = {
    "tried-claim-main": {"at": 900.5, "problem": "400 LimitExceeded", "is_transient": False},
    "delivered-main": {"at": 800.5, "addresses": [A], "taken": [B]},
}
FAILURES = {"claimed_at": 900.5, "streak": 1, "cause": "the claim", "at": 5.0, "latest": [[5.0, "the claim"]]}
OF_0_8_IN_RUN = {
    "unserved-main": {B: "refused"},
    "failures-main": FAILURES,
    "trouble-main": {"reason": "n2 may do better", "lingers": True},
    "released-main": {"at": 1010.0},
    "yielded-main": {"at": 1020.0, "split": {"n2": 1}},
}
LASTING = GroupRecord(900.5, "400 LimitExceeded", False, 800.5, [A], [B])


@pytest.fixture
def record(tmp_path):
    """Return the record as the boot with this name reads it, and that boot's State. The node has booted at 1000."""

    def of_boot(name):
        state = State(str(tmp_path / name))
        return RecordFile(state, State(str(tmp_path / "disk")), FakeClock(1000.0), "main"), state

    return of_boot


def test_the_files_of_release_0_8_open_whole(record):
    file, state = record("first")
    for name, content in (OF_0_8_ON_DISK | OF_0_8_IN_RUN).items():
        state.write(name, content)

    file.change(last_turn=1)

    assert file.read() == LASTING._replace(
        failed={B: "refused"},
        last_turn=1,
        trouble="n2 may do better",
        lingers=True,
        released_at=10.0,
        yielded_at=20.0,
        split={"n2": 1},
        failures=FAILURES,
    )


def test_the_claim_and_the_delivery_survive_a_reboot_until_a_person_resets_the_failure(record):
    disk = record("disk")[1]
    for name, content in OF_0_8_ON_DISK.items():
        disk.write(name, content)
    file, state = record("first")
    file.change(failed={B: "refused"}, yielded_at=20.0)
    persist_evidence(state, disk)
    assert record("second")[0].read() == LASTING

    record("second")[0].forget_failure({})

    assert record("third")[0].read() == LASTING._replace(tried_at=0.0, problem="")


def test_a_damaged_field_costs_only_itself(record):
    file, state = record("first")
    state.write("record-main", {"delivered": [A], "failed": 7, "ask_at": "soon", "unknown": 1})

    assert file.read() == GroupRecord(delivered=[A])
