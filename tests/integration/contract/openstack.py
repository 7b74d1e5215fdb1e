# SPDX-License-Identifier: GPL-3.0-or-later
"""An OpenStack project in a real Neutron, for the contract suite."""

import copy
import uuid
from functools import cache

import yaml

from lab.openstack import clouds
from lab.openstack.instances import launch
from tests.integration.contract import tenancy as contract
from tests.integration.contract.tenancy import MACHINES, CloudResource

STRANGER = "stranger"
_PATHS = {"port": "ports", "ip": "floatingips", "group": "security-groups"}


class Project(contract.Tenancy):
    """A Tenancy that calls Neutron with plain HTTP, because building the SDK's objects is slower than the API."""

    name = "openstack"

    def __init__(self, plane):
        self.plane, self.neutron = plane, plane.connect("member").network
        self.connection = {"cloud": "controller", "config_file": str(plane.clouds), "timeout": 5}
        self.impossible = {
            ("public address", "rename"): "a floating IP has no name",
            ("address pair", "rename"): "it has no name",
            ("address pair", "give away"): "it is a setting of a node's own port",
        }
        admin = plane.connect("admin").network
        self.internet = admin.create_network(name="internet", is_router_external=True)
        admin.create_subnet(network_id=self.internet.id, ip_version=4, cidr="203.0.113.0/24", is_dhcp_enabled=False)
        self.lan = self.neutron.create_network(name="lan")
        subnet = self.neutron.create_subnet(
            network_id=self.lan.id, ip_version=4, cidr="192.0.2.0/24", is_dhcp_enabled=False
        )
        router = self.neutron.create_router(external_gateway_info={"network_id": self.internet.id})
        self.neutron.add_interface_to_router(router, subnet=subnet.id)
        names = enumerate((*MACHINES, STRANGER), 11)
        self.machines = {name: launch(plane, self.lan, f"192.0.2.{number}") for number, name in names}

    def call(self, method, path, **body):
        answer = self.neutron.request(f"/{path}", method, json=body or None)
        assert answer.ok, answer.text
        return next(iter(answer.json().values())) if answer.content else None

    def change(self, port_id, **attributes):
        self.call("PUT", f"ports/{port_id}", port=attributes)

    def restrict(self, rules, directory):
        """Give the controller a new application credential with these access rules."""
        entry = yaml.safe_load(self.plane.clouds.read_text())["clouds"]["controller"]
        url, file = entry["auth"]["auth_url"], directory / "clouds.yaml"
        user = clouds.connect(clouds.password(url.removesuffix("/v3"), "controller", "controller", clouds.PROJECT))
        made = user.identity.create_application_credential(user.current_user_id, uuid.uuid4().hex, access_rules=rules)
        auth = {"auth_url": url, "application_credential_id": made.id, "application_credential_secret": made.secret}
        file.write_text(yaml.safe_dump({"clouds": {"controller": {**entry, "auth": auth}}}))
        self.connection = {**self.connection, "config_file": str(file)}

    def fact(self, machine):
        port = self.machines[machine]
        vnic = {"vnic_id": port.mac_address, "mac": port.mac_address, "private_ip": port.fixed_ips[0]["ip_address"]}
        vnic |= {"subnet_cidr": "192.0.2.0/24", "virtual_router_ip": "192.0.2.1", "interface": "eth0"}
        return {"instance_id": port.device_id, "tenancy_id": port.project_id, "region": "", "vnics": [vnic]}

    def settings(self, site):
        group = f"cloudvip-{site.name}"
        return {"cluster": site.name, "security": True, "security_group": group, "external_network": None}

    def address(self, number):
        return f"192.0.2.{number}/24"

    def claim(self, model, node):
        """Do nothing: in OpenStack, a claim only announces the address, and calls no API."""

    def served(self, site):
        ports = {port["id"]: port for port in self.call("GET", "ports")}
        nodes = [ports[self.machines[machine].id] for machine in site.nodes.values()]
        shared = set.intersection(*(set(port["security_groups"]) for port in nodes))
        rules = self.call("GET", "security-group-rules?protocol=112")
        directions = {r["direction"] for r in rules if r["security_group_id"] == r["remote_group_id"] in shared}
        assert directions == {"ingress", "egress"}
        allowed = set.intersection(*({pair["ip_address"] for pair in port["allowed_address_pairs"]} for port in nodes))
        reserved = {port["fixed_ips"][0]["ip_address"] for port in ports.values() if not port["device_id"]}
        public = {ip["fixed_ip_address"]: ip["floating_ip_address"] for ip in self.call("GET", "floatingips")}
        return {address: (public.get(address), []) for address in allowed & reserved}

    def snapshot(self):
        resources, groups = {}, self.call("GET", "security-groups")
        machines = {port.id for port in self.machines.values()}
        for port in self.call("GET", "ports"):
            key, state = port["id"], _of(port, "name", "description", "device_id", "device_owner")
            if key in machines:
                resources[f"machine {key}"] = CloudResource("", state)
                resources[f"tags {key}"] = CloudResource("address pair", sorted(port["tags"]))
            else:
                resources[f"port {key} {port['fixed_ips'][0]['ip_address']}"] = CloudResource(
                    "address", [state, *sorted(port["tags"])]
                )
            for pair in port["allowed_address_pairs"]:
                resources[f"pair {key} {pair['ip_address']}"] = CloudResource("address pair", pair)
            for group in port["security_groups"]:
                resources[f"member {key} {group}"] = CloudResource("security group", True)
        for ip in self.call("GET", "floatingips"):
            state = [_of(ip, "description", "port_id"), *sorted(ip["tags"])]
            resources[f"ip {ip['id']} {ip['floating_ip_address']}"] = CloudResource("public address", state)
        for group in groups:
            rules = sorted(rule["id"] for rule in group["security_group_rules"])
            state = [_of(group, "name", "description"), rules, *sorted(group["tags"])]
            resources[f"group {group['id']}"] = CloudResource("security group", state)
        return resources

    def bring(self, site):
        tags = [f"cloudvip-cluster={site.name}", "cloudvip-vip=shop"]
        app, shop = (site.vip(name)["address"].partition("/")[0] for name in ("app", "shop"))
        site.vip("app").update(display_name="front door", tags={"team": "x"})
        port = self.reserve(app, ["mine"])
        self.reserve(shop, tags)
        ip = self.call("POST", "floatingips", floatingip={"floating_network_id": self.internet.id})
        self.call("PUT", f"floatingips/{ip['id']}/tags", tags=tags)
        group = self.call("POST", "security-groups", security_group={"name": f"cloudvip-{site.name}"})
        self.call("PUT", f"security-groups/{group['id']}/tags", tags=tags[:1])
        node = self.machines[site.nodes["n1"]]
        groups = [*node.security_group_ids, group["id"]]
        self.change(node.id, allowed_address_pairs=[{"ip_address": app}], security_groups=groups)
        return {
            "address": f"port {port['id']} {app}",
            "public address": f"ip {ip['id']} {ip['floating_ip_address']}",
            "address pair": f"pair {node.id} {app}",
            "security group": f"group {group['id']}",
        }

    def reserve(self, address, tags=(), **attributes):
        wanted = {"network_id": self.lan.id, "fixed_ips": [{"ip_address": address}], "name": "by hand", **attributes}
        port = self.call("POST", "ports", port={**wanted, "security_groups": []})
        self.call("PUT", f"ports/{port['id']}/tags", tags=list(tags))
        return port

    def rename(self, key):
        kind, identity, *_ = key.split()
        if kind in _PATHS:
            body = {"port" if kind == "port" else "security_group": {"name": f"renamed {identity}"}}
            self.call("PUT", f"{_PATHS[kind]}/{identity}", **body)

    def untag(self):
        """Remove the tags and the descriptions, which also prove ownership.

        A security group keeps its description, because a run would refuse a group with neither.
        """
        for path, key in (("ports", "port"), ("floatingips", "floatingip"), ("security-groups", "security_group")):
            for found in (each for each in self.call("GET", path) if each["tags"]):
                self.call("PUT", f"{path}/{found['id']}/tags", tags=[])
                if key != "security_group":
                    self.call("PUT", f"{path}/{found['id']}", **{key: {"description": ""}})

    def delete(self, key):
        kind, identity, *more = key.split()
        if kind == "group":
            for port in self.call("GET", f"ports?security_groups={identity}"):
                self.change(port["id"], security_groups=[each for each in port["security_groups"] if each != identity])
        if kind == "pair":
            pairs = self.call("GET", f"ports/{identity}")["allowed_address_pairs"]
            self.change(identity, allowed_address_pairs=[pair for pair in pairs if pair["ip_address"] not in more])
        elif kind == "tags":
            self.call("PUT", f"ports/{identity}/tags", tags=[])
        else:
            self.call("DELETE", f"{_PATHS[kind]}/{identity}")

    def give_away(self, key):
        (kind, identity, *_), stranger = key.split(), self.machines[STRANGER]
        if kind == "port":
            self.change(identity, device_id=stranger.device_id, device_owner="compute:nova")
        elif kind == "ip":
            self.call("PUT", f"floatingips/{identity}", floatingip={"port_id": stranger.id})
        else:
            self.change(stranger.id, security_groups=[identity])

    def serves_stranger(self, key):
        (kind, identity, *_), stranger = key.split(), self.machines[STRANGER]
        found = self.call("GET", f"{_PATHS[kind]}/{identity}")
        if kind == "group":
            groups = self.call("GET", f"ports/{stranger.id}")["security_groups"]
            return identity in groups and bool(found["security_group_rules"])
        return found["device_id"] == stranger.device_id if kind == "port" else found["port_id"] == stranger.id

    def stop(self, machine):
        """Do nothing: stopping a server does not change its port."""

    def terminate(self, machine):
        self.plane.connect("admin").network.delete_port(self.machines[machine].id)


def _of(found, *keys):
    return {key: found[key] for key in keys}


@cache
def _only(plane):
    plane.restore()
    project = Project(plane)
    plane.save("contract")
    return project


def tenancy(request):
    project = _only(request.getfixturevalue("control_plane"))
    project.plane.restore("contract")
    yield copy.copy(project)
