# SPDX-License-Identifier: GPL-3.0-or-later
"""Oracle Cloud's responses with missing fields, new enum values, and other people's objects of unusual shapes."""

import contextlib
import copy
import json
import re
from dataclasses import replace
from ipaddress import IPv4Network, IPv6Network
from urllib.parse import urlsplit

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci import session
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from oci.base_client import BaseClient
from oci.exceptions import ServiceError
from oci.response import Response
from starlette.routing import compile_path

from lab.cloud.api import OPERATIONS
from lab.cloud.auth import Principal
from lab.cloud.call import Call
from lab.cloud.errors import ApiError
from lab.cloud.names import ADMINISTRATOR_ID, COMPARTMENT_ID, FURTHER_DOMAIN
from lab.cloud.records import now
from lab.cloud.security import NetworkSecurityGroup, SecurityRule
from lab.cloud.state import RouteRule
from tests.integration.contract.oci import APP, STRANGER, STRANGER_IP, TABLE, THEIRS, Oci
from tests.integration.contract.tenancy import Site
from tests.unit.omissions import STAGES, Subject, Tap, instant_patience

pytestmark = pytest.mark.parametrize("cloud", ["oci"], indirect=True)
OPERATION = {operation.name: operation for operation in OPERATIONS}
PREFIX = IPv6Network("2001:db8:1::/64")


class Watched:
    """A model of the SDK that records the fields that are read."""

    def __init__(self, model, note, path):
        self._model, self._note, self._path = model, note, path

    def __getattr__(self, name):
        value = getattr(self._model, name)
        if name not in self._model.attribute_map:
            return value
        path = (*self._path, self._model.attribute_map[name])
        self._note(path)
        return watched(value, self._note, path)


def watched(value, note, path=()):
    if isinstance(value, list):
        return [watched(each, note, path) for each in value]
    return Watched(value, note, path) if hasattr(value, "attribute_map") else value


def answer(lab, operation, sent):
    """Give a request of the SDK straight to the emulator's handler. HTTP and signatures would triple a sweep's time."""
    url = urlsplit(sent.url)
    path = compile_path(operation.path)[0].match(url.path).groupdict()
    query = {key: str(value) for key, value in (sent.query_params or {}).items()}
    headers, body = {"host": url.netloc, **sent.header_params}, (sent.body or "").encode()
    principal = Principal(ADMINISTRATOR_ID, "admin")
    call = Call(lab.cloud, principal, operation.name, path, query, headers, body, lab.url, all_fields=False)
    try:
        return lab.do(operation.handler(call))
    except ApiError as error:
        raise ServiceError(error.status, error.code, {}, error.message) from error


class Oracle(Subject):
    # Test only absent fields: the SDK returns None for both an absent field and null.
    forms = ("absent",)
    generated = re.compile(
        r"""ocid1\.[\w.-]+ | 198\.18\.113\.\d+ | 02(:[0-9a-f]{2}){5} | \d{4}-\d\d-\d\dT[\d:.]+Z
        | \b[0-9A-F]{6}\b | \b[0-9a-f]{32}\b  # The IDs of security rules, and of a domain's groups.""",
        re.VERBOSE,
    )

    @contextlib.contextmanager
    def tapped(self, tap):
        def through_tap(client, sent, _allow_control_chars, operation_name, _link):
            call = "".join(word.capitalize() for word in operation_name.split("_"))
            reply = answer(self.cloud.lab, OPERATION[call], sent)
            content = json.dumps(tap.edit(call, json.loads(json.dumps(reply.body)))).encode()
            data = sent.response_type and client.deserialize_response_data(content, sent.response_type)
            return Response(reply.status, reply.headers, watched(data, lambda path: tap.note(call, path)), sent)

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(BaseClient, "request", through_tap)
            patch.setattr(session, "RetryPolicy", instant_patience)
            yield

    def remember(self):
        return self.cloud.lab.remember()


class DualStack(Oci):
    """The tenancy with IPv6 in the nodes' subnet."""

    def __init__(self, lab):
        super().__init__(lab)
        self.memory = {}
        self.cloud.subnets[APP] = replace(self.cloud.subnets[APP], ipv6=(PREFIX,))

    def fact(self, machine):
        fact = super().fact(machine)
        fact["vnics"][0] |= {"ipv6_subnet_cidr": str(PREFIX), "ipv6_virtual_router_ip": "fe80::1"}
        for vnic in fact["vnics"]:
            vnic |= {"owned": False, "addressed": True}
        return fact

    def claim(self, model, node):
        for vip in (vip for group in model["groups"] for vip in group["vips"]):
            update = self.cloud.update_ipv6 if ":" in vip["address"] else self.cloud.update_private_ip
            self.lab.do(update(vip["cloud"]["id"], {"vnic_id": vip["bindings"][node]["vnic_id"]}))

    def resources(self):
        yield from super().resources()
        yield from (("address", f"{p.address} {p.id}", p) for p in self.cloud.ipv6s.values())


@pytest.fixture
def tenancy(cloud):
    """A tenancy in which other people have an object of each kind."""
    tenancy = DualStack(cloud.lab)
    lab, cloud = tenancy.lab, tenancy.cloud
    lab.do(cloud.create_private_ip(subnet_id=APP, address="10.10.1.200", freeform_tags={"cloudvip-cluster": "other"}))
    lab.do(cloud.create_private_ip(vnic_id=STRANGER[APP], address="10.10.1.201"))
    lab.do(cloud.create_ipv6(vnic_id=STRANGER[APP], address="2001:db8:1::201"))
    lab.do(cloud.create_public_ip(STRANGER_IP, "theirs"))
    lab.do(cloud.create_public_ip(None, "spare"))
    tenancy.set_rules(RouteRule(THEIRS, STRANGER_IP, "theirs"), RouteRule(IPv4Network("192.0.2.0/24"), STRANGER_IP))
    ssh = SecurityRule("INGRESS", "6", "0.0.0.0/0", "CIDR_BLOCK", (22, 22))
    tenancy.set_group(NetworkSecurityGroup("theirs", "theirs", now(), (ssh,), {"team": "x"}))
    node = tenancy.vnics("m1")[0].id
    lab.do(cloud.update_vnic(node, {"nsg_ids": {"theirs": now()}, "freeform_tags": {"team": "x"}}))
    lab.call(cloud.iam.create_dynamic_group, "theirs", "ALL {resource.type = 'fnfunc'}", "Functions")
    statement = f"allow dynamic-group theirs to inspect vnics in compartment id {COMPARTMENT_ID}"
    lab.call(cloud.iam.create_policy, COMPARTMENT_ID, "theirs", "Functions", [statement])
    return tenancy


def made(tenancy):
    """A cluster that creates every kind of object."""
    site = Site.full(tenancy)
    site.vips.append({"name": "six", "address": "2001:db8:1::50/64"})
    site.vip("gw")["routes"].append(tenancy.route("172.17.0.0/24"))
    site.variables |= {"engine": "pacemaker", "fencing": "oci"}
    return site


def brought(tenancy):
    """Return a cluster that uses objects which the user has created."""
    site = Site.full(tenancy)
    site.variables["engine"] = "pacemaker"
    tenancy.bring(site)
    return site


def in_domain(tenancy):
    """A cluster whose dynamic group is in another identity domain, which has an API of its own."""
    site = Site(tenancy, "web", {"n1": "m1", "n2": "m2"}, [{"name": "app", "address": tenancy.address(50)}])
    site.settings["domain"] = FURTHER_DOMAIN
    return site


@pytest.mark.parametrize("stage", STAGES)
@pytest.mark.parametrize("inventory", [made, brought, in_domain])
def test_a_missing_response_field_gives_the_right_result_or_an_error_that_names_it(swept, tenancy, inventory, stage):
    swept(Oracle(inventory(tenancy)), stage)


class EditingTap(Tap):
    """A tap that edits each response's body with the function that was passed under the API call's name."""

    def __init__(self, **edits):
        super().__init__()
        self.edits = edits

    def edit(self, call, body):
        self.edits.get(call, lambda _: None)(body)
        return body


def adding(*items):
    return lambda body: body.extend(copy.deepcopy(items))


def setting(*path, value, where=lambda _: True):
    """Return an edit that sets a nested field of each object."""

    def edit(body):
        for each in body if isinstance(body, list) else [body]:
            if path[1:]:
                setting(*path[1:], value=value, where=where)(each[path[0]])
            elif where(each):
                each[path[0]] = value

    return edit


def test_unusual_objects_of_other_owners_disturb_neither_a_run_nor_a_teardown(tenancy):
    def key(kind):
        return f"ocid1.{kind}.oc99.lab.unusual"

    def private_ips(body):
        if len(body) > 1 and body[0]["subnetId"] == APP:
            adding({"id": key("privateip"), "ipAddress": "10.10.1.222", "subnetId": APP, "ipState": "NEW"})(body)

    rules = [
        {"destination": "all-services", "destinationType": "SERVICE_CIDR_BLOCK", "networkEntityId": key("gateway")},
        {"cidrBlock": "203.0.113.0/24", "networkEntityId": key("drg")},
        {"destination": "list", "destinationType": "NEW", "routeType": "NEW", "networkEntityId": key("drg")},
    ]
    tap = EditingTap(
        ListPrivateIps=private_ips,
        ListPublicIps=adding(
            {
                "id": key("publicip"),
                "displayName": "nat",
                "lifecycleState": "NEW",
                "assignedEntityId": key("natgateway"),
            }
        ),
        ListRouteTables=adding({"id": key("routetable"), "routeRules": rules}, {"id": key("empty"), "routeRules": []}),
        ListVnicAttachments=adding({"id": key("vnicattachment"), "vlanId": key("vlan"), "lifecycleState": "ATTACHED"}),
        ListNetworkSecurityGroups=lambda body: [
            each.update(freeformTags=None, displayName=None) for each in body if each["id"] == "theirs"
        ],
        GetNetworkSecurityGroup=setting("freeformTags", value=None, where=lambda each: each["id"] == "theirs"),
        ListNetworkSecurityGroupSecurityRules=adding(
            {"id": "A", "direction": "NEW", "protocol": "all"},
            {"id": "B", "direction": "INGRESS", "protocol": "6", "source": "x", "sourceType": "NEW", "tcpOptions": {}},
            {"id": "C", "direction": "EGRESS", "protocol": "58", "destination": "::/0", "icmpOptions": {"type": 2}},
        ),
        ListDynamicGroups=adding({"id": key("dynamicgroup"), "name": "without-a-rule", "lifecycleState": "NEW"}),
        ListPolicies=adding({"id": key("policy"), "name": "odd", "statements": ["endorse {} to", ""]}),
    )
    site, before = made(tenancy), tenancy.snapshot()

    with Oracle(site).tapped(tap):
        site.run()
        idle = site.run()
        site.teardown()

    assert idle.changes == []
    assert tenancy.snapshot() == before


def test_an_object_in_an_unknown_lifecycle_state_is_not_created_again(tenancy):
    site, new = made(tenancy), setting("lifecycleState", value="NEW")
    site.run()
    before = tenancy.snapshot()
    kinds = ("PublicIps", "NetworkSecurityGroups", "DynamicGroups", "Policies", "Ipv6s")

    with Oracle(site).tapped(EditingTap(**{f"List{kind}": new for kind in kinds})):
        assert site.run(claims=False).changes == []

    assert tenancy.snapshot() == before


def test_a_route_table_is_not_written_back_with_a_rule_that_the_sdk_cannot_represent(tenancy):
    site, rules = made(tenancy), tenancy.cloud.route_tables[TABLE].rules
    tap = EditingTap(GetRouteTable=setting("routeRules", "routeType", value="NEW"))

    with Oracle(site).tapped(tap), pytest.raises(RefusalError, match=r"GetRouteTable has no routeType .*upgrade"):
        site.run()

    assert tenancy.cloud.route_tables[TABLE].rules == rules


def test_a_run_and_a_teardown_are_refused_if_the_api_omits_the_freeform_tags_of_private_ips(tenancy):
    site, untagged = in_domain(tenancy), setting("freeformTags", value=None)
    site.run()
    before = tenancy.snapshot()

    for playbook in (site.run, site.teardown):
        with (
            Oracle(site).tapped(EditingTap(ListPrivateIps=untagged, GetPrivateIp=untagged)),
            pytest.raises(RefusalError, match="GetPrivateIp has no freeformTags"),
        ):
            playbook()

    assert tenancy.snapshot() == before


def test_a_run_fetches_the_details_of_no_dynamic_group_but_the_clusters_own(tenancy):
    site = Site(tenancy, "web", {"n1": "m1", "n2": "m2"}, [{"name": "app", "address": tenancy.address(50)}])

    site.run()

    (own,) = (group.id for group in tenancy.cloud.iam.dynamic_groups.values() if group.name == "cloudvip-web")
    paths = (event["path"] for event in tenancy.lab.events)
    assert {path.rpartition("/")[2] for path in paths if "/dynamicGroups/" in path} == {own}
