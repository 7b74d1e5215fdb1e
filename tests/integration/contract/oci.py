# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's Oracle Cloud, for the contract suite. Each cluster has a POD, so that it has VNICs of its own."""

from dataclasses import asdict, replace
from ipaddress import IPv4Network

from ansible_collections.cloudvip.ha.plugins.module_utils._oci import session
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.pods import oci_new_addresses, oci_new_vnics
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.preview import succeeded

from lab import topology
from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from lab.cloud.records import now
from lab.cloud.security import NetworkSecurityGroup, SecurityRule
from lab.cloud.state import RouteRule
from lab.cloud.testing import running
from tests.integration.contract.tenancy import MACHINES, CloudResource, Tenancy
from tests.unit.omissions import instant_patience
from tests.unit.plugins.plugin_utils._provisioning.running import run_module

SHAPE = topology.parse(
    {
        "name": "contract",
        "cidrs": ["10.10.0.0/16"],
        "subnets": {"app": {"cidr": "10.10.1.0/24"}, "pod": {"cidr": "10.10.2.0/24"}},
        "nodes": {
            name: {"vnics": {"ens3": {"subnet": "app", "address": f"10.10.1.{number}"}}}
            for number, name in enumerate(MACHINES, 11)
        },
        "clients": {
            "stranger": {
                "vnics": {
                    "eth0": {"subnet": "app", "address": "10.10.1.100"},
                    "eth1": {"subnet": "pod", "address": "10.10.2.100"},
                }
            }
        },
    }
)
TABLE = topology.ocid("routetable", "app")
STRANGER = {SHAPE.subnet(vnic.subnet).id: vnic.id for vnic in SHAPE.instance("stranger").vnics}
APP = SHAPE.subnet("app").id
STRANGER_IP = topology.ocid("privateip", STRANGER[APP])
THEIRS = IPv4Network("198.51.100.0/24")


def state(record):
    return {key: value for key, value in asdict(record).items() if key not in ("etag", "time_created")}


class Oci(Tenancy):
    name = "oci"

    def __init__(self, lab):
        self.lab, self.cloud = lab, lab.cloud
        self.connection = {"config_file_location": str(lab.sdk_config_file), "endpoint": lab.url, "timeout": 5}
        self.impossible = {
            ("source check", "rename"): "it is a setting",
            ("policy", "rename"): "IAM changes no names",
            ("dynamic group", "rename"): "IAM changes no names",
        }
        lab.do(self.cloud.update_vnic(STRANGER[APP], {"skip_source_dest_check": True}))

    def vnics(self, machine):
        return sorted((v for v in self.cloud.vnics.values() if v.instance == machine), key=lambda v: v.index)

    def fact(self, machine):
        vnics = [
            {
                "vnic_id": v.id,
                "mac": v.mac,
                "private_ip": str(v.address),
                "subnet_cidr": str(self.cloud.subnets[v.subnet_id].cidr),
                "virtual_router_ip": str(self.cloud.subnets[v.subnet_id].gateway),
                "interface": v.interface,
            }
            for v in self.vnics(machine)
        ]
        place = {"tenancy_id": TENANCY_ID, "compartment_id": COMPARTMENT_ID, "region": topology.REGION}
        return {"instance_id": SHAPE.instance(machine).id, "vnics": vnics, **place}

    def settings(self, site):
        return {
            "tenancy_id": TENANCY_ID,
            "compartment_id": COMPARTMENT_ID,
            "instance_ids": [SHAPE.instance(machine).id for machine in site.nodes.values()],
            **dict.fromkeys(("dynamic_group", "policy", "network_security_group"), f"cloudvip-{site.name}"),
            "domain": None,
            "whole_verbs": False,
            "security": True,
            "engine": "",
        }

    def address(self, number):
        return f"10.10.1.{number}/24"

    def route(self, destination):
        return {"route_table_id": TABLE, "destination": destination}

    def further(self, site):
        address = site.vip("app")["address"].replace("10.10.1.", "10.10.2.")
        site.variables |= {"pods": [{"name": "pod", "address": address, "subnet_id": SHAPE.subnet("pod").id}]}
        site.variables |= {"predicted": True}

    def prepare(self, site):
        wanted = site.variables.get("pods", []), site.name, site.facts
        if attachments := oci_new_vnics(*wanted):
            site.step("members", site.model())
            common = {**self.connection, "cluster": site.name}
            succeeded(run_module("oci_private_ip", {**common, "private_ips": oci_new_addresses(*wanted)}, False))
            more = {"compartment_id": COMPARTMENT_ID, "attachments": attachments}
            succeeded(run_module("oci_vnic_attachment", {**common, **more}, False))

    def claim(self, model, node):
        for vip in (vip for group in model["groups"] for vip in group["vips"]):
            self.lab.do(self.cloud.update_private_ip(vip["cloud"]["id"], {"vnic_id": vip["bindings"][node]["vnic_id"]}))

    def served(self, site):
        cloud, vnics = self.cloud, {v.id: v for machine in site.nodes.values() for v in self.vnics(machine)}
        for vnic in vnics.values():
            assert cloud.iam.permitted(vnic.instance_id, "PRIVATE_IP_UPDATE", COMPARTMENT_ID, {})
            assert vnic.skip_source_dest_check or not site.model()["router"]
        (shared,) = set.intersection(*(set(v.nsg_ids) for v in vnics.values() if v.is_primary))
        assert any(rule.peer == shared for rule in cloud.network_security_groups[shared].rules)
        return {
            str(p.address): (
                next((str(each.address) for each in cloud.public_ips.values() if each.private_ip_id == p.id), None),
                sorted(str(r.destination) for r in cloud.route_tables[TABLE].rules if r.network_entity_id == p.id),
            )
            for p in cloud.private_ips.values()
            if p.vnic_id in vnics and p.lifetime == "RESERVED"
        }

    def resources(self):
        """Yield the kind, the key and the record of every object in the tenancy."""
        cloud = self.cloud
        for p in cloud.private_ips.values():
            if not p.is_primary:
                yield "address", f"{p.address} {p.id}", p
        for p in cloud.public_ips.values():
            yield "public address", f"{p.address} {p.id}", p
        for table in cloud.route_tables.values():
            yield from (("route", f"{r.destination} {table.id}", r) for r in table.rules)
        for v in cloud.vnics.values():
            yield "" if v.is_primary or v.instance == "stranger" else "interface", v.id, v
        for kind, records in (
            ("security group", cloud.network_security_groups),
            ("policy", cloud.iam.policies),
            ("dynamic group", cloud.iam.dynamic_groups),
        ):
            yield from ((kind, key, each) for key, each in records.items())

    def snapshot(self):
        found = {key: CloudResource(kind, state(record)) for kind, key, record in self.resources()}
        for v in self.cloud.vnics.values():
            own = found[v.id].state
            check = own.pop("skip_source_dest_check"), own["freeform_tags"].pop("cloudvip-forwarding", None)
            # The index at the start of the key makes the primary VNICs' source checks sort first.
            found[f"{v.index} check {v.id}"] = CloudResource("source check", check)
            for group_id in own.pop("nsg_ids"):
                found[group_id].state.setdefault("members", set()).add(v.id)
        return {key: thing for key, thing in found.items() if thing != ("source check", (False, None))}

    def find(self, key):
        if " check " in key:
            return "source check", self.cloud.vnics[key.split()[-1]]
        return next((kind, record) for kind, each, record in self.resources() if each == key)

    def set_rules(self, *rules, instead=None):
        others = [rule for rule in self.cloud.route_tables[TABLE].rules if rule != instead]
        self.lab.do(self.cloud.update_route_table(TABLE, [*others, *rules]))

    def set_group(self, group):
        self.lab.do(self.cloud.set_network_security_groups({**self.cloud.network_security_groups, group.id: group}))

    def bring(self, site):
        lab, cloud, (first, second) = self.lab, self.cloud, map(self.vnics, site.nodes.values())
        app, _, gateway = (vip["address"].partition("/")[0] for vip in site.vips)
        lab.do(cloud.create_private_ip(subnet_id=APP, address=app, display_name="reserved-by-terraform"))
        lab.do(cloud.update_vnic(second[0].id, {"skip_source_dest_check": True}))
        hop = lab.do(cloud.create_private_ip(vnic_id=second[0].id, address=gateway, display_name="of-a-script"))
        self.set_rules(RouteRule(IPv4Network(site.vip("gw")["routes"][0]["destination"]), hop.id, "customers"))
        lab.do(cloud.create_public_ip(None, "company-www", {"team": "web"}))
        site.vip("shop")["display_name"] = "company-www"
        for machine in site.nodes.values():
            cloud.settle([lab.do(cloud.attach_vnic(SHAPE.instance(machine).id, SHAPE.subnet("pod").id))])
        self.set_group(
            NetworkSecurityGroup("nsg", "servers", now(), (SecurityRule("INGRESS", "1", "10.0.0.0/8", "CIDR_BLOCK"),))
        )
        lab.do(cloud.update_vnic(first[0].id, {"nsg_ids": {"nsg": now()}}))
        lab.call(
            cloud.iam.create_dynamic_group, "servers", f"ALL {{instance.compartment.id = '{COMPARTMENT_ID}'}}", "All"
        )
        wide = f"allow dynamic-group servers to manage virtual-network-family in compartment id {COMPARTMENT_ID}"
        lab.call(cloud.iam.create_policy, COMPARTMENT_ID, "servers", "All", [wide])
        site.settings |= dict.fromkeys(("dynamic_group", "policy", "network_security_group"), "servers")
        return {thing.kind: key for key, thing in self.snapshot().items() if thing.kind}

    def rename(self, key):
        cloud, (kind, found) = self.cloud, self.find(key)
        updates = {
            "address": cloud.update_private_ip,
            "public address": cloud.update_public_ip,
            "interface": cloud.update_vnic,
        }
        if kind in updates:
            self.lab.do(updates[kind](found.id, {"display_name": "renamed"}))
        elif kind == "route":
            self.set_rules(replace(found, description=f"Ask the network team: {found.description}"), instead=found)
        else:
            self.set_group(replace(found, name="renamed"))

    def untag(self):
        cloud = self.cloud
        updates = {"address": cloud.update_private_ip, "public address": cloud.update_public_ip}
        for kind, _, found in list(self.resources()):
            if kind == "security group":
                self.set_group(replace(found, freeform_tags={}))
            elif kind in updates:
                self.lab.do(updates[kind](found.id, {"freeform_tags": {}}))

    def delete(self, key):
        lab, cloud, (kind, found) = self.lab, self.cloud, self.find(key)
        if kind == "route":
            self.set_rules(instead=found)
        elif kind == "interface":
            (attachment,) = (each for each in cloud.attachments.values() if each.vnic_id == found.id)
            lab.do(cloud.detach_vnic(attachment.id))
            cloud.settle(list(cloud.attachments.values()))
        elif kind == "source check":
            tags = {name: value for name, value in found.freeform_tags.items() if name != "cloudvip-forwarding"}
            lab.do(cloud.update_vnic(found.id, {"skip_source_dest_check": False, "freeform_tags": tags}))
        elif kind == "security group":
            for vnic in list(cloud.vnics.values()):
                lab.do(cloud.update_vnic(vnic.id, {"nsg_ids": {}}))
            lab.do(cloud.set_network_security_groups({}))
        elif kind in ("policy", "dynamic group"):
            lab.call(cloud.iam.delete_policy if kind == "policy" else cloud.iam.delete_dynamic_group, found.id)
        else:
            lab.do((cloud.delete_private_ip if kind == "address" else cloud.delete_public_ip)(found.id))

    def give_away(self, key):
        lab, cloud, (kind, found) = self.lab, self.cloud, self.find(key)
        stranger = SHAPE.instance("stranger").id
        if kind == "address":
            lab.do(cloud.update_private_ip(found.id, {"vnic_id": STRANGER[found.subnet_id]}))
        elif kind == "public address":
            lab.do(cloud.update_public_ip(found.id, {"private_ip_id": STRANGER_IP}))
        elif kind == "route":
            self.set_rules(replace(found, network_entity_id=STRANGER_IP), instead=found)
        elif kind == "interface":
            lab.do(cloud.create_private_ip(vnic_id=found.id, display_name="theirs"))
        elif kind == "source check":
            self.set_rules(RouteRule(THEIRS, topology.ocid("privateip", found.id)))
        elif kind == "security group":
            lab.do(cloud.update_vnic(STRANGER[APP], {"nsg_ids": {found.id: now()}}))
        elif kind == "policy":
            more = f"allow dynamic-group cloudvip-web to inspect vnics in compartment id {COMPARTMENT_ID}"
            lab.call(cloud.iam.update_policy, found.id, {"statements": (*found.statements, more)})
        else:
            rule = found.matching_rule.replace("}", f", resource.id = '{stranger}'}}")
            lab.call(cloud.iam.update_dynamic_group, found.id, {"matching_rule": rule})

    def serves_stranger(self, key):
        cloud, (kind, found) = self.cloud, self.find(key)
        return {
            "address": lambda: found.vnic_id in STRANGER.values(),
            "public address": lambda: found.private_ip_id == STRANGER_IP,
            "route": lambda: found.network_entity_id == STRANGER_IP,
            "interface": lambda: any(p.display_name == "theirs" for p in cloud.private_ips.values()),
            "source check": lambda: found.skip_source_dest_check,
            "security group": lambda: found.rules and found.id in cloud.vnics[STRANGER[APP]].nsg_ids,
            "policy": lambda: "inspect vnics" in found.statements[-1],
            "dynamic group": lambda: SHAPE.instance("stranger").id in found.matching_rule,
        }[kind]()

    def stop(self, machine):
        self.lab.call(self.cloud.set_instance_state, machine, "STOPPED")

    def terminate(self, machine):
        self.lab.do(self.cloud.terminate(machine))


def tenancy(request):
    monkeypatch = request.getfixturevalue("monkeypatch")
    # The emulator finishes its work after a number of reads, so a pause between them would only waste time.
    monkeypatch.setattr(session, "RetryPolicy", instant_patience)
    monkeypatch.setattr("oci._vendor.requests.sessions.get_environ_proxies", lambda *_args, **_options: {})
    with running(SHAPE, request.getfixturevalue("keys")) as lab:
        yield Oci(lab)
