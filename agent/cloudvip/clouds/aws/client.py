# SPDX-License-Identifier: GPL-3.0-or-later
"""A minimal EC2 API client that signs its requests with Signature Version 4."""

import contextlib
import hashlib
import hmac
import re
import time
from typing import TYPE_CHECKING, Dict, List, Mapping

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import (
    THROTTLED,
    AbortReason,
    CloudError,
    ErrorKind,
    MissingFieldError,
    prefixed,
    with_request_id,
)
from cloudvip.base.retry import call_timeout
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint, Response, quote
from cloudvip.clouds.aws.credentials import AwsCredential, CredentialCache
from cloudvip.clouds.driver import CALL_SECONDS

if TYPE_CHECKING:
    from xml.etree.ElementTree import Element

_VERSION = "2016-11-15"
_ALGORITHM = "AWS4-HMAC-SHA256"
# EC2 error codes whose kind cannot be derived from the HTTP status.
_KINDS = {
    "AuthFailure": ErrorKind.AUTH,
    "ExpiredToken": ErrorKind.AUTH,
    "RequestExpired": ErrorKind.AUTH,
    "SignatureDoesNotMatch": ErrorKind.AUTH,
    "UnauthorizedOperation": ErrorKind.PERMISSION,
    "EC2ThrottledException": ErrorKind.RETRYABLE,
    "RequestLimitExceeded": ErrorKind.RETRYABLE,
    "IncorrectInstanceState": ErrorKind.CONFLICT,
}


def signed(host: str, region: str, body: bytes, credential: AwsCredential, now: float) -> Dict[str, str]:
    """Return the headers of an EC2 request, including its Signature Version 4 authorization."""
    stamp = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(now))
    # Signature Version 4 requires the headers sorted by name.
    headers = {
        "content-type": "application/x-www-form-urlencoded; charset=utf-8",
        "host": host,
        "x-amz-date": stamp,
        "x-amz-security-token": credential.token,
    }
    names = ";".join(headers)
    scope = (stamp[:8], region, "ec2", "aws4_request")
    lines = ["POST", "/", "", *(f"{name}:{value}" for name, value in headers.items()), "", names, _digest(body)]
    text = "\n".join([_ALGORITHM, stamp, "/".join(scope), _digest("\n".join(lines).encode())])
    key = ("AWS4" + credential.secret).encode()
    for part in (*scope, text):
        key = hmac.new(key, part.encode(), hashlib.sha256).digest()
    who = "/".join((credential.key_id, *scope))
    authorization = f"{_ALGORITHM} Credential={who}, SignedHeaders={names}, Signature={key.hex()}"
    return {**headers, "authorization": authorization, "content-length": str(len(body))}


def _digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def text_of(response: Response, element: str) -> str:
    """Return the text of the first XML element with this name, or "". A regex saves a takeover the parser's import."""
    found = re.search(f"<{element}>([^<]*)<", response.body.decode("utf-8", "replace"), re.IGNORECASE)
    return found.group(1) if found else ""


def request_id(response: Response) -> str:
    """Return the request ID: from the body if EC2 responded, or from a header if a gateway did."""
    return text_of(response, "RequestID") or response.request_id


def _checked(response: Response, action: str) -> Response:
    code = text_of(response, "Code")
    if response.status == 200 or code == "DryRunOperation":
        return response
    by_status = ErrorKind.RETRYABLE if response.status in (408, 429) or response.status >= 500 else ErrorKind.FATAL
    kind = _KINDS.get(code, ErrorKind.AUTH if response.status == 401 else by_status)
    # Drop the long encoded authorization message, which only an administrator can decode.
    message = text_of(response, "Message").partition(" Encoded authorization")[0]
    text = with_request_id(f"{action}: {response.status} {code} {message}".strip(), request_id(response))
    is_throttled = response.status == 429 or code in ("EC2ThrottledException", "RequestLimitExceeded")
    raise CloudError(kind, text, remedy=THROTTLED if is_throttled else "")


class Ec2Client:
    """The EC2 API client of this instance. Raises ConfigError if an AWS setting is missing.

    skew: seconds that the API's clock is ahead of this node's, measured after an authentication error.
    """

    call_seconds = CALL_SECONDS

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        settings = config.settings
        self.clock = clock
        self._state = state
        self.instance_id = settings.text("instance_id", bool, "the ID of this instance")
        self.metadata_url = settings.url("metadata_url", "http")
        # The instance IDs of the nodes to fence, by node name; empty without fencing.
        self.instances: Dict[str, str] = settings.values().get("instances") or {}
        self.credentials = CredentialCache(self.metadata_url, state, clock)
        self.endpoint = Endpoint(settings.url("endpoint", "https"), settings.optional_text("ca_bundle"), state)
        self.skew = 0.0
        self._region = settings.text("region", bool, "a region")

    def call(
        self, action: str, parameters: Mapping[str, str], deadline: Deadline, abort_reason: AbortReason = str
    ) -> Response:
        """Call an EC2 action, and retry once if the credentials or the timestamp are rejected. Raises CloudError."""
        form = {"Action": action, "Version": _VERSION, **parameters}
        body = "&".join(f"{quote(name)}={quote(value)}" for name, value in form.items()).encode()
        credential = self.credentials.get(None)
        response = self._send(action, body, credential, deadline, abort_reason)
        try:
            return _checked(response, action)
        except CloudError as error:
            if error.kind is not ErrorKind.AUTH:
                raise
        self.skew = response.date - self.clock.now() if response.date else 0.0
        # If no new credentials can be fetched, retry with the old ones: clock skew may have been the only problem.
        with contextlib.suppress(CloudError):
            credential = self.credentials.get(credential)
        return _checked(self._send(action, body, credential, deadline, abort_reason), action)

    def read(self, action: str, parameters: Mapping[str, str], deadline: Deadline) -> "Element":
        """Call an EC2 action, and return the parsed XML response. Raises CloudError."""
        return parsed(self.call(action, parameters, deadline), action)

    def _send(
        self, action: str, body: bytes, credential: AwsCredential, deadline: Deadline, abort_reason: AbortReason
    ) -> Response:
        headers = signed(self.endpoint.netloc, self._region, body, credential, self.clock.now() + self.skew)
        with prefixed(action):
            timeout = call_timeout(self.call_seconds, deadline)
            return self.endpoint.call("POST", "/", headers, body, timeout, abort_reason)


def parsed(response: Response, action: str) -> "Element":
    """Parse the XML response to an action, and strip the namespaces. Raises CloudError."""
    from xml.etree import ElementTree

    try:
        root = ElementTree.fromstring(response.body)
    except ElementTree.ParseError as error:
        raise CloudError(ErrorKind.RETRYABLE, f"{action}: the answer is not XML") from error
    for element in root.iter():
        element.tag = element.tag.rpartition("}")[2]
    if root.tag != action + "Response":
        raise CloudError(ErrorKind.RETRYABLE, f"{action}: the answer is not EC2's")
    return root


def text_in(element: "Element", action: str, path: str) -> str:
    """Return the text of a field in the response to an action. Raises MissingFieldError if it is absent or empty."""
    text = element.findtext(path)
    if not text:
        raise MissingFieldError(action, path)
    return text


def items_in(element: "Element", action: str, name: str, may_be_empty: bool = True) -> "List[Element]":
    """Return the items of a list in the response to an action. Raises MissingFieldError if the list is absent."""
    items = element.findall(name + "/item")
    if not items and (element.find(name) is None or not may_be_empty):
        raise MissingFieldError(action, name)
    return items
