# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks refuse other machines than the cluster's, in each cloud.

The rule of ownership itself is tested for every kind of object in tests/unit/contract/test_ownership.py.
"""

import json
import shutil
from pathlib import Path

import pytest

from lab import paths
from tests.lab.conftest import ROOT, wait_until
from tests.lab.sites import ask
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("cluster with the same name"), pytest.mark.rotate("cloud")]
INVENTORIES = {"aws": "lab-aws", "oci": "lab-pair", "openstack": "lab-openstack"}
OPENSTACK = {
    "cloudvip_openstack_cloud": "controller",
    "cloudvip_openstack_config_file": str(paths.STATE / "openstack/clouds.yaml"),
}
WWW, NAMESAKE = "10.10.1.50", "10.10.1.57"


@pytest.mark.parametrize("cloud", INVENTORIES)
def test_a_namesake_is_refused_and_a_stopped_member_leaves_only_when_a_person_says_so(lab, cloud, tmp_path):
    def inventory(nodes, address):
        hosts = {f"n{number}": {"ansible_host": f"10.10.1.1{number}"} for number in nodes}
        variables = {
            "cloudvip_cloud": cloud,
            "cloudvip_engine": "keepalived",
            "cloudvip_vips": [{"name": "www", "address": address, "prefix": 24, "preferred_node": min(hosts)}],
            **(OPENSTACK if cloud == "openstack" else {}),
        }
        file = tmp_path / "hosts.yml"
        file.write_text(json.dumps({"cloudvip": {"children": {"web": {"hosts": hosts, "vars": variables}}}}))
        return str(file)

    def refusal(*arguments, playbook="site.yml"):
        play = lab.play(*arguments, playbook=playbook)
        assert (play.returncode != 0, any(play.changed.values())) == (True, False), play.story
        assert lab.holders() == {WWW: "n1"}
        return play.output

    (tmp_path / "group_vars").mkdir()
    shutil.copy(ROOT / "inventory" / INVENTORIES[cloud] / "group_vars/all.yml", tmp_path / "group_vars")
    lab.down()
    lab.run("up", "--cloud", cloud, "--topology", str(Path(__file__).with_name("lived_in.yml")))
    lab.converge(inventory([1, 2, 3], WWW))

    namesake = inventory([4, 5], NAMESAKE)
    assert "same name" in refusal(namesake)
    assert "same name" in refusal(namesake, "-e", "cloudvip_teardown=web", playbook="playbooks/teardown.yml")
    assert "Run site.yml" in refusal(namesake, playbook="playbooks/vips.yml")

    lab.run("power", "off", "n3")
    shrunk = inventory([1, 2], WWW)
    assert "cloudvip_former_nodes=n3" in refusal(shrunk)
    assert "All is well" in lab.converge(shrunk, "-e", "cloudvip_former_nodes=n3").output
    assert wait_until("an answer", lambda: ask("client", WWW)) == "n1"
