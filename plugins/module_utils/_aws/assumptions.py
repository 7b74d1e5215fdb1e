# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Test the EC2 behaviour that the nodes rely on against a real account, using a spare address."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Mapping, Sequence
from ipaddress import ip_address
from typing import Any

from .._cloud_errors import ApiError, PlanError
from . import vpc
from .session import AwsSession

_ASSIGN = "ec2:AssignPrivateIpAddresses"
# An address outside the subnet. `cloudvip doctor` tries to assign it, to test its permission without changing anything.
_NOWHERE = "198.51.100.1"


class AssumptionProbe:
    """Moves a test address from the first interface to the second, and records in `facts` which assumptions held."""

    def __init__(self, aws: AwsSession, interfaces: Sequence[str], address: str) -> None:
        self._aws = aws
        self._interfaces = interfaces
        self._address = address
        self.facts: dict[str, bool] = {}
        self.move_ms = 0

    def run(self) -> None:
        """Run the test with a secondary address, or with a route if the address is outside the VPC.

        Raises ModuleError.
        """
        snapshot = vpc.read(self._aws, self._interfaces)
        address = ip_address(self._address)
        subnets = {snapshot.networks[snapshot.interfaces[each]["SubnetId"]] for each in self._interfaces}
        table = snapshot.table_of(self._interfaces[0])
        is_kept = any(each["Cidr"] == f"{address}/32" for each in snapshot.reservations.values())
        if snapshot.owner(self._address) or snapshot.route(table, f"{address}/32") or is_kept:
            raise PlanError([f"address = {self._address!r}: expected one that nothing uses"])
        if all(address in subnet for subnet in subnets):
            self._as_address()
        elif not any(address in each for each in snapshot.ranges):
            self._as_route(table)
        else:
            raise PlanError(
                [f"address = {self._address!r}: expected one in the subnet of both nodes, or outside of the VPC"]
            )

    def _code(self, action: str, parameters: Mapping[str, Any]) -> str:
        try:
            self._aws.call(action, parameters)
        except ApiError as error:
            return error.code
        return ""

    def _shows(self, condition: Callable[[], bool]) -> bool:
        deadline = time.monotonic() + self._aws.retry.timeout
        while not (holds := condition()) and time.monotonic() < deadline:
            time.sleep(0.2)
        return holds

    def _moves(self, action: str, parameters: Mapping[str, Any], owners: Callable[[], list[str]]) -> None:
        began = time.monotonic()
        self._aws.call(action, parameters)
        self.move_ms = round((time.monotonic() - began) * 1000)
        self.facts["One call moves it to the other node."] = self._shows(lambda: owners() == [self._interfaces[1]])
        self.facts["The same call again does no harm."] = self._code(action, parameters) == ""

    def _as_address(self) -> None:
        first, second = (
            {"NetworkInterfaceId": each, "PrivateIpAddresses": [self._address]} for each in self._interfaces
        )
        where = {"network-interface-id": self._interfaces, "addresses.private-ip-address": [self._address]}
        self._aws.call(_ASSIGN, first)
        try:
            self.facts["Without AllowReassignment, nothing is taken."] = self._code(_ASSIGN, second) != ""
            move = {**second, "AllowReassignment": True}
            code = self._code(_ASSIGN, {**move, "PrivateIpAddresses": [_NOWHERE]})
            self.facts["An address outside of the subnet is an InvalidParameterValue."] = (
                code == "InvalidParameterValue"
            )
            self._moves(
                _ASSIGN, move, lambda: [i["NetworkInterfaceId"] for i in self._aws.find("NetworkInterfaces", where)]
            )
        finally:
            for parameters in (first, second):
                # Only one of the two interfaces has the address, so the other call fails.
                with contextlib.suppress(ApiError):
                    self._aws.call("ec2:UnassignPrivateIpAddresses", parameters)

    def _as_route(self, table: str) -> None:
        route = {"RouteTableId": table, "DestinationCidrBlock": f"{self._address}/32"}
        first, second = ({**route, "NetworkInterfaceId": each} for each in self._interfaces)

        def owners() -> list[str]:
            routes = self._aws.find("RouteTables", {"route-table-id": [table]})[0]["Routes"]
            return [r["NetworkInterfaceId"] for r in routes if vpc.destination_of(r) == f"{self._address}/32"]

        self._aws.call("ec2:CreateRoute", first)
        try:
            code = self._code("ec2:ReplaceRoute", {**second, "DryRun": True})
            has_stayed = self._shows(lambda: owners() == [self._interfaces[0]])
            self.facts["A dry run says that it would work, and moves nothing."] = (
                code == "DryRunOperation" and has_stayed
            )
            self._moves("ec2:ReplaceRoute", second, owners)
        finally:
            self._aws.call("ec2:DeleteRoute", route)
