# SPDX-License-Identifier: GPL-3.0-or-later
"""The fence agent in a cluster that pcs has built, set up by the commands of the manual."""

import re
import subprocess

from lab.cloud.names import COMPARTMENT_NAME
from tests.lab.oci.story import permit_all_instances
from tests.lab.services.story import SLOW_POWER_OFF
from tests.lab.support.inventories import copy_of_checkout
from tests.lab.support.lab import ROOT, wait_until
from tests.lab.support.recipe import Recipe, on_bare
from tests.lab.support.unprivileged import ordinary_user

PACKAGES = "corosync pacemaker pacemaker-cli-utils pcs resource-agents"


def documented():
    """Return the commands of the section "Only the fence agent", with continuation lines joined."""
    section = (ROOT / "docs/existing-pacemaker.md").read_text().partition("\n### Only the fence agent\n")[2]
    found = re.findall(r"^    (\S.*(?:(?<=\\)\n.*)*)", section, re.MULTILINE)
    return [re.sub(r"\\\n\s+", "", command) for command in found]


def build_with_pcs(cluster):
    cluster.everywhere(f"apt-get install --yes --no-install-recommends {PACKAGES}")
    cluster.everywhere("pcs cluster destroy && echo hacluster:secret | chpasswd && systemctl start pcsd")
    nodes = "n1 addr=10.10.1.11 n2 addr=10.10.1.12"
    cluster.sh("n1", f"pcs host auth {nodes} -u hacluster -p secret")
    cluster.sh("n1", f"pcs cluster setup web {nodes} --start --enable --wait")


@on_bare(Recipe("pcs", "lab-pair", "--topology databases --nodes 2", prepare=build_with_pcs))
def test_a_split_of_a_cluster_built_by_pcs_ends_with_one_node_off(cluster, lab):
    playbook, statement, pcs, _ = documented()
    assert playbook.split()[:2] == ["ansible-playbook", "cloudvip.ha.fence_agent"]
    with ordinary_user() as user:
        access = copy_of_checkout(user.collection) / "inventory/lab/group_vars/all.yml"
        subprocess.run(["chmod", "--recursive", "a+rX", user.collection], check=True)
        for changes in (True, False):
            done = user.run(*playbook.split()[:2], "-i", "10.10.1.11,10.10.1.12", "-e", f"@{access}")
            assert (done.returncode, bool(re.search("changed=[1-9]", done.stdout))) == (0, changes), done
    permit_all_instances(lab, "db", statement.replace("GROUP", "db").replace("COMPARTMENT", COMPARTMENT_NAME))

    ids = dict(line.split(",")[::-1] for line in cluster.sh("n1", "fence_cloudvip -o list").splitlines())
    assert ids.keys() >= set(cluster.nodes)
    assert cluster.sh("n1", f"fence_cloudvip -o status -n {ids['n2']}") == "Status: ON\n"
    cluster.sh("n1", pcs.replace("node1:OCID1", f"n1:{ids['n1']}").replace("node2:OCID2", f"n2:{ids['n2']}"))
    cluster.sh("n1", "pcs resource create data ocf:heartbeat:Dummy meta priority=10")
    cluster.sh("n1", "pcs property set stonith-enabled=true priority-fencing-delay=10s")
    wait_until("both to run", lambda: cluster.sh("n1", "pcs status").count("Started") == 2, 60)
    for node in cluster.nodes:
        assert "fence\n" in cluster.sh("n1", f"stonith_admin --list {node}")

    holder = cluster.sh("n1", "crm_resource --resource data --locate --quiet").strip()
    (standby,) = set(cluster.nodes) - {holder}
    cluster.control.add_fault({"effect": "slow_power", "delay_s": SLOW_POWER_OFF})
    cluster.control.nemesis("partition", holder)
    wait_until(f"{standby} off", cluster.powered_off, 60)
    cluster.control.clear_faults()
    cluster.control.nemesis("heal", holder)
    wait_until(
        f"{standby} back", lambda: f"Online: [ {' '.join(cluster.nodes)} ]" in cluster.sh(holder, "pcs status"), 60
    )
    assert cluster.powered_off() == [standby]
    assert cluster.sh(holder, "crm_resource --resource data --locate --quiet").strip() == holder
