# SPDX-License-Identifier: GPL-3.0-or-later
"""The fact of the module ec2_facts."""

from ansible_collections.cloudvip.ha.plugins.modules import ec2_facts
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.regrouping import forced_moves

from tests.unit.plugins.module_utils._network.test_l2 import HOST

MAC = "02:00:00:00:00:01"
INTERFACE = {
    "": "local-ipv4s",
    "device-number": "0",
    "interface-id": "eni-1",
    "local-ipv4s": "10.10.1.11",
    "owner-id": "1",
    "subnet-ipv4-cidr-block": "10.10.1.0/24",
    "vpc-id": "vpc-1",
}
METADATA = {
    "instance-id": "i-1",
    "mac": MAC,
    "network/interfaces/macs/": MAC,
    "placement/availability-zone": "region-a",
    "placement/region": "region",
    "services/domain": "example.com",
    **{f"network/interfaces/macs/{MAC}/{name}": value for name, value in INTERFACE.items()},
}


def test_a_run_in_aws_refuses_to_join_groups_that_have_different_holders(tmp_path):
    def holder_of(group, address):
        claims = [{"group": group, "addresses": [address], "virtual_router_id": None}]
        host = HOST._replace(interfaces={MAC: "ens3"}, claims=claims, site={"engine": "pacemaker"})
        return ec2_facts.gather(METADATA.__getitem__, host, tmp_path)

    facts = {"n1": holder_of("main", "10.10.1.50"), "n2": holder_of("edge", "10.10.1.51")}
    vips = [{"name": "a", "address": "10.10.1.50"}, {"name": "b", "address": "10.10.1.51"}]
    joined = {"engine": "pacemaker", "groups": [{"name": "main", "virtual_router_id": 1, "vips": vips}]}

    (refusal,) = forced_moves(joined, facts)

    assert "group 'edge' is on n2 and group 'main' on n1" in refusal
