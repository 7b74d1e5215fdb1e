# SPDX-License-Identifier: GPL-3.0-or-later
"""The instance principal token: fetch it from the federation endpoint, cache it, and renew it before it expires."""

import base64
import contextlib
import hashlib
import itertools
import json
import os
import threading
from typing import Any, Callable, Dict, List, NamedTuple, Optional

from cloudvip.base.clock import Clock
from cloudvip.base.errors import CloudError, ErrorKind, prefixed, required
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint, Response, raise_for_status
from cloudvip.clouds.oci.settings import OciSettings
from cloudvip.clouds.oci.signing import OciRequest, SigningClock, run_openssl, signed_call

_TIMEOUT = 10.0
# A token is replaced when it has fewer seconds left than this.
_MARGIN = 30.0
_FILE = "token"


class OciCredential(NamedTuple):
    """A token and its session key, which only work together.

    key: the private key, in PEM.
    issued, expires: seconds since the epoch, by this node's clock.
    """

    token: str
    key: str
    issued: float
    expires: float

    @property
    def key_id(self) -> str:
        """The `keyId` parameter of a request signature that is made with this token."""
        return "ST$" + self.token


def _unarmour(pem: str) -> str:
    """Return the base64 body of the first object in a PEM text, as one line."""
    lines = itertools.takewhile(lambda line: not line.startswith("-----"), pem.strip().splitlines()[1:])
    return "".join(map(str.strip, lines))


def fingerprint(certificate: str, algorithm: str) -> str:
    """Return the `sha256` or `sha1` fingerprint of a PEM certificate, in the federation endpoint's format."""
    digest = hashlib.new(algorithm, base64.b64decode(_unarmour(certificate))).hexdigest()
    # Oracle's SDKs write SHA-256 fingerprints in lower case, and SHA-1 fingerprints in upper case.
    digest = digest.upper() if algorithm == "sha1" else digest
    return ":".join(digest[i : i + 2] for i in range(0, len(digest), 2))


def lifetime(token: str) -> float:
    """Return a token's total lifetime in seconds, from its JWT claims `iat` and `exp`. Raises CloudError."""
    try:
        payload = token.split(".")[1]
        claims = json.loads(base64.urlsafe_b64decode(payload + "=" * (-len(payload) % 4)).decode("utf-8"))
        return float(claims["exp"]) - float(claims["iat"])
    except (IndexError, KeyError, TypeError, ValueError) as error:
        raise CloudError(
            ErrorKind.RETRYABLE, "federation: the answer holds no token with the claims exp and iat"
        ) from error


class Federation:
    """A client of the federation endpoint, which exchanges the instance's certificate for a token.

    call_seconds: returns the timeout of the API's calls. If that is longer than _TIMEOUT, it applies here too.
    """

    def __init__(
        self, settings: OciSettings, state: State, clock: Clock, call_seconds: Callable[[], float] = float
    ) -> None:
        self._settings = settings
        self._call_seconds = call_seconds
        self.endpoint = Endpoint(settings.federation_endpoint, settings.ca_bundle, state)
        self._clock = clock
        self.signing_clock = SigningClock(clock, state)

    def fetch(self) -> OciCredential:
        """Generate a session key, and fetch a token for it. Raises CloudError."""
        # Imported lazily: a takeover with a cached token never needs it.
        from cloudvip.clouds.oci.metadata import OciMetadata

        service = OciMetadata(self._settings.metadata_url)
        # The instance's own key is never written to disk.
        certificate, own_key, issuer = (service.get(f"identity/{name}.pem") for name in ("cert", "key", "intermediate"))
        key = run_openssl(["genpkey", "-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048"]).decode("ascii")
        public = run_openssl(["pkey", "-pubout"], key.encode("ascii")).decode("ascii")
        body = {
            "certificate": _unarmour(certificate),
            "publicKey": _unarmour(public),
            "intermediateCertificates": [_unarmour(issuer)],
        }
        now = self._clock.now()
        sha256_id = "fed-x509-sha256/" + fingerprint(certificate, "sha256")
        response = self._request_token(dict(body, fingerprintAlgorithm="SHA256"), sha256_id, own_key)
        if response.status in (400, 401):
            # Fall back from SHA-256, which Oracle's Go and Java SDKs use, to SHA-1, which its Python SDK uses.
            response = self._request_token(body, "fed-x509/" + fingerprint(certificate, "sha1"), own_key)
        token = required(raise_for_status(response, "federation").json(), "federation", "token")
        # Compute the expiry by the local clock, which may be minutes off, because the cache is checked by that clock.
        return OciCredential(token, key, now, now + lifetime(token))

    def _request_token(self, body: Dict[str, Any], certificate_id: str, key: str) -> Response:
        endpoint = self.endpoint
        request = OciRequest("POST", endpoint.path, endpoint.netloc, json.dumps(body).encode("ascii"))
        key_id = f"{self._settings.tenancy_id}/{certificate_id}"
        timeout = max(_TIMEOUT, self._call_seconds())
        with prefixed("federation"):
            return signed_call(endpoint, request, key_id, key, self.signing_clock, timeout, sign_host=False)


class TokenCache:
    """Provides the credential that all threads share: the cached one while it is valid, or else a new one."""

    def __init__(self, federation: Federation, state: State, clock: Clock) -> None:
        self._federation = federation
        self._state = state
        self._clock = clock
        self._lock = threading.Lock()
        self._current: Optional[OciCredential] = None
        self._replaced = False
        self._failures: List[CloudError] = []

    def cached(self) -> Optional[OciCredential]:
        """Return the cached credential, even if it has expired, or None if there is none."""
        data = self._state.read(_FILE) or {}
        try:
            # If the clock has been set since, the token's times move with it.
            step = round(self._boot_time() - float(data.get("boot_time", self._boot_time())))
            issued, expires = (float(data[key]) + step for key in ("issued", "expires"))
            return OciCredential(str(data["token"]), str(data["key"]), issued, expires)
        except (KeyError, TypeError, ValueError, OverflowError):
            return None

    def credential(self) -> OciCredential:
        """Return a valid credential, and fetch a new one if the cached one is about to expire. Raises CloudError."""
        failures = len(self._failures)
        with self._lock:
            known = self._current
            if not self._is_valid_for(known, _MARGIN):
                known = self.cached() or known
            if known is None or not self._is_valid_for(known, _MARGIN):
                try:
                    known = self._fetch(failures)
                except CloudError:
                    # If the renewal fails, use the old token for its last seconds.
                    if known is None or not self._is_valid_for(known, 0.0):
                        raise
            self._current = known
            return known

    def replace(self, refused: OciCredential) -> None:
        """Fetch a new credential, because the API has rejected `refused`. Raises CloudError.

        This happens only once in a session. Threads that were rejected together share the new credential, and if the
        API rejects that too, a third would not help.
        """
        failures = len(self._failures)
        with self._lock:
            if self._current is not None and self._current.token != refused.token:
                return
            if self._replaced:
                raise CloudError(ErrorKind.AUTH, "the API does not accept a new token either; is the clock right?")
            self._current = self._fetch(failures)
            self._replaced = True

    def refresh(self, accepted: Callable[[OciCredential], bool]) -> OciCredential:
        """Fetch a new credential in advance, and cache it if `accepted` returns true for it.

        Raises CloudError otherwise, and the old credential stays in the cache.
        """
        fresh = self._federation.fetch()
        if not accepted(fresh):
            raise CloudError(ErrorKind.AUTH, "the API does not accept the new token; the old one is kept")
        try:
            self._store(fresh)
        except OSError as error:
            remedy = f"is the file system full? df {os.path.dirname(self._state.path(_FILE))}"
            raise CloudError(ErrorKind.FATAL, f"the token cannot be stored: {error}", remedy=remedy) from error
        return fresh

    def due(self) -> bool:
        """Return whether the token needs renewal: none is cached, or half of its lifetime has passed."""
        credential = self.cached()
        now = self._clock.now()
        # An issue time in the future means that the clock was set back, so the real expiry is unknown.
        return credential is None or now < credential.issued or now > (credential.issued + credential.expires) / 2

    def _is_valid_for(self, credential: Optional[OciCredential], seconds: float) -> bool:
        return credential is not None and credential.expires - seconds > self._clock.now()

    def _fetch(self, failures: int) -> OciCredential:
        """Fetch and cache a new credential. `failures` counts the failed fetches before the caller took the lock."""
        if len(self._failures) > failures:
            # Another thread's fetch has just failed. Reuse its error instead of calling the service once for each VIP.
            raise self._failures[-1]
        try:
            credential = self._federation.fetch()
        except CloudError as error:
            self._failures.append(error)
            raise
        # Caching is best effort: the waiting call can use the token anyway.
        with contextlib.suppress(OSError):
            self._store(credential)
        return credential

    def _store(self, credential: OciCredential) -> None:
        self._state.write(_FILE, dict(credential._asdict(), boot_time=self._boot_time()))

    def _boot_time(self) -> float:
        return self._clock.now() - self._clock.monotonic()
