# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of giving way, on three routers."""

import contextlib
import re
import shlex
import time

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import extra
from tests.lab.test_sick_routers import DROP, UNDROP

pytestmark = pytest.mark.thorough

# Like a VPN service that installs a harmful rule some seconds after each claim.
FOLLOW_THE_VIP = f"""
holds() {{ ip -oneline address show ens5 | grep -q ' 10.0.0.4/'; }}
while :; do
    until holds; do sleep 0.5; done
    sleep 6; {DROP}
    while holds; do sleep 0.5; done
    {UNDROP}
done
"""
# Like a slow installation of nftables: the router cannot apply a new configuration for 30 s.
BE_SLOW = """
before=$(cksum < /etc/cloudvip/config.json)
while test "$before" = "$(cksum < /etc/cloudvip/config.json)"; do sleep 0.2; done
sleep 30
"""


def running(cluster, node, script, cleanup="true"):
    start = f"echo {shlex.quote(script)} > /run/defect.sh; systemd-run --collect --unit defect sh /run/defect.sh"
    return cluster.damaged(node, start, f"systemctl stop defect; {cleanup}")


@pytest.fixture
def routers(three):
    three.forget_moves()
    yield three
    three.forget_moves()


def test_a_defect_that_follows_the_vip_moves_it_three_times_and_then_raises_an_alarm(routers, tell):
    lab, holders, began = routers.lab, [routers.holder], time.monotonic()

    def has_settled():
        if routers.holder not in (holders[-1], None):
            holders.append(routers.holder)
            tell(f"{time.monotonic() - began:.0f} s: {holders[-1]}")
        return len(holders) > 4 or (
            len(holders) == 4 and "stays on" in lab.sh(holders[-1], "cloudvip history | tail -n 1")
        )

    with contextlib.ExitStack() as stack:
        for node in routers.nodes:
            stack.enter_context(running(routers, node, FOLLOW_THE_VIP, UNDROP))
        wait_until("a fourth move, or the decision to stay", has_settled, 240)
        assert len(holders) - 1 == 3

        for node in routers.nodes:
            lab.sh(node, "systemctl restart cloudvip-health")
        said = routers.verdict()
        assert routers.stays(20)
        assert "main stays on this node" in said
        assert "cloudvip move main" in said
        assert re.search(r"cloudvip_group_stuck\S+ 1", lab.sh(routers.holder, "cloudvip metrics"))

        lab.sh(routers.holder, "cloudvip move main")
        assert routers.holder != holders[-1]


def test_a_run_that_reaches_the_standbys_before_the_holder_moves_nothing(routers):
    holder, (transit, pod1, pod2) = routers.holder, routers.settings["cloudvip_vips"]
    networks = [*pod2["networks"], {"name": "more", "destination": "172.16.9.0/24"}]

    try:
        with running(routers, holder, f"flock /run/cloudvip/lock-router. sh -c {shlex.quote(BE_SLOW)}"):
            routers.run("playbooks/vips.yml", *extra(cloudvip_vips=[transit, pod1, {**pod2, "networks": networks}]))
        assert routers.holder == holder
    finally:
        routers.run("playbooks/vips.yml")


def test_switching_it_off_restarts_nothing_and_a_sick_holder_keeps_its_group(routers):
    lab = routers.lab
    processes = "systemctl show --property MainPID cloudvip-health cloudvip-router keepalived pacemaker"
    before = [lab.sh(node, processes) for node in routers.nodes]

    try:
        routers.run("site.yml", *extra(cloudvip_give_way=False))
        assert [lab.sh(node, processes) for node in routers.nodes] == before
        with routers.damaged(routers.holder, DROP, UNDROP) as holder:
            wait_until("the reason", lambda: "cloudvip_give_way is false" in str(routers.status(holder)["defects"]), 60)
            assert routers.holder == holder
    finally:
        routers.run("site.yml")
