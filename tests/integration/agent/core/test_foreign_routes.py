# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent does not read other programs' routes, of which a router may have a million."""

import json
import sys

import pytest

from tests.integration.agent.core.test_router import POD_VIP, Router
from tests.integration.agent.network import mac, network

# Repairs and examines the node, and prints how many bytes of output it has read from `ip`.
PROGRAM = """
import math, sys
from cloudvip.base import process
from cloudvip.base.clock import Deadline
from cloudvip.base.interfaces import InterfaceConfigurator, vip_interfaces
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.core.router.watch import repair
from cloudvip.report.doctor import SERVING, routing
from cloudvip.report.doctor.node import ExaminedNode

sizes = []
def run(argv, *more, real=process.run, **options):
    output = real(argv, *more, **options)
    sizes.append(len(output) if argv[0] == "ip" else 0)
    return output
process.run = run
mover = Mover(sys.argv[1] + "/config.json", State(sys.argv[1] + "/run"))
assert not repair(mover)
InterfaceConfigurator(mover.clock).apply(vip_interfaces(mover.config().file), 0)
node = ExaminedNode(mover, mover.config(), Deadline(mover.clock, math.inf))
for step in (*SERVING, routing.examine):
    list(step(node))
print(sum(sizes))
"""
ROUTES = 5000


@pytest.mark.parametrize(
    "way",
    ["via 10.1.0.9 protocol bgp", "via 10.0.0.3", "via 10.0.0.3 protocol static", "via 10.1.0.9 table 9"],
)
def test_repairs_and_doctor_read_no_more_with_thousands_of_foreign_routes(tmp_path, way):
    def bytes_read():
        done = machines.run("n1", sys.executable, "-c", PROGRAM, str(tmp_path / "n1"))
        assert done.returncode == 0, done.stderr
        return int(done.stdout)

    with network(tmp_path) as machines:
        router, file = Router(machines), tmp_path / "n1/config.json"
        router.configure()
        pod = {"mac": mac("n1"), "address": "10.1.0.5", "prefix": 28, "gateway": "10.1.0.9", "table": 7000}
        shared = [{**pod, "mac": "02:00:00:00:00:99", "vips": [POD_VIP], "copies_routes": True}]
        file.write_text(json.dumps({**json.loads(file.read_text()), "shared_interfaces": shared}))
        router.sh("ip rule add lookup 9 priority 9")
        before = bytes_read()
        lines = "".join(f"route add 100.64.{n // 256}.{n % 256} {way}\n" for n in range(ROUTES))
        (tmp_path / "routes").write_text(lines)
        router.sh(f"ip -batch {tmp_path}/routes")

        assert bytes_read() < before + ROUTES
