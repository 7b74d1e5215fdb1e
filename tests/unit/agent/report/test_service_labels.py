# SPDX-License-Identifier: GPL-3.0-or-later
"""Doctor reports the SELinux labels that would keep a service from starting, and no others."""

import pytest
from cloudvip.base import process
from cloudvip.report.doctor import doctor
from cloudvip.report.verdict import NodeVerdict

from tests.unit.agent.fake_selinux import SELinux


@pytest.fixture
def conf(tmp_path):
    file = tmp_path / "etc/nginx/conf.d/shop.conf"
    file.parent.mkdir(parents=True)
    file.touch()
    return file


@pytest.fixture
def policy(bench, conf, tmp_path, monkeypatch):
    """SELinux on a standby whose service `web` runs nginx, and passes its test."""
    program, run = tmp_path / "nginx", process.run
    program.touch(0o755)
    shown = f"LoadState=loaded\nActiveState=inactive\nExecStart={{ path={program} ; argv[]=nginx ; ignore_errors=no }}"

    def systemctl(argv, *arguments, **options):
        if argv[0] != "systemctl":
            return run(argv, *arguments, **options)
        return ("inactive" if "--value" in argv else shown).encode()

    monkeypatch.setattr(process, "run", systemctl)
    monkeypatch.setattr("cloudvip.report.doctor.cloud._check_cloud", lambda _: [])
    monkeypatch.setattr("cloudvip.report.doctor.service_labels._ETC", str(tmp_path / "etc"))
    bench.amend(services={"main": [{"unit": "web", "essential": True}]}, site={"tests": {"web": "true"}})
    made = SELinux(tmp_path / "selinux", monkeypatch)
    made.labels = {program: "httpd_exec_t", conf: "httpd_config_t"}
    made.defaults = dict(made.labels)
    return made


def verdict(bench):
    return NodeVerdict([each for each in doctor(bench.mover) if "service web" in each.subject + each.text])


def test_correct_selinux_labels_pass_without_a_call_of_restorecon(bench, policy):
    assert (verdict(bench).exit_status, verdict(bench).untested, policy.restorecons) == (0, [], 0)


def test_doctor_reports_a_service_s_config_file_with_the_selinux_label_user_home_t(bench, policy, conf):
    policy.labels[conf] = "user_home_t"

    (found,) = verdict(bench).defects

    assert found.text.endswith(f"denies to httpd_t: {conf}, which has the label user_home_t instead of httpd_config_t")
    assert found.remedy == f"restorecon -Rv {conf}"


def test_a_wrong_selinux_label_on_a_service_s_file_is_a_failure_on_a_standby_but_not_on_the_active_node(
    bench, policy, conf
):
    bench.amend(site={"files": {"web": [str(conf.parent)]}})
    policy.labels |= {conf: "user_home_t", conf.parent: "user_home_t"}

    assert [each.remedy for each in verdict(bench).failures] == [f"restorecon -Rv {conf.parent}"]

    bench.mover.claim("main", 20)
    assert not verdict(bench).failures
    assert f"restorecon -Rv {conf.parent}" in [each.remedy for each in verdict(bench).defects]


def test_an_selinux_label_that_keeps_systemd_from_starting_a_service_is_a_failure_on_a_standby(bench, policy, tmp_path):
    policy.labels[tmp_path / "nginx"] = "user_home_t"

    assert [each.remedy for each in verdict(bench).failures] == [f"restorecon -Rv {tmp_path}/nginx"]


def test_the_selinux_label_of_a_symlink_s_target_is_checked(bench, policy, conf, tmp_path):
    (tmp_path / "key.pem").touch()
    conf.with_name("key.pem").symlink_to(tmp_path / "key.pem")
    conf.with_name("dangling").symlink_to("/nowhere")
    policy.labels[tmp_path / "key.pem"] = "user_home_t"

    assert [each.remedy for each in verdict(bench).defects] == [f"restorecon -Rv {tmp_path}/key.pem"]


HARMLESS = {
    "another label that the service may read": lambda policy, conf: policy.labels.update({conf: "httpd_content_t"}),
    "a file that is never meant for it": lambda policy, conf: policy.defaults.update({conf: "shadow_t"}),
    "a permissive domain": lambda policy, _: policy.permissive.add("httpd_t"),
    "a permissive node": lambda policy, _: (policy.directory / "enforce").write_text("0"),
    "an unconfined service": lambda policy, conf: policy.labels.update({conf.parents[3] / "nginx": "bin_t"}),
}


@pytest.mark.parametrize("case", HARMLESS)
def test_a_wrong_selinux_label_that_would_not_block_the_service_is_not_reported(bench, policy, conf, case):
    policy.labels[conf] = "user_home_t"
    HARMLESS[case](policy, conf)

    assert (verdict(bench).exit_status, verdict(bench).untested) == (0, [])


def test_an_unreadable_selinux_policy_leaves_the_service_untested(bench, policy):
    (policy.directory / "class/file/index").unlink()

    assert (verdict(bench).exit_status, len(verdict(bench).untested)) == (0, 1)
