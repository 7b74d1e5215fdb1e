# SPDX-License-Identifier: GPL-3.0-or-later
"""Health messages as real VRRP packets, between two addresses of a network namespace."""

import subprocess
import sys

from tests.integration.agent.network import LIBRARY

NODES = """
import socket, threading
from types import SimpleNamespace
from cloudvip.base.clock import Clock
from cloudvip.base.fitness import Fitness
from cloudvip.base.generation import Generation
from cloudvip.engines.exchange import HealthMessage
from cloudvip.engines.keepalived import exchange

exchange._REPLY_TIMEOUT = 3600
site = {"addresses": {"n1": "127.0.0.11", "n2": "127.0.0.12"}}
mover = SimpleNamespace(clock=Clock(), state=SimpleNamespace(read=lambda _: None))
configs = [SimpleNamespace(node=node, site=site, vrrp={}, groups={}) for node in site["addresses"]]
stale, current = (exchange.VrrpHealthExchange(mover, config) for config in configs)
old = HealthMessage("", {}, generation=Generation(1, "old"))
many = {"main": [f"10.0.0.{n}" for n in range(200)]}
new = HealthMessage("", {}, generation=Generation(2, "new"), groups=many)
"""


def printed(script):
    namespace = ["unshare", "--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    command = [*namespace, sys.executable, "-c", NODES + script]
    return subprocess.check_output(command, cwd=LIBRARY, text=True, timeout=60).split()


def test_a_health_message_includes_the_vip_list_only_for_a_peer_that_asks_or_has_an_outdated_configuration():
    script = """
keepalived = socket.socket(socket.AF_INET, socket.SOCK_RAW, 112)
stale.renew = current.renew = lambda message: message

def until_heard(own, with_groups):
    while "n2" not in stale.cached() or bool(stale.cached()["n2"].groups) != with_groups:
        current.publish(new, (), 0.05)
        stale.publish(own, (), 0.05)
    print(len((stale.cached()["n2"].groups or {}).get("main", ())))

until_heard(new, False)
until_heard(old, True)
until_heard(new, False)
# The answer does not depend on a further call of publish().
print(len(exchange.VrrpHealthExchange(mover, configs[0]).query()["n2"].groups["main"]))
"""

    assert printed(script) == ["0", "200", "0", "200"]


def test_a_node_does_not_wait_for_a_peer_whose_keepalived_is_stopped():
    assert printed("print(stale.query())") == ["{}"]


def test_the_consumer_tells_its_claims_without_a_health_service():
    script = """
keepalived = socket.socket(socket.AF_INET, socket.SOCK_RAW, 112)
mover.state = SimpleNamespace(claimed_groups=lambda: ["main", "other"])
threading.Thread(target=current.confirm_life, daemon=True).start()
found = next(each for each in stale.answers("main", is_urgent=True) if stale.claims)
print(*stale.claims["n2"], found["n2"].check)
"""

    assert printed(script) == ["main", "other", "silent"]


def test_a_peers_new_configuration_version_is_believed_only_after_two_consecutive_health_messages():
    script = """
keepalived = socket.socket(socket.AF_INET, socket.SOCK_RAW, 112)
stale.renew = lambda message: message
stale.publish(old, (), 0)
for number, message in enumerate((old, old, new, old, new, new)):
    current.publish(message, (), 0)
    current.request(str(number), ["n1"])
    while not stale.requests():
        stale.publish(old, (), 0.01)
    print(*(health.generation.digest for health in stale.cached().values()))
"""

    assert printed(script) == ["old", "old", "old", "old", "new"]


def test_a_node_whose_keepalived_is_stopped_reports_that_and_keeps_no_vrrp_socket():
    script = """
stale.request("token", ["n2"])
while not stale.listen(0.01):
    current.publish(new._replace(fitness={"main": Fitness()}), (), 0)
stale.close()
health = stale.cached()["n2"]
print(*health.fitness["main"].flaws, health.answered, open("/proc/net/raw").read().count(":0070 "))
"""

    assert printed(script) == ["barred", "unfit", "None", "0"]
