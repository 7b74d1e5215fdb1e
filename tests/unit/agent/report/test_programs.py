# SPDX-License-Identifier: GPL-3.0-or-later
"""Doctor test-runs the agent's programs as the users that run them, and names fapolicyd or SELinux as a cause."""

import errno
import os
import pwd
import re
import subprocess

import pytest
from cloudvip.base import fapolicyd
from cloudvip.engines.pacemaker.engine import PacemakerEngine
from cloudvip.report import history
from cloudvip.report.doctor import cached_node, doctor, examine, local_verdict, programs
from cloudvip.report.verdict import NodeVerdict

from tests.unit.agent.fake_selinux import SELinux
from tests.unit.agent.health_checks import script, write
from tests.unit.interpreter import ROOT

ME = pwd.getpwuid(os.getuid()).pw_name
VIPS = "/usr/lib/ocf/resource.d/cloudvip/vips"


@pytest.fixture
def agent(bench, tmp_path, monkeypatch):
    """A resource agent that counts its starts, beside a fence agent that is not installed."""
    file = tmp_path / "vips"
    file.write_text(f"#!/bin/sh\necho >> {tmp_path}/starts\n")
    file.chmod(0o755)
    monkeypatch.setattr(PacemakerEngine, "unprivileged_commands", [(ME, (str(file),)), (ME, ("/no/fence/agent",))])
    monkeypatch.setattr("cloudvip.report.doctor.declared._differences", lambda *_: [])
    monkeypatch.setattr("cloudvip.report.doctor.declared.read", lambda _: {})
    bench.amend(site={"engine": "pacemaker"})
    return file


@pytest.fixture
def pid_file(tmp_path, monkeypatch):
    """A PID file that makes fapolicyd appear to be running."""
    (tmp_path / "fapolicyd.pid").touch()
    monkeypatch.setattr(fapolicyd, "PID_FILE", str(tmp_path / "fapolicyd.pid"))
    return tmp_path / "fapolicyd.pid"


def defects(bench):
    return NodeVerdict(doctor(bench.mover)).defects


def cached_defects(bench):
    return examine(cached_node(bench.mover, bench.mover.config())).defects


def test_doctor_reports_a_resource_agent_that_its_unprivileged_user_cannot_execute(bench, agent):
    assert defects(bench) == []

    agent.chmod(0o644)

    (found,) = defects(bench)
    assert (found.subject, found.text) == (str(agent), f"fails for the user {ME}: Permission denied")
    assert "fapolicyd" not in found.remedy


def test_an_unreadable_zip_of_the_agent_s_code_is_reported_once_and_not_for_each_executable_that_needs_it(
    bench, agent, monkeypatch
):
    agent.write_text("#!/bin/sh\necho Traceback >&2; echo \"Permission denied: '/lib/a.zip'\" >&2; exit 1\n")
    agent.with_name("unit").symlink_to(agent)
    commands = [(ME, (str(agent.with_name(name)),)) for name in ("vips", "unit")]
    monkeypatch.setattr(PacemakerEngine, "unprivileged_commands", commands)

    assert [each.remedy.partition("see ")[2] for each in defects(bench)] == ["namei -l /lib/a.zip"]


def test_status_and_metrics_repeat_a_successful_test_run_of_the_resource_agent_only_after_ten_minutes(bench, agent):
    for pause in (0, 590, 20):
        bench.clock.sleep(pause)
        cached_defects(bench)
        local_verdict(bench.mover, bench.mover.config())

    assert agent.with_name("starts").read_text() == "\n" * 2


def test_status_shows_a_broken_or_repaired_resource_agent_at_once_after_doctor_has_found_it(bench, agent):
    assert cached_defects(bench) == []
    agent.chmod(0o644)
    assert defects(bench) == cached_defects(bench) != []
    agent.chmod(0o755)
    assert cached_defects(bench) == []


def test_a_resource_agent_that_is_slow_to_start_is_not_reported_as_broken(bench, agent, monkeypatch):
    monkeypatch.setattr(programs, "_SECONDS", 0.1)
    agent.write_text("#!/bin/sh\nsleep 60\n")

    assert defects(bench) == []


@pytest.mark.usefixtures("pid_file", "agent")
def test_fapolicyd_denials_for_pacemaker_and_the_notifier_give_one_finding(bench, monkeypatch):
    popen, exists = subprocess.Popen, os.path.exists

    def deny(argv, **options):
        if argv[0] in (VIPS, programs.PROGRAM):
            raise PermissionError(errno.EPERM, os.strerror(errno.EPERM))
        return popen(argv, **options)

    monkeypatch.setattr(subprocess, "Popen", deny)
    monkeypatch.setattr(os.path, "exists", lambda path: path in (VIPS, programs.PROGRAM) or exists(path))
    monkeypatch.setattr(history, "USER", ME)
    bench.amend(site={"notify": True})
    assert [each.subject for each in defects(bench)] == [programs.PROGRAM]

    monkeypatch.setattr(PacemakerEngine, "unprivileged_commands", [(ME, (VIPS, "meta-data"))])
    assert [each.remedy for each in defects(bench)] == [f"fapolicyd denies it. Allow it with: {fapolicyd.ALLOW_OWN}"]


@pytest.mark.parametrize(
    ("error", "remedy"),
    [
        (f"{VIPS} cannot be run: Operation not permitted", fapolicyd.ALLOW_OWN),
        (f"/usr/bin/python3: can't open file '{VIPS}': [Errno 1] Operation not permitted", fapolicyd.ALLOW_OWN),
        ("for the user x: /usr/sbin/cloudvip cannot be run: Operation not permitted", fapolicyd.ALLOW_OWN),
        ("/opt/my tools/ready cannot be run: Operation not permitted", "--file add '/opt/my tools/ready' &&"),
        ("head: cannot open '/opt/page.py' for reading: Operation not permitted", "--file add /opt/page.py &&"),
        (f"{VIPS} cannot be run: Permission denied", None),
        ("/opt/ready failed with status 2: ping: socket: Operation not permitted", None),
        ("/opt/ready failed with status 1: rm: cannot remove '/tmp/x': Operation not permitted", None),
    ],
)
def test_fapolicyd_is_blamed_only_if_it_is_running_and_the_error_matches_its_denials(pid_file, error, remedy):
    assert remedy in fapolicyd.remedy(error) if remedy else not fapolicyd.remedy(error)

    pid_file.unlink()
    assert fapolicyd.remedy(error) == ""


@pytest.mark.usefixtures("pid_file")
def test_a_check_that_fapolicyd_denies_gets_the_allow_command_as_its_remedy(bench, monkeypatch):
    write(bench.checks_file, script("ready", "/opt/ready"))
    failing = {"ready": "/opt/ready cannot be run: Operation not permitted"}
    monkeypatch.setattr("cloudvip.core.checks.run_checks_as_user", lambda *_: failing)

    (found,) = (each for each in doctor(bench.mover) if "check ready" in each.text)

    assert "fapolicyd-cli --file add /opt/ready" in found.remedy


def test_doctor_reports_an_selinux_label_that_keeps_systemd_from_starting_the_agent(
    bench, agent, tmp_path, monkeypatch
):
    monkeypatch.setattr(programs, "PROGRAM", str(agent))
    policy = SELinux(tmp_path / "selinux", monkeypatch)
    policy.labels[agent] = policy.defaults[agent] = "bin_t"
    assert defects(bench) == []

    policy.labels[agent] = "admin_home_t"
    assert [each.remedy for each in defects(bench)] == [f"restorecon -Rv {agent}"]


def test_every_installed_executable_has_a_fapolicyd_rule_and_is_test_run_by_doctor():
    commands = [argv[0] for _user, argv in PacemakerEngine.unprivileged_commands]
    declared = (ROOT / "roles/vip_agent/vars/main.yml").read_text()
    entry_points = re.findall(r'dest: (\S+), mode: "0755"', declared)

    assert sorted(entry_points) == sorted([programs.PROGRAM, *commands])
    assert all(
        f"path={p} " in fapolicyd.ALLOW_OWN or f"dir={os.path.dirname(p)}/ " in fapolicyd.ALLOW_OWN
        for p in entry_points
    )
