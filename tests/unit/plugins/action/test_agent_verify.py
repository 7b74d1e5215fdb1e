# SPDX-License-Identifier: GPL-3.0-or-later
import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import network
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError

from tests.unit.plugins.action.acting import action, said

pytestmark = pytest.mark.ansible
VNIC = "ocid1.vnic.oc99.lab.a5"
VIP = {"address": "10.0.0.4", "bindings": {"vr1": {"vnic_id": VNIC}}}
MODEL = {"nodes": ["vr1"], "groups": [{"name": "main", "vips": [VIP]}], "absent": [], "router": False}
NOTHING = {"rc": 0, "stdout": "", "stderr": ""}


def status(revision="r1", **changes):
    where = {"cloud": "here", "cloud_vnic_id": VNIC, "local": "here", "claimed": True, "pending": None, "detail": ""}
    vip = {"address": "10.0.0.4", "interface": "ens5", "wanted": True, **where, **changes}
    return said({"groups": {"main": {"revision": "r1", "claimed_revision": revision, "vips": [vip]}}})


def verify(monkeypatch, *answers, had=("10.0.0.4",)):
    """Run `verify_node`, and return the action and its result.

    The commands get `answers` in order, and the last answer repeats.
    """
    made = action(monkeypatch, lambda calls: answers[min(len(calls), len(answers)) - 1])
    monkeypatch.setattr(network, "retired", lambda *_: set())
    vnic = {"vips": had}
    return made, made.act(step="verify", model=MODEL, node="vr1", fact=vnic, timeout=120)


@pytest.mark.parametrize(("had", "leftovers"), [(("10.0.0.4",), False), ((), False), (("10.0.0.9",), True)])
def test_a_correctly_placed_vip_is_verified_with_one_status_call(monkeypatch, had, leftovers):
    made, result = verify(monkeypatch, status(), had=had)

    assert (made.calls, result["changed"], result["has_leftovers"]) == (["status --json"], False, leftovers)


def test_cloudvip_apply_is_run_on_a_vip_holder_that_still_serves_an_old_vip_list(monkeypatch):
    made, result = verify(monkeypatch, status("r0"), {**NOTHING, "stdout": "main"}, status())

    assert (made.calls, result["changed"]) == (["status --json", "apply", "status --json"], True)


def test_the_progress_message_names_the_vip_that_is_not_yet_on_its_interface(monkeypatch):
    early = status(local="elsewhere")

    made, _ = verify(monkeypatch, early, NOTHING, early, status())

    assert made.told == ["waiting, 0 of at most 120 s: vr1: this node must serve 10.0.0.4, but ens5 does not have it"]


@pytest.mark.parametrize(
    ("answers", "problem"),
    [
        ((status("r0"), {"rc": 1, "stdout": "", "stderr": "disk is full"}), "disk is full"),
        ((status(local="elsewhere"),), "this node must serve 10.0.0.4, but ens5 does not have it"),
        ((status(cloud="unknown", detail="no answer within 5 s"),), "is unknown: no answer within 5 s"),
        (({"rc": 1, "stdout": "", "stderr": "no configuration"},), "vr1: no configuration"),
    ],
)
def test_vip_verification_fails_with_the_misplaced_vip_or_the_error_of_the_cloudvip_command(
    monkeypatch, answers, problem
):
    with pytest.raises(RefusalError, match=problem):
        verify(monkeypatch, *answers)
