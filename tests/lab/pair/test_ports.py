# SPDX-License-Identifier: GPL-3.0-or-later
"""A VIP's `ports` with the iptables rules of Oracle's Ubuntu, and a user's security group that omits the standby."""

import oci

from lab.cloud.names import COMPARTMENT_ID
from lab.topology import ocid
from tests.lab.pair.story import KEEPALIVED, PACEMAKER, VIP
from tests.lab.support.lab import ROOT, wait_until
from tests.lab.support.ports import NAMED, assert_only_the_named_port_is_served, fetch, start_servers
from tests.lab.support.recipe import on
from tests.lab.support.traffic import without_loss

RULES = (ROOT / "molecule/firewall-iptables/rules.v4").read_text()
# The lab's probe needs one rule more than the image has.
UBUNTU = f"""set -e
systemctl disable --now firewalld
DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends iptables-persistent
cat >/etc/iptables/rules.v4 <<'END'
{RULES}END
sed -i '/^-A INPUT -i lo/i -A INPUT -p udp --dport 7 -j ACCEPT' /etc/iptables/rules.v4
systemctl restart netfilter-persistent
"""


@on(KEEPALIVED)
def test_with_iptables_a_port_is_open_only_at_its_vip_and_closes_when_removed_from_the_inventory(cluster):
    cluster.spoil()
    cluster.everywhere(UBUNTU)
    start_servers(cluster)
    cluster.settings["firewall_provider"] = "auto"
    cluster.vips[0]["ports"] = [{"port": NAMED, "from": "10.10.1.0/24"}]
    old, new = cluster.holder, cluster.standby

    assert "All is well" in cluster.run("site.yml").output
    assert_only_the_named_port_is_served("client", VIP, old)
    assert fetch("client", f"10.10.1.1{old[-1]}") is None
    cluster.hit("kill", old)
    assert_only_the_named_port_is_served("client", VIP, new)
    cluster.heal()
    cluster.wait_until_well()

    cluster.vips[0]["ports"] = []
    with without_loss(cluster):
        cluster.run("playbooks/vips.yml")
    assert fetch("client", VIP) is None
    assert cluster.everywhere(f"iptables -S | grep {VIP}", check=False) == ["", ""]
    groups = cluster.lab.network().list_network_security_groups(compartment_id=COMPARTMENT_ID).data
    assert [group.display_name for group in groups] == ["cloudvip-pair"]


@on(PACEMAKER)
def test_no_vip_group_moves_to_a_standby_outside_of_the_security_group_that_admits_the_clients(cluster):
    cluster.spoil()
    network, models, holder, standby = cluster.lab.network(), oci.core.models, cluster.holder, cluster.standby
    details = {"compartmentId": COMPARTMENT_ID, "vcnId": ocid("vcn", "pair"), "displayName": "clients"}
    group = network.create_network_security_group(details).data.id
    ports = {"destinationPortRange": {"min": NAMED, "max": NAMED}}
    rule = {
        "direction": "INGRESS",
        "protocol": "6",
        "source": "0.0.0.0/0",
        "sourceType": "CIDR_BLOCK",
        "tcpOptions": ports,
    }
    network.add_network_security_group_security_rules(group, {"securityRules": [rule]})

    def join(node):
        vnic = network.get_vnic(cluster.control.status().node(node).vnics[0].vnic_id).data
        network.update_vnic(vnic.id, models.UpdateVnicDetails(nsg_ids=[*vnic.nsg_ids, group]))

    join(holder)
    start_servers(cluster)
    cluster.everywhere(f"firewall-cmd --add-port {NAMED}/tcp")
    assert fetch("client", VIP) == holder

    refused = cluster.play("playbooks/move.yml")
    assert (refused.returncode, cluster.moves()) == (2, [])
    assert f"{standby} would not take over: {standby}'s interface ens3" in refused.output
    assert f"to the security group 'clients' ({group})" in refused.output

    join(standby)
    assert "All is well: each node" in cluster.run("playbooks/move.yml").output
    wait_until("the page of the new holder", lambda: fetch("client", VIP) == standby)
