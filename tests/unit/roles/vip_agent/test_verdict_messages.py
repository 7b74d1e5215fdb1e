# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests for a verdict and their replies as real VRRP packets, between two addresses of a network namespace."""

import subprocess
import sys

import pytest

from tests.unit.roles.vip_agent.network import LIBRARY

EXCHANGE = """
import socket, sys, time
from types import SimpleNamespace
from cloudvip.engines.keepalived.verdicts import VerdictMessages
from cloudvip.engines.reply import VerdictReason, VerdictReply

site = {"addresses": {"n1": "127.0.0.11", "n2": "127.0.0.12"}}
holder, target = (VerdictMessages(SimpleNamespace(node=node, site=site)) for node in site["addresses"])
keepalived = socket.socket(socket.AF_INET, socket.SOCK_RAW, 112) if sys.argv[1] == "running" else None
end, replies = time.monotonic() + 10, {}
while not replies and time.monotonic() < end:
    replies = holder.request("0123456789abcdef", ["n2"])
    target.publish(VerdictReply(tuple(target.requests()), (VerdictReason("why"),)))
holder.close()
print(*replies["n2"].answered, *replies["n2"].reasons, open("/proc/net/raw").read().count(":0070 "))
"""


@pytest.mark.parametrize(("keepalived", "sockets"), [("running", 2), ("stopped", 0)])
def test_a_node_replies_and_keeps_a_vrrp_socket_only_while_keepalived_runs(keepalived, sockets):
    namespace = ["unshare", "--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]

    said = subprocess.check_output([*namespace, sys.executable, "-c", EXCHANGE, keepalived], cwd=LIBRARY, text=True)

    assert said == f"0123456789abcdef why {sockets}\n"
