# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetch the IAM role's credentials from the instance metadata service, and cache them for takeovers."""

import calendar
import contextlib
import json
import threading
import time
from typing import Dict, NamedTuple, Optional

from cloudvip.base import crash
from cloudvip.base.clock import Clock
from cloudvip.base.errors import THROTTLED, CloudError, ErrorKind, MissingFieldError, required
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint

_TIMEOUT = 2.0
_ROLES = "iam/security-credentials/"
# The state file that stores the credentials.
_FILE = "token"
# The state file that stores the time of their last fetch.
_FETCHED = "token-fetched"
# Seconds between refreshes. AWS guarantees new credentials only five minutes before the old ones expire.
_REFRESH_INTERVAL = 100.0
# The minimum lifetime of credentials, in seconds.
_SHORTEST_LIFE = 300.0


class Ec2Metadata:
    """A client of the instance metadata service (IMDSv2) at `url`, for example http://169.254.169.254/latest."""

    def __init__(self, url: str) -> None:
        self._endpoint = Endpoint(url)
        self._token = ""

    def get(self, path: str) -> str:
        """Return the value at a path below meta-data/. Raises CloudError."""
        if not self._token:
            headers = {"x-aws-ec2-metadata-token-ttl-seconds": "60", "content-length": "0"}
            self._token = self._call("PUT", "api/token", headers)
        return self._call("GET", "meta-data/" + path, {"x-aws-ec2-metadata-token": self._token})

    def _call(self, method: str, path: str, headers: Dict[str, str]) -> str:
        endpoint = self._endpoint
        try:
            answer = endpoint.call(
                method, f"{endpoint.path}/{path}", dict(headers, host=endpoint.netloc), b"", _TIMEOUT
            )
        except CloudError as error:
            raise CloudError(ErrorKind.RETRYABLE, f"metadata service: {error}") from error
        if answer.status != 200:
            hint = "; the instance has no profile with a role yet" if answer.status == 404 and _ROLES in path else ""
            text = f"metadata service: {path}: status {answer.status}{hint}"
            raise CloudError(ErrorKind.RETRYABLE, text, remedy=THROTTLED if answer.status == 429 else "")
        if not answer.body.strip():
            raise MissingFieldError("metadata " + path.replace("meta-data/", ""), "value")
        return answer.body.decode("utf-8", "replace").strip()


class AwsCredential(NamedTuple):
    """Temporary AWS credentials for signing requests. `expires` is in seconds since the epoch."""

    key_id: str
    secret: str
    token: str
    expires: float


class CredentialCache:
    """A thread-safe cache of the credentials of this instance's IAM role."""

    def __init__(self, url: str, state: State, clock: Clock) -> None:
        self._url = url
        self._state = state
        self._clock = clock
        self._lock = threading.Lock()

    def cached(self) -> Optional[AwsCredential]:
        """Return the cached credentials, even if expired, or None. AWS accepts expired ones during its outages."""
        try:
            return AwsCredential(**self._state.read(_FILE) or {})
        except TypeError:
            return None

    def age(self) -> Optional[float]:
        """Return the seconds since the credentials were last fetched, or None if none are cached."""
        at = (self._state.read(_FETCHED) or {}).get("at")
        return self._clock.now() - at if isinstance(at, float) and self.cached() else None

    def is_due(self) -> bool:
        age = self.age()
        return age is None or not 0 <= age < _REFRESH_INTERVAL

    def get(self, refused: Optional[AwsCredential]) -> AwsCredential:
        """Return the cached credentials, or fetch new ones if they are absent or `refused`. Raises CloudError."""
        with self._lock:
            cached = self.cached()
            credential = cached if cached and cached != refused else self.fetch()
        crash.register_secrets(credential.secret, credential.token)
        return credential

    def fetch(self) -> AwsCredential:
        """Fetch credentials from the metadata service, and cache them. Raises CloudError."""
        service = Ec2Metadata(self._url)
        try:
            document = json.loads(service.get(_ROLES + service.get(_ROLES).split()[0]))
        except (ValueError, LookupError):
            # Omit the original exception, whose message may quote the secret.
            raise CloudError(ErrorKind.RETRYABLE, "metadata service: the answer has no credentials") from None
        fields = ("AccessKeyId", "SecretAccessKey", "Token")
        key_id, secret, token = (required(document, "metadata " + _ROLES, field) for field in fields)
        try:
            expires: float = calendar.timegm(time.strptime(document.get("Expiration"), "%Y-%m-%dT%H:%M:%SZ"))
        except (ValueError, TypeError):
            # The expiry time is only for reports, so a takeover must not fail without it.
            expires = self._clock.now() + _SHORTEST_LIFE
        found = AwsCredential(key_id, secret, token, expires)
        with contextlib.suppress(OSError):
            self._state.write(_FILE, found._asdict())
            self._state.write(_FETCHED, {"at": float(self._clock.now())})
        return found
