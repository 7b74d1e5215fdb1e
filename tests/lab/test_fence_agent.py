# SPDX-License-Identifier: GPL-3.0-or-later
"""The fence agent in a cluster that pcs has built, set up by the commands of docs/fencing.md."""

from __future__ import annotations

import re
import time

import oci
import pytest

from lab.cloud.names import COMPARTMENT_ID, COMPARTMENT_NAME, TENANCY_ID
from tests.lab.conftest import ROOT, Lab, wait_until
from tests.lab.test_fence_devices import ended
from tests.lab.test_fencing import SLOW
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("fence agent alone")]
NODES = {"n1": "10.10.1.11", "n2": "10.10.1.12"}
PACKAGES = "corosync pacemaker pacemaker-cli-utils pcs resource-agents"


def documented() -> list[str]:
    """The commands of the section about other clusters, each in one line."""
    section = (ROOT / "docs/fencing.md").read_text().partition("\n## In another cluster\n")[2].partition("\n## ")[0]
    found = re.findall(r"^    (\S.*(?:(?<=\\)\n.*)*)", section, re.MULTILINE)
    return [re.sub(r"\\\n\s+", "", command) for command in found]


@pytest.fixture(scope="module")
def cluster(lab: Lab) -> Lab:
    """Two nodes with a service. Their subnet lets everything in."""
    lab.down()
    lab.run("up", "--topology", "databases", "--nodes", str(len(NODES)))
    for node in NODES:
        lab.sh(node, f"apt-get install --yes --no-install-recommends {PACKAGES}")
        lab.sh(node, "pcs cluster destroy && echo hacluster:secret | chpasswd && systemctl start pcsd")
    nodes = " ".join(f"{name} addr={address}" for name, address in NODES.items())
    lab.sh(
        "n1", f"pcs host auth {nodes} -u hacluster -p secret && pcs cluster setup web {nodes} --start --enable --wait"
    )
    return lab


def permit(lab: Lab, statement: str) -> None:
    """Do as an administrator what the page asks for."""
    identity, models = lab.identity(), oci.identity.models
    rule = f"ANY {{instance.compartment.id = '{COMPARTMENT_ID}'}}"
    identity.create_dynamic_group(
        models.CreateDynamicGroupDetails(
            compartment_id=TENANCY_ID, name="databases", description="All", matching_rule=rule
        )
    )
    statement = statement.replace("GROUP", "databases").replace("COMPARTMENT", COMPARTMENT_NAME)
    identity.create_policy(
        models.CreatePolicyDetails(
            compartment_id=COMPARTMENT_ID, name="fence", description="All", statements=[statement]
        )
    )


def test_a_split_of_a_cluster_built_by_pcs_ends_with_one_node_off(cluster: Lab) -> None:
    playbook, statement, pcs, _ = documented()
    assert playbook.split()[:2] == ["ansible-playbook", "cloudvip.ha.fence_agent"]
    # How this machine reaches the lab's nodes.
    options = (f"{','.join(NODES.values())},", "-e", "@inventory/lab/group_vars/all.yml")
    for changed in (True, False):
        play = cluster.play(*options, playbook="cloudvip.ha.fence_agent")
        assert (play.returncode, any(play.changed.values())) == (0, changed), play.output
    permit(cluster, statement)

    ids = dict(line.split(",")[::-1] for line in cluster.sh("n1", "fence_cloudvip -o list").splitlines())
    assert ids.keys() >= NODES.keys()
    assert cluster.sh("n1", f"fence_cloudvip -o status -n {ids['n2']}") == "Status: ON\n"
    cluster.sh("n1", pcs.replace("node1:OCID1", f"n1:{ids['n1']}").replace("node2:OCID2", f"n2:{ids['n2']}"))
    cluster.sh("n1", "pcs resource create data ocf:heartbeat:Dummy meta priority=10")
    cluster.sh("n1", "pcs property set stonith-enabled=true priority-fencing-delay=10s")
    wait_until("both to run", lambda: cluster.sh("n1", "pcs status").count("Started") == 2, 60)
    for node in NODES:
        assert "fence\n" in cluster.sh("n1", f"stonith_admin --list {node}")

    holder = cluster.sh("n1", "crm_resource --resource data --locate --quiet").strip()
    (other,) = NODES.keys() - {holder}
    since = time.monotonic_ns()
    cluster.control.add_fault({"effect": "slow_power", "delay_s": SLOW})
    cluster.control.nemesis("partition", holder)
    wait_until(f"{other} off", lambda: ended(cluster, since), 60)
    cluster.control.clear_faults()
    cluster.control.nemesis("heal", holder)
    wait_until(f"{other} back", lambda: f"Online: [ {' '.join(NODES)} ]" in cluster.sh(holder, "pcs status"), 60)
    assert ended(cluster, since) == [other]
    assert cluster.sh(holder, "crm_resource --resource data --locate --quiet").strip() == holder
