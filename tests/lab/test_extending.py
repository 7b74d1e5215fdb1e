# SPDX-License-Identifier: GPL-3.0-or-later
"""The changes that contributors' pages show, made in a copy of the collection and played on a cluster that stands."""

import json
import subprocess
import sys

import pytest

from tests.lab.inventories import copy_of_checkout, extra
from tests.lab.scene import Scene
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("extending the collection")]
INVENTORY = "inventory/lab-l2"
TOY = {"cloudvip_cloud": "toy", "cloudvip_profile": "balanced", "firewall_provider": "none"}
RECORD = """from ..record import CloudRecord

CLOUD = CloudRecord("the toy cloud", role="toy")
"""
DRIVER = """from cloudvip.clouds import l2

CLOUD = l2.CLOUD
"""


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def replace(path, old, new):
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new, 1))


@pytest.fixture(scope="module")
def checkout(lab, tmp_path_factory):
    """A collection with a toy cloud, and a pair that it has built there."""
    root = copy_of_checkout(tmp_path_factory.mktemp("checkout"))
    for entry in ("main", "permissions", "examine", "references", "absent", "remove"):
        write(root / f"roles/toy/tasks/{entry}.yml", json.dumps([{"debug": {"msg": f"toy {entry}"}}]))
    records, drivers = root / "plugins/plugin_utils/_clouds", root / "roles/vip_agent/files/lib/cloudvip/clouds"
    write(records / "toy/__init__.py", RECORD)
    replace(records / "__init__.py", "from . import ", "from . import toy, ")
    replace(records / "__init__.py", '    "oci":', '    "toy": toy.CLOUD,\n    "oci":')
    write(drivers / "toy/__init__.py", DRIVER)
    replace(drivers / "__init__.py", "from cloudvip.clouds import ", "from cloudvip.clouds import toy, ")
    replace(drivers / "__init__.py", '    "oci":', '    "toy": toy.CLOUD,\n    "oci":')
    lab.standing = ""
    lab.run("up", "--preinstalled", "--cloud", "none")
    lab.reset()

    built = lab.converge(INVENTORY, *extra(**TOY), "-v", checkout=root)

    assert all(f"toy {entry}" in built.output for entry in ("main", "references", "absent"))
    assert set(lab.holders().values()) in ({"n1"}, {"n2"})
    return root


def test_a_new_setting_file_and_task_reach_a_cluster_that_stands(lab, checkout):
    row = '    greeting: str = setting("hello", "What the nodes say.")\n'
    replace(checkout / "plugins/plugin_utils/_base/settings.py", "    engine: str =", f"{row}    engine: str =")
    settings = "import settings\nfor path, text in settings.files().items(): path.write_text(text)"
    subprocess.run([sys.executable, "-E", "-c", settings], cwd=checkout / "tools", check=True)
    write(checkout / "templates/pacemaker/greeting.j2", "{{ pacemaker_model.greeting }}\n")
    entry = "  - {src: greeting.j2, dest: /etc/corosync/greeting}\n"
    replace(checkout / "roles/pacemaker/vars/main.yml", "__pacemaker_files:\n", f"__pacemaker_files:\n{entry}")
    task = "- {name: Touch, command: {cmd: touch /run/touched, creates: /run/touched}}\n"
    replace(checkout / "roles/node/tasks/configure.yml", "---\n", f"---\n{task}")

    with Scene(lab) as scene:
        lab.converge(INVENTORY, *extra(**TOY, cloudvip_greeting="ahoy"), checkout=checkout)
        assert (scene.lost(), scene.moves()) == ({}, [])

    for node in ("n1", "n2"):
        assert lab.sh(node, "cat /etc/corosync/greeting /run/touched") == "ahoy\n"


def test_a_cluster_in_the_toy_cloud_is_torn_down(lab, checkout):
    arguments = extra(**TOY, cloudvip_teardown="lan")
    removal = lab.converge(INVENTORY, *arguments, "-v", playbook="playbooks/teardown.yml", checkout=checkout)

    assert "toy remove" in removal.output
    assert lab.sh("n1", "ls /etc/corosync/greeting /usr/sbin/cloudvip", check=False) == ""
