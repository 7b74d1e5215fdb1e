# SPDX-License-Identifier: GPL-3.0-or-later
"""A stale inventory takes nothing from a running cluster, and a flawed one does not block its operation."""

import re

from tests.lab.pair.story import NEW_PAIR, VIP
from tests.lab.support.inventories import extra
from tests.lab.support.recipe import on

SECOND = {"name": "second", "address": "10.10.1.51/24", "public_ip": True}
BROKEN_CHECKS = [
    {"name": "piped", "type": "script", "command": "/bin/echo a | grep b"},
    {"name": "undefined", "type": "tcp", "port": "{{ no_such_variable }}"},
]


@on(NEW_PAIR)
def test_a_reverted_inventory_is_refused_until_the_command_line_has_the_printed_consent(cluster, traffic):
    cluster.vips.append(SECOND)
    cluster.run("playbooks/vips.yml")
    cluster.vips.remove(SECOND)

    refused = cluster.play("site.yml", "--check")
    assert (refused.returncode, set(refused.changed.values())) == (2, {0}), refused.failure
    assert "VIP second removed: address 10.10.1.51/24; public_ip true" in refused.output
    code = re.search(r"-e cloudvip_confirm=(\w+)", refused.output)[1]

    cluster.settings["cloudvip_confirm"] = code
    assert code in cluster.play("playbooks/vips.yml").failure
    listed = cluster.run("playbooks/vips.yml", "-e", f"cloudvip_confirm={code}").listed

    assert listed[0].startswith("pair: VIP second removed")
    assert any("public IP" in line for line in listed), listed
    assert list(cluster.ids()) == [VIP]
    assert set(cluster.run("site.yml").changed.values()) == {0}
    assert traffic.lost() == {}


@on(NEW_PAIR)
def test_a_cluster_is_examined_moved_and_torn_down_although_its_inventory_has_mistakes(cluster):
    target = cluster.standby
    cluster.settings["cloudvip_checks"] = BROKEN_CHECKS
    cluster.vips[0]["prefx"] = 24
    assert cluster.play("site.yml").returncode == 2

    status = cluster.run("playbooks/status.yml").output
    assert "All is well" in status
    assert "The inventory cannot" not in status
    explained = cluster.play("playbooks/explain.yml", *extra(explain_from="10.10.1.100", explain_to=f"{VIP}:8443"))
    assert "security list" in explained.output, explained.failure
    cluster.run("playbooks/move.yml", *extra(move_to=target))
    assert cluster.holder == target

    cluster.tear_down()

    assert (cluster.ids(), cluster.carriers(VIP)) == ({}, [])
