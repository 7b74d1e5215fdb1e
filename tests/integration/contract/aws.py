# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's AWS for the contract suite."""

import copy
from dataclasses import replace
from ipaddress import IPv4Address

from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds import CLOUDS

from lab import topology
from lab.aws import addresses, iam, instances
from lab.aws.account import OWNER, VPC, History, create_account, stable_id
from tests.integration.contract.tenancy import MACHINES, CloudResource, Tenancy
from tests.unit.aws import CLIENT, PRIVATE_TABLE, SHAPE, SUBNET

KINDS = CLOUDS["aws"].kinds
STRANGER = stable_id("i", "client")
_ACTIONS = {**addresses.CHANGES, **instances.CHANGES, **iam.ACTIONS}
_SHAPE = replace(
    SHAPE,
    instances=(
        *SHAPE.clients,
        *(
            topology.Instance(
                name, "AD-1", True, (topology.VnicSpec("ens3", "app", IPv4Address(f"10.10.1.{n}"), name),)
            )
            for n, name in enumerate(MACHINES, 11)
        ),
    ),
)


def instance(machine):
    return stable_id("i", machine)


def interface(machine):
    return stable_id("eni", f"{machine}/ens3")


def tags(found):
    return {tag["Key"]: tag["Value"] for tag in found.get("Tags", ())}


class Aws(Tenancy):
    name = "aws"

    def __init__(self, account, shape=None):
        """Without a `shape`, reset the account to the suite's topology. With one, use the account as it is."""
        self.account, self.connection = account, {**account.login, "timeout": 5}
        self.shape, self.memory = shape or _SHAPE, {}
        if shape is None:
            account.ec2.reset(History(create_account(_SHAPE)))
        named = ("reservation", "public address")
        self.impossible = {
            **{
                (kind, "rename"): "AWS has no name for it, or cannot change that" for kind in KINDS if kind not in named
            },
            **{(kind, "bring"): "it names the cluster's own nodes" for kind in ("policy", "membership")},
            **{(kind, "give away"): "it serves nobody by itself" for kind in ("reservation", "policy", "membership")},
        }

    @property
    def now(self):
        return self.account.now

    def do(self, action, **parameters):
        result = _ACTIONS[action](self.now, parameters)
        self.account.ec2.history.keep()
        return result

    def fact(self, machine):
        (vnic,) = self.shape.instance(machine).vnics
        own = {"vnic_id": interface(machine), "mac": vnic.mac, "private_ip": str(vnic.address), "interface": "ens3"}
        subnet = {"subnet_cidr": "10.10.1.0/24", "virtual_router_ip": "10.10.1.1", "table": None}
        place = {"tenancy_id": OWNER, "compartment_id": VPC, "region": topology.REGION, "realm_domain": "amazonaws.com"}
        return {"instance_id": instance(machine), **place, "vnics": [{**own, **subnet}]}

    def settings(self, _site):
        return {
            "route_tables": [],
            "security": True,
            "iam": True,
            "disposable_instance_store": False,
            "node_endpoint": "",
        }

    def address(self, number):
        return f"10.10.1.{number}/24"

    def route(self, destination):
        return {"route_table_id": PRIVATE_TABLE, "destination": destination}

    def _moves(self, model, node):
        """Yield the EC2 calls with which a node claims the VIPs, each with its parameters."""
        for vip in (vip for group in model["groups"] for vip in group["vips"]):
            own, here = vip["cloud"], {"NetworkInterfaceId": vip["bindings"][node]["vnic_id"]}
            if own["subnet_id"]:
                yield (
                    "AssignPrivateIpAddresses",
                    {**here, "PrivateIpAddresses": [vip["address"]], "AllowReassignment": True},
                )
            for route in own["routes"]:
                yield (
                    "ReplaceRoute",
                    {**here, "RouteTableId": route["table"], "DestinationCidrBlock": route["destination"]},
                )
            if anchor := own["anchors"].get(here["NetworkInterfaceId"]):
                link = {"AllocationId": own["allocation_id"], "PrivateIpAddress": anchor, "AllowReassociation": True}
                yield "AssociateAddress", {**here, **link}

    def claim(self, model, node):
        self.model = model
        for action, parameters in self._moves(model, node):
            self.do(action, **parameters)

    def served(self, site):
        own = [interface(machine) for machine in site.nodes.values()]
        (group,) = (each for each in self.now.all("sg") if each["GroupName"] == f"cloudvip-{site.name}")
        assert any(rule["IpProtocol"] == "112" for rule in group["IpPermissions"])
        for node, machine in site.nodes.items():
            assert {"GroupId": group["GroupId"]} in self.now.objects[interface(machine)]["Groups"]
            (role,) = self.now.profiles[self.now.instance_profiles[instance(machine)]]
            for action, parameters in self._moves(self.model, node):
                iam.authorize(self.now, role, instance(machine), f"ec2:{action}", parameters)
        public = {each.get("PrivateIpAddress"): each["PublicIp"] for each in self.now.all("eipalloc")}
        routes = [
            r["DestinationCidrBlock"]
            for r in self.now.objects[PRIVATE_TABLE]["Routes"]
            if r.get("NetworkInterfaceId") in own
        ]
        assert not (routes and any(self.now.objects[each]["SourceDestCheck"] for each in own))
        routers = [vip["address"].partition("/")[0] for vip in site.vips if vip.get("routes")]
        return {
            address: (public.get(address), sorted(routes) if address in routers else [])
            for each in own
            for address in self.now.addresses[each][1:]
        }

    def snapshot(self):
        now, found = copy.deepcopy(self.now), {}

        def add(kind, key, state):
            found[f"{kind} {key}"] = CloudResource(kind, state)

        for each in now.all("scr"):
            add("reservation", f"{each['SubnetCidrReservationId']} {each['Cidr'].removesuffix('/32')}", tags(each))
        for each in now.all("eipalloc"):
            add(
                "public address",
                f"{each['AllocationId']} {each['PublicIp']}",
                (tags(each), each.get("PrivateIpAddress")),
            )
        for table in now.all("rtb"):
            marks = tags(table)
            for route in table["Routes"]:
                destination = route["DestinationCidrBlock"]
                add(
                    "route",
                    f"{table['RouteTableId']} {destination}",
                    (route, marks.pop(f"cloudvip-route:{destination}", "")),
                )
            add("", table["RouteTableId"], marks)
        for each in now.all("eni"):
            key, marks = each["NetworkInterfaceId"], tags(each)
            for address in now.addresses[key][1:]:
                add("address", address, key)
            if not each["SourceDestCheck"]:
                add("source check", key, marks.pop("cloudvip-forwarding", ""))
            if marks.keys() - {"cloudvip-forwarding"}:
                add("membership", key, marks)
            add("", key, marks.get("cloudvip-forwarding"))
        for group in now.all("sg"):
            members = [e["NetworkInterfaceId"] for e in now.all("eni") if {"GroupId": group["GroupId"]} in e["Groups"]]
            # A terminated machine leaves the subnet's group.
            kind = "security group" if group["GroupName"].startswith("cloudvip-") else ""
            add(kind, group["GroupId"], (tags(group), group["IpPermissions"], group["IpPermissionsEgress"], members))
        for name, role in now.roles.items():
            add("role", name, role["tags"])
            for policy, text in role["policies"].items():
                add("policy", f"{name} {policy}", text)
        for name, roles in now.profiles.items():
            add(
                "instance profile",
                name,
                (roles, sorted(key for key, own in now.instance_profiles.items() if own == name)),
            )
        return found

    def bring(self, site):
        before, first = self.snapshot(), {"NetworkInterfaceId": interface(site.nodes["n2"])}
        self.do("AssignPrivateIpAddresses", **first, PrivateIpAddresses=[site.vip("app")["address"].partition("/")[0]])
        self.do("CreateSubnetCidrReservation", SubnetId=SUBNET, Cidr="10.10.1.51/32", ReservationType="explicit")
        self.do("AllocateAddress", TagSpecifications=[{"Tags": [{"Key": "Name", "Value": "company"}]}])
        site.vip("shop")["display_name"] = "company"
        destination = site.vip("gw")["routes"][0]["destination"]
        self.do("CreateRoute", **first, RouteTableId=PRIVATE_TABLE, DestinationCidrBlock=destination)
        self.do("ModifyNetworkInterfaceAttribute", **first, SourceDestCheck={"Value": False})
        self.do("CreateSecurityGroup", GroupName=f"cloudvip-{site.name}")
        self.give_role("servers", *site.nodes.values())
        return {thing.kind: key for key, thing in self.snapshot().items() if key not in before}

    def give_role(self, name, *machines):
        self.do("CreateRole", RoleName=name)
        self.do("CreateInstanceProfile", InstanceProfileName=name)
        self.do("AddRoleToInstanceProfile", InstanceProfileName=name, RoleName=name)
        for machine in machines:
            self.do("AssociateIamInstanceProfile", InstanceId=instance(machine), IamInstanceProfile={"Name": name})

    @staticmethod
    def _parts(key):
        kind = next(kind for kind in KINDS if key.startswith(f"{kind} "))
        return kind, key.removeprefix(kind).split()[0], key.split()[-1]

    def rename(self, key):
        self.do("CreateTags", Resources=[self._parts(key)[1]], Tags=[{"Key": "Name", "Value": "something else"}])

    def untag(self):
        now = self.now
        lists = [each.get("Tags", []) for each in now.objects.values()]
        for found in (*lists, *now.profile_tags.values(), *(role["tags"] for role in now.roles.values())):
            found[:] = [tag for tag in found if not tag["Key"].startswith("cloudvip-")]
        self.account.ec2.history.keep()

    def delete(self, key):
        (kind, name, last), now = self._parts(key), self.now
        if kind == "address":
            self.do("UnassignPrivateIpAddresses", NetworkInterfaceId=now.owner(name), PrivateIpAddresses=[name])
        elif kind == "route":
            self.do("DeleteRoute", RouteTableId=name, DestinationCidrBlock=last)
        elif kind == "source check":
            now.objects[name]["SourceDestCheck"] = True
        elif kind == "membership":
            now.objects[name]["Tags"] = [tag for tag in now.objects[name]["Tags"] if tag["Key"] != "cloudvip-member"]
        elif kind == "policy":
            del now.roles[name]["policies"][last]
        elif kind == "role":
            del now.roles[name]
            now.profiles[name] = []
        elif kind == "instance profile":
            del now.profiles[name], now.profile_tags[name]
            now.instance_profiles = {each: own for each, own in now.instance_profiles.items() if own != name}
        elif kind == "public address":
            now.released.add(now.objects.pop(name)["PublicIp"])
        else:
            del now.objects[name]
            for each in now.all("eni"):
                each["Groups"] = [group for group in each["Groups"] if group["GroupId"] != name]
        self.account.ec2.history.keep()

    def give_away(self, key):
        (kind, name, last), theirs = self._parts(key), {"NetworkInterfaceId": CLIENT}
        if kind == "address":
            self.do("AssignPrivateIpAddresses", **theirs, PrivateIpAddresses=[name], AllowReassignment=True)
        elif kind == "public address":
            self.do("AssociateAddress", **theirs, AllocationId=name, AllowReassociation=True)
        elif kind == "route":
            self.do("ReplaceRoute", **theirs, RouteTableId=name, DestinationCidrBlock=last)
        elif kind == "source check":
            self.do(
                "CreateRoute", NetworkInterfaceId=name, RouteTableId=PRIVATE_TABLE, DestinationCidrBlock="192.0.2.0/24"
            )
        elif kind == "security group":
            self.do("ModifyNetworkInterfaceAttribute", **theirs, Groups=[stable_id("sg", "app"), name])
        elif kind == "role":
            self.do("CreateInstanceProfile", InstanceProfileName="theirs")
            self.do("AddRoleToInstanceProfile", InstanceProfileName="theirs", RoleName=name)
        else:
            self.do("AssociateIamInstanceProfile", InstanceId=STRANGER, IamInstanceProfile={"Name": name})

    def serves_stranger(self, key):
        (kind, name, last), now = self._parts(key), self.now
        return {
            "address": lambda: now.owner(name) == CLIENT,
            "public address": lambda: now.objects.get(name, {}).get("PrivateIpAddress") == now.addresses[CLIENT][0],
            "route": lambda: self.account.target(name, last) == CLIENT,
            "source check": lambda: not now.objects[name]["SourceDestCheck"],
            "security group": lambda: {"GroupId": name} in now.objects[CLIENT]["Groups"],
            "role": lambda: name in now.roles and now.profiles["theirs"] == [name],
            "instance profile": lambda: (
                now.instance_profiles.get(STRANGER) == name and now.profiles.get(name) == [name]
            ),
        }[kind]()

    def stop(self, machine):
        self.now.objects[instance(machine)]["State"] = {"Name": "stopped"}
        self.account.ec2.history.keep()

    def terminate(self, machine):
        key = interface(machine)
        self.do("UnassignPrivateIpAddresses", NetworkInterfaceId=key, PrivateIpAddresses=self.now.addresses[key][1:])
        del self.now.objects[key], self.now.addresses[key]
        self.now.instance_profiles.pop(instance(machine), None)
        self.now.objects[instance(machine)]["State"] = {"Name": "terminated"}
        self.account.ec2.history.keep()


def tenancy(request):
    yield Aws(request.getfixturevalue("account"))
