# SPDX-License-Identifier: GPL-3.0-or-later
"""The administration shells pcs and crmsh: which one a node can use, and how pcs authenticates to all nodes."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.plan import check_shell

from tests.integration.roles.fake_nodes import Nodes

pytestmark = [pytest.mark.root, pytest.mark.ansible]
NAMES = ("vr1", "vr2")
MODEL = {
    "engine": "pacemaker",
    "cluster": "web",
    "groups": [],
    "nodes": list(NAMES),
    "addresses": {"vr1": "192.0.2.11", "vr2": "192.0.2.12"},
}
PASSWORD = "it's a $secret \\n"
# Stubs that keep each node's password hash in its /etc/shadow, and create `known` once pcs is authenticated.
PROGRAMS = {
    "getent": 'cat "$home/etc/shadow"',
    "chpasswd": 'test "$*" = --encrypted && cat >"$home/etc/shadow"',
    "pcs": """
      if test "$1" = status; then test -e "$home/known"; exit; fi
      cat >"$home/password"
      test ! -e "$home/cut" || { echo 'Error: Unable to communicate with vr2' >&2; exit 1; }
      for node in "$home"/../vr?; do touch "$node/known"; done
    """,
}


@pytest.fixture
def nodes(tmp_path: Path) -> Nodes:
    nodes = Nodes(tmp_path, NAMES, skipped=("converge", "resources"))
    for name in NAMES:
        (tmp_path / name / "etc/shadow").write_text("hacluster:!\n")
    for program, text in PROGRAMS.items():
        path = tmp_path / "bin" / program
        path.write_text(f'#!/bin/sh\nhome={tmp_path}/$NODE\necho "$NODE {program} $*" >>{tmp_path}/calls\n{text}\n')
        path.chmod(0o755)
    return nodes


def prepare(nodes: Nodes, password: str = PASSWORD) -> tuple[bool, int, str]:
    inputs = {"cloudvip_nodes": NAMES, "cloudvip_model": MODEL, "pacemaker_pcs_password": password}
    return nodes.play("pacemaker", "main", **inputs)


def hashes(nodes: Nodes) -> list[str]:
    return [(nodes.root / name / "etc/shadow").read_text().strip().split(":")[1] for name in NAMES]


def test_every_node_gets_the_pcs_password_and_is_authenticated_to_the_others(nodes: Nodes) -> None:
    good, _, output = prepare(nodes)

    assert good, output
    for found in hashes(nodes):
        argv = ["openssl", "passwd", "-6", "-salt", found.split("$")[2], "-stdin"]
        assert subprocess.run(argv, input=PASSWORD, capture_output=True, text=True).stdout.strip() == found
    assert (nodes.root / "vr1/password").read_text() == f"{PASSWORD}\n"
    calls = nodes.calls()
    assert "vr1 pcs host auth -u hacluster vr1 addr=192.0.2.11 vr2 addr=192.0.2.12" in calls
    assert [call for call in calls if "host auth" in call and call.startswith("vr2")] == []
    assert "secret" not in "".join(calls) + output

    before = hashes(nodes)
    good, changed, output = prepare(nodes)
    assert (good, changed, hashes(nodes)) == (True, 0, before), output

    good, changed, output = prepare(nodes, "another")
    assert (good, changed) == (True, len(NAMES)), output
    assert not set(before) & set(hashes(nodes))


def has_pcsd(nodes: Nodes, name: str) -> list[bool]:
    return [(nodes.root / name / state / "pcsd.service").exists() for state in ("running", "enabled")]


def test_deleting_the_password_locks_it_and_stops_pcsd_unless_that_ran_before(nodes: Nodes) -> None:
    (nodes.root / "vr2/running/pcsd.service").touch()
    prepare(nodes)

    good, _, output = prepare(nodes, "")

    assert (good, hashes(nodes)) == (True, ["!", "!"]), output
    assert (has_pcsd(nodes, "vr1"), has_pcsd(nodes, "vr2")) == ([False, False], [True, True])


def test_the_password_of_release_0_8_is_locked_once_and_a_later_one_of_the_user_stays(nodes: Nodes) -> None:
    what = "the tokens with which the nodes command each other. The user hacluster also keeps its password"
    record = nodes.root / "vr1/var/lib/cloudvip-record/record.json"
    record.parent.mkdir(parents=True)
    watched = {"/var/lib/pcsd": {"role": "pacemaker", "what": what, "digest": ""}}
    record.write_text(json.dumps({"version": 1, "watched": watched}))

    for expected in (["!", "$6$salt$hash"], ["$6$salt$hash"] * 2):
        nodes.run("pcsd.service")
        for name in NAMES:
            (nodes.root / name / "etc/shadow").write_text("hacluster:$6$salt$hash\n")
        good, _, output = prepare(nodes, "")

        assert (good, hashes(nodes)) == (True, expected), output
        assert [any(has_pcsd(nodes, name)) for name in NAMES] == [each != "!" for each in expected]


def test_a_failed_pcs_authentication_names_the_port_and_not_the_password(nodes: Nodes) -> None:
    (nodes.root / "vr1/cut").touch()

    good, _, output = prepare(nodes)

    assert not good
    assert "Unable to communicate with vr2: expected pcs on vr1 to reach TCP port 2224 of every node" in output
    assert "secret" not in output


@pytest.mark.parametrize(
    ("shells", "distribution", "password", "expected"),
    [
        (["pcs"], "Rocky", "", "expected pcs, the only one that Rocky has. Write pacemaker_shell: pcs"),
        (["pcs", "crmsh"], "Debian", "x", "expected pcs, as pacemaker_pcs_password is set. Write pacemaker_shell: pcs"),
    ],
)
def test_pacemaker_shell_crmsh_is_refused_where_it_cannot_be_used(shells, distribution, password, expected):
    with pytest.raises(RefusalError, match=f"pacemaker_shell = 'crmsh': {expected}"):
        check_shell("crmsh", shells, bool(password), distribution)
