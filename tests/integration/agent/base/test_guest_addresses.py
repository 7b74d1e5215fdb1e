# SPDX-License-Identifier: GPL-3.0-or-later
"""In an owner's cluster, the kernel has a VIP as it would from IPaddr2."""

import json

import pytest

from tests.integration.agent.network import VIP, mac, network


@pytest.mark.parametrize("is_upgraded", [False, True])
def test_a_guests_vip_is_a_secondary_address_and_keeps_the_routes_that_use_it(tmp_path, is_upgraded):
    def become_a_guest():
        file = tmp_path / "n1/config.json"
        file.write_text(json.dumps({**json.loads(file.read_text()), "foreign_engine": True}))

    def shown(command):
        return net.run("n1", "sh", "-c", command).stdout.split()

    with network(tmp_path) as net:
        if not is_upgraded:
            become_a_guest()
        assert net.agent("n1", "start") == 0
        net.run("n1", "ip", "route", "add", "192.0.2.0/24", "via", "10.0.0.3", "src", VIP).check_returncode()

        become_a_guest()
        outputs = [net.cloudvip("n1", "apply").stdout for _ in range(2)]

        assert outputs == ["main: taken up\n" * is_upgraded, ""]
        # IPsrcaddr's stop takes this for the node's one address.
        assert shown("ip -4 -o address show dev eth0 primary | awk '{print $4}'") == ["10.0.0.1/24"]
        assert f"{VIP}/24" in shown("ip -4 -o address show dev eth0 secondary")
        assert VIP in shown("ip route show 192.0.2.0/24")
        assert (net.agent("n1", "stop"), net.has("n1"), net.has("n1", "10.0.0.1")) == (0, False, True)


def test_a_guests_removed_vip_keeps_its_reply_rule_until_it_is_released(tmp_path):
    def rules_with(vips):
        file = tmp_path / "n1/config.json"
        shared = {"mac": mac("n1"), "address": "10.0.0.1", "prefix": 24, "gateway": "10.0.0.3", "table": 7000}
        changes = {"foreign_engine": True, "shared_interfaces": [{**shared, "vips": vips}]}
        file.write_text(json.dumps({**json.loads(file.read_text()), **changes}))
        net.cloudvip("n1", "interfaces", "apply").check_returncode()
        return net.run("n1", "ip", "rule").stdout

    with network(tmp_path) as net:
        rules_with([VIP])
        assert net.agent("n1", "start") == 0

        assert f"from {VIP} lookup 7000" in rules_with([])
        assert net.agent("n1", "stop") == 0
        assert VIP not in rules_with([])
