# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection as people install it, run by ansible-runner, away from the checkout and from its settings."""

import os

import ansible_runner
import pytest

from tests.collection import package
from tests.lab.conftest import ENGINES, ROOT
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("installed collection")]


@pytest.fixture(params=["package", "git"])
def collections(tmp_path_factory, request):
    """Where the collection is installed, from a package or from the URL of a repository."""
    source, directory = tmp_path_factory.mktemp("checkout"), tmp_path_factory.mktemp("user")
    package.checkout(source)
    if request.param == "git":
        return package.install_from_git(directory, source)
    return package.install(directory, package.build(directory, source))


@pytest.mark.rotate("collections", "engine")
@pytest.mark.release(collections="package", engine="pacemaker")
@pytest.mark.release(collections="git", engine="keepalived")
@pytest.mark.parametrize("engine", ENGINES)
def test_bare_nodes_become_a_cluster_and_a_second_run_changes_nothing(lab, collections, engine, tmp_path, monkeypatch):
    def play(playbook):
        done = ansible_runner.run(
            private_data_dir=str(tmp_path),
            playbook=f"cloudvip.ha.{playbook}",
            inventory=str(ROOT / "inventory/lab-pair"),
            extravars={"cloudvip_engine": engine},
            envvars={"ANSIBLE_COLLECTIONS_PATH": str(collections)},
            quiet=True,
        )
        assert done.status == "successful", done.stdout.read()[-6000:]
        return done

    # All labs have the same addresses. In Ansible's default directory, another lab's SSH connection would be reused.
    for name in {name for name in os.environ if name.startswith(package.SETTINGS)} - {"ANSIBLE_SSH_CONTROL_PATH_DIR"}:
        monkeypatch.delenv(name)
    monkeypatch.setenv("PATH", f"{package.BIN}:{os.environ['PATH']}")
    lab.up("pair")
    lab.reset()

    play("site")

    assert set(lab.holders().values()) in ({"n1"}, {"n2"})
    for playbook in ("site", "doctor", "status"):
        assert play(playbook).stats["changed"] == {}
