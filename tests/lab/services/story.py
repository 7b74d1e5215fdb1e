# SPDX-License-Identifier: GPL-3.0-or-later
"""The pair gets a web server with a hook, a service that misbehaves, and fencing for a disk."""

from lab import app
from tests.lab.pair.story import BOTH, PACEMAKER, VIP
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.web import SERVICE, WEB_HOOK

# systemd reports the unit as running three seconds before it answers.
UNIT = (
    "[Service]\\nExecStart=/bin/sh -c 'sleep 3; exec python3 -m http.server 8088 --directory /srv/web'\\n"
    "[Install]\\nWantedBy=multi-user.target\\n"
)
PAGE = {"type": "http", "url": "http://127.0.0.1:8088/page"}
APP_VIP = {"name": "app", "address": VIP, "prefix": 24}
SICK = "/run/sick"
# An agent that only writes a file, in place of one for a disk.
DISK = {"name": "data", "agent": "ocf:heartbeat:Dummy"}
DISK_STATE = "/run/resource-agents/Dummy-cloudvip.service.data.state"
# Seconds from an accepted STOP to the end of a node. Longer than the loser of a split waits before it does the same.
SLOW_POWER_OFF = 15


def start_web_server(cluster):
    cluster.everywhere(f'printf "{UNIT}" >/etc/systemd/system/web.service; mkdir -p /srv/web; touch /srv/web/page')
    cluster.everywhere("systemctl enable --now web")
    wait_until("the web servers", lambda: all(cluster.everywhere("ss -Hltn sport = 8088")))


def add_service_and_then_its_check(cluster):
    closed = cluster.run("playbooks/vips.yml", *extra(**SERVICE, cloudvip_vips=[APP_VIP])).output
    assert "no client can reach web: TCP 8088 is closed by the firewall of" in closed
    assert "with the security list 'app'" in closed
    assert "All is well" not in closed
    cluster.run("playbooks/vips.yml")


def install_app(cluster):
    cluster.everywhere(app.INSTALL)


_WEB = {
    **WEB_HOOK,
    "cloudvip_vips": [{**APP_VIP, "ports": [{"port": 8088, "from": "10.10.1.0/24"}]}],
    "cloudvip_services": [{"name": "site", "unit": "web", "check": {**PAGE, "start_period": 20}}],
}
_APP = {
    "cloudvip_profile": "balanced",
    "cloudvip_services": [{"name": "app", "unit": "app", "check": app.CHECK}],
    "cloudvip_checks": [{"name": "well", "type": "script", "command": f"/usr/bin/test ! -e {SICK}"}],
}
WITH_WEB = [pair.then(f"{pair.name}-web", start_web_server, add_service_and_then_its_check, **_WEB) for pair in BOTH]
WITH_APP = [pair.then(f"{pair.name}-app", install_app, **_APP) for pair in BOTH]
FENCED = PACEMAKER.then("fenced", cloudvip_fencing="oci", cloudvip_services=[DISK])


def disk_users(cluster):
    """Return the running nodes on which DISK is started."""
    running = [node for node in cluster.nodes if cluster.control.power(node) == "RUNNING"]
    return [node for node in running if cluster.succeeds(node, f"test -e {DISK_STATE}")]


def split(cluster, seconds):
    """Split a pair, and assert that only the standby is fenced, and returns. A power-off takes `seconds`."""
    holder, standby = cluster.holder, cluster.standby
    cluster.fault("slow_power", delay_s=seconds)
    cluster.hit("partition", holder)
    wait_until(f"{standby} off", cluster.powered_off, 60)
    assert disk_users(cluster) == [holder]
    # The loser may have taken the VIP in its last moment.
    wait_until(f"the VIP on {holder}", lambda: {*cluster.lab.holders().values()} == {holder}, 10)
    cluster.heal()
    cluster.wait_until_well()
    assert (cluster.powered_off(), cluster.holder, disk_users(cluster)) == ([standby], holder, [holder])
