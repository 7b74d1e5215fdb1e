# SPDX-License-Identifier: GPL-3.0-or-later
"""A colleague in each cloud, who works beside the clusters of `lived_in.yml` with nothing but the cloud's SDK.

Each can do the same:

- `objects`: all that the cloud has.
- `bring`: make a private address for n1, and a free public one for the VIP `www` of the cluster `web`.
- `lose`: delete a private address.
- `public`: each public address, with the private one to which it leads.
- `lend`, `release`: give a public address to the machine `client`, and delete it.
- `routes`: the destinations that `table` sends to a VIP or a node, if the cloud has such tables.
"""

import contextlib
import time

import botocore.session
import oci
from botocore.config import Config
from oci.core import models

from lab import paths
from lab.aws.account import VPC, stable_id
from lab.aws.api import STALE
from lab.openstack import clouds
from lab.topology import ocid

CLIENT = "10.10.1.100"
PUBLIC_NAME = "company-www"


class Oci:
    inventory = "lab-pair"
    table = ocid("routetable", "back")

    def __init__(self, lab):
        self.variables = {}
        self.network, self.compute, self.identity = lab.network(), lab.compute(), lab.identity()
        self.compartment = ocid("compartment", "cloudvip")
        self.tenancy = oci.config.from_file(str(paths.STATE / "oci/config"))["tenancy"]

    def _private(self):
        return {each.ip_address: each for each in self.network.list_private_ips(subnet_id=ocid("subnet", "app")).data}

    def _public(self):
        return {each.ip_address: each for each in self.network.list_public_ips("REGION", self.compartment).data}

    def objects(self):
        network, identity, compute = self.network, self.identity, self.compute
        found = [*self._private().values(), *self._public().values(), *identity.list_dynamic_groups(self.tenancy).data]
        found += identity.list_policies(self.tenancy).data
        lists = (network.list_vcns, network.list_subnets, network.list_route_tables, compute.list_instances)
        for listed in (*lists, identity.list_policies):
            found += listed(self.compartment).data
        for attachment in compute.list_vnic_attachments(self.compartment).data:
            found += [attachment, network.get_vnic(attachment.vnic_id).data]
        for group in network.list_network_security_groups(compartment_id=self.compartment).data:
            found += [group, *network.list_network_security_group_security_rules(group.id).data]
        return oci.util.to_dict(found)

    def bring(self, address):
        private = {"vnic_id": ocid("vnic", "n1/ens3"), "ip_address": address, "display_name": "Mail server"}
        self.network.create_private_ip(models.CreatePrivateIpDetails(**private))
        public = {"compartment_id": self.compartment, "lifetime": "RESERVED", "display_name": PUBLIC_NAME}
        return self.network.create_public_ip(models.CreatePublicIpDetails(**public)).data.ip_address

    def lose(self, address):
        self.network.delete_private_ip(self._private()[address].id)

    def public(self):
        private = {each.id: address for address, each in self._private().items()}
        return {address: private.get(each.private_ip_id) for address, each in self._public().items()}

    def lend(self, address):
        details = models.UpdatePublicIpDetails(private_ip_id=self._private()[CLIENT].id)
        self.network.update_public_ip(self._public()[address].id, details)

    def release(self, address):
        self.network.delete_public_ip(self._public()[address].id)

    def routes(self):
        return {rule.destination for rule in self.network.get_route_table(self.table).data.route_rules}


class Aws:
    inventory = "lab-aws"
    table = stable_id("rtb", "back")

    def __init__(self, _lab):
        self.variables = {}
        session = botocore.session.Session(profile="admin")
        session.set_config_variable("config_file", str(paths.STATE / "aws/config"))
        options = {"verify": str(paths.STATE / "pki/ca.pem"), "config": Config(proxies={})}
        self.ec2, self.iam = session.create_client("ec2", **options), session.create_client("iam", **options)

    def _read(self, *kinds):
        # So long may EC2's reads be behind.
        time.sleep(STALE)
        answers = (getattr(self.ec2, f"describe_{kind}")() for kind in kinds)
        return [each for answer in answers for found in answer.values() if isinstance(found, list) for each in found]

    def _public(self):
        return {each["PublicIp"]: each for each in self._read("addresses") if "PublicIp" in each}

    def objects(self):
        found = self._read("vpcs", "subnets", "route_tables", "security_groups", "addresses", "network_interfaces")
        found += self._read("instances", "iam_instance_profile_associations")
        reserved = self.ec2.get_subnet_cidr_reservations(SubnetId=stable_id("subnet", "app"))
        found += reserved["SubnetIpv4CidrReservations"]
        # The lab's IAM lists neither roles nor profiles.
        for name in (f"cloudvip-web-{VPC}", f"cloudvip-web-eu-{VPC}"):
            with contextlib.suppress(self.iam.exceptions.NoSuchEntityException):
                found.append({name: self.iam.get_instance_profile(InstanceProfileName=name)["InstanceProfile"]})
            with contextlib.suppress(self.iam.exceptions.NoSuchEntityException):
                found.append(self.iam.get_role(RoleName=name)["Role"])
                for policy in self.iam.list_role_policies(RoleName=name)["PolicyNames"]:
                    found.append(self.iam.get_role_policy(RoleName=name, PolicyName=policy)["PolicyDocument"])
        return found

    def bring(self, address):
        interface = stable_id("eni", "n1/ens3")
        self.ec2.assign_private_ip_addresses(NetworkInterfaceId=interface, PrivateIpAddresses=[address])
        named = {"ResourceType": "elastic-ip", "Tags": [{"Key": "Name", "Value": PUBLIC_NAME}]}
        return self.ec2.allocate_address(Domain="vpc", TagSpecifications=[named])["PublicIp"]

    def lose(self, address):
        interface = stable_id("eni", "n1/ens3")
        self.ec2.unassign_private_ip_addresses(NetworkInterfaceId=interface, PrivateIpAddresses=[address])

    def public(self):
        return {address: each.get("PrivateIpAddress") for address, each in self._public().items()}

    def lend(self, address):
        allocation, interface = self._public()[address]["AllocationId"], stable_id("eni", "client/eth0")
        self.ec2.associate_address(AllocationId=allocation, NetworkInterfaceId=interface, AllowReassociation=True)

    def release(self, address):
        found = self._public()[address]
        self.ec2.disassociate_address(AssociationId=found["AssociationId"])
        self.ec2.release_address(AllocationId=found["AllocationId"])

    def routes(self):
        (table,) = (each for each in self._read("route_tables") if each["RouteTableId"] == self.table)
        return {route["DestinationCidrBlock"] for route in table["Routes"] if "NetworkInterfaceId" in route}


class OpenStack:
    inventory = "lab-openstack"
    table = None

    def __init__(self, _lab):
        file = paths.STATE / "openstack/clouds.yaml"
        self.variables = {"cloudvip_openstack_cloud": "controller", "cloudvip_openstack_config_file": str(file)}
        self.network = clouds.connect_as(file, "member").network

    def _port(self, address):
        (port,) = self.network.ports(fixed_ips=f"ip_address={address}")
        return port

    def objects(self):
        kinds = ("networks", "subnets", "routers", "ports", "ips", "security_groups")
        return [each.to_dict(computed=False) for kind in kinds for each in getattr(self.network, kind)()]

    def bring(self, address):
        network, outside = self._port(CLIENT).network_id, self.network.find_network("public").id
        self.network.create_port(name="Mail server", network_id=network, fixed_ips=[{"ip_address": address}])
        public = self.network.create_ip(floating_network_id=outside, description=PUBLIC_NAME)
        self.network.set_tags(public, ["cloudvip-cluster=web", "cloudvip-vip=www"])
        return public.floating_ip_address

    def lose(self, address):
        self.network.delete_port(self._port(address))

    def public(self):
        return {each.floating_ip_address: each.fixed_ip_address for each in self.network.ips()}

    def lend(self, address):
        self.network.update_ip(self.network.find_ip(address), port_id=self._port(CLIENT).id)

    def release(self, address):
        self.network.delete_ip(self.network.find_ip(address))
