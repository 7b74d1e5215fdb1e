# SPDX-License-Identifier: GPL-3.0-or-later
"""The packages and repositories that the role uses, with a stub of the package manager."""

from __future__ import annotations

import json
import shutil

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker import agents

from tests.integration.playing import play
from tests.integration.roles.fake_nodes import Nodes
from tests.unit.interpreter import ROOT

pytestmark = [pytest.mark.root, pytest.mark.ansible]


def role(folder, **replaced):
    """Return a copy of the role in which these texts are replaced."""
    copy = folder / "pacemaker"
    shutil.copytree(ROOT / "roles/pacemaker", copy)
    for file in copy.rglob("*.yml"):
        text = file.read_text()
        for old, new in replaced.items():
            text = text.replace(old, new)
        file.write_text(text)
    return copy


def stand_in(copy, name, result):
    """Give the role an action that returns this expression."""
    (copy / "action_plugins").mkdir(exist_ok=True)
    (copy / "action_plugins" / f"{name}.py").write_text(
        "import pathlib\nfrom ansible.plugins.action import ActionBase\nclass ActionModule(ActionBase):\n"
        f"    def run(self, tmp=None, task_vars=None):\n        args = self._task.args\n        return {result}\n"
    )


def played(folder, copy, facts, entries, **variables):
    names = ("os_family", "distribution", "distribution_major_version", "pkg_mgr")
    tasks = [
        {"set_fact": {**dict(zip(names, facts, strict=True)), "cacheable": True}},
        *({"include_role": {"name": str(copy), "tasks_from": entry}} for entry in entries),
    ]
    playbook = [{"hosts": "n1", "gather_facts": False, "tasks": tasks}]
    variables |= {"ansible_become": False, "cloudvip_nodes": ["n1"]}
    return play(folder, playbook, "n1,witness,", "--connection=local", **variables)


@pytest.mark.parametrize(
    ("agent", "has_packages", "installs"),
    [("heartbeat:Filesystem", False, True), ("heartbeat:Filesistem", True, False), ("linbit:drbd", False, False)],
)
def test_a_missing_resource_agent_is_refused_unless_an_uninstalled_package_may_provide_it(
    agent, has_packages, installs
):
    (path,) = agents.paths([{"agent": f"ocf:{agent}"}, {"agent": None, "unit": "nginx"}])

    if installs:
        assert agents.need_packages("n1", [path], has_packages)
    else:
        with pytest.raises(RefusalError, match=f"n1 has no /usr/lib/ocf/resource.d/{agent.replace(':', '/')}"):
            agents.need_packages("n1", [path], has_packages)


def test_the_host_of_the_quorum_device_gets_its_own_repositories(tmp_path):
    replaced = {
        "ansible.builtin.setup:": "learn:",
        "package:\n        name: corosync-qnetd": "fail:\n        msg: from {{ __pacemaker_usual_repositories[0] }}.",
    }
    copy = role(tmp_path, **replaced)
    facts = {"ansible_distribution": "OracleLinux", "ansible_distribution_major_version": "8"}
    stand_in(copy, "learn", json.dumps({"ansible_facts": facts}))

    found = played(
        *(tmp_path, copy, ("RedHat", "OracleLinux", "9", "dnf"), ["quorum_server"]),
        cloudvip_model={"nodes": ["n1"], "quorum_device": "witness"},
        __pacemaker_qnetd_ca={},
    )

    assert "from ol8_addons." in found.output


def test_preflight_refuses_a_new_node_whose_repositories_lack_pcs_and_does_not_search_on_existing_members(tmp_path):
    nodes = Nodes(tmp_path, ("member", "new"))
    (tmp_path / "member/etc/corosync").mkdir()
    (tmp_path / "member/etc/corosync/authkey").write_text("of the cluster")
    for name, said in {"dnf": "ol9_addons Addons enabled", "rpm": "package pcs is not installed"}.items():
        (tmp_path / "bin" / name).write_text(f'#!/bin/sh\necho "$NODE {name}" >>{tmp_path}/calls\necho {said}\n')
        (tmp_path / "bin" / name).chmod(0o755)
    addresses = {"member": "192.0.2.11", "new": "192.0.2.12"}
    model = {"engine": "pacemaker", "cluster": "web", "groups": [], "nodes": nodes.names, "addresses": addresses}
    facts = {"os_family": "RedHat", "distribution": "OracleLinux", "distribution_major_version": "9", "pkg_mgr": "dnf"}

    good, _, output = nodes.play(
        "pacemaker", "preflight", cloudvip_nodes=nodes.names, cloudvip_model=model, ansible_facts=facts
    )

    assert not good
    assert "no repository of new (OracleLinux) has pcs" in output, output
    assert [call for call in nodes.calls() if call.startswith("member")] == ["member dnf"]
