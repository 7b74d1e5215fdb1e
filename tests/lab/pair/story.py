# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair in Oracle Cloud starts with keepalived, changes to Pacemaker and back, and gets health checks."""

from tests.lab.support.recipe import Recipe

VIP = "10.10.1.50"
CHECKS = [
    {"name": "line", "type": "tcp", "port": 8089},
    {"name": "page", "type": "http", "url": "http://127.0.0.1:8088/page"},
    {"name": "worker", "type": "process", "process": "worker"},
    {"name": "ready", "type": "script", "command": "/usr/bin/test -e /srv/ready"},
]
# This script starts or repairs the services and files that the health checks test.
CHECKED_SERVICES = """
mkdir -p /srv/web && touch /srv/ready /srv/web/page && cp --no-clobber /usr/bin/sleep /usr/local/bin/worker
unit() {
    printf '[Service]\\nExecStart=%s\\n[Install]\\nWantedBy=multi-user.target\\n' "$2" >/etc/systemd/system/$1.service
}
unit web 'python3 -m http.server 8088 --directory /srv/web'
unit line 'python3 -m http.server 8089'
unit worker '/usr/local/bin/worker infinity'
systemctl enable --now web line worker
"""


def start_checked_services(cluster):
    cluster.everywhere(CHECKED_SERVICES)


# `make test` builds this cluster while the unit tests run. With the profile `fast`, that load would cause failovers.
NEW_PAIR = Recipe(
    "new-pair",
    "lab-pair",
    "--topology pair",
    {"cloudvip_engine": "keepalived", "cloudvip_profile": "balanced", "firewall_provider": "auto"},
)
PACEMAKER = NEW_PAIR.then(
    "pacemaker", cloudvip_engine="pacemaker", cloudvip_profile="fast", firewall_provider="firewalld"
)
KEEPALIVED = PACEMAKER.then("keepalived", cloudvip_engine="keepalived")
BOTH = PACEMAKER, KEEPALIVED
WITH_CHECKS = [pair.then(f"{pair.name}-checks", start_checked_services, cloudvip_checks=CHECKS) for pair in BOTH]
