# SPDX-License-Identifier: GPL-3.0-or-later
"""OCI request signatures (draft-cavage-http-signatures, rsa-sha256), with correction of clock skew."""

import base64
import contextlib
import functools
import hashlib
import os
import time
from typing import Any, Callable, Dict, List, NamedTuple, Tuple

from cloudvip.base import process
from cloudvip.base.clock import Clock
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint, Response

_DATE = "%a, %d %b %Y %H:%M:%S GMT"
# Clock skew below this many seconds is ignored: it may be response latency, and the servers tolerate 300 s.
_TOLERANCE = 60.0
_STATE_FILE = "clock"


class OciRequest(NamedTuple):
    """An HTTP request to sign.

    target: the path and the query, exactly as sent.
    if_match: an ETag; the server rejects the request if the object has another one.
    """

    method: str
    target: str
    host: str
    body: bytes = b""
    if_match: str = ""


class SigningClock:
    """This node's clock, corrected to the servers' time, because they reject signatures that are five minutes off.

    skew: the seconds to add to the local clock; 0 while the difference is negligible.
    """

    def __init__(self, clock: Clock, state: State) -> None:
        self._clock = clock
        self._state = state
        try:
            self.skew = float((state.read(_STATE_FILE) or {}).get("skew", 0.0))
        except (TypeError, ValueError):
            self.skew = 0.0

    def now(self) -> float:
        """Return the servers' estimated time, in seconds since the epoch."""
        return self._clock.now() + self.skew

    def learn(self, date: str) -> None:
        """Correct the skew by a server's `Date` header."""
        # Fast path: if the times agree to the minute, as they nearly always do, skip importing the date parser.
        if date[:22] == http_date(self.now())[:22]:
            return
        import calendar

        try:
            skew = float(calendar.timegm(time.strptime(date, _DATE))) - self._clock.now()
        except ValueError:
            return
        skew = skew if abs(skew) > _TOLERANCE else 0.0
        if abs(skew - self.skew) <= _TOLERANCE:
            return
        self.skew = skew
        # Caching is best effort.
        with contextlib.suppress(OSError):
            self._state.update(_STATE_FILE, {"skew": skew} if skew else {})


def run_openssl(arguments: List[str], data: bytes = b"", key: str = "") -> bytes:
    """Run openssl and return its stdout. Raises CloudError.

    The argument "KEY" is replaced by a pipe that supplies `key`, so that the private key is never in argv or on disk.
    """
    reader = -1
    try:
        if key:
            # This write cannot block, because a key is much smaller than a pipe's buffer.
            reader, writer = os.pipe()
            os.write(writer, key.encode("ascii"))
            os.close(writer)
        argv = ["openssl"] + [f"/dev/fd/{reader}" if a == "KEY" else a for a in arguments]
        return process.run(argv, data, fds=(reader,) if key else ())
    except process.ProcessError as error:
        missing = isinstance(error.__cause__, FileNotFoundError)
        raise CloudError(ErrorKind.FATAL if missing else ErrorKind.RETRYABLE, str(error)) from error
    finally:
        if reader >= 0:
            os.close(reader)


@functools.lru_cache(maxsize=None)
def _libcrypto() -> Any:
    """Load the libcrypto that Python's ssl module uses. The bound functions are the same in OpenSSL 1.1.1 and 3.

    `openssl dgst` signs only one file, and starting a process for each address would dominate the time of a claim.
    Raises OSError, AttributeError, ImportError or MemoryError if the library is not accessible.
    """
    import _ssl
    import ctypes

    # A handle of the _ssl module also resolves the symbols of the libraries that it links to.
    library = ctypes.CDLL(_ssl.__file__)
    pointer = ctypes.c_void_p
    number = ctypes.c_int
    size = ctypes.c_size_t
    text = ctypes.c_char_p
    prototypes: Tuple[Tuple[Any, ...], ...] = (
        ("BIO_new_mem_buf", pointer, text, number),
        ("BIO_free", number, pointer),
        ("ERR_clear_error", None),
        ("PEM_read_bio_PrivateKey", pointer, pointer, pointer, pointer, text),
        ("EVP_sha256", pointer),
        ("EVP_MD_CTX_new", pointer),
        ("EVP_MD_CTX_free", None, pointer),
        ("EVP_DigestSignInit", number, pointer, pointer, pointer, pointer, pointer),
        ("EVP_DigestSign", number, pointer, text, ctypes.POINTER(size), text, size),
        ("EVP_PKEY_free", None, pointer),
    )
    for name, result, *arguments in prototypes:
        function = getattr(library, name)
        function.restype = result
        function.argtypes = arguments
    return library


class _PrivateKey:
    """Owns a libcrypto key, and frees it when collected. A long-running service loads a new key every ten minutes."""

    def __init__(self, handle: Any, free: Callable[[Any], None]) -> None:
        self.handle = handle
        self._free = free

    def __del__(self) -> None:
        self._free(self.handle)


@functools.lru_cache(maxsize=4)
def _private_key(pem: str) -> _PrivateKey:
    library = _libcrypto()
    data = pem.encode("ascii")
    bio = library.BIO_new_mem_buf(data, len(data))
    # Passing an empty passphrase keeps OpenSSL from prompting on the terminal.
    handle = library.PEM_read_bio_PrivateKey(bio, None, None, b"")
    library.BIO_free(bio)
    # Clear OpenSSL's error queue, or the next TLS call would report its entries as its own failure.
    library.ERR_clear_error()
    return _PrivateKey(handle, library.EVP_PKEY_free)


def sign(key: str, message: bytes) -> str:
    """Return the RSA-SHA256 signature of `message` in base64. `key` is a private key in PEM. Raises CloudError."""
    try:
        signature = _sign(key, message)
    except (OSError, AttributeError, ImportError, MemoryError):
        signature = run_openssl(["dgst", "-sha256", "-sign", "KEY"], message, key)
    return base64.b64encode(signature).decode("ascii")


def _sign(key: str, message: bytes) -> bytes:
    import ctypes

    library = _libcrypto()
    private_key = _private_key(key)
    context = library.EVP_MD_CTX_new()
    signature = ctypes.create_string_buffer(1024)
    length = ctypes.c_size_t(len(signature))
    try:
        if (
            not private_key.handle
            or library.EVP_DigestSignInit(context, None, library.EVP_sha256(), None, private_key.handle) != 1
            or library.EVP_DigestSign(context, signature, ctypes.byref(length), message, len(message)) != 1
        ):
            library.ERR_clear_error()
            raise CloudError(ErrorKind.RETRYABLE, "the private key cannot sign")
    finally:
        library.EVP_MD_CTX_free(context)
    return bytes(signature.raw[: length.value])


def http_date(now: float) -> str:
    return time.strftime(_DATE, time.gmtime(now))


def signed_headers(request: OciRequest, key_id: str, key: str, now: float, sign_host: bool = True) -> Dict[str, str]:
    """Return all headers of a request, including its signature. Raises CloudError.

    now: seconds since the epoch. The API rejects a clock skew of more than 5 minutes.
    sign_host: false for the federation endpoint, which expects a signature without the host header.
    """
    headers = {"date": http_date(now), "host": request.host, "accept": "application/json"}
    names = ["date", "(request-target)"] + (["host"] if sign_host else [])
    if request.method in ("POST", "PUT"):
        headers["content-length"] = str(len(request.body))
        headers["content-type"] = "application/json"
        headers["x-content-sha256"] = base64.b64encode(hashlib.sha256(request.body).digest()).decode("ascii")
        names += ["content-length", "content-type", "x-content-sha256"]
    values = {**headers, "(request-target)": f"{request.method.lower()} {request.target}"}
    text = "\n".join(f"{name}: {values[name]}" for name in names)
    template = 'Signature version="1",headers="{}",keyId="{}",algorithm="rsa-sha256",signature="{}"'
    headers["authorization"] = template.format(" ".join(names), key_id, sign(key, text.encode("ascii")))
    return headers


def signed_call(
    endpoint: Endpoint,
    request: OciRequest,
    key_id: str,
    key: str,
    clock: SigningClock,
    timeout: float,
    abort_reason: AbortReason = str,
    sign_host: bool = True,
) -> Response:
    """Sign and send a request, and return the response. Retry once after a 401 due to clock skew. Raises CloudError."""
    end = time.monotonic() + timeout
    for last in (False, True):
        skew = clock.skew
        headers = signed_headers(request, key_id, key, clock.now(), sign_host)
        headers["opc-request-id"] = os.urandom(16).hex().upper()
        if request.if_match:
            headers["if-match"] = request.if_match
        response = endpoint.call(
            request.method, request.target, headers, request.body, end - time.monotonic(), abort_reason
        )
        clock.learn(response.headers.get("date", ""))
        if response.status != 401 or clock.skew == skew or last:
            break
    return response
