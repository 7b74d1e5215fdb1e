# SPDX-License-Identifier: GPL-3.0-or-later
"""A node on which fapolicyd would deny a program to its user is refused before anything changes."""

import subprocess
from functools import partial
from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import fapolicyd
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.refusals import _fapolicyd
from cloudvip.base.fapolicyd import ALLOW_OWN

AGENT, VIPS, UNIT = "/usr/sbin/cloudvip", *(f"/usr/lib/ocf/resource.d/cloudvip/{name}" for name in ("vips", "unit"))
# A fake runuser with fapolicyd's default rules: Python scripts are denied unless the file `allowed` matches them.
RUNUSER = """#!/bin/sh
test "$4" = head && file=$6 || file=$4
grep -q python "$file" && ! echo "$file" | grep -qf "${0%/*}/allowed" && echo "$file: Operation not permitted" >&2
"""
USES = {
    "hacluster": {"engine": "pacemaker"},
    "keepalived_script": {"engine": "keepalived", "checks": [{}]},
    "cloudvip-notify": {"engine": "external", "notify": True},
}


@pytest.fixture
def put(tmp_path, monkeypatch):
    """A function that writes a file on a fake node that runs fapolicyd."""

    def write(path, text="#!/usr/bin/python3\n"):
        file = tmp_path / path.lstrip("/")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    for path, text in (("runuser", RUNUSER), ("allowed", ""), ("/run/fapolicyd.pid", "1")):
        write(path, text)
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    monkeypatch.setattr(fapolicyd, "command", partial(fapolicyd.command, root=str(tmp_path)))
    return write


def refusal(model, *hooks):
    def command(argv):
        return {"stdout": subprocess.run(argv, capture_output=True, text=True, check=True).stdout}

    notify = [{"command": f"{hook} --key c4n4ry"} for hook in hooks]
    try:
        _fapolicyd(SimpleNamespace(node="n1", command=command, variable=lambda _: notify), model)
    except RefusalError as error:
        return str(error)
    return ""


@pytest.mark.parametrize("is_installed", [False, True])
@pytest.mark.parametrize("user", USES)
def test_a_fapolicyd_denial_refuses_the_run_and_prints_rules_that_allow_all_cloudvip_executables(
    put, user, is_installed
):
    for path in (AGENT, VIPS, UNIT) if is_installed else ():
        put(path)

    assert f" to {user}: " in refusal(USES[user])
    assert refusal(USES[user]).endswith(f"on each node:\n    {ALLOW_OWN}")


@pytest.mark.parametrize("user", USES)
def test_a_new_node_is_accepted_after_the_suggested_fapolicyd_rules_are_installed(put, tmp_path, user):
    put("/etc/fapolicyd/rules.d/31-cloudvip.rules", "")
    put("systemctl", "#!/bin/sh\n")
    subprocess.run(["sh", "-ec", ALLOW_OWN.replace("> /etc", f"> {tmp_path}/etc")], check=True)

    assert refusal(USES[user]) == ""


def test_a_rule_for_only_the_cloudvip_command_does_not_cover_the_resource_agents(put):
    rules = f"allow perm=any all : path={AGENT}\n# allow perm=any all : path={VIPS}\n"
    put("/etc/fapolicyd/rules.d/31-cloudvip.rules", rules)

    assert f"denies {VIPS} to hacluster, {UNIT} to hacluster:" in refusal(USES["hacluster"])


def test_an_installed_program_is_checked_by_running_it_and_not_by_reading_the_rule_files(put):
    put(AGENT)
    put("/etc/fapolicyd/rules.d/31-cloudvip.rules", f"allow perm=any all : path={AGENT}\n")
    assert refusal(USES["cloudvip-notify"])

    put("allowed", AGENT)
    assert refusal(USES["cloudvip-notify"]) == ""


def test_a_python_notification_hook_must_be_in_fapolicyds_trust_database_but_a_shell_script_need_not(put):
    put(AGENT)
    put("allowed", AGENT)
    put("/opt/page.py")
    put("/opt/page.sh", "#!/bin/sh\n")

    found = refusal(USES["cloudvip-notify"], "/opt/page.sh", "/opt/page.py")

    assert found.endswith("on each node:\n    fapolicyd-cli --file add /opt/page.py && fapolicyd-cli --update")
    assert "c4n4ry" not in found


def test_nothing_is_refused_if_fapolicyd_is_stopped_or_denies_no_needed_program(put, tmp_path):
    assert refusal({"engine": "keepalived"}) == ""

    put("allowed", ".")
    assert refusal(USES["hacluster"]) == ""

    put("allowed", "")
    (tmp_path / "run/fapolicyd.pid").unlink()
    assert refusal(USES["hacluster"]) == ""
