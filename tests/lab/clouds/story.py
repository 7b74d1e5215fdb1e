# SPDX-License-Identifier: GPL-3.0-or-later
"""A NAT pair in AWS, a pair with fencing in OpenStack, and a pair at Hetzner with the example script."""

import time

import yaml
from ansible_collections.cloudvip.ha.plugins.module_utils._aws.session import AwsSession

from lab import paths
from lab.aws.account import stable_id
from lab.aws.api import STALE
from lab.openstack import clouds
from tests.lab.services.story import DISK
from tests.lab.support.inventories import as_host, extra
from tests.lab.support.lab import ROOT
from tests.lab.support.ports import NAMED
from tests.lab.support.recipe import Recipe
from tests.lab.support.traffic import ask

ELASTIC_IP = "198.51.100.129"
FLOATING_IPS = [f"198.18.113.{host}" for host in range(11, 16)]
# The script finds a floating IP by its ID, or else by its name.
FIVE = [
    {"name": "vip1", "address": f"{FLOATING_IPS[0]}/32", "id": 72000001},
    {"name": "shop", "address": f"{FLOATING_IPS[1]}/32", "id": 72000002},
    *({"name": f"vip{number}", "address": f"{FLOATING_IPS[number - 1]}/32"} for number in (3, 4, 5)),
]
EXAMPLE_SCRIPT = (ROOT / "playbooks/files/hetzner-floating-ip").read_text()


def pair(name, inventory, up, engine, **settings):
    # With the profile `fast`, a busy machine causes failovers.
    settings |= {"cloudvip_engine": engine, "cloudvip_profile": "balanced"}
    return Recipe(f"{name}-{engine}", inventory, f"{up} --preinstalled", settings)


def with_port(inventory, group, clients):
    """Return the VIPs of an inventory, of which the first opens a port."""
    first, *others = yaml.safe_load((ROOT / f"inventory/{inventory}/group_vars/{group}.yml").read_text())[
        "cloudvip_vips"
    ]
    return {"cloudvip_vips": [{**first, "ports": [{"port": NAMED, "from": clients}]}, *others]}


NAT = pair(
    "nat",
    "lab-aws-nat",
    "--cloud aws --topology nat",
    "keepalived",
    **with_port("lab-aws-nat", "nat", "198.51.100.0/24"),
)
AWS = pair("aws", "lab-aws", "--cloud aws", "pacemaker", cloudvip_fencing="aws")
_FENCING = {"cloudvip_fencing": "openstack", "cloudvip_fencing_cloud": "power", "cloudvip_services": [DISK]}
_WEB = with_port("lab-openstack", "tenancy", "10.30.2.0/24")
FENCED_OPENSTACK = pair("openstack-fenced", "lab-openstack", "--cloud openstack", "pacemaker", **_FENCING, **_WEB)
OPENSTACK = FENCED_OPENSTACK.then(
    "openstack-pacemaker",
    cloudvip_fencing="none",
    cloudvip_fencing_cloud="",
    cloudvip_services=[{**DISK, "state": "absent"}],
)
OPENSTACK_KEEPALIVED = pair("openstack", "lab-openstack", "--cloud openstack", "keepalived", **_WEB)
HETZNER = pair("hetzner", "lab-hetzner", "--cloud hetzner", "keepalived")
FIVE_IPS = HETZNER.then("five-ips-keepalived", cloudvip_vips=FIVE)
HETZNER_PACEMAKER = pair("hetzner", "lab-hetzner", "--cloud hetzner", "pacemaker")
FIVE_IPS_PACEMAKER = HETZNER_PACEMAKER.then("five-ips-pacemaker", cloudvip_vips=FIVE)


def aws_objects(cluster):
    """Return the account's network objects, its CIDR reservations, and whether the cluster's IAM role exists."""
    files = {"config_file": str(paths.STATE / "aws/config"), "ca_bundle": str(paths.STATE / "pki/ca.pem")}
    aws = AwsSession({"profile": "admin", "region": None, "timeout": 30, **files})
    kinds = ("NetworkInterfaces", "RouteTables", "SecurityGroups", "Addresses", "IamInstanceProfileAssociations")
    found = {kind: aws.find(kind, {}) for kind in kinds}
    subnets = [each["SubnetId"] for each in aws.find("Subnets", {})]
    reserved = [aws.call("ec2:GetSubnetCidrReservations", {"SubnetId": each}) for each in subnets]
    role = aws.get("GetRole", RoleName=f"cloudvip-{cluster.name}-{stable_id('vpc', 'lab')}")
    return found, [each["SubnetIpv4CidrReservations"] for each in reserved], bool(role)


def assert_assumptions_hold(cluster, free_address, directory):
    drill = extra(
        drill_kind="assumptions", drill_prober="client", drill_report=f"{directory}/d", aws_free_address=free_address
    )
    play = cluster.run("playbooks/drill.yml", *as_host("client", directory), *drill)

    assert "One call moves it to the other node." in play.output
    assert free_address not in str(aws_objects(cluster))


def assert_teardown_leaves_nothing(cluster):
    cluster.tear_down()

    files = "grep -rl -i 'ansible managed\\|cloudvip' /etc/systemd/network /etc/cloud /etc/systemd/system"
    assert [cluster.sh(node, files, check=False) for node in cluster.nodes] == ["", ""]
    # EC2's reads lag behind its writes by this time.
    time.sleep(STALE)
    left = aws_objects(cluster)
    cluster.lab.reset()
    assert left == aws_objects(cluster)


def floating_ip_answers():
    """Return the node that answers the client at each VIP."""
    return [ask("client", vip) for vip in FLOATING_IPS]


def hcloud(cluster, node, arguments):
    """Change a floating IP behind the cluster's back."""
    variables = " ".join(f"{name}={value}" for name, value in cluster.settings["cloudvip_command_secrets"].items())
    cluster.sh(node, f"{variables} hcloud floating-ip {arguments}")


class Project:
    """Neutron, as a member of the nodes' project sees it."""

    def __init__(self):
        self.network = clouds.connect_as(paths.STATE / "openstack/clouds.yaml", "member").network

    def port(self, address):
        (port,) = self.network.ports(fixed_ips=f"ip_address={address}")
        return port

    def revisions(self):
        """Return the revision number of each Neutron port, by ID."""
        return {port.id: port.revision_number for port in self.network.ports()}

    def allow(self, node, *addresses):
        """Let the node's port send from these addresses, besides its own."""
        pairs = [{"ip_address": address} for address in addresses]
        self.network.update_port(self.port(f"10.30.1.1{node[-1]}").id, allowed_address_pairs=pairs)
