# SPDX-License-Identifier: GPL-3.0-or-later
"""A group's record: what survives a reboot, damaged files, concurrent changes, and the files of earlier releases."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from cloudvip.base.clock import Clock
from cloudvip.base.state import State
from cloudvip.core.evidence import persist_evidence
from cloudvip.core.record import Delivery, Flapping, GroupRecord, HoldDown, LastClaim, Release, Turns
from cloudvip.core.record_file import RecordFile

from tests.formats import stored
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
LASTING = GroupRecord(LastClaim(900.5, "400 LimitExceeded", False), Delivery(800.5, [A], [B]))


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

    file.change(Turns, last=1)

    assert file.read() == LASTING._replace(
        turns=Turns({B: "refused"}, last=1),
        release=Release("n2 may do better", True, 10.0),
        hold_down=HoldDown(20.0, {"n2": 1}),
        flapping=Flapping(FAILURES),
    )


def test_the_claim_and_the_delivery_survive_a_reboot_until_a_person_resets_the_failure(record):
    disk = record("disk")[1]
    for name, content in OF_0_8_ON_DISK.items():
        disk.write(name, content)
    file, state = record("first")
    file.change(Turns, failed={B: "refused"})
    file.change(HoldDown, began_at=20.0)
    persist_evidence(state, disk)
    assert record("second")[0].read() == LASTING

    record("second")[0].forget_failure({})

    assert record("third")[0].read() == LASTING._replace(last_claim=LastClaim())


def test_a_damaged_field_costs_only_itself(record):
    file, state = record("first")
    state.write("record-main", {"delivered": [A], "failed": 7, "ask_at": "soon", "unknown": 1})

    assert file.read() == GroupRecord(delivery=Delivery(addresses=[A]))


def test_the_file_of_release_0_9_opens_whole_and_keeps_its_keys(record):
    file, state = record("first")
    written = stored("record")["0.9.0-978522ec"]
    state.write("record-main", written)

    file.create()

    assert file.read() == GroupRecord(
        LASTING.last_claim,
        Delivery(800.5, [A], [B], [700.5], {"n2": 700.5}),
        Turns({B: "refused"}, 40.0, 1),
        Release("n2 may do better", True, 10.0),
        HoldDown(20.0, {"n2": 1}),
        Flapping(FAILURES),
    )
    assert written.items() <= state.read("record-main").items()


def test_changes_at_the_same_time_are_all_kept(tmp_path, monkeypatch):
    monkeypatch.setattr("cloudvip.core.record_file._LOCK_SECONDS", 60)
    file = RecordFile(State(str(tmp_path)), State(str(tmp_path / "disk")), Clock(), "main")

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda _: file.update(Turns, lambda turns: turns._replace(last=turns.last + 1)), range(200)))

    assert file.read().turns.last == 200


def test_a_frozen_process_with_the_lock_prevents_no_change(record):
    file, state = record("first")

    with state.lock("record.main"):
        file.change(Turns, last=1)

    assert file.read().turns.last == 1
