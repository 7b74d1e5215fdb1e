# SPDX-License-Identifier: GPL-3.0-or-later
"""Version 2 of the instance metadata service."""

from __future__ import annotations

import json
import secrets
import time
from collections.abc import Callable
from typing import Any

from starlette.requests import Request
from starlette.responses import PlainTextResponse
from starlette.types import ASGIApp, Receive, Scope, Send

from lab.aws.account import OWNER, VPC, Account, stable_id
from lab.aws.api import Ec2
from lab.cloud.faults import SHIFT, FaultMiddleware, Faults
from lab.cloud.http import CALLER, Events, caller_by_address
from lab.cloud.names import USER
from lab.topology import REGION

DOMAIN = "amazonaws.com"
_BASE = "/latest/meta-data/"


def _values(account: Account, instance: str, ec2: Ec2, now: float) -> dict[str, str]:
    own = [each for each in account.all("eni") if each["Attachment"]["InstanceId"] == instance]
    values = {
        "instance-id": instance,
        "mac": own[0]["MacAddress"],
        "placement/availability-zone": account.objects[instance]["Placement"]["AvailabilityZone"],
        "placement/region": REGION,
        "services/domain": DOMAIN,
        # As in AWS, the MAC addresses are not listed in the order of the device numbers.
        "network/interfaces/macs": "\n".join(sorted(f"{each['MacAddress']}/" for each in own)),
    }
    for each in own:
        facts = {
            "device-number": str(each["Attachment"]["DeviceIndex"]),
            "interface-id": each["NetworkInterfaceId"],
            "local-ipv4s": "\n".join(account.addresses[each["NetworkInterfaceId"]]),
            "owner-id": OWNER,
            "subnet-id": each["SubnetId"],
            "subnet-ipv4-cidr-block": str(account.subnet(each["SubnetId"])),
            "vpc-id": VPC,
        }
        if not facts["local-ipv4s"]:
            del facts["local-ipv4s"], facts["subnet-ipv4-cidr-block"]
        directory = f"network/interfaces/macs/{each['MacAddress']}"
        values |= {directory: "\n".join(facts), **{f"{directory}/{key}": value for key, value in facts.items()}}
    for role in account.profiles.get(account.instance_profiles.get(instance, ""), ()):
        key = ec2.keys.issue(role, instance, now)
        expires = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(key.expires))
        said = {"AccessKeyId": key.id, "SecretAccessKey": key.secret, "Token": key.token, "Expiration": expires}
        values |= {
            "iam/security-credentials": role,
            f"iam/security-credentials/{role}": json.dumps({"Code": "Success", **said}),
        }
    return values


def create_metadata(
    ec2: Ec2, faults: Faults, report: Callable[[dict[str, Any]], None], identify: Callable[[str], str | None]
) -> ASGIApp:
    """Create the metadata service. `identify` maps a source address to the name of its instance."""
    tokens: dict[tuple[str, str], float] = {}

    def answer(request: Request) -> tuple[str, int]:
        caller = request.scope["state"][CALLER]
        path = request.scope["path"]
        now = time.time()
        if (request.method, path) == ("PUT", "/latest/api/token"):
            life = request.headers.get("x-aws-ec2-metadata-token-ttl-seconds", "")
            token = secrets.token_urlsafe()
            if not life.isdigit() or not 1 <= int(life) <= 21600 or caller == USER:
                return "", 400
            tokens[caller, token] = now + int(life)
            return token, 200
        if tokens.get((caller, request.headers.get("x-aws-ec2-metadata-token", "")), 0) < now:
            return "", 401
        values = _values(ec2.history.now, stable_id("i", caller), ec2, now + request.scope["state"][SHIFT])
        value = values.get(path.removeprefix(_BASE).strip("/"))
        return ("", 404) if value is None else (value, 200)

    async def serve(scope: Scope, receive: Receive, send: Send) -> None:
        await PlainTextResponse(*answer(Request(scope)))(scope, receive, send)

    faulty = FaultMiddleware(serve, faults, lambda _: "imds")
    return Events(faulty, report, lambda _: "imds", caller_by_address(identify, USER))
