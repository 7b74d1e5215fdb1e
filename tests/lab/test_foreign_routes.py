# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers on which somebody has set routes or flushed the rules, and routers whose kernel refuses new rules."""

import contextlib

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import extra
from tests.lab.leaks import watched
from tests.lab.routers import EVERYTHING, with_the_vendor

pytestmark = pytest.mark.thorough

# customer3 is the only customer behind its interface.
ROUTE = "ip route {} blackhole 172.16.3.0/24"
RULE = "ip rule {} from 172.16.1.0/24 prohibit priority 100"
TRANSIT = "172.20.136.140"
# An nft that turns SNAT to the transit VIP into a kind of chain that no kernel has.
REFUSING = f"""
mv /usr/sbin/nft /usr/sbin/nft.real
cat > /usr/sbin/nft <<'END'
#!/bin/sh
case "$*" in *"--file -") ;; *) exec /usr/sbin/nft.real "$@" ;; esac
rules=$(cat)
case $rules in *"to {TRANSIT}"*) rules=$(echo "$rules" | sed 's/type nat hook/type route hook/') ;; esac
echo "$rules" | /usr/sbin/nft.real "$@"
END
chmod +x /usr/sbin/nft
"""


def test_a_quarantine_on_the_holder_is_a_warning_and_moves_nothing(three):
    with three.damaged(three.holder, ROUTE.format("add"), ROUTE.format("delete")) as holder:
        assert three.stays(25)

        status = three.status(holder)
        (warning,) = (text for text in status["warnings"] if "customer3" in text)
        assert status["would_take_over"]
        assert "failover" in warning
        assert three.reached() == with_the_vendor("customer1", "customer2")


def test_a_quarantine_on_all_nodes_blocks_no_run_and_outlasts_them(three):
    holder = three.holder
    with contextlib.ExitStack() as stack:
        for node in three.nodes:
            for command in (ROUTE, RULE):
                stack.enter_context(three.damaged(node, command.format("add"), command.format("delete")))

        said = three.run("site.yml", *extra(vip_agent_prove_timeout=20)).output
        three.run("playbooks/vips.yml")
        three.run("playbooks/update.yml")
        assert three.holder == holder
        three.run("playbooks/move.yml", *extra(move_group="main"))

        assert three.holder != holder
        assert ("customer1" in said, "customer3" in said) == (True, True)
        wait_until("the one free customer", lambda: three.reached() == with_the_vendor("customer2"))


def test_saved_rules_load_again_and_a_flush_costs_no_connection_and_leaks_no_packet(three):
    holder = three.holder
    saved = "{ echo flush ruleset; nft list ruleset; } > /tmp/saved.nft"
    restore = "rm /tmp/saved.nft; systemctl restart firewalld"
    with three.damaged(holder, saved, restore), three.held(50) as connections, watched() as leaks:
        for _ in range(3):
            three.lab.sh(holder, "nft flush ruleset; nft --file /tmp/saved.nft")
            assert connections.survival().survived == 50
        three.lab.sh(holder, "nft flush ruleset")
        assert connections.survival().survived == 50

    assert (leaks.between_customers, leaks.untranslated, three.holder) == (0, 0, holder)
    assert leaks.translated


def test_snat_that_one_node_cannot_load_fails_the_trial_and_is_switched_on_nowhere(three):
    transit, *pods = three.settings["cloudvip_vips"]

    def configurations():
        return [three.lab.sh(node, "cat /etc/cloudvip/config.json") for node in three.nodes]

    before, holder = configurations(), three.holder
    try:
        with three.damaged(three.standby, REFUSING, "mv /usr/sbin/nft.real /usr/sbin/nft"):
            refused = three.play("site.yml", *extra(cloudvip_vips=[{**transit, "snat": True}, *pods]))

        assert configurations() == before
        assert refused.returncode != 0
        assert "Nothing was switched" in refused.output
        assert "Could not process rule: Operation not supported" in refused.output
        assert (three.holder, three.reached()) == (holder, EVERYTHING)
    finally:
        if configurations() != before:
            three.run("site.yml")
