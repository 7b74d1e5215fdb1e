# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes of the routers. Each function returns the Change of one run."""

from lab.topology import ocid
from tests.lab.routers.invariants import Change
from tests.lab.support.inventories import extra
from tests.lab.support.web import install_service, pid

FAILING_TRIAL = extra(vip_agent_oci_ca_bundle="/etc/ssl/certs/ISRG_Root_X1.pem")


def additions(cluster):
    """Add a VIP, a customer, a POD and a service, and switch SNAT off."""
    pod = {"name": "pod3", "address": "10.0.0.68/28", "subnet_id": ocid("subnet", "pod3")}
    for node in cluster.nodes:
        install_service(cluster, node)
    cluster.vips.append({"name": "new", "address": "172.20.136.141/28"})
    cluster.vips[1]["networks"].append({"name": "customer4", "destination": "172.16.0.0/24"})
    cluster.vips[2]["snat"] = False
    cluster.settings |= {"cloudvip_pods": [pod], "cloudvip_services": [{"name": "site", "unit": "web"}]}
    return Change(cluster)


def removals(cluster):
    """Undo `additions`."""
    assert [node for node in cluster.nodes if pid(cluster, node)] == [cluster.holder]
    cluster.vips[-1]["state"] = cluster.settings["cloudvip_pods"][0]["state"] = "absent"
    cluster.vips[1]["networks"].pop()
    cluster.vips[2]["snat"] = True
    cluster.settings["cloudvip_services"][0]["state"] = "absent"
    return Change(cluster)


def leaving(cluster):
    """Remove the third node."""
    if cluster.holder == "vr3":
        cluster.sh("vr3", "cloudvip move")
    cluster.nodes.remove("vr3")
    call = "playbooks/remove_node.yml", *extra(cloudvip_removed_node="vr3")
    return Change(cluster, call, steps_without_a_vote=("Stop the cluster's daemons for good", "Write corosync.conf"))


def joining(cluster):
    """Undo `leaving`."""
    # Any node may become Pacemaker's coordinator, and would then list the removed node again.
    assert "vr3" not in "".join(cluster.everywhere("crm_node --list", check=False))
    return Change(cluster, steps_without_a_vote=("Make all members read their corosync.conf",))


def no_fencing(cluster):
    """Switch Pacemaker's fencing off. A run whose trial fails must leave it on."""
    cluster.settings["cloudvip_fencing"] = "none"
    assert "Nothing was switched" in cluster.play("site.yml", *FAILING_TRIAL).output
    assert Change(cluster).fences()
    return Change(cluster)


def other_engine(cluster):
    cluster.settings["cloudvip_engine"] = "keepalived" if cluster.engine == "pacemaker" else "pacemaker"
    return Change(cluster, may_lack_an_engine=True)


def renaming(cluster):
    """Rename the group, while its holder is not the node that an election would choose."""
    if cluster.holder == "vr1":
        cluster.sh("vr1", "cloudvip move")
        cluster.wait_until_well()
    for vip in cluster.vips:
        vip["group"] = "renamed"
    return Change(cluster)


def splitting(cluster):
    """Give a served VIP a group of its own."""
    apart = {"name": "apart", "address": "172.20.136.142/28"}
    cluster.vips.append(apart)
    cluster.run("playbooks/vips.yml")
    apart["group"] = "edge"
    return Change(cluster, apart=("172.20.136.142",))
