# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the metadata service and the interfaces of a node."""

from __future__ import annotations

import base64
import copy
import json
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import host as _host
from ansible_collections.cloudvip.ha.plugins.module_utils._network import instance_metadata

from tests.unit.omissions import Omission, Tap
from tests.unit.plugins.module_utils.conftest import Service

INSTANCE = {
    "id": "ocid1.instance.a",
    "compartmentId": "ocid1.compartment.a",
    "availabilityDomain": "AD-1",
    "tenantId": "ocid1.tenancy.a",
    "regionInfo": {"regionIdentifier": "eu-frankfurt-1", "realmDomainComponent": "oraclecloud.com"},
}
VNIC = {
    "vnicId": "ocid1.vnic.a",
    "macAddr": "02:00:17:AA:BB:CC",
    "privateIp": "192.0.2.11",
    "subnetCidrBlock": "192.0.2.0/24",
    "virtualRouterIp": "192.0.2.1",
}
MAC = "02:00:17:aa:bb:cc"
PEM = "-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n"


def client(service: Service, pauses: list[float] | None = None, retries: int = 3) -> instance_metadata.MetadataClient:
    waited: list[float] = [] if pauses is None else pauses
    return instance_metadata.MetadataClient(f"{service.origin}/opc/v2", timeout=2, retries=retries, sleep=waited.append)


def test_a_request_has_the_imds_v2_authorization_header_and_uses_no_proxy(
    service: Service, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("http_proxy", "http://127.0.0.1:9")
    service.bodies["/opc/v2/x"] = "answer"

    assert client(service).get("x") == "answer"
    assert service.asked == [("/opc/v2/x", "Bearer Oracle")]


@pytest.mark.parametrize("status", [404, 429, 500, 503])
def test_transient_http_errors_are_retried_after_a_pause(service: Service, status: int) -> None:
    service.bodies["/opc/v2/x"] = "answer"
    service.failures = [status, status]
    pauses: list[float] = []

    assert client(service, pauses).get("x") == "answer"
    assert pauses == [1.0, 1.0]


def test_metadata_requests_are_retried_a_limited_number_of_times_and_the_last_error_is_reported(
    service: Service,
) -> None:
    pauses: list[float] = []

    with pytest.raises(instance_metadata.MetadataError, match=r"GET http://127.0.0.1:\d+/opc/v2/x: HTTP status 404"):
        client(service, pauses, retries=2).get("x")

    assert len(service.asked) == 3
    assert len(pauses) == 2


def test_a_401_is_not_retried(service: Service) -> None:
    service.bodies["/opc/v2/x"] = "answer"
    service.failures = [401]

    with pytest.raises(instance_metadata.MetadataError, match="HTTP status 401"):
        client(service).get("x")

    assert len(service.asked) == 1


FILE = "/run/systemd/network/10-netplan-ens3.network"
HOST = _host.Host(
    interfaces={MAC: "ens3"},
    addresses={"ens3": frozenset({"192.0.2.11"})},
    tables={},
    rules={},
    network_managers=["systemd-networkd"],
    network_files={"ens3": FILE},
    original_mac_interfaces=frozenset({"ens3"}),
    shared={},
    default_route_interface="ens3",
    auto_profile_interfaces=frozenset(),
    served=frozenset(),
)


def gather(service: Service, instance: dict[str, Any]) -> dict[str, Any]:
    service.bodies["/opc/v2/instance/"] = json.dumps(instance)
    service.bodies["/opc/v2/vnics/"] = json.dumps([VNIC])
    return instance_metadata.gather(client(service), HOST)


def test_the_gathered_fact_has_all_fields_of_the_instance_and_its_vnics(service: Service) -> None:
    assert gather(service, INSTANCE) == {
        "instance_id": "ocid1.instance.a",
        "tenancy_id": "ocid1.tenancy.a",
        "compartment_id": "ocid1.compartment.a",
        "region": "eu-frankfurt-1",
        "realm_domain": "oraclecloud.com",
        "availability_domain": "AD-1",
        "network_managers": ["systemd-networkd"],
        "applied_model": "",
        "vips": [],
        "site": {},
        "vnics": [
            {
                "vnic_id": "ocid1.vnic.a",
                "mac": "02:00:17:aa:bb:cc",
                "private_ip": "192.0.2.11",
                "subnet_cidr": "192.0.2.0/24",
                "ipv6_subnet_cidr": None,
                "virtual_router_ip": "192.0.2.1",
                "ipv6_virtual_router_ip": None,
                "interface": "ens3",
                "addressed": True,
                "network_file": FILE,
                "permanent": True,
                "owned": False,
                "table": None,
                "way_out": True,
            }
        ],
    }


def test_the_tenancy_is_read_from_the_certificate_if_the_instance_metadata_lacks_it(service: Service) -> None:
    # The byte after the OCID starts the next part of the subject, but is also an ASCII digit.
    der = b"0\x82\x01\x02CN=x\x13\x22opc-tenant:ocid1.tenancy.oc1..aaaa\x31\x0b"
    service.bodies["/opc/v2/identity/cert.pem"] = PEM.format(base64.encodebytes(der).decode())

    fact = gather(service, {key: value for key, value in INSTANCE.items() if key != "tenantId"})

    assert fact["tenancy_id"] == "ocid1.tenancy.oc1..aaaa"


@pytest.mark.parametrize(
    "certificate", ["", PEM.format("abc"), PEM.format(base64.b64encode(b"opc-instance:ocid1.instance.a").decode())]
)
def test_a_certificate_without_a_tenancy_is_an_error(certificate: str) -> None:
    with pytest.raises(instance_metadata.MetadataError, match="names no tenancy"):
        instance_metadata.tenancy_of(certificate)


@pytest.mark.parametrize(
    "shape",
    [
        {"subnetCidrBlock": "<null>"},
        {"privateIp": None, "subnetCidrBlock": "192.0.2.0/24", "ipv6Addresses": ["2001:db8::6"]},
        {"vlanTag": 7},
    ],
)
def test_a_vnic_without_ipv4_is_left_out(shape: dict[str, Any]) -> None:
    other = {"vnicId": "ocid1.vnic.six", "macAddr": "02:00:17:00:00:66", **shape}

    found = instance_metadata.facts(INSTANCE, [VNIC, other], "t", HOST)["vnics"]

    assert [vnic["vnic_id"] for vnic in found] == ["ocid1.vnic.a"]


@pytest.mark.parametrize("value", [[], {"id": 1}, 7])
def test_a_vnic_id_that_is_not_text_is_reported(value) -> None:
    with pytest.raises(instance_metadata.MetadataError, match="'vnicId' of vnics/ has the wrong type"):
        instance_metadata.facts(INSTANCE, [{**VNIC, "vnicId": value}], "t", HOST)


@pytest.mark.parametrize("form", ["absent", "null"])
def test_each_missing_metadata_field_is_either_reported_or_irrelevant_to_a_failover(form: str) -> None:
    def read(tap: Tap) -> dict[str, Any]:
        bodies = {"instance/": INSTANCE, "vnics/": [VNIC]}
        instance, vnics = (tap.watch(path, tap.edit(path, copy.deepcopy(body))) for path, body in bodies.items())
        return {**instance_metadata.facts(instance, vnics, "t", HOST), "availability_domain": None}

    recording, refusals = Tap(), {}
    complete = read(recording)
    for call, path in recording.read:
        try:
            assert read(Tap(Omission(call, path, form))) == complete, path
        except instance_metadata.MetadataError as error:
            refusals[f"metadata service: the answer for {call} lacks {path[-1]!r}"] = str(error)

    assert refusals
    assert list(refusals) == list(refusals.values())


def interface(root: Path, name: str, mac: str | None, lower: str | None = None) -> None:
    directory = root / name
    directory.mkdir()
    if mac is not None:
        (directory / "address").write_text(f"{mac}\n")
    if lower:
        (directory / f"lower_{lower}").symlink_to(root / lower)


def test_a_mac_address_maps_to_the_physical_interface_and_not_to_a_bridge_on_it(tmp_path: Path) -> None:
    interface(tmp_path, "br0", "02:00:17:aa:bb:cc", lower="ens3")
    interface(tmp_path, "ens3", "02:00:17:AA:BB:CC")
    interface(tmp_path, "ens5", "02:00:17:aa:bb:dd")
    interface(tmp_path, "odd", None)
    (tmp_path / "bonding_masters").write_text("bond0\n")

    assert _host.interfaces_by_mac(str(tmp_path)) == {"02:00:17:aa:bb:cc": "ens3", "02:00:17:aa:bb:dd": "ens5"}


def test_only_interfaces_with_their_hardware_mac_address_are_listed_as_having_a_permanent_mac(tmp_path: Path) -> None:
    for name, assigned in {"ens3": "0", "ens5": "3"}.items():
        interface(tmp_path, name, "02:00:17:aa:bb:cc")
        (tmp_path / name / "addr_assign_type").write_text(f"{assigned}\n")

    assert _host.permanent_interfaces(str(tmp_path)) == {"ens3"}


def vnic(host: _host.Host) -> dict[str, Any]:
    """Return the fact of the only VNIC on the given host."""
    found: dict[str, Any] = instance_metadata.facts(INSTANCE, [VNIC], "t", host)["vnics"][0]
    return found


def test_a_vnic_without_an_interface_is_reported_as_unconfigured() -> None:
    found = vnic(HOST._replace(interfaces={}))

    assert (found["interface"], found["addressed"], found["owned"]) == (None, False, False)
    assert (found["network_file"], found["permanent"]) == (None, False)


@pytest.mark.parametrize("addresses", [{}, {"ens3": {"192.0.2.111", "10.0.0.4"}}, {"ens5": {"192.0.2.11"}}])
def test_a_vnic_counts_as_configured_only_if_its_primary_ip_is_on_its_own_linux_interface(
    addresses: dict[str, set[str]],
) -> None:
    host = HOST._replace(addresses={name: frozenset(found) for name, found in addresses.items()})

    assert vnic(host)["addressed"] is False


@pytest.mark.parametrize(("kind", "owned"), [("tables", True), ("shared", False)])
def test_an_interface_with_a_routing_table_in_config_json_is_owned_by_cloudvip_unless_listed_as_shared(
    kind: str, owned: bool
) -> None:
    found = vnic(HOST._replace(**{kind: {MAC: 7004}}))

    assert (found["owned"], found["table"]) == (owned, 7004)


@pytest.mark.parametrize(
    ("text", "expected"), [('[{"dst":"198.51.100.1","gateway":"10.8.0.1","dev":"tun0","flags":[]}]', False), ("", True)]
)
def test_a_vnic_is_not_reported_as_the_default_route_interface_if_a_vpn_has_taken_that_route(
    text: str, expected: bool
) -> None:
    assert vnic(HOST._replace(default_route_interface=_host.default_route_interface(text)))["way_out"] is expected


# Output of iproute2 6.1. Only the second rule is cloudvip's.
RULES = json.dumps(
    [
        {"priority": 0, "src": "all", "table": "local"},
        {"priority": 7000, "src": "192.0.2.11", "table": "7004"},
        {"priority": 7000, "src": "192.0.2.12", "table": "100"},
        {"priority": 6999, "src": "192.0.2.13", "table": "7005"},
        {"priority": 7000, "src": "192.0.2.14", "action": "blackhole"},
        {"priority": 32766, "src": "all", "table": "main"},
    ]
)


def test_an_interface_that_an_interrupted_run_configured_is_recognised_as_ours_by_its_ip_rule() -> None:
    rules = _host.tables_by_source(RULES)
    found = vnic(HOST._replace(rules=rules))

    assert rules == {"192.0.2.11": 7004}
    assert (found["owned"], found["table"]) == (True, 7004)
    # The table in the configuration takes precedence over that of the rule.
    assert vnic(HOST._replace(rules=rules, tables={MAC: 7001}))["table"] == 7001


# From iproute2 6.1, which leaves an empty object for a link without an address of the family.
ADDRESSES = json.dumps(
    [
        {"ifname": "lo", "addr_info": [{"family": "inet", "local": "127.0.0.1", "prefixlen": 8}]},
        {"ifname": "ens3", "addr_info": [{"local": "192.0.2.11", "prefixlen": 24}, {"local": "192.0.2.50"}, {}]},
        {},
    ]
)


@pytest.mark.parametrize("text", ["", "Object not found", '[{"src": "all", "addr_info": []}]'])
@pytest.mark.parametrize(
    ("kind", "read"), [("rule", _host.tables_by_source), ("address", _host.addresses_by_interface)]
)
def test_output_of_ip_that_is_not_understood_names_the_command(kind: str, read: Any, text: str) -> None:
    with pytest.raises(_host.NodeError, match=f"ip -json -4 {kind} show"):
        read(text)


def test_the_routing_tables_of_interfaces_are_read_from_the_agents_configuration(tmp_path: Path) -> None:
    file = tmp_path / "config.json"
    assert _host.read_config(str(file)).tables == {}

    file.write_text('{"version": 1}')
    assert _host.read_config(str(file)).tables == {}

    file.write_text(json.dumps({"interfaces": [{"mac": MAC, "table": 7001, "address": "10.0.2.5"}]}))
    assert _host.read_config(str(file)).tables == {MAC: 7001}


def test_the_vips_of_all_vip_groups_are_read_from_the_nodes_config_json(tmp_path: Path) -> None:
    file = tmp_path / "config.json"
    vips = {"main": "192.0.2.50", "other": "2001:db8::50"}
    groups = {g: {"vips": [{"name": g, "mac": MAC, "address": a, "prefix": 24}]} for g, a in vips.items()}
    file.write_text(json.dumps({"groups": groups}))

    assert _host.read_config(str(file)).vips == ["192.0.2.50", "2001:db8::50"]


@pytest.mark.parametrize("text", ["", "[]", '{"interfaces": [{}]}'])
def test_a_malformed_agent_configuration_is_an_error_and_not_treated_as_absent(tmp_path: Path, text: str) -> None:
    file = tmp_path / "config.json"
    file.write_text(text)

    with pytest.raises(_host.NodeError, match=r"config\.json: .*: expected what the playbook wrote"):
        _host.read_config(str(file))


def test_an_unreadable_agent_configuration_is_an_error_and_not_treated_as_absent(tmp_path: Path) -> None:
    with pytest.raises(_host.NodeError, match="expected to be able to read it, which needs root"):
        _host.read_config(str(tmp_path))


# Profiles that NetworkManager 1.42 generates: for an interface without one, and for one that is configured externally.
WIRED = """\
[connection]
id=Wired connection 2
type=ethernet
autoconnect-priority=-999
interface-name=ens5

[ipv4]
method=auto

[.nmmeta]
nm-generated=true
"""
WATCHED = WIRED.replace("Wired connection 2", "ens5") + "volatile=true\nexternal=true\n"


@pytest.mark.parametrize(
    ("name", "text", "active", "expected"),
    [
        ("Wired connection 2", WIRED, "Wired connection 2", {"ens5"}),
        ("Wired connection 2", WIRED, "by hand", set()),
        ("ens5", WATCHED, "ens5", set()),
        ("netplan-ens5", WIRED.replace("nm-generated=true", ""), "netplan-ens5", set()),
    ],
)
def test_only_an_active_default_profile_generated_by_networkmanager_counts_as_automatic(
    tmp_path: Path, name: str, text: str, active: str, expected: set[str]
) -> None:
    (tmp_path / f"{name}.nmconnection").write_text(text)

    assert _host.automatic_profiles(lambda _: f"{active}\n", str(tmp_path)) == expected


def test_an_interface_with_only_networkmanagers_auto_profile_counts_as_unconfigured_unless_it_has_a_vip() -> None:
    host = HOST._replace(auto_profile_interfaces=frozenset({"ens3"}), default_route_interface="ens5")

    assert vnic(host)["addressed"] is False
    assert vnic(host._replace(served=frozenset({MAC})))["addressed"] is True


def test_the_interface_of_the_default_route_stays_with_networkmanager_whatever_its_profile() -> None:
    assert vnic(HOST._replace(auto_profile_interfaces=frozenset({"ens3"})))["addressed"] is True


# Output of systemd 247, which pads the names with spaces, and of systemd 257, which lists drop-ins.
LINKS_247 = """\
* 1: lo                        \x20
                     Link File: n/a
                  Network File: n/a
                          Type: loopback

* 2: ens3                      \x20
                     Link File: /usr/lib/systemd/network/99-default.link
                  Network File: /run/systemd/network/10-netplan-ens3.network
                          Type: ether
                       Address: 192.0.2.11
                                192.0.2.50

Nov 21 23:38:36 vr1 systemd-networkd[108]: ens3: Re-configuring with /etc/systemd/network/20-ens3.network

* 4: ens7                      \x20
                     Link File: n/a
                  Network File: n/a
                         State: routable (unmanaged)
"""
LINKS_257 = """\
* 2: ens3
                   Link File: /usr/lib/systemd/network/99-default.link
                Network File: /run/systemd/network/10-netplan-ens3.network
                              `-/etc/systemd/network/10-netplan-ens3.network.d/90-cloudvip.conf
                       State: routable (configured)

* 4: ens7
                   Link File: n/a
                Network File: n/a
"""


@pytest.mark.parametrize("text", [LINKS_247, LINKS_257], ids=["systemd 247", "systemd 257"])
def test_the_network_file_of_each_interface_is_parsed_from_networkctl(text: str) -> None:
    assert _host.network_files_by_interface(text) == {"ens3": FILE}


@pytest.mark.parametrize(
    ("networkd", "managers", "files"), [("active", ["systemd-networkd"], {"ens3": FILE}), ("inactive", [], {})]
)
def test_only_active_network_managers_are_listed_and_queried(
    tmp_path: Path, monkeypatch, networkd: str, managers: list[str], files: dict[str, str]
) -> None:
    monkeypatch.setattr(f"{_host.__package__}.persistence.read", lambda *_: HOST.persistence)
    said = {
        "ip -json -4 address show": ADDRESSES,
        "ip -json -4 rule show": RULES,
        "ip -json -4 route get 198.51.100.1": '[{"dev": "ens3"}]',
        "systemctl is-active NetworkManager.service": "inactive\n",
        "systemctl is-active systemd-networkd.service": f"{networkd}\n",
    }
    if managers:
        # networkctl may not be installed where systemd-networkd is inactive.
        said["networkctl --no-pager --all status"] = LINKS_257

    host = _host.read_host(lambda argv: said[" ".join(argv)], str(tmp_path / "none"))

    assert host.network_managers == managers
    assert host.network_files == files
    assert host.addresses["ens3"] == {"192.0.2.11", "192.0.2.50"}
    assert host.rules == {"192.0.2.11": 7004}


@pytest.mark.parametrize(
    ("text", "expected"), [('{"checks": [{"name": "web"}]}', [{"name": "web"}]), ("[]", []), ("{", []), (None, [])]
)
def test_without_model_json_the_installed_health_checks_are_read_and_a_missing_or_broken_file_means_none(
    tmp_path: Path, text: str | None, expected: list[object]
) -> None:
    (tmp_path / "config.json").write_text('{"site": {}}')
    if text:
        (tmp_path / "checks.json").write_text(text)

    assert json.loads(_host.read_config(str(tmp_path / "config.json")).applied_model)["checks"] == expected


@pytest.mark.parametrize(
    ("instance", "vnics"), [(None, [VNIC]), (INSTANCE, None), (INSTANCE, [{**VNIC, "macAddr": 1}])]
)
def test_metadata_with_an_unexpected_structure_is_an_error(service: Service, instance: Any, vnics: Any) -> None:
    service.bodies = {"/opc/v2/instance/": json.dumps(instance), "/opc/v2/vnics/": json.dumps(vnics)}

    with pytest.raises(instance_metadata.MetadataError, match="the answer is not understood"):
        instance_metadata.gather(client(service), HOST)


@pytest.mark.parametrize("length", [100, 10**18, 10**20])
def test_a_truncated_response_is_retried(service: Service, monkeypatch: pytest.MonkeyPatch, length: int) -> None:
    service.bodies["/opc/v2/x"] = "answer"
    monkeypatch.setattr(BaseHTTPRequestHandler, "version_string", lambda _: f"lab\r\nContent-Length: {length}")

    with pytest.raises(instance_metadata.MetadataError, match="the answer is not understood"):
        client(service, retries=1).get("x")

    assert len(service.asked) == 2


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        ({"ipv6SubnetCidrBlock": "null", "ipv6VirtualRouterIp": "null"}, (None, None, None)),
        ({"ipv6SubnetCidrBlock": "2001:0db8:0000::/64"}, ("2001:db8::/64", None, None)),
        ({"subnetCidrBlock": "null", "subnetCidrBlocks": ["192.0.2.0/24"]}, (None, None, None)),
        (
            {
                "subnetCidrBlocks": ["198.51.100.0/25", "192.0.2.0/24"],
                "ipv6SubnetCidrBlock": "null",
                "ipv6SubnetCidrBlocks": ["2001:0db8:0000:0000:0000:0000:0000:0000/64", "2001:db8:1::/64"],
                "ipv6VirtualRouterIp": "fe80::1",
            },
            ("2001:db8::/64", "fe80::1", ["198.51.100.0/25", "2001:db8:1::/64"]),
        ),
    ],
)
def test_a_subnets_blocks_are_read_from_lists_and_the_text_null_means_none(answer, expected) -> None:
    (found,) = instance_metadata.facts(INSTANCE, [{**VNIC, **answer}], "t", HOST)["vnics"]

    assert found["subnet_cidr"] == "192.0.2.0/24"
    assert (found["ipv6_subnet_cidr"], found["ipv6_virtual_router_ip"], found.get("further_cidrs")) == expected
