# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection as people install it, run by ansible-runner, away from the checkout and from its settings."""

import os
from pathlib import Path

import ansible_runner
import pytest

from tests.integration.collection import package
from tests.lab.lifecycle.story import SERVERS, VERBOSE
from tests.lab.support.lab import ENVIRONMENT, Play
from tests.lab.support.recipe import builds, on
from tests.lab.support.web import pid


@pytest.fixture(autouse=True)
def _installed(cluster, tmp_path, monkeypatch, request):
    """Run the playbooks from a package, or from the URL of a repository."""
    source = tmp_path / "checkout"
    package.checkout(source)
    if getattr(request, "param", "package") == "git":
        collections = package.install_from_git(tmp_path, source)
    else:
        collections = package.install(tmp_path, package.build(tmp_path, source))
    # All labs have the same addresses. In Ansible's default directory, another lab's SSH connection would be reused.
    for name in {name for name in os.environ if name.startswith(package.SETTINGS)} - {"ANSIBLE_SSH_CONTROL_PATH_DIR"}:
        monkeypatch.delenv(name)
    monkeypatch.setenv("PATH", ENVIRONMENT["PATH"])

    def launch(playbook):
        done = ansible_runner.run(
            private_data_dir=str(tmp_path),
            playbook=f"cloudvip.ha.{Path(playbook).stem}",
            inventory=str(cluster.inventory),
            cmdline=" ".join(VERBOSE),
            envvars={"ANSIBLE_COLLECTIONS_PATH": str(collections), "ANSIBLE_NOCOLOR": "1"},
            quiet=True,
        )
        return Play(done.rc, done.stdout.read())

    cluster.launch = launch


@builds(SERVERS)
def test_bare_nodes_become_a_cluster_whose_holder_runs_the_service(cluster):
    cluster.converge()

    assert [node for node in cluster.nodes if pid(cluster, node)] == [cluster.holder]


@on(SERVERS)
@pytest.mark.parametrize("_installed", ["git"], indirect=True)
def test_a_second_site_yml_doctor_yml_and_status_yml_change_nothing(cluster):
    for playbook in ("site", "doctor", "status"):
        play = cluster.run(playbook)

        assert ("All is well" in play.output, play.changed) == (True, {"n1": 0, "n2": 0}), play.failure
