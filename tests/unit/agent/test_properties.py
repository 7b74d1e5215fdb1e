# SPDX-License-Identifier: GPL-3.0-or-later
"""Property tests: invariants of the decisions, and that each parser returns a result or raises its own error."""

from __future__ import annotations

import contextlib
import json
import tempfile
from pathlib import Path
from xml.etree import ElementTree

import pytest
from cloudvip.base import interfaces, netdev, transport
from cloudvip.base.config import ConfigError, Reader, read
from cloudvip.base.errors import CloudError
from cloudvip.base.model import LinkState, Observation, Outcome, Presence, Vip, decide_audit, decide_monitor
from cloudvip.base.mtu import Mtus
from cloudvip.base.netdev import observations
from cloudvip.base.process import ProcessError
from cloudvip.base.state import State
from cloudvip.base.systemd import Unit
from cloudvip.clouds.l2 import neighbours
from cloudvip.clouds.oci.token import lifetime
from cloudvip.core import checks, config_file, services
from cloudvip.engines.keepalived import adverts
from cloudvip.engines.keepalived.config import election_seconds
from cloudvip.engines.keepalived.consumer import latest_events
from cloudvip.engines.pacemaker import alerts, crm_mon, quorum
from hypothesis import example, given, settings
from hypothesis import strategies as st

from tests.unit.agent.engines.test_engine import WELL
from tests.unit.agent.fakes import POD1, POD1_V6, FakeIp

quick = settings(max_examples=60)


def pieces(*words, most=12):
    """A strategy for texts made of a format's tokens. A parser would reject purely random text at once."""
    return st.lists(st.sampled_from(words) | st.text(max_size=2), max_size=most).map("".join)


def mutations(value):
    """Yield variants of a JSON value in which one part is missing or replaced by an odd value."""
    odd = (None, True, -1, 0, 1.5, 1e999, 10**400, "", "x", "\0", "é", ":", [], [[]], [None], {}, {"x": 1})
    yield from odd
    if isinstance(value, dict):
        for key, part in value.items():
            yield {other: kept for other, kept in value.items() if other != key}
            yield from ({**value, key: changed} for changed in mutations(part))
    elif isinstance(value, list):
        for at, part in enumerate(value):
            yield from ([*value[:at], changed, *value[at + 1 :]] for changed in mutations(part))


@pytest.fixture(scope="module")
def directory():
    with tempfile.TemporaryDirectory() as name:
        yield Path(name)


# Decisions

VIPS = [Vip.from_json({**POD1, "address": f"10.0.0.{number}"}) for number in range(4)]
STATES = st.tuples(st.booleans(), st.booleans(), *map(st.sampled_from, (Presence, Presence, LinkState)))
GROUPS = st.lists(STATES, max_size=len(VIPS)).map(
    lambda states: [Observation(VIPS[i], *s) for i, s in enumerate(states)]
)
OPTIONS = st.fixed_dictionaries({name: st.booleans() for name in ("interrupted", "repair", "exclusive")})


@given(GROUPS, st.booleans())
def test_an_audit_treats_a_vip_whose_cloud_location_is_unknown_as_assigned_to_this_node(group, exclusive):
    unknown = [seen._replace(cloud=Presence.UNKNOWN) for seen in group]
    here = [seen._replace(cloud=Presence.HERE) for seen in group]

    assert decide_audit(unknown, (), exclusive) == decide_audit(here, (), exclusive)


@given(GROUPS, OPTIONS)
def test_a_monitor_adds_only_claimed_vips_and_only_to_repair_and_a_failure_has_a_reason(group, options):
    decision = decide_monitor(group, **options)

    allowed = [seen.vip for seen in group if seen.claimed and options["repair"]]
    assert [vip for vip in decision.add if vip not in allowed] == []
    assert decision.outcome is not Outcome.FAILED or (decision.reason and not decision.add)


# HTTP

HTTP = pieces(
    *("HTTP/1.1", " 200", " 100", " 204", " OK", "\r\n", "\r\n\r\n", "content-length: ", "transfer-encoding: chunked"),
    *("0", "2", "-2", "-7", "ff", ";x", "{}", "²"),
).map(str.encode)
CHUNKED = b"HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n"
HEADS = st.sampled_from([b"", b"HTTP/1.1 200 OK\r\n", b"HTTP/1.1 200 OK\r\ncontent-length: ", CHUNKED])


@given(HEADS, HTTP, st.booleans())
@example(b"HTTP/1.1\r\n\r\n", b"", True)
@example(b"HTTP/1.1 100 Continue\r\n\r\n" * 2000, b"", False)
def test_any_http_response_is_parsed_or_incomplete_or_raises_value_error(head, rest, ended):
    with contextlib.suppress(ValueError):
        transport.parse(head + rest, ended)


@pytest.mark.parametrize("answer", [CHUNKED + b"-2\r\nab\r\n0\r\n", b"HTTP/1.1 200 OK\r\ncontent-length: -1\r\n\r\nab"])
def test_an_http_response_with_a_negative_length_is_refused(answer):
    with pytest.raises(ValueError, match="length"):
        transport.parse(answer, True)


@quick
@given(st.lists(st.binary(min_size=1, max_size=20), max_size=4), st.booleans(), st.data())
def test_a_complete_body_is_parsed_and_a_truncated_one_is_not(parts, chunked, data):
    body = b"".join(parts)
    if chunked:
        answer = CHUNKED + b"".join(b"%x\r\n%s\r\n" % (len(part), part) for part in parts) + b"0\r\n"
    else:
        answer = b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)

    assert transport.parse(answer, False).body == body
    assert transport.parse(answer[: data.draw(st.integers(0, len(answer) - 1))], True) is None


@quick
@given(
    st.integers(200, 599),
    pieces("[", "{", '"code"', ":", "1", "}", "]").map(str.encode),
    pieces("1", "e9", "inf", "nan", "-"),
)
@example(500, b"[" * 100_000, "nan")
def test_any_response_body_parses_as_json_or_raises_cloud_error(status, body, retry_after):
    response = transport.Response(status, {"retry-after": retry_after}, body)
    with contextlib.suppress(CloudError):
        response.json()
    with contextlib.suppress(CloudError):
        transport.raise_for_status(response, "call")


@quick
@given(pieces(".", "e30", "W10", "eyJleHAiOjF9", "="))
def test_any_token_yields_a_lifetime_or_raises_cloud_error(token):
    with contextlib.suppress(CloudError):
        lifetime(token)


# Output of programs, and packets from the network

LINK = {**json.loads(FakeIp()(["ip", "-json", "address", "show"], b""))[1], "mtu": 1500}
ROUTE = {"dst": "default", "gateway": "10.0.0.1", "dev": "ens5", "table": "7001"}
RULE = {"src": "10.0.0.4", "table": "7001", "priority": 7000}


def test_any_output_of_ip_parses_or_raises_netdev_error():
    vip = Vip.from_json({**POD1, "interface": "renamed", "by_mac": False})
    for links in mutations([LINK]):
        with contextlib.suppress(netdev.NetdevError):
            netdev.observe(netdev.parse(json.dumps(links)), vip)
    for outputs in mutations({"links": [LINK], "routes": [ROUTE], "rules": [RULE]}):
        if isinstance(outputs, dict) and len(outputs) == 3:
            with contextlib.suppress(netdev.NetdevError):
                interfaces.plan([], interfaces.parse(*outputs.values()))


WORDS = ("MASTER", "BACKUP", "FAULT", "STOP", "DELETED")


@quick
@given(st.lists(st.tuples(st.sampled_from("ab"), st.sampled_from(WORDS)) | st.binary(max_size=8), max_size=8))
def test_the_last_state_of_each_instance_in_the_fifo_wins(items):
    lines = [item if isinstance(item, bytes) else 'INSTANCE "{}" {} 100'.format(*item).encode() for item in items]

    events = latest_events(lines)

    assert {event.instance: event.vrrp_state for event in events} == dict(i for i in items if isinstance(i, tuple))


@quick
@given(
    pieces("INSTANCE ", '"', "main", " MASTER", "_RX_LOWER_PRI", " -1", " 100").map(str.encode), st.binary(max_size=4)
)
def test_any_line_in_the_fifo_is_an_event_or_ignored(line, noise):
    assert len(latest_events([line, line.replace(b"main", noise)])) <= 2


@quick
@given(pieces("advert_int ", "vrrp_startup_delay ", " down_timer_adverts ", "1", ".", "0.1", "\n"))
@example("advert_int 1.2.3")
def test_any_keepalived_conf_yields_a_positive_election_time(directory, text):
    (directory / "keepalived.conf").write_bytes(text.encode() + b"\n# Z\xfcrich\n")

    assert election_seconds(str(directory / "keepalived.conf")) > 0


@quick
@given(st.binary(max_size=64))
def test_no_arp_ndp_or_vrrp_packet_crashes_its_parser(packet):
    neighbours.parse_arp(packet)
    neighbours.parse_advertisement(packet)
    adverts.record_advert(packet, {})


@quick
@given(pieces("LoadState", "ActiveState", "=", "loaded", "active", "\n", "12").map(str.encode) | st.binary(max_size=4))
def test_any_output_of_systemctl_parses_or_raises_process_error(shown):
    file = Reader({"services": {"main": [{"unit": "no-such-unit"}]}}, "config")
    unit = Unit("web", 1, lambda *_: shown)

    assert list(services.service_states(file, "main", lambda *_: shown)) == ["no-such-unit"]
    unit.active_state()
    with contextlib.suppress(ProcessError):
        unit.started()


@quick
@given(
    pieces("Total votes: ", "Quorum: ", "Flags: ", "2Node", "2", "\n", "A,V,NMW ", "(local)"),
    pieces("1", ".", "-", "n1", "+fenced"),
)
def test_no_quorum_output_or_alert_name_crashes_its_parser(shown, name):
    quorum.read(shown, "device")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(alerts, "run_command", lambda _: b"")
        alerts.events([name], [])


@quick
@given(pieces("INFINITY", "-", "+", "1", most=3))
def test_any_fail_count_of_crm_mon_parses(count):
    seen = ElementTree.fromstring(WELL)
    seen.find(".//resource_history").set("fail-count", count)

    list(crm_mon.find_obstacles(seen, "n2"))


# Files

INTERFACE = {"mac": POD1["mac"], "address": "10.0.0.5", "prefix": 28, "gateway": "10.0.0.1", "table": 7001, "vips": []}
CONFIG = {
    "version": 1,
    "cloud": "none",
    "groups": {"main": {"revision": "r1", "vips": [POD1_V6]}},
    "vrrp": {"main": 1},
    "nodes": {"owner": "n1"},
    "node": "n1",
    "services": {"main": [{"unit": "web"}]},
    "interfaces": [{**INTERFACE, "mtu": 1500}],
    "shared_interfaces": [{**INTERFACE, "ipv6_subnet": "2001:db8::/64"}],
    "mtus": {"10.0.0.5": 1500},
}


def test_any_configuration_parses_or_raises_config_error():
    for data in mutations(CONFIG):
        with contextlib.suppress(ConfigError):
            config = config_file.parse(data, "config.json")
            interfaces.vip_interfaces(config.file)
            Mtus(config.file, State())
            services.configured_services(config.file, "main")


@pytest.mark.parametrize(
    "own",
    [
        {"type": "tcp", "host": "localhost", "port": 80},
        {"type": "http", "url": "http://localhost:80/", "status": 200},
        {"type": "process", "process": "web"},
        {"type": "script", "command": "/bin/true"},
    ],
)
def test_any_health_check_parses_or_raises_config_error(own):
    for data in mutations({"name": "web", "timeout": 1, "fall": 1, **own}):
        with contextlib.suppress(ConfigError):
            checks.parse(Reader(data, "check"))


@quick
@given(st.binary(max_size=8) | pieces("{", "}", "[", '"a"', ":", "1").map(str.encode))
@example(b"[" * 100_000)
def test_any_file_parses_as_json_or_raises_config_error(directory, content):
    (directory / "any.json").write_bytes(content)

    State(str(directory)).read("any")
    with contextlib.suppress(ConfigError):
        read(str(directory / "any.json"))


def test_any_damaged_claim_file_is_ignored_or_can_be_released(directory):
    state, ip = State(str(directory)), netdev.Netdev(FakeIp())
    found = ip.read()
    vip = {**POD1, "interface": "renamed", "by_mac": False}
    for data in mutations({"revision": "r1", "complete": True, "vips": [vip], "pending": {}, "since": {"a": 1.0}}):
        state.write("claimed-main", data)

        seen = observations(None, state.claim("main"), found)

        ip.remove(found, [each.vip for each in seen])
