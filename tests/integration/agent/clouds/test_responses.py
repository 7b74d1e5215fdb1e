# SPDX-License-Identifier: GPL-3.0-or-later
"""With any response field null, absent or of an unknown value, the agent's result is right or unknown. See sweep.py."""

import copy
import io
import shutil
import tempfile
from functools import cache, partial
from pathlib import Path

import pytest
from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError
from cloudvip.base.findings import Level
from cloudvip.base.fitness import Fitness
from cloudvip.base.model import Outcome
from cloudvip.clouds.aws.fencing import AwsFenceDriver
from cloudvip.core.audit import audit
from cloudvip.core.events import QUEUE
from cloudvip.core.fencing import Fencing
from cloudvip.engines.pacemaker import fence
from cloudvip.report.doctor import ExaminedNode as View

from lab.aws.account import History
from lab.aws.addresses import CHANGES
from lab.topology import ocid
from tests.integration.agent.clouds import test_aws, test_fence_openstack
from tests.integration.agent.sweep import Observation, sweep
from tests.unit.agent.conftest import Bench
from tests.unit.agent.emulated import private_ip, reserve
from tests.unit.agent.engines import test_fence
from tests.unit.agent.fakes import OTHER_VNIC, POD1, POD1_V6, TRANSIT, FakeClock
from tests.unit.aws import INSTANCES, PRIVATE_TABLE

pytestmark = pytest.mark.slow

VIPS = (TRANSIT, POD1, POD1_V6)


@pytest.fixture
def swept(request):
    def run(scene):
        result = sweep(scene)
        # `pytest -rP` shows the counts.
        request.node.add_report_section("call", "stdout", str(result))
        assert not result.failures, str(result)

    return run


def local(mover):
    return {address for interface in mover.netdev.read() for address in interface.addresses}


def claim(mover, placement):
    """Claim the group, and return what the sweep compares.

    A claim may fail only for lack of credentials, and must then change nothing.
    """
    before = {"outcome": Outcome.FAILED, "local": local(mover), "cloud": placement()}
    mover.ask_peers = lambda *_: {"a peer": Fitness()}
    result = mover.claim("main", 20)
    assert result.outcome is Outcome.SUCCESS or "metadata" in result.reason or "federation" in result.reason, result
    return Observation({"outcome": result.outcome, "local": local(mover), "cloud": placement()}, before, result.reason)


def audited(mover, placement, held):
    """Audit the group, and return what the sweep compares. `held` has the VIPs' owners before the accident."""
    lost = {address for address, owner in held.items() if placement().get(address) != owner}

    def state():
        events = [name.split("-")[1] for name in mover.state.subdirectory(QUEUE).names()]
        counts = {kind: events.count(kind) for kind in ("taken", "missing", "let_go")}
        pending = getattr(mover.state.claim("main"), "pending", None)
        return {"local": local(mover), "cloud": placement(), "pending": pending, **counts}

    before = {"outcome": Outcome.SUCCESS, **state(), "some unknown": True, "wrongly elsewhere": set()}
    outcome = audit(mover, "main", 25, True).outcome
    stored = mover.state.read("audit-main") or {"cloud": {}, "problem": ""}
    elsewhere = {address for address, presence in stored["cloud"].items() if presence == "elsewhere"}
    seen = {"some unknown": "unknown" in stored["cloud"].values(), "wrongly elsewhere": elsewhere - lost}
    return Observation({"outcome": outcome, **state(), **seen}, before, stored["problem"])


def examined(mover, placement):
    config, before = mover.config(), placement()
    view = View(mover, config, Deadline(mover.clock, 60))
    found = [*view.driver.examine(view), *(finding for _vips, finding in view.driver.examine_source_checks(view))]
    findings = {f"{f.subject}: {f.text}" for f in found if f.level is not Level.OK}
    return Observation({"cloud": placement()}, {"cloud": before}, "; ".join(findings), frozenset(findings))


def fenced(connect, action, plug, others=dict):
    output, before = io.StringIO(), others()
    status = fence.main(["fence_cloudvip", "-o", action, "-n", plug], io.StringIO(), output, output, connect)
    return Observation({"status": status, **others()}, {"status": fence.FAILED, **before}, output.getvalue())


@pytest.fixture(autouse=True)
def short_fencing(monkeypatch):
    monkeypatch.setattr("cloudvip.core.fencing._POWER_SECONDS", 8)
    monkeypatch.setattr("cloudvip.engines.pacemaker.fence._in_pacemaker_maintenance", lambda *_: False)


def described(agent):
    """Return the settings that an unconfigured instance reads from its metadata.

    No API is called, because the endpoints' names are not the lab's.
    """
    try:
        agent.connect()
    except CloudError as error:
        return Observation({"settings": None}, {"settings": None}, str(error))
    return Observation({"settings": agent.node.state.read("instance")}, {"settings": None}, "")


def replaced(cloud, is_primary):
    for vip in (TRANSIT, POD1):
        cloud.delete(vip)
        cloud.create({**vip, "private_ip_id": vip["private_ip_id"] + "new"}, OTHER_VNIC, is_primary)


OCI_ACCIDENTS = {
    "none": lambda _: None,
    "one taken": lambda cloud: cloud.move(POD1, OTHER_VNIC),
    "all taken": lambda cloud: [cloud.move(vip, OTHER_VNIC) for vip in VIPS],
    "all detached": lambda cloud: [cloud.move(vip, None) for vip in VIPS],
    "recreated": partial(replaced, is_primary=False),
    "primary of another VNIC": partial(replaced, is_primary=True),
}


@pytest.mark.parametrize("accident", ["claim", *OCI_ACCIDENTS])
def test_a_claim_or_audit_in_oci_never_gives_a_wrong_result_when_an_api_response_lacks_a_field(
    swept, cloud, tmp_path, accident
):
    def placement():
        objects = (*cloud.lab.cloud.private_ips.values(), *cloud.lab.cloud.ipv6s.values())
        return {str(each.address): each.vnic_id for each in objects}

    def scene():
        for vip in VIPS:
            cloud.delete({**vip, "private_ip_id": vip["private_ip_id"] + "new"})
            cloud.create(vip, OTHER_VNIC)
        bench = Bench(Path(tempfile.mkdtemp(dir=tmp_path)), cloud)
        bench.configure(*VIPS)
        if accident == "claim":
            return partial(claim, bench.mover, placement)
        assert bench.mover.claim("main", 20).outcome is Outcome.SUCCESS
        held = placement()
        OCI_ACCIDENTS[accident](cloud)
        return partial(audited, bench.mover, placement, held)

    swept(scene)


@pytest.mark.parametrize("action", ["doctor", "status", "off", "no configuration"])
def test_doctor_and_fencing_in_oci_never_give_a_wrong_result_when_an_api_response_lacks_a_field(
    swept, served, tmp_path, monkeypatch, action
):
    monkeypatch.setattr("cloudvip.clouds.oci.examine.ocid", lambda _: ())

    def tags():
        found = (private_ip(served, vip) for vip in (TRANSIT, POD1))
        return {"tags": [(each.freeform_tags.get("owner"), each.vnic_id) for each in found]}

    def scene():
        served.reset()
        reserve(served)
        test_fence.permit(served)
        agent = test_fence.Agent(served, Path(tempfile.mkdtemp(dir=tmp_path)), seconds=1)
        for vip in (TRANSIT, POD1):
            served.do(served.cloud.update_private_ip(private_ip(served, vip).id, {"freeform_tags": {"owner": "us"}}))
        served.do(served.cloud.update_private_ip(private_ip(served, POD1).id, {"vnic_id": ocid("vnic", "vr2/ens5")}))
        if action == "doctor":
            agent.file.write_text(agent.file.read_text().replace("{", '{"routed_groups": ["main"], ', 1))
            return partial(examined, agent.node.mover, tags)
        if action == "no configuration":
            agent.file.unlink()
            return partial(described, agent)
        return partial(fenced, agent.connect, action, test_fence.VICTIM, tags)

    swept(scene)


@pytest.mark.parametrize("action", ["claim", "none", "all taken", "route deleted", "doctor", "status", "off"])
def test_every_operation_in_aws_never_gives_a_wrong_result_when_an_api_response_lacks_a_field(
    swept, account, tmp_path, action
):
    node = test_aws.Node(account, tmp_path, "aws")
    mover, start, addresses = node.mover, copy.deepcopy(account.now), copy.deepcopy(node.ip.addresses)

    def placement():
        owners = [*map(account.now.owner, test_aws.ADDRESSES[:2]), account.target(*test_aws.DEFAULT.values())]
        return dict(zip(test_aws.ADDRESSES, owners, strict=True))

    def restore():
        account.ec2.reset(History(copy.deepcopy(start)))

    def stop_in_time(seconds, sleep):
        victim = account.now.objects[INSTANCES[0]]
        if victim["State"]["Name"] == "stopping":
            victim["State"] = {"Name": "stopped"}
            account.ec2.history.keep()
        sleep(seconds)

    def connect():
        return Fencing(mover, mover.config(), AwsFenceDriver(mover.config(), mover.state, mover.clock))

    def scene():
        restore()
        shutil.rmtree(tmp_path / "run", ignore_errors=True)
        node.ip.addresses = copy.deepcopy(addresses)
        mover.clock = FakeClock()
        mover.clock.sleep = partial(stop_in_time, sleep=mover.clock.sleep)
        if action in ("claim", "doctor"):
            return partial(claim if action == "claim" else examined, mover, placement)
        if action in ("status", "off"):
            return partial(fenced, connect, action, INSTANCES[0])
        assert mover.claim("main", 20).outcome is Outcome.SUCCESS
        # Wait until no read can be older than the claim.
        mover.clock.sleep(400)
        held = placement()
        if action == "all taken":
            restore()
        elif action == "route deleted":
            CHANGES["DeleteRoute"](account.now, {"RouteTableId": PRIVATE_TABLE, "DestinationCidrBlock": "0.0.0.0/0"})
            account.ec2.history.keep()
        return partial(audited, mover, placement, held)

    swept(scene)


@pytest.mark.parametrize(("action", "state"), [("status", "RUNNING"), ("status", "STOPPED"), ("off", "RUNNING")])
def test_fencing_in_openstack_never_gives_a_wrong_result_when_an_api_response_lacks_a_field(
    swept, hypervisor, tmp_path, monkeypatch, action, state
):
    monkeypatch.setattr(hypervisor, "credential", cache(hypervisor.credential))

    def scene():
        hypervisor.reset()
        hypervisor.set_state("n2", state)
        agent = test_fence_openstack.Agent(hypervisor, Path(tempfile.mkdtemp(dir=tmp_path)))
        return partial(fenced, agent.connect, action, test_fence_openstack.SERVERS["n2"])

    swept(scene)
