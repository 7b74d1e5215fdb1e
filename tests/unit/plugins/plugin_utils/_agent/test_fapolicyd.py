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
# fapolicyd's default rules: no Python script for other users, unless the file `allowed` has a pattern for it.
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
    """Writes a file on a node that runs fapolicyd."""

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
def test_each_use_gets_the_rules_that_cure_all(put, user, is_installed):
    for path in (AGENT, VIPS, UNIT) if is_installed else ():
        put(path)

    assert f" to {user}: " in refusal(USES[user])
    assert refusal(USES[user]).endswith(f"on each node:\n    {ALLOW_OWN}")


@pytest.mark.parametrize("user", USES)
def test_the_printed_rules_admit_a_new_node(put, tmp_path, user):
    put("/etc/fapolicyd/rules.d/31-cloudvip.rules", "")
    put("systemctl", "#!/bin/sh\n")
    subprocess.run(["sh", "-ec", ALLOW_OWN.replace("> /etc", f"> {tmp_path}/etc")], check=True)

    assert refusal(USES[user]) == ""


def test_a_rule_for_the_command_alone_does_not_admit_pacemaker(put):
    rules = f"allow perm=any all : path={AGENT}\n# allow perm=any all : path={VIPS}\n"
    put("/etc/fapolicyd/rules.d/31-cloudvip.rules", rules)

    assert f"denies {VIPS} to hacluster, {UNIT} to hacluster:" in refusal(USES["hacluster"])


def test_an_installed_program_is_judged_by_the_daemon_and_not_by_its_files(put):
    put(AGENT)
    put("/etc/fapolicyd/rules.d/31-cloudvip.rules", f"allow perm=any all : path={AGENT}\n")
    assert refusal(USES["cloudvip-notify"])

    put("allowed", AGENT)
    assert refusal(USES["cloudvip-notify"]) == ""


def test_a_hook_in_python_needs_trust_and_a_shell_script_does_not(put):
    put(AGENT)
    put("allowed", AGENT)
    put("/opt/page.py")
    put("/opt/page.sh", "#!/bin/sh\n")

    found = refusal(USES["cloudvip-notify"], "/opt/page.sh", "/opt/page.py")

    assert found.endswith("on each node:\n    fapolicyd-cli --file add /opt/page.py && fapolicyd-cli --update")
    assert "c4n4ry" not in found


def test_nothing_is_refused_where_fapolicyd_does_no_harm(put, tmp_path):
    assert refusal({"engine": "keepalived"}) == ""

    put("allowed", ".")
    assert refusal(USES["hacluster"]) == ""

    put("allowed", "")
    (tmp_path / "run/fapolicyd.pid").unlink()
    assert refusal(USES["hacluster"]) == ""
