# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver of AWS against the lab's EC2, with the objects and the policy that the controller makes."""

import json
import re
import time
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.aws import CLOUD
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.findings import Level
from cloudvip.base.netdev import Netdev
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint
from cloudvip.clouds.aws.client import signed
from cloudvip.clouds.aws.credentials import AwsCredential
from cloudvip.clouds.aws.driver import AwsDriver
from cloudvip.clouds.aws.fencing import AwsFenceDriver
from cloudvip.core.audit import audit
from cloudvip.core.fencing import Fencing
from cloudvip.core.mover import Mover
from cloudvip.report import doctor
from cloudvip.report.status import vip_locations

from lab.topology import REGION
from tests.integration.contract.aws import Aws as Tenancy
from tests.integration.contract.tenancy import Site
from tests.unit.agent.fakes import TRANSIT, FakeClock, FakeIp, FakeLog, break_resolver
from tests.unit.aws import CLIENT, INSTANCES, N1, N2, PRIVATE_TABLE, SHAPE

ADDRESSES = ["10.10.1.50", "10.10.1.51", "10.99.0.1"]
DEFAULT = {"table": PRIVATE_TABLE, "destination": "0.0.0.0/0"}


class Node:
    """The agent on n2, in a cluster whose VIPs and routes are all on n1."""

    def __init__(self, account, directory, fencing="none"):
        self.account, cloud = account, Tenancy(account, SHAPE)
        vips = [{"name": f"v{n}", "address": f"{a}/24"} for n, a in enumerate(ADDRESSES[:2])]
        vips.append(
            {"name": "v2", "address": f"{ADDRESSES[2]}/32", "public_ip": True, "routes": [cloud.route("0.0.0.0/0")]}
        )
        site = Site(
            cloud,
            "web",
            {"n1": "n1", "n2": "n2"},
            vips,
            {"security": False},
            {"engine": "pacemaker", "fencing": fencing},
        )
        objects = site.step("routes", site.model(), site.step("main", site.model()))["found"]["objects"]
        where = {key: TRANSIT[key] for key in ("interface", "mac")}
        own = [
            {
                "name": f"v{n}",
                "address": a,
                "prefix": 32,
                **where,
                **CLOUD.on_node({"cloud": objects[a]}, {"vnic_id": N2}),
            }
            for n, a in enumerate(ADDRESSES)
        ]
        settings = {"instance_id": INSTANCES[1], "region": REGION, "endpoint": account.endpoint}
        settings |= {"metadata_url": account.metadata_url, "ca_bundle": account.login["ca_bundle"]}
        if fencing == "aws":
            settings["instances"] = dict(zip(("n1", "n2"), INSTANCES, strict=True))
        config = {"version": 1, "cloud": "aws", "aws": settings, "groups": {"main": {"revision": "r", "vips": own}}}
        config |= {"node": "n2", "nodes": {N1: "n1", N2: "n2"}}
        (directory / "config.json").write_text(json.dumps(config))
        self.clock, self.ip = FakeClock(), FakeIp()
        self.clock.sleep(time.time() - self.clock.now())
        self.mover = Mover(
            str(directory / "config.json"), State(str(directory / "run")), Netdev(self.ip), FakeLog(), self.clock
        )
        account.calls()

    def places(self):
        now = self.account.now
        public = now.owner(now.all("eipalloc")[0]["PrivateIpAddress"])
        return {*map(now.owner, ADDRESSES[:2]), self.account.target(*DEFAULT.values()), public}

    def has_all(self):
        return all(any(address in own for own in self.ip.addresses.values()) for address in ADDRESSES)

    def examined(self):
        """Return doctor's warnings and failures about the cloud."""
        config = self.mover.config()
        view = doctor.ExaminedNode(self.mover, config, Deadline(self.clock, 60))
        return [finding for finding in self.mover.cloud(config).examine(view) if finding.level is not Level.OK]

    def audits(self, count):
        for _ in range(count):
            self.clock.sleep(57)
            audit(self.mover, "main", 25, True)


@pytest.fixture
def node(account, tmp_path):
    return Node(account, tmp_path)


@pytest.mark.parametrize("body", [b"", b"Action=ReplaceRoute&DestinationCidrBlock=0.0.0.0%2F0"])
def test_the_request_signature_equals_botocores(body):
    ours = signed("ec2.example.com", "eu-central-1", body, AwsCredential("ID", "se/cr+et", "to/ken=", 0), 1_800_000_000)
    request = AWSRequest(
        "POST", "https://ec2.example.com/", {k: v for k, v in ours.items() if k != "content-length"}, body
    )
    request.context["timestamp"] = ours["x-amz-date"]
    del request.headers["authorization"]
    signer = SigV4Auth(Credentials("ID", "se/cr+et", "to/ken="), "ec2", "eu-central-1")

    theirs = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)

    assert ours["authorization"].endswith(f"Signature={theirs}")


def test_a_claim_moves_all_addresses_in_one_call_and_each_route_in_another_even_if_throttled(node, account):
    account.fault(effect="status", status=503, code="RequestLimitExceeded", path="Assign", count=1)

    node.mover.claim("main", 30)

    assert (node.places(), node.has_all()) == ({N2}, True)
    assert sorted(account.calls()) == [*["AssignPrivateIpAddresses"] * 2, "AssociateAddress", *["ReplaceRoute"] * 3]


@pytest.mark.parametrize(("count", "field"), [(1, "retried"), (1000, "problem")])
def test_the_journal_has_the_request_id_of_a_failed_call(node, account, count, field):
    account.fault(effect="status", status=503, code="RequestLimitExceeded", path="Assign", count=count)

    node.mover.claim("main", 2)

    call = r"AssignPrivateIpAddresses: 503 RequestLimitExceeded .*\(request-id [0-9a-f-]{36}\)"
    assert re.search(f'{field}="[^"]*{call}', node.mover.log.lines[-1])


@pytest.mark.parametrize("action", ["ReplaceRoute", "AssociateAddress"])
def test_a_denied_route_or_elastic_ip_costs_only_its_own_vip_until_it_is_permitted(node, account, action):
    account.fault(effect="status", status=403, code="UnauthorizedOperation", path=action)

    node.mover.claim("main", 30)

    assert list(node.mover.state.claim("main").pending) == ADDRESSES[2:]
    assert ({*map(account.now.owner, ADDRESSES[:2])}, node.has_all()) == ({N2}, True)
    account.faults.clear()
    node.audits(1)
    assert (node.places(), node.mover.state.claim("main").pending) == ({N2}, {})


def test_a_claim_works_with_a_wrong_clock_and_without_the_metadata_service(node, account):
    AwsDriver(node.mover.config(), node.mover.state, node.clock).renew([], 5)
    account.fault(effect="clock", shift_s=3600)
    account.fault(effect="drop", service="imds")

    node.mover.claim("main", 30)

    assert node.places() == {N2}


def test_five_minutes_of_throttled_audits_release_no_vip(node, account):
    node.mover.claim("main", 30)
    account.fault(effect="status", status=503, code="RequestLimitExceeded")

    node.audits(5)

    assert node.has_all()
    assert node.mover.state.claim("main") is not None


def test_the_iam_policy_does_not_let_a_node_touch_another_instance(node):
    driver = AwsDriver(node.mover.config(), node.mover.state, node.clock)
    for action, parameters in (
        ("AssignPrivateIpAddresses", {"NetworkInterfaceId": CLIENT, "PrivateIpAddress.1": "10.10.1.77"}),
        ("StopInstances", {"InstanceId.1": INSTANCES[0]}),
    ):
        with pytest.raises(CloudError) as caught:
            driver.call(action, parameters, Deadline(node.clock, 5))

        assert caught.value.kind is ErrorKind.PERMISSION
        assert "Encoded" not in str(caught.value)


def test_status_drops_its_cached_success_once_doctor_has_found_a_permission_missing(node, account):
    def refused(view):
        return [finding.subject for finding in doctor.examine(view).failures if "Unauthorized" in finding.text]

    mover, config = node.mover, node.mover.config()
    for _ in range(2):
        assert refused(doctor.cached_node(mover, config)) == []
    account.fault(effect="status", status=403, path="Assign")

    found = refused(doctor.ExaminedNode(mover, config, Deadline(node.clock, 60)))

    assert len(found) == 1
    assert refused(doctor.cached_node(mover, config)) == found


def test_doctor_reports_a_deleted_interface_as_a_single_failure(node):
    file = Path(node.mover.config_file)
    file.write_text(file.read_text().replace(N2, "eni-00000000000000000"))
    node.ip.missing.add(TRANSIT["interface"])

    found = [finding for finding in doctor.doctor(node.mover) if finding.remedy and finding.subject != "cluster"]

    assert [(finding.level, finding.subject) for finding in found] == [(Level.FAILURE, TRANSIT["interface"])]


def test_doctor_warns_of_a_broken_resolver(node, account, monkeypatch):
    file = Path(node.mover.config_file)
    file.write_text(file.read_text().replace(account.endpoint, account.endpoint.replace("127.0.0.1", "localhost")))
    assert node.examined() == []
    break_resolver(monkeypatch)

    assert [(finding.level, finding.subject) for finding in node.examined()] == [(Level.WARNING, "DNS")]


def test_doctor_names_a_failing_metadata_service_once(node, account):
    account.fault(effect="status", status=503, service="imds")

    (finding,) = node.examined()

    assert f"{finding.subject}: {finding.text}".count("metadata service") == 1


def test_doctor_accepts_an_address_limit_error_as_proof_of_the_permission(node, account):
    account.fault(effect="status", status=400, code="PrivateIpAddressLimitExceeded", path="Assign")

    assert node.examined() == []


def test_doctor_warns_of_a_node_that_could_be_stopped_and_not_started(account, tmp_path):
    node = Node(account, tmp_path, fencing="aws")
    assert node.examined() == []
    account.fault(effect="status", status=403, path="StartInstances")

    found = node.examined()

    assert [(each.level, each.subject) for each in found] == [(Level.WARNING, f"fencing of n{n}") for n in (1, 2)]
    assert "would stay off" in found[0].text


@pytest.mark.parametrize(
    ("states", "is_said"),
    [
        (["pending", "stopped"], True),
        (["stopped"], True),
        (["running", "stopping", "stopped", "pending", "stopped"], True),
        (["pending", "running"], False),
        (["running", "stopping", "stopped", "pending", "running"], False),
    ],
    ids=["falls back", "falls back at once", "falls back and reads lag", "boots", "boots and reads lag"],
)
def test_the_journal_warns_if_a_fenced_instance_does_not_start_again(account, tmp_path, after_fencing, states, is_said):
    node = Node(account, tmp_path, fencing="aws")
    mover, victim, config = node.mover, account.now.objects[INSTANCES[0]], node.mover.config()
    victim["State"] = {"Name": "stopped"}
    account.ec2.history.keep()
    Fencing(mover, config, AwsFenceDriver(config, mover.state, node.clock)).switch_off(INSTANCES[0], "n1", start=True)
    assert victim["State"] == {"Name": "pending"}
    left, sleep = list(states), node.clock.sleep

    def go_on(seconds):
        victim["State"] = {"Name": left.pop(0) if left else states[-1]}
        account.ec2.history.keep()
        sleep(20 * seconds)

    go_on(0)
    node.clock.sleep = go_on
    for work in after_fencing:
        work()

    warnings = [line for line in mover.log.lines if line.startswith("warning")]
    assert ["it is stopped" in line and "kms:CreateGrant" in line for line in warnings] == ([True] if is_said else [])


@pytest.mark.parametrize("operation", ["apply", "claim"])
def test_a_new_route_does_not_reset_the_time_since_a_vips_claim(node, account, operation):
    node.mover.claim("main", 30)
    node.clock.sleep(100)
    file = Path(node.mover.config_file)
    config = json.loads(file.read_text())
    routes = config["groups"]["main"]["vips"][2]["routes"]
    config["groups"]["main"]["vips"][0]["routes"] = [routes.pop()]
    file.write_text(json.dumps(config))
    account.calls()

    getattr(node.mover, operation)("main", 30)

    assert "ReplaceRoute" in account.calls()
    vips = vip_locations(node.mover, node.mover.config())[0]["groups"]["main"]["vips"]
    assert [vip["claimed_seconds_ago"] for vip in vips] == [100] * 3


@pytest.mark.parametrize(("call_seconds", "limit"), [(None, 8), (20, 20)])
def test_call_seconds_limits_each_call_of_a_claim(node, monkeypatch, call_seconds, limit):
    send, seen, config = Endpoint.call, set(), node.mover.config()

    def call(endpoint, method, *arguments):
        seen.add((method, arguments[3]))
        return send(endpoint, method, *arguments)

    monkeypatch.setattr(Endpoint, "call", call)
    driver = node.mover.cloud(config)
    driver.call_seconds = call_seconds or driver.call_seconds

    results = list(driver.assign(config.groups["main"].vips, Deadline(node.clock, 50), str))

    assert [result.error for result in results] == [None] * 3
    assert {seconds for method, seconds in seen if method == "POST"} == {limit}


def test_calls_that_keep_failing_do_not_keep_the_others_from_their_first_attempt(node, monkeypatch):
    send, actions = Endpoint.call, []

    def call(endpoint, method, target, headers, body, *arguments):
        actions.extend(re.findall(r"Action=(\w+)", body.decode()))
        if b"Action=Assign" in body:
            raise CloudError(ErrorKind.RETRYABLE, "connection reset")
        return send(endpoint, method, target, headers, body, *arguments)

    monkeypatch.setattr(Endpoint, "call", call)
    monkeypatch.setattr("cloudvip.base.retry._POOL", 1)
    config = node.mover.config()
    first, _second, routed = config.groups["main"].vips

    results = list(node.mover.cloud(config).assign([first, routed], Deadline(node.clock, 15), str))

    assert "connection reset" in str(results[0].error)
    assert node.account.target(*DEFAULT.values()) == N2
    assert actions[:2] == ["AssignPrivateIpAddresses", "ReplaceRoute"]
