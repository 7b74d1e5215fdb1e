# SPDX-License-Identifier: GPL-3.0-or-later
"""The client of OCI's private-IP API against the lab's cloud."""

from __future__ import annotations

import contextlib
import socket
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import ConfigError
from cloudvip.base.errors import ErrorKind
from cloudvip.base.model import Presence, Vip
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint, Response
from cloudvip.clouds.driver import AssignResult, Location
from cloudvip.clouds.oci.driver import OciDriver
from cloudvip.core.config_file import parse

from tests.unit.agent.fakes import (
    OTHER_VNIC,
    POD1,
    POD1_V6,
    TOKEN_LIFETIME,
    TRANSIT,
    FakeClock,
    break_resolver,
    vip,
)
from tests.unit.agent.tapped import Fault, TappedCloud

VIP, VIP6 = Vip.from_json(POD1), Vip.from_json(POD1_V6)
VIP_ID, VIP6_ID, SUBNET_ID, VNIC_ID = (
    POD1["private_ip_id"],
    POD1_V6["private_ip_id"],
    POD1["subnet_id"],
    POD1["vnic_id"],
)
OBJECTS = "/20160918/privateIps"
NEW_ID = "ocid1.privateip.oc99.lab.made-anew"
ANEW = {**POD1, "private_ip_id": NEW_ID}
NOT_FOUND = {"code": "NotAuthorizedOrNotFound", "message": "no such thing"}
CONFLICT = {"code": "Conflict", "message": "busy"}


class Client(OciDriver):
    """An OciDriver with helpers to claim and locate VIPs."""

    def __init__(self, settings: dict[str, Any], directory: Path, clock: Clock) -> None:
        self.state = State(str(directory / "run"))
        self.clock = clock
        config = parse({"version": 1, "cloud": "oci", "oci": settings, "groups": {}}, "test")
        super().__init__(config, self.state, clock)
        self.refusals: list[str] = []

    def claim(self, *vips: Vip, seconds: float = 50) -> list[AssignResult]:
        """Claim the VIPs and return the results. The abort check returns the entries of `refusals`, then ""."""
        deadline = Deadline(self.clock, seconds)
        results = list(self.assign(vips, deadline, lambda: self.refusals.pop(0) if self.refusals else ""))
        assert len(results) == len(vips)
        return results

    def places(self, *vips: Vip, seconds: float = 20) -> dict[str, Location]:
        return self.locate(vips, Deadline(self.clock, seconds))


@pytest.fixture
def client(cloud: TappedCloud, clock: FakeClock, tmp_path: Path) -> Client:
    return Client(cloud.settings(), tmp_path, clock)


def replace_object(cloud: TappedCloud) -> None:
    """Delete and recreate the VIP's private IP, so that its address has a new OCID."""
    cloud.delete(POD1)
    cloud.create(ANEW, OTHER_VNIC)


@pytest.mark.parametrize(
    ("place", "key", "value", "message"),
    [
        ("oci", "endpoint", "http://x", r"config\.json\.oci\.endpoint: 'http://x': expected an https:// URL"),
        ("oci", "tenancy_id", None, r"config\.json\.oci\.tenancy_id: None: expected the OCID of the tenancy"),
        ("vip", "subnet_id", "", r"VIP pod1\.subnet_id: '': expected the OCID of a subnet"),
        ("vip", "private_ip_id", "known after creation", "expected the OCID of a private IP"),
    ],
)
def test_a_configuration_with_an_invalid_oci_setting_is_refused(
    cloud: TappedCloud, clock: FakeClock, tmp_path: Path, place: str, key: str, value: object, message: str
) -> None:
    data = {"oci": cloud.settings(), "vip": dict(POD1)}
    data[place][key] = value
    groups = {"main": {"revision": "r1", "vips": [data["vip"]]}}
    config = parse({"version": 1, "cloud": "oci", "oci": data["oci"], "groups": groups}, "config.json")

    with pytest.raises(ConfigError, match=message):
        OciDriver(config, State(str(tmp_path)), clock)


def test_a_missing_ipv6_permission_is_named(client: Client, cloud: TappedCloud) -> None:
    cloud.faults += [Fault("PUT", "/ipv6/", 404, NOT_FOUND, count=9), Fault("GET", "/ipv6", 404, NOT_FOUND, count=9)]

    (result,) = client.claim(VIP6)

    assert result.error
    assert "UpdateIpv6: 404" in str(result.error)
    assert "IPV6_UPDATE" in str(result.error)


@pytest.mark.parametrize(
    ("vips", "lists"),
    [
        ((VIP,), {"/20160918/privateIps"}),
        ((VIP6,), {"/20160918/ipv6"}),
        ((VIP, VIP6), {"/20160918/privateIps", "/20160918/ipv6"}),
    ],
)
def test_locate_lists_only_the_ip_families_that_the_vips_use(
    client: Client, cloud: TappedCloud, vips: tuple[Vip, ...], lists: set[str]
) -> None:
    client.claim(*vips)
    cloud.calls.clear()

    assert client.places(*vips) == {vip.address: Location(Presence.HERE) for vip in vips}
    assert {c.path for c in cloud.calls} == lists
    assert len(cloud.calls) == len(lists)


def test_locate_does_not_confuse_an_address_with_a_similar_one(client: Client, cloud: TappedCloud) -> None:
    for address in ("10.0.0.40", "10.0.0.14", "110.0.0.4"):
        cloud.create(vip(address, address, "ens5"), VNIC_ID)

    assert client.places(VIP)[VIP.address].presence is Presence.ELSEWHERE


def test_locate_finds_a_vip_whose_private_ip_was_recreated(client: Client, cloud: TappedCloud) -> None:
    replace_object(cloud)
    cloud.move(ANEW, VNIC_ID)

    assert client.places(VIP)[VIP.address].presence is Presence.HERE


def test_locate_queries_the_vnics_in_parallel(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    client.session.credential()
    together = threading.Barrier(3)
    call = Endpoint.call

    def meet(endpoint: Endpoint, method: str, target: str, *rest: Any) -> Response:
        # Only some lists have a second page.
        if "&page=" not in target:
            together.wait(timeout=10)
        return call(endpoint, method, target, *rest)

    monkeypatch.setattr(Endpoint, "call", meet)

    located = client.places(Vip.from_json(TRANSIT), VIP, VIP6)

    assert {place.presence for place in located.values()} == {Presence.ELSEWHERE}


def test_locate_stops_paging_once_it_has_found_all_vips(client: Client, cloud: TappedCloud) -> None:
    client.claim(VIP)

    assert client.places(VIP)[VIP.address].presence is Presence.HERE
    assert len(cloud.of("GET", OBJECTS)) == 1


def test_a_failed_list_call_makes_only_its_own_vips_unknown(client: Client, cloud: TappedCloud) -> None:
    client.claim(VIP, VIP6)
    cloud.faults.append(Fault("GET", "/ipv6", 503, count=9))

    located = client.places(VIP, VIP6)

    assert located[VIP.address].presence is Presence.HERE
    assert located[VIP6.address].presence is Presence.UNKNOWN
    assert "ListIpv6s: 503" in located[VIP6.address].detail


@pytest.fixture
def deaf(client: Client, cloud: TappedCloud, tmp_path: Path) -> Iterator[Client]:
    """A client with a real clock and a valid token, whose API accepts connections and never responds."""
    client.session.credential()
    with socket.create_server(("127.0.0.1", 0)) as listener:
        settings = {**cloud.settings(), "endpoint": f"https://127.0.0.1:{listener.getsockname()[1]}"}
        yield Client(settings, tmp_path, Clock())


def test_locate_does_not_trust_a_list_that_lags_behind_a_move(client: Client, cloud: TappedCloud) -> None:
    client.claim(VIP, VIP6)
    cloud.faults.append(Fault("GET", OBJECTS, 200, []))

    located = client.places(VIP, VIP6)

    assert {place.presence for place in located.values()} == {Presence.HERE}
    assert len(cloud.of("GET", f"{OBJECTS}/")) == 1


@pytest.mark.parametrize(
    ("status", "presence"),
    [(200, Presence.ELSEWHERE), (404, Presence.ELSEWHERE), (500, Presence.UNKNOWN), (429, Presence.UNKNOWN)],
)
def test_a_vip_missing_from_the_list_is_elsewhere_only_if_a_direct_read_confirms_it(
    client: Client, cloud: TappedCloud, status: int, presence: Presence
) -> None:
    if status != 200:
        cloud.faults.append(Fault("GET", f"{OBJECTS}/", status, NOT_FOUND))

    assert client.places(VIP)[VIP.address].presence is presence


def test_an_api_that_never_answers_is_unknown_at_the_deadline(deaf: Client) -> None:
    began = time.monotonic()

    located = deaf.places(VIP, VIP6, seconds=0.3)

    assert time.monotonic() - began < 5
    assert {place.presence for place in located.values()} == {Presence.UNKNOWN}
    assert all(place.detail for place in located.values())


def test_a_claim_ends_at_its_deadline_whatever_the_api_does(deaf: Client) -> None:
    began = time.monotonic()

    results = deaf.claim(VIP, VIP6, seconds=0.3)

    assert time.monotonic() - began < 5
    assert [r.error.kind for r in results if r.error] == [ErrorKind.RETRYABLE] * 2


def test_a_claim_ends_at_its_deadline_when_the_metadata_service_hangs(cloud: TappedCloud, tmp_path: Path) -> None:
    began = time.monotonic()
    with socket.create_server(("127.0.0.1", 0)) as listener:
        settings = {**cloud.settings(), "metadata_url": f"http://127.0.0.1:{listener.getsockname()[1]}/opc/v2"}
        (result,) = Client(settings, tmp_path, Clock()).claim(VIP, seconds=0.3)

    assert time.monotonic() - began < 3
    assert result.error
    assert cloud.calls == []


def test_a_node_that_froze_after_a_failed_attempt_to_claim_a_vip_does_not_retry(
    client: Client, cloud: TappedCloud
) -> None:
    cloud.faults.append(Fault("PUT", "", 503))
    client.refusals = ["", "this node stalled for 31 s"]

    (result,) = client.claim(VIP)

    assert result.error
    assert result.error.kind is ErrorKind.FATAL
    assert len(cloud.of("PUT", "")) == 1


@pytest.mark.parametrize("status", [409, 412])
@pytest.mark.parametrize(
    ("owner", "failed_reads", "methods"),
    [
        pytest.param(VNIC_ID, 0, ["PUT", "GET"], id="with oneself"),
        pytest.param(OTHER_VNIC, 0, ["PUT", "GET", "PUT"], id="with another node"),
        pytest.param(OTHER_VNIC, 1, ["PUT", "GET", "PUT"], id="the read fails"),
    ],
)
def test_after_a_conflict_the_move_is_repeated_unless_a_read_shows_the_vip_here(
    client: Client, cloud: TappedCloud, status: int, owner: str, failed_reads: int, methods: list[str]
) -> None:
    cloud.move(POD1, owner)
    cloud.faults += [Fault("PUT", "", status, CONFLICT), Fault("GET", OBJECTS, 500, count=failed_reads)]

    (result,) = client.claim(VIP)

    assert result.error is None
    assert [c.method for c in cloud.calls if c.path.startswith(OBJECTS)] == methods
    assert cloud.vnic_of(POD1) == VNIC_ID


def test_retries_are_counted_separately_for_each_kind_of_error(client: Client, cloud: TappedCloud) -> None:
    cloud.faults += [Fault("PUT", "", 429, count=6), Fault("PUT", "", 409, CONFLICT), Fault("PUT", "", 404, NOT_FOUND)]

    (result,) = client.claim(VIP)

    assert result.error is None
    assert result.attempts == 9
    # After the 409 the client reads the object, and after the 404 it looks the address up.
    assert [c.path for c in cloud.of("GET", OBJECTS)] == [f"{OBJECTS}/{VIP_ID}", OBJECTS]


@pytest.mark.parametrize("failed_reads", [0, 1])
def test_a_recreated_private_ip_is_found_by_its_address_and_moved(
    client: Client, cloud: TappedCloud, failed_reads: int
) -> None:
    replace_object(cloud)
    cloud.faults.append(Fault("GET", OBJECTS, 503, count=failed_reads))

    (result,) = client.claim(VIP)

    assert result.error is None
    assert result.vip == VIP
    assert NEW_ID in result.note
    assert cloud.vnic_of(ANEW) == VNIC_ID
    assert len([call for call in cloud.of("GET", OBJECTS) if "page" not in call.query]) == 1 + failed_reads


def test_a_claim_never_creates_a_missing_private_ip(client: Client, cloud: TappedCloud) -> None:
    cloud.delete(POD1)

    (result,) = client.claim(VIP)

    assert (result.error, result.missing) == (None, f"the private IP 10.0.0.4 does not exist in {SUBNET_ID}")
    assert {c.path for c in cloud.of("POST", "")} == {"/v1/x509"}
    assert [c.path for c in cloud.of("GET", OBJECTS)] == [OBJECTS, f"{OBJECTS}/{VIP_ID}"]


@pytest.mark.parametrize("listed", [True, False])
def test_a_missing_permission_is_distinguished_from_a_missing_object(
    client: Client, cloud: TappedCloud, listed: bool
) -> None:
    if not listed:
        cloud.faults.append(Fault("GET", f"{OBJECTS}?", 200, [], count=9))
    cloud.move(POD1, None)
    cloud.faults.append(Fault("PUT", "", 404, NOT_FOUND, count=9))

    (result,) = client.claim(VIP)

    assert result.error
    assert "PRIVATE_IP_UPDATE" in str(result.error)
    assert f"the object exists, so it is the permission or this node's VNIC {VNIC_ID}" in str(result.error)


def test_without_any_permission_the_error_names_the_policy_needed_to_move_the_vip(
    client: Client, cloud: TappedCloud
) -> None:
    cloud.faults += [Fault("PUT", "", 404, NOT_FOUND, count=9), Fault("GET", OBJECTS, 404, NOT_FOUND, count=9)]

    (result,) = client.claim(VIP)

    assert result.error
    assert "UpdatePrivateIp: 404" in str(result.error)
    assert "permission or object missing; the policy needs: allow dynamic-group" in str(result.error)
    assert "PRIVATE_IP_UPDATE" in str(result.error)
    assert len(cloud.of("PUT", "")) == 4


def test_a_vip_without_a_known_subnet_is_not_looked_up(client: Client, cloud: TappedCloud) -> None:
    replace_object(cloud)

    (result,) = client.claim(Vip.from_json({**POD1, "subnet_id": ""}))

    assert result.error
    assert "PRIVATE_IP_UPDATE" in str(result.error)
    assert cloud.of("GET", OBJECTS) == []


def test_a_claim_without_a_token_fails_fast_so_that_another_node_can_try(
    client: Client, cloud: TappedCloud, clock: FakeClock
) -> None:
    cloud.faults.append(Fault("POST", "/v1/x509", 503, count=99))

    (result,) = client.claim(VIP)

    assert result.error
    assert "federation: 503" in str(result.error)
    assert (result.attempts, len(cloud.of("POST", "/v1/x509"))) == (2, 2)
    assert clock.monotonic() < 5


def test_a_token_is_used_until_it_expires_if_it_cannot_be_renewed(
    client: Client, cloud: TappedCloud, clock: FakeClock
) -> None:
    client.session.credential()
    clock.sleep(TOKEN_LIFETIME - 10)
    cloud.metadata_down = True

    assert client.claim(VIP)[0].error is None

    clock.sleep(11)
    (result,) = client.claim(VIP, seconds=1)
    assert "metadata service" in str(result.error)


def test_a_failing_metadata_service_is_not_asked_for_each_address(client: Client, cloud: TappedCloud) -> None:
    cloud.metadata_down = True
    vips = [VIP._replace(address=f"10.0.0.{n}") for n in range(32)]
    first = threading.Barrier(32)
    credential, asking, all_ask = client.session.credential, [], threading.Event()

    class Slow(list):
        """A real service takes long enough for all threads to wait for its answer."""

        def append(self, call):
            all_ask.wait(timeout=10)
            super().append(call)

    cloud.metadata_calls = Slow()

    with pytest.MonkeyPatch.context() as patch:

        def all_at_once() -> object:
            with contextlib.suppress(threading.BrokenBarrierError):
                first.wait(timeout=10)
            asking.append(None)
            if len(asking) >= len(vips):
                all_ask.set()
            return credential()

        patch.setattr(client.session, "credential", all_at_once)
        results = client.claim(*vips, seconds=0.1)

    assert all("metadata service" in str(r.error) for r in results)
    assert len(cloud.metadata_calls) <= 3


@pytest.mark.parametrize("ahead", [-360.0, 360.0])
def test_a_clock_that_is_six_minutes_off_is_corrected_without_a_new_token(
    client: Client, cloud: TappedCloud, ahead: float
) -> None:
    client.session.credential()
    cloud.ahead = ahead

    results = client.claim(VIP, VIP6)

    assert [r.error for r in results] == [None, None]
    assert len(cloud.of("POST", "/v1/x509")) == 1
    assert (client.state.read("clock") or {})["skew"] == pytest.approx(ahead, abs=2)


@pytest.mark.parametrize("ahead", [-360.0, 360.0])
def test_a_node_whose_clock_is_six_minutes_off_gets_its_first_token(
    client: Client, cloud: TappedCloud, clock: FakeClock, ahead: float
) -> None:
    cloud.ahead = ahead

    credential = client.session.credential()

    # The token's times follow the node's own clock, even if that clock is wrong.
    assert credential.issued == clock.now()
    assert credential.expires == clock.now() + TOKEN_LIFETIME
    assert client.claim(VIP)[0].error is None
    assert len(cloud.of("POST", "/v1/x509")) == 2
    assert len(cloud.of("PUT", "")) == 1


def test_the_stored_clock_skew_is_dropped_once_the_clock_is_corrected(
    client: Client, cloud: TappedCloud, tmp_path: Path
) -> None:
    cloud.ahead = 360.0
    client.claim(VIP)
    cloud.ahead = 0.0
    later = Client(cloud.settings(), tmp_path, client.clock)

    assert later.claim(VIP)[0].error is None
    assert later.state.read("clock") is None
    assert len(cloud.of("POST", "/v1/x509")) == 2


def test_a_401_without_clock_skew_is_retried_with_a_new_token(client: Client, cloud: TappedCloud) -> None:
    cloud.faults.append(Fault("PUT", "", 401, {"code": "NotAuthenticated", "message": "no"}))

    assert client.claim(VIP)[0].error is None
    assert len(cloud.of("POST", "/v1/x509")) == 2
    assert len(cloud.of("PUT", "")) == 2


def test_a_takeover_needs_no_dns(client: Client, cloud: TappedCloud, tmp_path: Path) -> None:
    settings = {**cloud.settings(), "endpoint": cloud.url.replace("127.0.0.1", "localhost")}
    warm = Client(settings, tmp_path, client.clock)
    warm.session.credential()
    warm.endpoints[0].cache_addresses()
    cloud.metadata_down = True

    with pytest.MonkeyPatch.context() as patch:
        break_resolver(patch)
        (result,) = Client(settings, tmp_path, client.clock).claim(VIP)

    assert result.error is None
    assert cloud.vnic_of(POD1) == VNIC_ID


def test_one_failure_in_a_claim_of_many_addresses_does_not_affect_the_others(
    client: Client, cloud: TappedCloud
) -> None:
    vips = []
    for number in range(40):
        key, address = f"ocid1.privateip.oc99.lab.{number}", f"10.0.0.{number}"
        vips.append({**POD1, "address": address, "private_ip_id": key})
        cloud.create(vips[-1], OTHER_VNIC)
    cloud.faults.append(Fault("PUT", "lab.7", 400, {"code": "InvalidParameter", "message": "no"}))

    results = client.claim(*map(Vip.from_json, vips))

    assert {r.vip.address for r in results if r.error} == {"10.0.0.7"}
    assert [cloud.vnic_of(v) for v in vips].count(VNIC_ID) == 39
    assert len(cloud.of("PUT", "")) == 40


@pytest.mark.parametrize(("call_seconds", "limits"), [(None, {"POST": 10, "PUT": 8}), (20, {"POST": 20, "PUT": 20})])
def test_call_seconds_limits_each_call_of_a_claim_and_the_fetch_of_its_token(
    client: Client, monkeypatch: pytest.MonkeyPatch, call_seconds: float | None, limits: dict[str, int]
) -> None:
    send, seen = Endpoint.call, {}

    def call(endpoint: Endpoint, method: str, *arguments: Any) -> Response:
        seen[method] = round(arguments[3])
        return send(endpoint, method, *arguments)

    monkeypatch.setattr(Endpoint, "call", call)
    client.call_seconds = call_seconds or client.call_seconds

    (result,) = client.claim(VIP)

    assert not result.error
    assert seen == {"GET": 5, **limits}


def test_vips_that_keep_failing_do_not_keep_the_others_from_their_first_attempt(
    client: Client, cloud: TappedCloud, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("cloudvip.base.retry._POOL", 1)
    cloud.faults.append(Fault("PUT", VIP6_ID, 503, count=99))

    failed, moved = client.claim(VIP6, VIP, seconds=15)

    assert [call.path.rpartition("/")[2] for call in cloud.of("PUT", "")][:3] == [VIP6_ID, VIP_ID, VIP6_ID]
    assert "503" in str(failed.error)
    assert not moved.error
