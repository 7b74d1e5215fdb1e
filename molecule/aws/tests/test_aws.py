# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster's address is reserved, and only its nodes may move it and talk to each other."""

from __future__ import annotations

from typing import Any

import boto3
import pytest

from lab import paths
from lab.aws.account import arn, stable_id

NODES = ("n1", "n2")


@pytest.fixture
def client(monkeypatch: pytest.MonkeyPatch) -> Any:
    """A function that creates a boto3 client as the lab's administrator."""
    monkeypatch.setenv("AWS_CONFIG_FILE", str(paths.STATE / "aws/config"))
    return lambda service: boto3.Session(profile_name="admin").client(service, verify=str(paths.STATE / "pki/ca.pem"))


def test_no_instance_can_get_the_address_of_the_vip(client: Any) -> None:
    found = client("ec2").get_subnet_cidr_reservations(SubnetId=stable_id("subnet", "app"))
    assert [each["Cidr"] for each in found["SubnetIpv4CidrReservations"]] == ["10.10.1.50/32"]


def test_the_nodes_keep_their_security_group_and_get_another(client: Any) -> None:
    interfaces = client("ec2").describe_network_interfaces()["NetworkInterfaces"]
    # The account also lists other people's interfaces, which have no IPv4 address.
    counts = {each["PrivateIpAddress"]: len(each["Groups"]) for each in interfaces if "PrivateIpAddress" in each}
    assert counts == {"10.10.1.11": 2, "10.10.1.12": 2, "10.10.1.100": 1}


def test_the_nodes_may_change_nothing_but_the_addresses_of_their_interfaces(client: Any) -> None:
    name = f"cloudvip-web-{stable_id('vpc', 'lab')}"
    _, changes = client("iam").get_role_policy(RoleName=name, PolicyName=name)["PolicyDocument"]["Statement"]
    assert changes["Action"] == ["ec2:AssignPrivateIpAddresses"]
    assert set(changes["Resource"]) == {arn(stable_id("eni", f"{node}/ens3")) for node in NODES}
