# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/own-playbook.md and the roles' examples, from the installed collection and with Ansible's default settings."""

import re

import pytest
import yaml

from tests.integration.collection import package
from tests.integration.examples import role_examples, write_own_repository
from tests.lab.manual.story import commands
from tests.lab.support.lab import ENVIRONMENT, ROOT, Play

NEW_VIP = "  - {name: blog, address: 10.10.1.51/24}\n"


@pytest.fixture(scope="module")
def repository(lab, tmp_path_factory):
    """The page's files, beside bare nodes."""
    folder = tmp_path_factory.mktemp("repository")
    write_own_repository(folder)
    access = yaml.safe_load((ROOT / "inventory/lab-pair/group_vars/all.yml").read_text())
    (folder / "inventory/group_vars/cloudvip.yml").write_text(yaml.safe_dump(access))
    lab.up("--topology", "pair")
    return folder


@pytest.fixture(scope="module")
def run(lab, repository, tmp_path_factory):
    """A function that runs a command in the repository, with none of the checkout's settings."""
    folder = tmp_path_factory.mktemp("installed")
    package.checkout(folder / "checkout")
    collections = package.install(folder, package.build(folder, folder / "checkout"))
    # All labs have the same addresses. In Ansible's default directory, another lab's SSH connection would be reused.
    unset = {name for name in ENVIRONMENT if name.startswith(package.SETTINGS)} - {"ANSIBLE_SSH_CONTROL_PATH_DIR"}
    settings = f"ANSIBLE_COLLECTIONS_PATH={collections} ANSIBLE_NOCOLOR=1 ANSIBLE_PIPELINING=1"

    def run(line):
        return Play(0, lab.shell(f"unset PYTHONPATH {' '.join(unset)}\ncd {repository}\nexport {settings}\n{line}"))

    return run


def plays(play):
    """Return the names of the plays that have run a task."""
    return [part.partition("]")[0] for part in re.split(r"(?m)^PLAY \[", play.output)[1:] if "\nTASK [" in part]


def test_a_first_run_the_users_tags_a_plan_and_a_new_vip(lab, repository, run):
    everything, only_web, only_cluster = commands("own-playbook.md", "Example").splitlines()
    steps = yaml.safe_load((repository / ".github/workflows/plan.yml").read_text())["jobs"]["plan"]["steps"]

    first = run(everything)
    assert plays(first)[-1] == "Run the smoke test"
    assert '"cluster": "staging-edge"' in lab.sh("n1", "python3 -m json.tool /etc/cloudvip/config.json")

    assert plays(run(only_web)) == ["Set up the web servers"]

    with (repository / "inventory/group_vars/all.yml").open("a") as variables:
        variables.write(NEW_VIP)
    run(steps[1]["run"])
    assert re.search(r"(?m)^- staging-edge: VIP blog added: .*10.10.1.51", (repository / "plan.md").read_text())
    assert "10.10.1.51" not in lab.sh("n1", "cat /etc/cloudvip/config.json")

    ran = plays(run(only_cluster))
    assert ("Set up the web servers" in ran, ran[-1]) == (False, "Run the smoke test")
    (holder,) = (node for node in ("n1", "n2") if "10.10.1.51" in lab.sh(node, "ip address"))
    public = re.search(r"VIP shop 10.10.1.50 has the new public address ([\d.]+)\.", first.output)[1]
    assert f'"{public} is on {holder}"' in run("ansible-playbook watch.yml -i inventory").output


# The other roles need another cloud or inventory. In check mode, each example leaves the cluster to the next one.
@pytest.mark.parametrize("role", ["node", "keepalived", "firewall", "vip_agent", "pacemaker", "oci_cli"])
def test_a_roles_example_runs_on_that_cluster(repository, run, role):
    (repository / "example.yml").write_text(role_examples(role)[0])

    run(f"ansible-playbook example.yml -i inventory {'' if role in ('node', 'keepalived') else '--check'}")
