# SPDX-License-Identifier: GPL-3.0-or-later
"""The table and the JSON of `cloudvip status`, especially when something is wrong."""

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any

import pytest
from cloudvip.base.clock import duration
from cloudvip.base.model import Cause, Pending

from tests.unit.agent.conftest import Bench
from tests.unit.agent.emulated import Node, private_ip
from tests.unit.agent.fakes import OTHER_VNIC, POD1, POD1_V6, TRANSIT, status, vip
from tests.unit.agent.health_checks import exists, script, write
from tests.unit.agent.tapped import Fault
from tests.unit.growth import is_linear

pytestmark = pytest.mark.usefixtures("root")


def data(node: Node) -> dict[str, Any]:
    code, output, _ = node.run("status", "--json")
    assert code == 0
    return json.loads(output)


def columns(node: Node) -> list[dict[str, str]]:
    """Return the first two rows of the status table, as dictionaries keyed by column heading."""
    lines = node.run("status")[1].splitlines()
    heads = lines[0].split()
    ends = [lines[0].index(head) for head in heads[1:]] + [None]
    return [
        {head: line[lines[0].index(head) : end].strip() for head, end in zip(heads, ends, strict=True)}
        for line in lines[1:3]
    ]


def test_the_holder_shows_its_vips_as_claimed_and_present(node: Node) -> None:
    node.mover.claim("main", 20)
    node.clock.sleep(7300)

    group = data(node)["groups"]["main"]

    assert (group["claimed"], group["revision"], group["claimed_revision"]) == (True, "r1", "r1")
    assert [(v["wanted"], v["cloud"], v["local"], v["link"], v["cloud_vnic_id"]) for v in group["vips"]] == [
        (True, "here", "here", "up", node.vnic("ens3")),
        (True, "here", "here", "up", node.vnic("ens5")),
    ]
    assert {v["claimed_seconds_ago"] for v in group["vips"]} == {7300}


def test_a_standby_shows_the_holder_of_each_vip_with_one_call_per_subnet(node: Node, tmp_path: Path) -> None:
    other = Node(node.lab, "vr2", tmp_path)
    other.mover.claim("main", 20)
    # The first status also tests the API calls of a takeover, and caches the result.
    data(node)
    node.lab.events.clear()

    group = data(node)["groups"]["main"]

    assert group["claimed"] is False
    assert [(v["cloud"], v["local"], v["claimed_at"], v["cloud_vnic_id"]) for v in group["vips"]] == [
        ("elsewhere", "elsewhere", None, other.vnic("ens3")),
        ("elsewhere", "elsewhere", None, other.vnic("ens5")),
    ]
    assert [node.calls(m, "/20160918/") for m in ("GET", "PUT")] == [2, 0]


def test_a_vip_omitted_from_a_list_response_is_not_reported_as_missing(bench: Bench) -> None:
    bench.cloud.faults.append(Fault("GET", "/privateIps?", 200, [], count=9))
    bench.cloud.move(POD1, None)
    bench.cloud.delete(TRANSIT)

    vips = {v["address"]: (v["cloud"], v["detail"]) for v in status(bench.mover)["groups"]["main"]["vips"]}

    assert vips[POD1["address"]] == ("elsewhere", "")
    assert "does not exist" in vips[TRANSIT["address"]][1]


def test_a_page_token_with_special_characters_is_url_encoded(bench: Bench) -> None:
    bench.configure(POD1)
    bench.cloud.faults.append(Fault("GET", "/privateIps", 200, [], {"opc-next-page": "a+b/c="}))
    bench.cloud.faults.append(Fault("GET", "/privateIps", 200, []))

    status(bench.mover)

    assert [call.query.get("page") for call in bench.cloud.of("GET", "/privateIps")][:2] == [None, ["a+b/c="]]


def test_a_recreated_ipv6_object_is_found_in_any_notation(bench: Bench) -> None:
    bench.configure(POD1_V6)
    anew = {"id": "ocid1.ipv6.oc99.lab.new", "ipAddress": "2001:0DB8:0:0:0:0:0:4", "vnicId": OTHER_VNIC}
    bench.cloud.faults.append(Fault("GET", "/ipv6?", 200, [anew], count=9))

    assert [v["detail"] for v in status(bench.mover)["groups"]["main"]["vips"]] == [
        "its object is ocid1.ipv6.oc99.lab.new now; run the playbook"
    ]


def test_the_status_table_shows_each_vip_the_token_s_age_and_whether_the_node_would_take_over(node: Node) -> None:
    node.mover.claim("main", 20)
    data(node)
    node.clock.sleep(50)

    lines = node.run("status")[1].splitlines()

    assert "  ".join(lines[0].split()) == "GROUP  VIP  ADDRESS  INTERFACE  WANTED  CLAIMED  CLOUD  LOCAL  LINK  NOTE"
    assert lines[2].split() == ["main", "pod1", "10.0.0.4", "ens5", "yes", "50", "s", "ago", "here", "here", "up"]
    assert "token: 50 s old, 19 min left" in lines
    assert lines[-1] == "this node would take over"


def test_the_note_column_names_the_holder_and_a_missing_or_recreated_object(node: Node, tmp_path: Path) -> None:
    assert [row["NOTE"] for row in columns(node)] == ["held by nobody"] * 2

    other = Node(node.lab, "vr2", tmp_path)
    other.mover.claim("main", 20)
    assert columns(node)[1]["NOTE"] == f"held by {other.vnic('ens5')}"

    node.lab.do(node.lab.cloud.delete_private_ip(private_ip(node.lab, POD1).id))
    assert "does not exist" in columns(node)[1]["NOTE"]

    node.lab.do(node.lab.cloud.create_private_ip(vnic_id=node.vnic("ens5"), address=POD1["address"]))
    assert columns(node)[1]["CLOUD"] == "here"
    assert f"its object is {private_ip(node.lab, POD1).id} now" in columns(node)[1]["NOTE"]


def test_an_api_that_refuses_connections_is_reported_once_as_unknown(node: Node) -> None:
    node.mover.claim("main", 20)
    node.configure(endpoint="https://127.0.0.1:9")

    output = node.run("status")[1]

    assert {v["cloud"] for v in data(node)["groups"]["main"]["vips"]} == {"unknown"}
    assert [row["LOCAL"] for row in columns(node)] == ["here", "here"]
    assert output.count("cloud: unknown: ") == output.count("would not take over") == 1


@pytest.mark.parametrize("service", ["api", "imds"])
def test_a_cloud_that_never_answers_is_unknown_in_time(
    node: Node, service: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("cloudvip.report.status._SECONDS", 0.5)
    node.mover.claim("main", 20)
    node.lab.fault(effect="hang", service=service)
    if service == "imds":
        node.state.remove("token")

    began = time.monotonic()
    vips = data(node)["groups"]["main"]["vips"]

    assert time.monotonic() - began < 4
    assert {v["cloud"] for v in vips} == {"unknown"}
    assert {v["local"] for v in vips} == {"here"}


def test_interfaces_that_cannot_be_read_are_unknown(node: Node) -> None:
    node.ip.broken = "ip cannot be run"

    assert {v["local"] for v in data(node)["groups"]["main"]["vips"]} == {"unknown"}
    assert "interfaces: unknown: ip cannot be run" in node.run("status")[1]


def test_failing_health_checks_are_listed_with_their_reasons(node: Node, tmp_path: Path) -> None:
    write(node.checks_file, exists("web", tmp_path / "up"), script("own", "/bin/true"))

    assert data(node)["failing_checks"] == {"web": "/usr/bin/test failed with status 1"}
    assert node.run("status")[1].endswith("would not take over: check web fails: /usr/bin/test failed with status 1\n")

    (tmp_path / "up").touch()
    assert data(node)["failing_checks"] == {}


def test_a_missing_service_is_always_shown_and_an_inactive_one_only_on_the_holder(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    said = {"nginx": "inactive", "old": "not-found"}
    monkeypatch.setattr("cloudvip.report.status.service_states", lambda _config, _group: said)
    assert "service nginx" not in node.run("status")[1]
    assert "service old of main: not-found" in node.run("status")[1]

    node.mover.claim("main", 20)

    assert "service nginx of main: inactive" in node.run("status")[1]
    assert data(node)["groups"]["main"]["services"] == said


def test_the_age_and_result_of_the_last_audit_are_shown(node: Node) -> None:
    assert "audit" not in node.run("status")[1]
    node.mover.claim("main", 20)
    assert "audit of main: none since it was claimed" in node.run("status")[1]

    node.state.write("audit-main", {"at": node.clock.now() - 40, "cloud": {}, "problem": "", "reclaims": {}})
    assert "audit of main: 40 s ago: the VIPs are as they should be" in node.run("status")[1]

    node.state.write("audit-main", {"at": node.clock.now() - 400, "problem": "the cloud delivers elsewhere"})
    assert "audit of main: 7 min ago: the cloud delivers elsewhere" in node.run("status")[1]
    assert data(node)["groups"]["main"]["audit"] == {"age_seconds": 400, "problem": "the cloud delivers elsewhere"}


@pytest.mark.parametrize(("skew", "side"), [(400.0, "7 min behind"), (-400.0, "7 min ahead of")])
def test_a_clock_skew_is_shown_with_its_direction(node: Node, skew: float, side: str) -> None:
    assert "clock" not in node.run("status")[1]

    node.configure(endpoint="https://127.0.0.1:9")
    node.state.write("clock", {"skew": skew, "at": node.clock.now()})

    assert data(node)["clock_skew_seconds"] == skew
    assert f"clock: {side} the cloud's" in node.run("status")[1]


def test_removed_and_pending_vips_have_a_note(node: Node) -> None:
    node.mover.claim("main", 20)
    gone = node.vips.pop()
    node.configure()
    claim = node.state.claim("main")
    assert claim
    node.state.write_claim(
        claim._replace(vips=claim.vips[1:], pending={TRANSIT["address"]: Pending(Cause.NEW, "404 no such object")})
    )

    pending, old = columns(node)

    assert (old["ADDRESS"], old["WANTED"], old["NOTE"]) == (gone["address"], "no", "no longer configured")
    assert pending["NOTE"] == "404 no such object"


def test_a_held_vip_group_that_is_no_longer_configured_is_still_shown(node: Node) -> None:
    node.mover.claim("main", 20)
    node.configure(groups={})

    group = data(node)["groups"]["main"]
    assert (group["claimed"], group["revision"], group["claimed_revision"]) == (True, None, "r1")
    assert [(v["wanted"], v["claimed"], v["cloud"], v["local"]) for v in group["vips"]] == [
        (False, True, "here", "here")
    ] * 2
    assert {row["NOTE"] for row in columns(node)} == {"no longer configured"}
    assert node.run("audit")[0] == 0


def test_a_missing_token_is_shown_as_none(node: Node) -> None:
    node.configure(endpoint="https://127.0.0.1:9", metadata_url="http://127.0.0.1:9/opc/v2")

    assert "token: none" in node.run("status")[1].splitlines()
    assert data(node)["token_seconds_left"] is None


def test_status_fails_with_a_hint_if_the_configuration_is_missing(node: Node) -> None:
    node.unconfigure()

    code, output, errors = node.run("status")

    assert (code, output) == (1, "")
    assert "vr1.json: No such file or directory" in errors
    assert "the playbook writes the configuration" in errors


@pytest.mark.parametrize(
    ("seconds", "text"), [(0, "0 s"), (119, "119 s"), (120, "2 min"), (7199, "120 min"), (7200, "2 h"), (400000, "5 d")]
)
def test_a_duration_is_formatted_with_a_single_unit(seconds: float, text: str) -> None:
    assert duration(seconds) == text


def test_the_work_of_a_holder_in_a_plain_network_grows_no_faster_than_its_vips(bench: Bench, monkeypatch) -> None:
    monkeypatch.setattr("cloudvip.clouds.l2.driver.Netdev", lambda: bench.mover.netdev)
    monkeypatch.setattr("cloudvip.clouds.l2.driver.find_owners", lambda *_: {})
    monkeypatch.setattr("cloudvip.clouds.l2.driver.L2Driver.announce", lambda *_: None)
    monkeypatch.setattr("cloudvip.clouds.l2.examine._neighbours", lambda *_: ([], []))

    def asking(addresses):
        bench.configure(*(vip(address, address, "ens5") for address in addresses))
        bench.amend(cloud="none")
        bench.mover.claim("main", 50)
        assert all(map(bench.has, addresses))
        return lambda: (bench.cloudvip("doctor"), status(bench.mover))

    assert is_linear(asking)
