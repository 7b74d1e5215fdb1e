# SPDX-License-Identifier: GPL-3.0-or-later
"""OCI request signatures, verified with the independent library `cryptography`."""

from __future__ import annotations

import base64
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import pytest
from cloudvip.base import process
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint
from cloudvip.clouds.oci.signing import OciRequest, SigningClock, http_date, run_openssl, sign, signed_headers
from cryptography.hazmat.primitives.asymmetric.padding import PKCS1v15
from cryptography.hazmat.primitives.asymmetric.rsa import generate_private_key
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    NoEncryption,
    PrivateFormat,
)

from tests.unit.agent.fakes import FakeClock
from tests.unit.agent.fresh_process import run_alone
from tests.unit.agent.tapped import TappedCloud

PRIVATE = generate_private_key(65537, 2048)
PUBLIC = PRIVATE.public_key()
PEM = PRIVATE.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()
ENCRYPTED = PRIVATE.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, BestAvailableEncryption(b"secret")).decode()
NOW = 1795246917.0


@pytest.fixture
def needs_tls() -> bool:
    return True


def test_a_federation_request_does_not_sign_the_host_header() -> None:
    headers = signed_headers(OciRequest("POST", "/v1/x509", "auth.example.com", b"{}"), "k", PEM, NOW, sign_host=False)

    assert 'headers="date (request-target) content-length content-type x-content-sha256"' in headers["authorization"]


def test_signing_starts_no_subprocess(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("cloudvip.base.process.run", None)

    PUBLIC.verify(base64.b64decode(sign(PEM, b"message")), b"message", PKCS1v15(), SHA256())


def test_concurrent_threads_each_get_a_valid_signature() -> None:
    messages = [str(number).encode() * 100 for number in range(64)]

    with ThreadPoolExecutor(32) as pool:
        signatures = list(pool.map(lambda message: sign(PEM, message), messages))

    for message, signature in zip(messages, signatures, strict=True):
        PUBLIC.verify(base64.b64decode(signature), message, PKCS1v15(), SHA256())


@pytest.mark.parametrize("error", [ImportError, OSError, AttributeError, MemoryError])
def test_signing_falls_back_to_the_openssl_command_without_libcrypto(
    monkeypatch: pytest.MonkeyPatch, error: type[Exception]
) -> None:
    def no_library() -> None:
        raise error

    started: list[list[str]] = []

    def run(argv: list[str], data: bytes, fds: tuple[int, ...]) -> bytes:
        started.append(argv)
        return process.run(argv, data, fds=fds)

    monkeypatch.setattr("cloudvip.clouds.oci.signing._libcrypto", no_library)
    monkeypatch.setattr(
        "cloudvip.clouds.oci.signing.process", SimpleNamespace(run=run, ProcessError=process.ProcessError)
    )

    PUBLIC.verify(base64.b64decode(sign(PEM, b"message")), b"message", PKCS1v15(), SHA256())

    # The key is passed by file descriptor, so it is neither in the arguments nor on disk.
    assert re.fullmatch(r"openssl dgst -sha256 -sign /dev/fd/\d+", " ".join(started[0]))


@pytest.mark.parametrize("key", ["", "not a key", PEM[: len(PEM) // 2], ENCRYPTED])
def test_an_unreadable_key_is_a_retryable_error(key: str) -> None:
    with pytest.raises(CloudError, match="the private key cannot sign") as error:
        sign(key, b"message")

    assert error.value.kind is ErrorKind.RETRYABLE


def test_a_key_that_cannot_be_read_does_not_break_the_next_connection(cloud: TappedCloud) -> None:
    endpoint = Endpoint(cloud.url, str(cloud.ca_file))
    with pytest.raises(CloudError):
        sign("not a key", b"message")

    assert endpoint.call("GET", "/20160918/privateIps/x", {"host": endpoint.netloc}, b"", 5).status == 401


def test_a_failing_openssl_is_a_retryable_error() -> None:
    with pytest.raises(CloudError, match="openssl failed with status") as error:
        run_openssl(["pkey", "-pubout"], b"not a key")

    assert error.value.kind is ErrorKind.RETRYABLE


@pytest.mark.parametrize("ahead", [-360, -61, 61, 360])
def test_a_clock_that_is_off_is_corrected_and_remembered(state: State, ahead: int) -> None:
    clock = SigningClock(FakeClock(NOW), state)

    clock.learn(http_date(NOW + ahead))

    assert clock.now() == NOW + ahead
    assert SigningClock(FakeClock(NOW), state).now() == NOW + ahead
    assert state.read("clock") == {"skew": ahead}


@pytest.mark.parametrize("ahead", [-60, -3, 0, 3, 60])
def test_a_clock_skew_of_up_to_a_minute_is_ignored(state: State, ahead: int) -> None:
    clock = SigningClock(FakeClock(NOW), state)

    clock.learn(http_date(NOW + ahead))

    assert clock.now() == NOW
    assert state.read("clock") is None


def test_a_new_clock_skew_replaces_the_previous_one(state: State) -> None:
    clock = SigningClock(FakeClock(NOW), state)

    clock.learn(http_date(NOW + 360))
    clock.learn(http_date(NOW - 360))

    assert clock.now() == NOW - 360


@pytest.mark.parametrize("date", ["", "soon", "Sat, 21 Nov 2026 07:41", "Sat, 99 Nov 2026 07:41:57 GMT"])
def test_an_invalid_date_header_does_not_change_the_skew(state: State, date: str) -> None:
    clock = SigningClock(FakeClock(NOW + 1000), state)

    clock.learn(date)

    assert clock.skew == 0


@pytest.mark.parametrize("skew", ["x", None, []])
def test_an_invalid_stored_clock_skew_is_ignored(state: State, skew: object) -> None:
    state.write("clock", {"skew": skew})

    assert SigningClock(FakeClock(NOW), state).now() == NOW


def test_a_clock_skew_is_applied_even_if_it_cannot_be_stored(tmp_path: Path) -> None:
    (tmp_path / "run").write_text("a file where the directory should be")
    clock = SigningClock(FakeClock(NOW), State(str(tmp_path / "run")))

    clock.learn(http_date(NOW + 360))

    assert clock.now() == NOW + 360


GROWTH = """
from cloudvip.clouds.oci.signing import sign

def pages_after(keys):
    for number in keys:
        sign(sys.argv[1] + str(number), b"")
    with open("/proc/self/statm") as file:
        return int(file.read().split()[1])

before = pages_after(range(50))
print(pages_after(range(50, 350)) - before)
"""


def test_the_keys_of_old_tokens_do_not_stay_in_memory() -> None:
    # A leak would cost at least one page for each of the 300 keys.
    assert int(run_alone(GROWTH, PEM)) < 150
