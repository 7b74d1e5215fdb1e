# SPDX-License-Identifier: GPL-3.0-or-later
"""Saved labs: invalid names, incompatible saves, and atomic saving."""

import json

import pytest

from lab import paths, saved, topology
from lab.control import LabError
from lab.nodes import image


@pytest.fixture(autouse=True)
def state(monkeypatch, tmp_path):
    monkeypatch.setattr(paths, "STATE", tmp_path)
    for key in ("SSH_KEY", "SSH_HOST_KEY"):
        monkeypatch.setattr(paths, key, tmp_path / key)
    monkeypatch.setattr(image, "identifier", lambda _: "first")


def publish(draft):
    draft.publish(topology.load("pair"), "oci", {"records": 1}, {"n1": "RUNNING"}, "image")


def save(name):
    with saved.Draft(name) as draft:
        publish(draft)


@pytest.mark.parametrize("name", ["", ".", "..", "../pki", "a/b", ".draft-cvl", "-a", "a b", "a\n", "a" * 101])
@pytest.mark.parametrize("action", [save, saved.manifest, saved.delete])
def test_an_invalid_name_for_a_saved_lab_is_refused(action, name):
    with pytest.raises(LabError, match="expected up to 100 letters"):
        action(name)


def test_a_save_that_fails_leaves_nothing(tmp_path):
    with saved.Draft("mine") as draft:
        draft.disk("n1").mkdir(parents=True)
        assert saved.names() == []

    assert list((tmp_path / "saved").iterdir()) == []


def test_the_second_of_two_labs_that_save_under_the_same_name_is_refused(monkeypatch):
    with saved.Draft("mine") as slower:
        monkeypatch.setattr(paths, "PREFIX", "cvlother")
        save("mine")
        with pytest.raises(LabError, match="already saved"):
            publish(slower)

    with saved.in_use("mine"), saved.in_use("mine"):
        assert saved.content("mine") == (topology.load("pair"), {"records": 1})


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        ({"format": "0", "unknown": 1}, "another version"),
        ({"image_id": "rebuilt"}, "node image"),
        ({"keys": "0"}, "other keys"),
        ({"unknown": 1}, "damaged"),
    ],
)
def test_a_lab_that_cannot_be_restored_says_why_and_can_be_deleted(tmp_path, change, reason):
    save("mine")
    file = tmp_path / "saved/mine/manifest.json"
    file.write_text(json.dumps(json.loads(file.read_text()) | change))

    with pytest.raises(LabError, match=reason):
        saved.manifest("mine")

    saved.delete("mine")
    assert saved.names() == []
