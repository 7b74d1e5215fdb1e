# SPDX-License-Identifier: GPL-3.0-or-later
"""The node's listeners."""

from cloudvip.base import process
from cloudvip.report.sockets import listeners

SS = """Netid State  Recv-Q Send-Q Local Address:Port Peer Address:Port Process
udp   UNCONN 0      0            0.0.0.0:53        0.0.0.0:*    users:(("systemd",pid=1,fd=9))
tcp   LISTEN 0      4096            [::]:53           [::]:*    users:(("systemd",pid=1,fd=8))
tcp   LISTEN 0      4096               *:443             *:*    users:(("systemd",pid=1,fd=7),("caddy",pid=77,fd=3))
udp   UNCONN 0      0            0.0.0.0:51820     0.0.0.0:*
"""
ACTIVATING = "0.0.0.0:53 Datagram dns.socket dns.service\n[::]:53    Stream   xfr.socket xfr.service\n"


def test_a_socket_of_systemd_belongs_to_the_service_that_it_activates(monkeypatch):
    monkeypatch.setattr(process, "run", lambda argv, *_, **__: (SS if argv[0] == "ss" else ACTIVATING).encode())
    monkeypatch.setattr("cloudvip.report.sockets.unit_of_process", lambda pid: "web" if pid == "77" else "")

    found = listeners()

    assert [tuple(each.values()) for each in found["listeners"]] == [
        ("::", 53, "systemd", "xfr"),
        ("*", 443, "caddy", "web"),
    ]
    assert [tuple(each.values()) for each in found["udp_listeners"]] == [("0.0.0.0", 53, "systemd", "dns", False)]
