# SPDX-License-Identifier: GPL-3.0-or-later
"""The extensions that the contributors' documentation describes work in a copy of the collection."""

import json
import subprocess
import sys

from tests.lab.support.inventories import copy_of_checkout, extra
from tests.lab.support.recipe import Recipe, on_bare
from tests.lab.support.traffic import without_loss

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


def add_toy_cloud(root):
    for entry in ("main", "permissions", "examine", "references", "absent", "remove"):
        write(root / f"roles/toy/tasks/{entry}.yml", json.dumps([{"debug": {"msg": f"toy {entry}"}}]))
    records, drivers = root / "plugins/plugin_utils/_clouds", root / "agent/cloudvip/clouds"
    write(records / "toy/__init__.py", RECORD)
    replace(records / "__init__.py", "from . import ", "from . import toy, ")
    replace(records / "__init__.py", '    "oci":', '    "toy": toy.CLOUD,\n    "oci":')
    write(drivers / "toy/__init__.py", DRIVER)
    replace(drivers / "__init__.py", "from cloudvip.clouds import ", "from cloudvip.clouds import toy, ")
    replace(drivers / "__init__.py", '    "oci":', '    "toy": toy.CLOUD,\n    "oci":')


def add_setting_file_and_task(checkout):
    row = '    greeting: str = setting("hello", "What the nodes say.")\n'
    replace(checkout / "plugins/plugin_utils/_base/settings.py", "    engine: str =", f"{row}    engine: str =")
    settings = "import settings\nfor path, text in settings.files().items(): path.write_text(text)"
    subprocess.run([sys.executable, "-E", "-c", settings], cwd=checkout / "tools", check=True)
    write(checkout / "templates/pacemaker/greeting.j2", "{{ pacemaker_model.greeting }}\n")
    entry = "  - {src: greeting.j2, dest: /etc/corosync/greeting}\n"
    replace(checkout / "roles/pacemaker/vars/main.yml", "__pacemaker_files:\n", f"__pacemaker_files:\n{entry}")
    task = "- {name: Touch, command: {cmd: touch /run/touched, creates: /run/touched}}\n"
    replace(checkout / "roles/node/tasks/configure.yml", "---\n", f"---\n{task}")


@on_bare(Recipe("toy", "lab-l2", "--cloud none --preinstalled", TOY))
def test_a_cluster_is_built_reconfigured_and_removed_with_a_cloud_added_as_the_contributor_docs_describe(
    cluster, tmp_path
):
    cluster.checkout = copy_of_checkout(tmp_path)
    add_toy_cloud(cluster.checkout)
    built = cluster.run("site.yml", "-v")
    assert all(f"toy {entry}" in built.output for entry in ("main", "references", "absent"))
    assert cluster.holder

    add_setting_file_and_task(cluster.checkout)
    with without_loss(cluster):
        cluster.run("site.yml", *extra(cloudvip_greeting="ahoy"))
    assert set(cluster.everywhere("cat /etc/corosync/greeting /run/touched")) == {"ahoy\n"}

    assert "toy remove" in cluster.tear_down("-v").output
    assert cluster.sh("n1", "ls /etc/corosync/greeting /usr/sbin/cloudvip", check=False) == ""
