# SPDX-License-Identifier: GPL-3.0-or-later
"""The token: fetched, cached, refreshed, replaced."""

from __future__ import annotations

from pathlib import Path

import pytest
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.state import State
from cloudvip.clouds.oci.driver import OciDriver
from cloudvip.clouds.oci.token import Federation, TokenCache, lifetime
from cloudvip.core.config_file import parse

from tests.unit.agent.fakes import TOKEN_LIFETIME, FakeClock
from tests.unit.agent.tapped import Fault, TappedCloud


@pytest.fixture
def federation(cloud: TappedCloud, state: State, clock: FakeClock) -> Federation:
    config = parse({"version": 1, "cloud": "oci", "oci": cloud.settings(), "groups": {}}, "test")
    return Federation(OciDriver(config, state, clock).settings, state, clock)


@pytest.fixture
def session(federation: Federation, state: State, clock: FakeClock) -> TokenCache:
    return TokenCache(federation, state, clock)


def test_a_token_is_reused_until_30_seconds_before_it_expires(
    session: TokenCache, cloud: TappedCloud, clock: FakeClock
) -> None:
    session.credential()
    clock.sleep(TOKEN_LIFETIME - 31)
    session.credential()
    assert len(cloud.of("POST", "/v1/x509")) == 1

    clock.sleep(2)
    session.credential()
    assert len(cloud.of("POST", "/v1/x509")) == 2


def test_a_refresh_is_due_when_the_clock_was_set_back(session: TokenCache, clock: FakeClock) -> None:
    session.credential()
    clock.sleep(-3600)

    assert session.due()


def test_the_old_token_is_kept_if_a_refresh_fails(session: TokenCache, cloud: TappedCloud) -> None:
    old = session.credential()
    cloud.metadata_down = True

    with pytest.raises(CloudError, match="metadata service") as error:
        session.refresh(lambda _: True)

    assert error.value.kind is ErrorKind.RETRYABLE
    assert session.cached() == old


def test_a_refresh_replaces_token_and_key_together(session: TokenCache, cloud: TappedCloud) -> None:
    old = session.credential()

    fresh = session.refresh(lambda _: True)

    assert fresh.token != old.token
    assert fresh.key != old.key
    assert session.cached() == fresh
    assert len(cloud.of("POST", "/v1/x509")) == 2


def test_a_refused_token_is_replaced_once_per_process(session: TokenCache, cloud: TappedCloud) -> None:
    first = session.credential()
    session.replace(first)
    session.replace(first)
    assert len(cloud.of("POST", "/v1/x509")) == 2

    with pytest.raises(CloudError, match="clock") as error:
        session.replace(session.credential())
    assert error.value.kind is ErrorKind.AUTH


@pytest.mark.parametrize("content", ["", "{}", '{"token": "t", "key": "k", "issued": "x", "expires": 1}', "[]"])
def test_a_damaged_token_cache_is_ignored(session: TokenCache, tmp_path: Path, content: str) -> None:
    (tmp_path / "run").mkdir()
    (tmp_path / "run" / "token.json").write_text(content)

    assert session.cached() is None
    assert session.credential().token


def test_a_cache_that_cannot_be_written_does_not_stop_a_claim(session: TokenCache, tmp_path: Path) -> None:
    (tmp_path / "run").write_text("a file where the directory should be")

    assert session.credential().token


@pytest.mark.parametrize(
    ("status", "body", "kind"),
    [
        (401, {"code": "NotAuthenticated", "message": "x"}, ErrorKind.AUTH),
        (503, None, ErrorKind.RETRYABLE),
        (200, {"no": "token"}, ErrorKind.RETRYABLE),
        (200, {"token": "not.a.token"}, ErrorKind.RETRYABLE),
        (200, ["token"], ErrorKind.RETRYABLE),
    ],
)
def test_a_bad_federation_response_raises_the_matching_error_kind(
    session: TokenCache, cloud: TappedCloud, status: int, body: object, kind: ErrorKind
) -> None:
    cloud.faults.append(Fault("POST", "/v1/x509", status, body, count=2))

    with pytest.raises(CloudError, match="federation") as error:
        session.credential()

    assert error.value.kind is kind


def test_federation_is_retried_with_the_old_fingerprint_algorithm_after_a_401(
    session: TokenCache, cloud: TappedCloud
) -> None:
    cloud.faults.append(Fault("POST", "/v1/x509", 401, {"code": "NotAuthenticated", "message": "no"}))

    assert session.credential().token

    algorithms = [call.body.get("fingerprintAlgorithm") for call in cloud.of("POST", "/v1/x509")]
    assert algorithms == ["SHA256", None]


@pytest.mark.parametrize("token", ["", "a.b", "a.e30.c", "a.!!!.c"])
def test_a_malformed_token_raises_cloud_error(token: str) -> None:
    with pytest.raises(CloudError):
        lifetime(token)


@pytest.mark.parametrize("step", [-86400, 86400])
def test_a_step_of_the_clock_neither_ends_nor_prolongs_the_life_of_a_token(
    session: TokenCache, cloud: TappedCloud, clock: FakeClock, monkeypatch: pytest.MonkeyPatch, step: int
) -> None:
    token, now = session.credential().token, clock.now
    monkeypatch.setattr(clock, "now", lambda: now() + step)
    cloud.metadata_down = True

    assert (session.credential().token, session.due()) == (token, False)
    clock.sleep(TOKEN_LIFETIME)
    assert session.due()
