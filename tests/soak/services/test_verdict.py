# SPDX-License-Identifier: GPL-3.0-or-later
"""status.yml and doctor on a standby whose service cannot start, and health checks that depend on the service."""

import pytest

from tests.lab.pair.story import BOTH, PACEMAKER
from tests.lab.services.story import PAGE, start_web_server
from tests.lab.support.cluster import other
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.web import SERVICE, pid

# Like many programs in Java, the service exits with 143 when it is stopped.
UNIT = """[Service]
ExecStartPre=/bin/cat /etc/web.pem
ExecStart=/bin/sh -c 'trap "exit 143" TERM; python3 -m http.server 8087 & python3 -m http.server 8088 & wait'
"""
DROP_IN = "/etc/systemd/system/web.service.d/mine.conf"
LACKING = {
    "[Service]\\nExecStartPre=/usr/bin/missing": "lacks /usr/bin/missing",
    "[Service]\\nEnvironmentFile=/etc/default/missing": "lacks /etc/default/missing",
    "[Service]\\nUser=missing": "lacks the user missing",
    "[Unit]\\nRequires=missing.service": "lacks the unit missing.service (not-found)",
    "[Unit]\\nConditionPathExists=/etc/missing": "lacks /etc/missing",
    "[Service]\\nWorkingDirectory=/srv/missing": "untested service web: web lacks /srv/missing",
    "[Service]\\nEnvironmentFile=-/etc/missing\\nExecStartPre=-/bin/missing\\nWorkingDirectory=-/none": "all is well",
}
SCRIPT = {"type": "script", "command": "/usr/bin/pgrep -f directory./srv/web"}


def verdict(cluster):
    play = cluster.play("playbooks/status.yml")
    assert ("All is well" in play.output) == (play.returncode == 0)
    return play.output


@on(*BOTH)
def test_status_and_doctor_report_whether_a_service_is_untested_failing_or_working_on_the_standby(cluster):
    holder, standby = cluster.holder, other(cluster.holder)

    def doctor(node=standby):
        return cluster.sh(node, "cloudvip doctor", check=False)

    for node in cluster.nodes:
        cluster.sh(node, f"cat >/etc/systemd/system/web.service <<'END'\n{UNIT}END")
    cluster.sh(holder, "touch /etc/web.pem")
    service = {"name": "site", "unit": "web"}
    cluster.settings["cloudvip_services"] = [service]
    cluster.vips[0]["ports"] = [{"port": 8087, "from": "10.10.1.0/24"}]
    assert f"untested: web has never started on {standby}: give it a `test`" in cluster.run("site.yml").output

    # The record of a failed start survives the engine's failure timeout and a power cut.
    cluster.sh(holder, "cloudvip move", check=False)
    wait_until("the failed start", lambda: "service web: has failed here" in doctor(), 60)
    wait_until("the group's return", lambda: cluster.holder == holder and pid(cluster, holder), 90)
    cluster.control.nemesis("kill", standby)
    cluster.control.nemesis("start", standby)
    wait_until("its return", lambda: cluster.status(standby).get("would_take_over"), 120)
    assert f"a failover to {standby} may fail" in verdict(cluster)

    service["test"] = "cat /etc/web.pem"
    with pytest.raises(pytest.fail.Exception, match=f"the test of site fails on {standby}: .*No such file"):
        cluster.run("site.yml")

    # The recorded failure does not block the move that clears it, and an ordinary stop does not count as a failure.
    cluster.sh(standby, "touch /etc/web.pem")
    cluster.sh(holder, "cloudvip move")
    holder, standby = standby, holder
    running = wait_until("the service to follow", lambda: not pid(cluster, standby) and pid(cluster, holder))
    assert "All is well: each node" in cluster.run("site.yml").output

    for lines, expected in LACKING.items():
        cluster.sh(standby, f"printf '{lines}\\n' >{DROP_IN}; systemctl daemon-reload")
        assert expected in doctor(standby)
    cluster.sh(holder, "echo renewed >/etc/web.pem")
    assert f"files that differ from {holder}'s ({DROP_IN}, /etc/web.pem)" in verdict(cluster)
    cluster.sh(holder, "firewall-cmd --add-port 8088/tcp")
    cluster.sh(standby, "systemd-run python3 -m http.server 8088")
    wait_until("the other program", lambda: cluster.sh(standby, "ss -Hltn sport = 8088"))
    output = verdict(cluster)
    assert f"{standby}: would not take over: the firewall closes port 8088 of python3" in output
    assert f"{standby}: would not take over: web needs port 8088, which python3 has" in output

    for node in cluster.nodes:
        cluster.sh(node, "rm /etc/web.pem")
    assert f"{standby}: would not take over: service web fails its test" in verdict(cluster)
    assert (cluster.holder, pid(cluster, holder)) == (holder, running)


@on(PACEMAKER)
@pytest.mark.parametrize(
    ("check", "refusal"),
    [(PAGE, "{name: site, unit: web, check: {type: http,"), (SCRIPT, "without web")],
    ids=["port", "script"],
)
def test_a_node_health_check_that_depends_on_the_clustered_service_is_refused(cluster, traffic, check, refusal):
    cluster.spoil()
    start_web_server(cluster)
    before = pid(cluster, cluster.holder)

    refused = cluster.play("site.yml", *extra(**SERVICE), *extra(cloudvip_checks=[{"name": "runs", **check}]))

    assert refused.returncode != 0
    assert refusal in refused.output
    assert pid(cluster, cluster.standby)
    assert pid(cluster, cluster.holder) == before
    assert traffic.lost() == {}
    cluster.wait_until_well()
