# SPDX-License-Identifier: GPL-3.0-or-later
"""Addresses and cloud IDs are replaced with consistent pseudonyms, and all other text is kept."""

import ipaddress
import itertools

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._bug_report.pseudonyms import Pseudonyms
from hypothesis import example, given
from hypothesis import strategies as st

UUID = "6f0f4c0e-4c1b-4d55-9c35-0b1c1b1f2a77"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("10.0.0.4/28 via 10.0.0.1, 10.0.1.4:443 and 130.61.8.9.", "net1.4/28 via net1.1, net2.4:443 and public1.9."),
        ("10.0.0.1-10.0.0.9 ::ffff:10.0.0.4 ip-10-0-0-4.internal", "net1.1-net1.9 ::ffff:net1.4 ip-net1-4.internal"),
        ("[fd00:1::4]:80 FD00:1:0:0:0:0:0:4: fd00:1::/64", "[net1::4]:80 net1::4: net1::/64"),
        ("fe80::17ff:fe00:1234%ens3 fd00:1::17ff:fe00:1234", "fe80::host1%ens3 net1::host1"),
        (r'"02:00:17:AB:00:01\n02:00:17:ab:00:01"', r'"mac1\nmac1"'),
        ("ocid1.vnic.oc1.iad.abuw4ljr. ocid1.tenancy.oc1..aaaaaaaa", "ocid1.vnic.oc1.iad.id1. ocid1.tenancy.oc1..id2"),
        ("i-0123456789abcdef0 eni-attach-0123abcd sg-0123abcd", "i-id1 eni-attach-id2 sg-id3"),
        (
            "arn:aws:sts::123456789012:assumed-role/alice/i-0123456789abcdef0 in 123456789012 on i-0123456789abcdef0",
            "arn:aws:sts::account1:assumed-role/name1/i-id1 in account1 on i-id1",
        ),
        (f"/servers/{UUID}/action {UUID.replace('-', '')}", "/servers/uuid1/action uuid1"),
        ("$address_10_0_0_4=ens3 10.0.0.4 $address_fd00x1xx4", "$address_net1.4=ens3 net1.4 $address_net2::4"),
        ("$mac_020017ab0001=ens3 02:00:17:ab:00:01", "$mac_mac1=ens3 mac1"),
        ("shop  10.100.200.4  n1", "shop  net1.4        n1"),
    ],
)
def test_addresses_and_ids_are_replaced(text, expected):
    assert Pseudonyms().replace(text) == expected


@pytest.mark.parametrize(
    "text",
    [
        "http://169.254.169.254/opc/v2 fd00:ec2::254 127.0.0.1 ::1 0.0.0.0/0 ::/0 224.0.0.18 255.255.255.0 192.0.2.7",
        "brd ff:ff:ff:ff:ff:ff 00:00:5e:00:01:07",
        "2026-12-29T14:32:04.066974+0000 14:32:04 n1-1798554721530-moved 1798554721.530 0.123456789012",
        "2.1.5-1+deb12u1 5.15.0-206.153.7.1.el9uek.x86_64 version 1.2.3.4 v1.2.3.4 1.3.6.1.4.1 5.15.153.1-microsoft",
        "ocf::heartbeat:IPaddr2 ocf:cloudvip:vips revision 72c16d886a46 arn:aws:iam::aws:policy/ReadOnlyAccess",
        f"(request-id {UUID}) (request-id req-{UUID}) Request ID: {UUID} requests={UUID},{UUID} req-{UUID}",
        f"(opc-request-id {'A8F0' * 8}/{'31EF' * 8})",
    ],
)
def test_well_known_addresses_times_versions_and_request_ids_stay(text):
    assert Pseudonyms(kept=["5.15.153.1-microsoft", "2.1"]).replace(text) == text


def test_the_legend_lists_the_pseudonyms_of_the_subnets_inside_a_larger_network():
    pseudonyms = Pseudonyms()

    assert pseudonyms.replace("10.1.7.4 10.2.0.4 10.1.0.0/16") == "net1.4 net2.4 net3.0/16"
    assert pseudonyms.wide_networks() == ["net3.0/16 contains net1, net3"]


def hexadecimal(length):
    return st.text("0123456789abcdef", min_size=length, max_size=length)


ADDRESSES = st.one_of(
    st.ip_addresses(network=network)
    for network in ("10.0.0.0/23", "100.64.0.0/10", "130.0.0.0/7", "fd12::/63", "fd12::/112", "2600::/12")
)
IDS = st.one_of(
    hexadecimal(10).map(lambda digits: ":".join(["02", *(digits[at : at + 2] for at in range(0, 10, 2))])),
    hexadecimal(40).map("ocid1.privateip.oc1.eu-frankfurt-1.{}".format),
    hexadecimal(17).map("eni-{}".format),
    st.integers(10**11, 10**12 - 1).map(str),
    st.uuids().map(str),
)
SURROUNDINGS = st.sampled_from(
    ("{}", "to {}.", "({})", "'{}',", 'id="{}"', "[{}]:443", "{}: failed", r"a\n{}", "/x/{}/y", "peer:{} ")
)


@given(st.lists(ADDRESSES.map(str) | IDS, min_size=1, max_size=8, unique=True), st.lists(SURROUNDINGS, max_size=4))
@example(["eni-0123456789abcdef0"], [r"a\n{}"])
def test_each_value_gets_one_unique_pseudonym_in_any_context(values, surroundings):
    pseudonyms = Pseudonyms()

    names = [pseudonyms.replace(value) for value in values]

    assert len(set(names)) == len(values)
    for value, name in zip(values, names, strict=True):
        assert value not in " ".join(names)
        assert [pseudonyms.replace(text.format(value)) for text in surroundings] == [
            text.format(name) for text in surroundings
        ]


@given(st.lists(ADDRESSES, min_size=2, max_size=6))
def test_two_addresses_share_a_network_pseudonym_exactly_if_they_are_in_the_same_subnet(addresses):
    pseudonyms = Pseudonyms()

    def network(address):
        return ipaddress.ip_network((address, 24 if address.version == 4 else 64), strict=False)

    def name(address):
        return pseudonyms.replace(str(address)).replace("::", ".").partition(".")[0]

    for one, other in itertools.combinations(addresses, 2):
        assert (name(one) == name(other)) == (network(one) == network(other))


@given(st.text("0123456789abcdef.:/- ٣") | st.text())
def test_pseudonymisation_never_raises_on_arbitrary_text(text):
    Pseudonyms().replace(text)
