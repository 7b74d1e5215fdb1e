# SPDX-License-Identifier: GPL-3.0-or-later
"""AWS access keys, and the verification of SigV4 signatures with botocore."""

from __future__ import annotations

import calendar
import hashlib
import re
import time
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

from lab.aws.wire import AwsError
from lab.topology import REGION

_HEADER = re.compile(
    r"AWS4-HMAC-SHA256 Credential=(\w+)/\d{8}/([\w-]+)/(\w+)/aws4_request, ?SignedHeaders=([^,]+), ?Signature=(\w+)"
)
_NEW_EVERY = 3600
_LIFE = 6 * 3600
_SKEW = 300


class Key(NamedTuple):
    """An access key of an instance's role, or of a user. A user's key has an empty `role` and `instance`."""

    id: str
    secret: str
    token: str | None = None
    expires: float = float("inf")
    role: str = ""
    instance: str = ""


ADMINISTRATOR = Key("LABADMINISTRATOR", "only-the-lab-accepts-this")
CONTROLLER = Key("LABCONTROLLER", "only-the-lab-accepts-this-too")


def write_config(path: Path, endpoint: str, ca_file: Path | None = None) -> None:
    """Write a file for boto3 and the AWS CLI, with the controller's profile `lab` and the profile `admin`."""
    text = ""
    for profile, user in (("lab", CONTROLLER), ("admin", ADMINISTRATOR)):
        settings = {
            "region": REGION,
            "endpoint_url": endpoint,
            "ca_bundle": ca_file,
            "aws_access_key_id": user.id,
            "aws_secret_access_key": user.secret,
        }
        text += f"[profile {profile}]\n" + "".join(f"{key} = {value}\n" for key, value in settings.items() if value)
    path.parent.mkdir(exist_ok=True)
    # Do not rewrite an unchanged file: another lab may be reading it.
    if not path.exists() or path.read_text() != text:
        path.write_text(text)


class Keys:
    def __init__(self) -> None:
        self._known = {user.id: user for user in (ADMINISTRATOR, CONTROLLER)}

    def issue(self, role: str, instance: str, now: float) -> Key:
        """Return temporary credentials for an instance's role. They rotate every hour."""
        since = now // _NEW_EVERY * _NEW_EVERY
        digest = hashlib.sha512(f"{role}/{instance}/{since}".encode()).hexdigest()
        key = Key(f"LAB{digest[:17].upper()}", digest[17:57], f"{digest[57:]}/+=", since + _LIFE, role, instance)
        return self._known.setdefault(key.id, key)

    def check(self, service: str, headers: Mapping[str, str], body: bytes, now: float) -> Key:
        """Return the key that has signed a request. Raises AwsError."""
        said = _HEADER.fullmatch(headers.get("authorization", ""))
        key = self._known.get(said[1]) if said else None
        wrong = AwsError("AuthFailure", "AWS was not able to validate the provided access credentials", 401)
        if not said or not key or key.token != headers.get("x-amz-security-token"):
            raise wrong
        signed = {name: headers.get(name, "") for name in said[4].split(";")}
        if not {"host", "x-amz-date"} <= signed.keys():
            raise wrong
        request = AWSRequest("POST", f"https://{signed['host']}/", signed, body)
        request.context["timestamp"] = signed["x-amz-date"]
        signer = SigV4Auth(Credentials(key.id, key.secret, key.token), service, REGION)
        if said[5] != signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request):
            raise wrong
        sent = calendar.timegm(time.strptime(signed["x-amz-date"], "%Y%m%dT%H%M%SZ"))
        if abs(sent - now) > _SKEW or key.expires < now:
            raise AwsError("RequestExpired", "Request has expired.")
        return key
