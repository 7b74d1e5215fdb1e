# SPDX-License-Identifier: GPL-3.0-or-later
"""A minimal HTTP client with one timeout for the whole call. TLS is always verified.

Python's http.client is not used. Importing it takes as long as all other imports of a takeover together, and its
timeout applies to each read, so a server that trickles bytes would never time out.
"""

import contextlib
import json
import os
import re
import socket
import ssl
import threading
import time
from typing import Any, Dict, List, NamedTuple, Optional

from cloudvip import VERSION
from cloudvip.base import crash
from cloudvip.base.errors import (
    THROTTLED,
    AbortReason,
    CloudError,
    ErrorKind,
    classify,
    raise_if_aborted,
    with_request_id,
)
from cloudvip.base.state import State

# Timeout in seconds for the TCP connection, shared by all addresses of a host. The TLS handshake gets the same again.
_CONNECT_TIMEOUT = 3.0
_SHORTEST_CONNECT = 1.0
# Maximum response size in bytes. It exceeds the largest page of a list, and keeps an endless response out of memory.
_MAX_RESPONSE_BYTES = 4000000
# The request ID headers of OCI, OpenStack, Nova before microversion 2.46, and AWS.
_REQUEST_IDS = ("opc-request-id", "x-openstack-request-id", "x-compute-request-id", "x-amzn-requestid")
_URL = re.compile(r"(https?)://((\[[^]]*\]|[^/:]*)(?::([0-9]+))?)(.*)", re.DOTALL)


class Response(NamedTuple):
    """An HTTP response. The names in `headers` are in lower case."""

    status: int
    headers: Dict[str, str]
    body: bytes

    @property
    def request_id(self) -> str:
        """The cloud's ID of the request, or an empty string."""
        return next(filter(None, map(self.headers.get, _REQUEST_IDS)), "")

    @property
    def date(self) -> Optional[float]:
        """The Date header in seconds since the epoch, or None if it is missing or invalid."""
        from email.utils import parsedate_to_datetime

        try:
            return parsedate_to_datetime(self.headers["date"]).timestamp()
        except (KeyError, TypeError, ValueError):
            return None

    def json(self) -> Any:
        """Return the body, decoded as JSON. Raises CloudError."""
        try:
            return json.loads(self.body.decode("utf-8"))
        except (ValueError, RecursionError) as error:
            raise CloudError(ErrorKind.RETRYABLE, "the answer is not JSON") from error


def _length(text: str, base: int) -> int:
    length = int(text, base)
    if length < 0:
        raise ValueError("the answer has a negative length")
    return length


def _chunks(data: bytes) -> Optional[bytes]:
    """Decode a chunked HTTP body, or return None if the last chunk has not arrived. Raises ValueError."""
    body = b""
    while True:
        size, found, data = data.partition(b"\r\n")
        if not found:
            return None
        length = _length(size.split(b";")[0].decode("latin-1"), 16)
        if length == 0:
            return body
        if len(data) < length + 2:
            return None
        body += data[:length]
        data = data[length + 2 :]


def parse(data: bytes, ended: bool) -> Optional[Response]:
    """Parse the bytes received so far as an HTTP/1.1 response, or return None if it is incomplete.

    ended: whether the server has closed the connection. Raises ValueError if the data is not valid HTTP.
    """
    status = 100
    rest = data
    # Skip interim 1xx responses.
    while 100 <= status < 200:
        head, found, rest = rest.partition(b"\r\n\r\n")
        if not found:
            return None
        first, *lines = head.decode("latin-1").split("\r\n")
        if not first.startswith("HTTP/1.") or " " not in first:
            raise ValueError("the answer is not HTTP")
        status = int(first.split(" ")[1])
    headers = {name.strip().lower(): value.strip() for name, _colon, value in (line.partition(":") for line in lines)}
    body: Optional[bytes] = rest if ended else None
    if headers.get("transfer-encoding", "").lower() == "chunked":
        body = _chunks(rest)
    elif status in (204, 304):
        body = b""
    elif "content-length" in headers:
        length = _length(headers["content-length"], 10)
        body = rest[:length] if len(rest) >= length else None
    return None if body is None else Response(status, headers, body)


class TlsOptions(NamedTuple):
    """TLS client options: the client certificate and its key, and the name to expect in the server's certificate."""

    certfile: Optional[str] = None
    keyfile: Optional[str] = None
    server_name: Optional[str] = None


class Endpoint:
    """An HTTP or HTTPS server. Thread-safe: each call opens its own connection.

    state: where the host's IP addresses are cached, so that a takeover needs no DNS. None disables the cache.
    """

    def __init__(
        self,
        url: str,
        ca_bundle: Optional[str] = None,
        state: Optional[State] = None,
        tls_options: Optional[TlsOptions] = None,
    ) -> None:
        match = _URL.match(url)
        scheme, netloc, host, port, path = match.groups() if match else ("", "", "", None, "")
        self.netloc: str = netloc
        self.path: str = path.rstrip("/")
        self._tls = scheme == "https"
        self.host = host.strip("[]")
        self._port = int(port or (443 if self._tls else 80))
        self._ca_bundle = ca_bundle
        self._tls_options = tls_options or TlsOptions()
        self._state = state
        self._cache_file = "endpoint-" + self.host
        self._context: Optional[ssl.SSLContext] = None
        self._lock = threading.Lock()
        # Why the last cache_addresses() had to keep the old addresses; empty if it did not.
        self.dns_error = ""

    def call(
        self,
        method: str,
        target: str,
        headers: Dict[str, str],
        body: bytes,
        timeout: float,
        abort_reason: AbortReason = str,
    ) -> Response:
        """Send one request and return the response, whatever its status.

        timeout: seconds for the whole call, however slowly the server sends.
        abort_reason: called after connecting, just before sending.
        Raises CloudError: RETRYABLE if there is no response, FATAL if `abort_reason` cancelled the request or the
        server's certificate is not trusted.
        """
        end = time.monotonic() + timeout
        try:
            lines = [f"{method} {target} HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items())]
            lines += ["user-agent: cloudvip/" + VERSION, "connection: close"]
            if any("\n" in line or "\r" in line for line in lines):
                raise ValueError("a line break in a header")
            request = "\r\n".join([*lines, "\r\n"]).encode("ascii") + body
            with contextlib.closing(self._establish(end)) as connection:
                raise_if_aborted(abort_reason)
                connection.settimeout(time_left(end))
                connection.sendall(request)
                return _receive(connection, end)
        except (OSError, ValueError) as error:
            raise CloudError(ErrorKind.RETRYABLE, f"{self.netloc}: {str(error) or type(error).__name__}") from error

    def cache_addresses(self) -> None:
        """Resolve the host name and cache its addresses. If DNS fails, the cached addresses stay."""
        self.dns_error = ""
        try:
            self._resolve(time.monotonic() + _CONNECT_TIMEOUT)
        except OSError as error:
            # Without cached addresses, every call reports the error itself.
            self.dns_error = str(error) if self._cached_addresses() else ""

    def _establish(self, end: float) -> socket.socket:
        try:
            return self._connect(end)
        except (OSError, ValueError) as error:
            if _is_untrusted(error):
                raise CloudError(ErrorKind.FATAL, f"{self.netloc}: {error}") from error
            # Mention that the proxy is ignored, or a user who relies on it would look for the fault elsewhere.
            proxy = self._tls and next((name for name in ("https_proxy", "HTTPS_PROXY") if os.environ.get(name)), None)
            note = f"; cloudvip connects directly and does not use {proxy}" if proxy else ""
            raise OSError((str(error) or type(error).__name__) + note) from error

    def _connect(self, end: float) -> socket.socket:
        cached = self._cached_addresses()
        try:
            return self._open(cached or self._resolve(end), end)
        except (OSError, ValueError):
            # Resolve the name again. This also covers a cached address that now belongs to another server.
            fresh: List[str] = []
            with contextlib.suppress(OSError):
                fresh = [address for address in self._resolve(end) if address not in cached]
            if not cached or not fresh:
                raise
        return self._open(fresh, end)

    def _open(self, addresses: List[str], end: float) -> socket.socket:
        raw = self._dial(addresses, end)
        if not self._tls:
            return raw
        try:
            raw.settimeout(min(_CONNECT_TIMEOUT, time_left(end)))
            return self._tls_context().wrap_socket(raw, server_hostname=self._tls_options.server_name or self.host)
        except (OSError, ValueError, CloudError):
            raw.close()
            raise

    def _dial(self, addresses: List[str], end: float) -> socket.socket:
        problem = OSError("no address")
        # Split the timeout, so that several dead addresses leave time for a new DNS lookup.
        each = max(_CONNECT_TIMEOUT / max(len(addresses), 1), _SHORTEST_CONNECT)
        for address in addresses:
            try:
                return socket.create_connection((address, self._port), min(each, time_left(end)))
            except OSError as error:
                problem = error
        raise problem

    def _resolve(self, end: float) -> List[str]:
        found: List[Any] = []

        def look_up() -> None:
            try:
                found.append(socket.getaddrinfo(self.host, self._port, type=socket.SOCK_STREAM))
            except (OSError, UnicodeError) as error:
                found.append(error)

        # Resolve in a thread, because getaddrinfo() has no timeout.
        crash.start_thread(look_up, lambda text: found.append(OSError(text))).join(time_left(end))
        answer = found[0] if found else OSError(f"{self.host}: no answer from DNS in time")
        if isinstance(answer, Exception):
            raise answer
        addresses = list(dict.fromkeys(str(entry[4][0]) for entry in answer))
        # Caching is best effort.
        with contextlib.suppress(OSError):
            if self._state and addresses != self._cached_addresses():
                self._state.write(self._cache_file, {"addresses": addresses})
        return addresses

    def _cached_addresses(self) -> List[str]:
        known = (self._state.read(self._cache_file) or {}) if self._state else {}
        addresses = known.get("addresses")
        return [a for a in addresses if isinstance(a, str)] if isinstance(addresses, list) else []

    def _tls_context(self) -> ssl.SSLContext:
        # Loading the CA certificates is expensive, so all threads of a claim share one context.
        with self._lock:
            if self._context is None:
                folder = ssl.get_default_verify_paths().capath
                # If the system's CA directory has hashed certificates beside the bundle, as on Debian, use it: OpenSSL
                # then loads only the certificate that it needs.
                if not self._ca_bundle and folder and os.path.exists(folder + "/ca-certificates.crt"):
                    context = ssl.create_default_context(capath=folder)
                else:
                    context = _context_with_ca(self._ca_bundle)
                self._context = _load_client_certificate(context, self._tls_options)
            return self._context


def _context_with_ca(ca_bundle: Optional[str]) -> ssl.SSLContext:
    """Return a TLS context that trusts `ca_bundle`, or the system's CAs if that is None. Raises CloudError."""
    try:
        context = ssl.create_default_context(cafile=ca_bundle)
    except OSError as error:
        raise CloudError(ErrorKind.FATAL, f"the certificates in {ca_bundle} cannot be read: {error}") from error
    if ca_bundle:
        # From 3.13 on, Python rejects a CA certificate without a key usage, which `openssl req -x509` creates and curl
        # accepts (python/cpython, issue 107361). Signatures, names and dates are still verified.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


def _load_client_certificate(context: ssl.SSLContext, tls_options: TlsOptions) -> ssl.SSLContext:
    """Load the client certificate, if any, into the TLS context, and return the context. Raises CloudError."""
    if tls_options.certfile:
        try:
            # Without a password argument, OpenSSL would prompt on the terminal if the key is encrypted.
            context.load_cert_chain(tls_options.certfile, tls_options.keyfile, password="")
        except OSError as error:
            files = " and ".join(filter(None, (tls_options.certfile, tls_options.keyfile)))
            raise CloudError(ErrorKind.FATAL, f"the certificate and key in {files} cannot be read: {error}") from error
    return context


def _is_untrusted(error: Exception) -> bool:
    """Return whether certificate verification failed permanently. "Not yet valid" may pass once the clock is set."""
    refused = isinstance(error, ssl.CertificateError) or "CERTIFICATE_VERIFY_FAILED" in str(error)
    return refused and "not yet valid" not in str(error)


def quote(text: str) -> str:
    """Percent-encode text for a URL or a form. Importing urllib would delay a takeover."""
    return re.sub(r"[^A-Za-z0-9._~-]", lambda match: "".join(f"%{byte:02X}" for byte in match.group().encode()), text)


def time_left(end: float) -> float:
    """Return the seconds until the monotonic time `end`. Raises socket.timeout if it has passed."""
    left = end - time.monotonic()
    if left <= 0:
        raise socket.timeout("timed out")
    return left


def _receive(connection: socket.socket, end: float) -> Response:
    data = b""
    while True:
        connection.settimeout(time_left(end))
        more = connection.recv(65536)
        data += more
        response = parse(data, not more)
        if response:
            return response
        if not more:
            raise OSError("the connection ended before the answer did")
        if len(data) > _MAX_RESPONSE_BYTES:
            raise ValueError("the answer is too long")


def raise_for_status(response: Response, what: str) -> Response:
    """Return the response if its status is 2xx, or else raise CloudError. `what` names the call in the message."""
    if 200 <= response.status < 300:
        return response
    try:
        answer = response.json()
    except CloudError:
        answer = None
    code, message = (
        (str(answer.get("code", "")), str(answer.get("message", ""))) if isinstance(answer, dict) else ("", "")
    )
    text = with_request_id(" ".join(f"{what}: {response.status} {code} {message}".split()), response.request_id)
    remedy = THROTTLED if response.status == 429 else ""
    raise CloudError(classify(response.status, code), text, _retry_after(response), remedy)


def _retry_after(response: Response) -> Optional[float]:
    try:
        return max(0.0, float(response.headers.get("retry-after", "")))
    except ValueError:
        return None
