# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver that calls the user's script, tested with real scripts that work, hang, lie or print their secret."""

import os
import re
import subprocess
import sys
import threading
from pathlib import Path

import pytest
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.model import Outcome, Presence
from cloudvip.clouds import CLOUDS
from cloudvip.clouds.driver import NodeView
from cloudvip.core.adopt import adopt
from cloudvip.core.audit import audit
from cloudvip.engines.move import delivered_to
from cloudvip.report.trial import SANDBOX
from jinja2 import Environment, FileSystemLoader

from tests.unit.agent.fakes import until
from tests.unit.agent.scripted import CLAIM, LOCATE, SECRET, ScriptedNode
from tests.unit.interpreter import ROOT

HANG = 'sleep 600 & echo $! > "$HOSTER/pid"; wait'
LOCATE_OR_GONE = f"{LOCATE} || echo gone"
BAD_LOCATES = {
    "hangs": (HANG, "did not finish within"),
    "prints nothing": ("true", "printed nothing: expected one of nobody, other, gone, n1, n2"),
    "prints null": ("echo null", "printed 'null'"),
    "prints garbage": (r"printf '<html>\377\033\0'", "printed '<html>???'"),
    "prints two answers": ("echo n2; echo n2", "printed 'n2 n2'"),
    "prints a stranger's ID": ("echo 4711", "printed '4711'"),
    "never stops printing": ("yes n2", "did not finish within"),
    "answers and fails": ("echo n2; exit 1", "ended with status 1: n2"),
    "is killed": ("echo n2; kill -KILL $$", "ended with status -9"),
    "prints its secret": ('echo "is $KEY"', "printed 'is ...'"),
    "traces its secret": ('set -x; test "$KEY" = right', "ended with status 1: + test ..."),
    "traces a session": ("set -x; sid=$(echo s3cr3t-id); false", "status 1: + echo ... + sid=... + false"),
    "prints a Basic login": ('printf %s "me:$KEY" | base64', "printed '...'"),
    "prints a wrapped login": ('printf %65s "me:$KEY" | base64', "printed '...'"),
}


@pytest.fixture(autouse=True)
def short_locate(monkeypatch, request):
    """Shorten the wait for a script that is meant to time out."""
    if re.search("hangs|never stops", request.node.name):
        monkeypatch.setattr("cloudvip.clouds.command.script.LOCATE_SECONDS", 0.5)


@pytest.fixture
def make(tmp_path):
    return lambda name="n1", count=1, **settings: ScriptedNode(tmp_path / name, tmp_path, count, **settings)


@pytest.fixture
def holder(make):
    node = make()
    assert node.mover.claim("main", 60).outcome is Outcome.SUCCESS
    assert node.calls() == ["claim vip1", "locate vip1"]
    return node


def wait_for_hang(node):
    file = node.provider / "pid"
    until(lambda: file.exists() and file.read_text(), seconds=20)
    return int(file.read_text())


def is_dead(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().split()[2] == "Z"
    except OSError:
        return True


def trial(new, old=None):
    """Return the failures of the trial of `new` on a node that runs `old`."""
    view = NodeView(new.config, new.mover.config_file, new.state, Deadline(new.clock, 60))
    found = CLOUDS["command"].sandboxed_trial(view, old and old.config, (old or new).state, new.clock)
    return " ".join(finding.text for finding in found)


def test_the_script_gets_the_documented_environment_and_nothing_else(make, monkeypatch):
    monkeypatch.setenv("OCF_RESKEY_group", "main")
    node = make()
    node.install(claim=f'env > "$HOSTER/env"; touch "$HOME/cache"; {CLAIM}')

    assert node.mover.claim("main", 60).outcome is Outcome.SUCCESS

    found = dict(line.split("=", 1) for line in (node.provider / "env").read_text().splitlines())
    own = {name.removeprefix("CLOUDVIP_"): found.pop(name) for name in list(found) if name.startswith("CLOUDVIP_")}
    assert own == {
        "ADDRESS": "203.0.113.1",
        "VIP": "vip1",
        "VIP_ID": "",
        "GROUP": "main",
        "INTERFACE": "ens3",
        "NODE_ID": "n1",
        "NODE_IDS": "n1 n2",
        "SECONDS": "20",
    }
    assert found.keys() - {"PWD", "SHLVL", "_"} == {"PATH", "HOME", "LC_ALL", "HOSTER", "KEY"}
    assert found["KEY"] == SECRET


@pytest.mark.parametrize(("locate", "message"), BAD_LOCATES.values(), ids=BAD_LOCATES)
def test_invalid_output_of_the_provider_script_s_locate_action_counts_as_unknown_and_moves_nothing(
    holder, locate, message
):
    holder.install(locate=locate)

    assert audit(holder.mover, "main", 20, repair=True).outcome is Outcome.SUCCESS

    assert (holder.addresses(), holder.calls()) == (["203.0.113.1"], ["locate vip1"])
    assert message in holder.state.read("audit-main")["problem"]
    assert "s3cr3t" not in holder.everything_written()


@pytest.mark.parametrize(("locate", "message"), BAD_LOCATES.values(), ids=BAD_LOCATES)
def test_a_new_provider_script_with_a_broken_locate_action_is_rejected_before_any_claim(make, holder, locate, message):
    new = make("new")
    new.install(locate=locate)

    assert message in trial(new, holder)
    assert holder.calls() == ["locate vip1"]


@pytest.mark.parametrize(("answer", "addresses", "owner"), [("n2", 0, "n2"), ("nobody", 1, "n1"), ("other", 1, "n1")])
def test_an_audit_yields_a_vip_to_a_peer_but_reclaims_it_from_any_other_owner(holder, answer, addresses, owner):
    holder.assign("vip1", answer)

    audit(holder.mover, "main", 20, repair=True)

    assert (len(holder.addresses()), holder.owner()) == (addresses, owner)


def test_an_audit_locates_a_renamed_vip_by_its_new_name(holder):
    config = Path(holder.mover.config_file)
    config.write_text(config.read_text().replace('"vip1"', '"shop"'))
    (holder.provider / "vip1").unlink()
    holder.assign("shop", "n2")

    audit(holder.mover, "main", 20, repair=True)

    assert (holder.calls(), holder.addresses()) == (["locate shop"], [])


def test_a_claim_that_exits_0_without_moving_anything_fails(make):
    node = make()
    node.assign("vip1", "n2")
    node.meet_a_better_peer()
    node.install(claim="true")

    result = node.mover.claim("main", 60)

    assert "the script's claim ended with status 0, but n2 still has it" in result.reason
    assert (result.outcome, node.addresses()) == (Outcome.FAILED, [])
    assert len(node.calls()) <= 22


def test_if_the_provider_script_exits_before_the_vip_has_moved_the_agent_polls_and_does_not_claim_again(make):
    node = make()
    node.install(claim="true", locate=f'test $(wc -l < "$HOSTER/calls") -lt 4 || {CLAIM}; {LOCATE}')

    assert node.mover.claim("main", 60).outcome is Outcome.SUCCESS
    assert node.calls() == ["claim vip1", *["locate vip1"] * 3]


def test_a_claim_succeeds_even_if_the_script_s_locate_action_cannot_confirm_it(make):
    node = make()
    node.install(locate="exit 1")

    assert node.mover.claim("main", 60).outcome is Outcome.SUCCESS
    assert "is not confirmed" in node.log.lines[-1]


def test_a_node_serves_its_addresses_although_the_provider_refuses_a_repeated_claim(make):
    node = make(count=5)
    node.mover.claim("main", 120)
    node.mover.release("main")
    node.install(claim="echo 409 already routed >&2; exit 1")

    assert node.mover.claim("main", 120).outcome is Outcome.SUCCESS
    assert len(node.addresses()) == 5


@pytest.mark.parametrize(("status", "attempts"), [(1, range(5, 9)), (78, [1])])
def test_a_failed_claim_is_retried_unless_it_is_final_and_shows_no_secret(make, status, attempts):
    node = make()
    node.meet_a_better_peer()
    node.install(claim=f'echo "refused $KEY, s3cr3t%2Fof%20the%2Bprovider" >&2; exit {status}')

    result = node.mover.claim("main", 60)

    assert result.reason.split("; ")[0].endswith(f"ended with status {status}: refused ..., ...")
    assert node.calls().count("claim vip1") in attempts
    assert "s3cr3t" not in node.everything_written()


@pytest.mark.parametrize("locate", [LOCATE, LOCATE_OR_GONE], ids=["fails", "prints gone"])
@pytest.mark.parametrize("status", [1, 78])
def test_a_vip_deleted_at_the_provider_does_not_block_the_claim_of_the_others(make, status, locate):
    node = make(count=3)
    (node.provider / "vip1").unlink()
    node.install(claim=f"{LOCATE} || exit {status}; {CLAIM}", locate=locate)

    assert node.mover.claim("main", 80).outcome is Outcome.SUCCESS
    assert (node.owner("vip2"), node.owner("vip3")) == ("n1", "n1")
    assert list(node.state.claim("main").pending) == ["203.0.113.1"]

    assert delivered_to(node.mover, node.config, "main") == {"n1"}
    assert trial(node)

    for name in ("vip2", "vip3"):
        node.assign(name, "nobody")
    audit(node.mover, "main", 20, repair=True)
    assert (node.owner("vip2"), node.owner("vip3")) == ("n1", "n1")

    node.assign("vip1", "nobody")
    node.clock.sleep(60)
    audit(node.mover, "main", 20, repair=True)
    assert (node.owner("vip1"), node.state.claim("main").pending) == ("n1", {})


def test_a_standby_reports_deleted_vips_as_gone_but_as_unknown_in_an_outage(make):
    def gone():
        return [place.gone for place in node.mover.cloud(node.config).holders(node.vips, 5).values()]

    node = make(count=3)
    for name in ("vip1", "vip2"):
        (node.provider / name).unlink()
    assert gone() == gone() == [True, True, False]

    node.install(locate="exit 1")
    assert gone() == [False] * 3


def test_a_vip_is_not_reported_as_gone_after_two_transient_locate_failures(make):
    node = make(count=2)
    node.install(locate=f'test $CLOUDVIP_VIP = vip2 || test $(grep -c vip1 "$HOSTER/calls") -gt 2; {LOCATE}')

    assert not node.mover.cloud(node.config).holders(node.vips, 5)["203.0.113.1"].gone


@pytest.mark.parametrize("number", [1, 2])
def test_a_permanently_refused_vip_stays_pending_while_the_others_are_served(make, number):
    node = make(count=2)
    node.install(claim=f"test $CLOUDVIP_VIP != vip{number} || exit 78; {CLAIM}")

    for _ in range(2):
        assert node.mover.claim("main", 60).outcome is Outcome.SUCCESS
        assert audit(node.mover, "main", 20, repair=True).outcome is Outcome.SUCCESS
        assert list(node.state.claim("main").pending) == [f"203.0.113.{number}"]


def test_a_vip_that_the_script_cannot_claim_does_not_cost_the_others(make):
    node = make(count=2)
    node.install(claim=f'test "$CLOUDVIP_VIP" = vip2; {CLAIM}')

    assert node.mover.claim("main", 60).outcome is Outcome.SUCCESS
    assert (list(node.state.claim("main").pending), node.owner("vip2")) == (["203.0.113.1"], "n1")


@pytest.mark.parametrize("cause", ["time limit", "release", "stall"])
def test_a_hanging_claim_is_killed_with_its_children(make, cause):
    node = make()
    node.meet_a_better_peer()
    node.install(claim=HANG)
    node.mover.stall_limit = 10.0 if cause == "stall" else 1000.0
    results = []
    claim = threading.Thread(target=lambda: results.append(node.mover.claim("main", 15)))
    claim.start()
    child = wait_for_hang(node)

    if cause == "release":
        node.mover.release("main")
    else:
        node.clock.sleep(11 if cause == "stall" else 15)
    claim.join(3)

    assert {"time limit": "did not finish", "release": "released meanwhile", "stall": "stalled"}[cause] in (
        results[0].reason
    )
    assert node.addresses() == []
    until(lambda: is_dead(child), seconds=20)


def test_a_claim_does_not_outlive_an_agent_that_is_killed(make):
    node = make()
    node.install(claim=HANG)
    code = (
        "import sys; from cloudvip.core.node import *; mover = LocalNode(sys.argv[1], State(sys.argv[2]));"
        "config = mover.config();"
        "print(*mover.cloud(config).assign(config.groups['main'].vips, Deadline(mover.clock, 60), str))"
    )
    environment = {**os.environ, "PYTHONPATH": str(ROOT / "agent")}
    argv = [sys.executable, "-c", code, node.mover.config_file, node.provider / "run"]
    with subprocess.Popen(argv, env=environment) as agent:
        child = wait_for_hang(node)
        agent.kill()

    until(lambda: is_dead(child), seconds=20)


def test_a_background_process_of_the_script_is_neither_awaited_nor_left_behind(holder):
    holder.install(locate=f'sleep 600 & echo $! > "$HOSTER/pid"; {LOCATE}')

    assert holder.mover.cloud(holder.config).holders(holder.vips, 5)["203.0.113.1"].presence is Presence.HERE
    until(lambda: is_dead(wait_for_hang(holder)), seconds=20)


def test_claims_of_several_vip_groups_never_overlap(make):
    node = make(count=4)
    node.install(claim=f'mkdir "$HOSTER/busy"; sleep 0.05; {CLAIM}; rmdir "$HOSTER/busy"')
    results = []

    def assign(vips):
        driver = CLOUDS["command"].driver(node.config, node.state, Clock())
        results.extend(driver.assign(vips, Deadline(Clock(), 60), str))

    threads = [threading.Thread(target=assign, args=[vips]) for vips in (node.vips[:2], node.vips[2:])]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert [(result.error, result.attempts) for result in results] == [(None, 1)] * 4


@pytest.mark.parametrize("file", ["command", "secrets.json", "."])
def test_a_script_that_others_may_change_is_not_run(holder, file):
    (holder.script.parent / file).chmod(0o720)

    holder.mover.claim("main", 60)

    assert "others than root may change" in holder.state.claim("main").pending["203.0.113.1"].reason
    assert (holder.calls(), holder.addresses()) == ([], ["203.0.113.1"])


@pytest.mark.parametrize(
    ("owner", "expected"), [("nobody", ""), ("n1", ""), ("n2", ""), ("other", "is assigned to a server outside")]
)
def test_the_first_test_of_a_provider_script_claims_nothing_and_refuses_a_vip_on_a_foreign_server(
    make, owner, expected
):
    node = make()
    node.assign("vip1", owner)

    assert trial(node).partition(" of the cluster")[0] == expected
    assert node.calls() == ["locate vip1"]


def test_a_vip_that_the_node_already_serves_is_taken_under_management_without_a_claim_at_the_provider(make):
    node = make()
    node.assign("vip1", "n1")
    node.ip.addresses["ens3"]["203.0.113.1"] = 32

    assert adopt(node.mover, "main", 20)
    assert node.calls() == ["locate vip1"]


def test_a_configuration_test_refuses_a_new_vip_on_a_foreign_server_but_not_an_existing_vip_moved_there(make, holder):
    new = make("new", count=2)
    holder.assign("vip1", "other")
    assert trial(new, holder) == ""

    holder.assign("vip2", "other")
    assert "outside of the cluster" in trial(new, holder)


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"locate": "echo n2"}, "is served here, but the script's locate names n2"),
        ({"locate": "echo nobody"}, "is served here, but the script's locate names nobody"),
        ({"claim": 'echo "$KEY is read-only" >&2; exit 1'}, "claim ended with status 1: ... is read-only"),
        ({"claim": HANG}, "claim did not finish within 1 s"),
    ],
)
def test_a_changed_provider_script_that_would_harm_the_active_node_is_rejected_by_its_test_run(
    make, holder, change, expected
):
    new = make("new", command_timeout=1)
    new.install(**change)

    assert expected in trial(new, holder)
    assert (holder.owner(), holder.addresses()) == ("n1", ["203.0.113.1"])


def test_a_provider_script_that_names_every_node_as_the_vip_s_owner_is_rejected_on_the_standby(make):
    standby, new = make(), make("new")
    standby.assign("vip1", "n2")
    new.install(locate='echo "$CLOUDVIP_NODE_ID"')

    assert trial(new, standby) == "is not served here, but the script's locate names n1"


@pytest.mark.parametrize("is_held", [True, False])
def test_a_provider_script_with_a_new_secret_passes_its_test_run_although_the_old_secret_is_revoked(
    make, holder, is_held
):
    new = make("new")
    new.install(key="rotated")
    holder.install(locate="exit 1")
    if not is_held:
        holder.mover.release("main")

    assert trial(new, holder) == ""
    assert ("claim vip1" in holder.calls()) is is_held


@pytest.mark.parametrize(
    ("old_answer", "expected"), [("exit 1", ""), ("echo n1", "is served here, but the script's locate names nobody")]
)
def test_a_served_vip_may_get_an_unassigned_new_provider_id_only_if_its_old_id_is_gone(
    make, holder, old_answer, expected
):
    new = make("new", vip_id=7)
    new.install(locate="echo nobody")
    holder.install(locate=old_answer)

    assert trial(new, holder) == expected


def test_testing_an_unchanged_provider_script_does_not_claim_a_vip(make, holder):
    assert trial(make("new"), holder) == ""
    assert holder.calls() == ["locate vip1"]


def test_a_provider_script_is_tested_in_the_same_systemd_sandbox_as_it_runs_in_with_keepalived():
    templates = Environment(loader=FileSystemLoader(ROOT / "templates/keepalived"))
    templates.filters["comment"] = str
    unit = templates.get_template("cloudvip-vrrp.service.j2").render(
        keepalived_model={"node_ids": {}}, __keepalived_plan={"consumer": {}}
    )

    assert set(re.findall(r"(?m)^(?:Capab|NoNew|Private|Protect|Read|Restrict)\w+=[\w/]+", unit)) == set(SANDBOX)
