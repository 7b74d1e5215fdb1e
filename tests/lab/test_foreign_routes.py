# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers on which somebody has quarantined customers, and routers whose kernel refuses new rules."""

import contextlib

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import extra
from tests.lab.routers import EVERYTHING, with_the_vendor
from tests.lab.turns import turn

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.rotate(pool="cases"),
    pytest.mark.rotate("engine"),
    turn("foreign routes"),
]

# customer3 is the only customer behind its interface.
ROUTE = "ip route {} blackhole 172.16.3.0/24"
RULE = "ip rule {} from 172.16.1.0/24 prohibit priority 100"
# An nft that turns SNAT to the transit VIP into a kind of chain that no kernel has.
REFUSING = """
mv /usr/sbin/nft /usr/sbin/nft.real
cat > /usr/sbin/nft <<'END'
#!/bin/sh
case "$*" in *"--file -") ;; *) exec /usr/sbin/nft.real "$@" ;; esac
rules=$(cat)
case $rules in *"to 172.20.136.140"*) rules=$(echo "$rules" | sed 's/type nat hook/type route hook/') ;; esac
echo "$rules" | /usr/sbin/nft.real "$@"
END
chmod +x /usr/sbin/nft
"""
OPEN = """
for policy in allow-host-ipv6 cloudvip-peers; do firewall-cmd --policy $policy --list-rich-rules; done
grep -hv '^#' /etc/firewalld/policies/cloudvip-*.xml /etc/sysctl.d/zz-cloudvip.conf
"""


def opened(three):
    """The lines of the holder's firewall rules and kernel settings."""
    return set(three.lab.sh(three.holder, OPEN, check=False).splitlines())


def test_a_quarantine_is_a_warning_that_moves_nothing_blocks_no_run_and_outlasts_the_runs(three):
    holder = three.holder
    with contextlib.ExitStack() as stack:

        def quarantine(node, command):
            stack.enter_context(three.damaged(node, command.format("add"), command.format("delete")))

        quarantine(holder, ROUTE)
        assert three.stays(20)
        status = three.status(holder)
        (warning,) = (text for text in status["warnings"] if "customer3" in text)
        assert status["would_take_over"]
        assert "failover" in warning
        assert three.reached() == with_the_vendor("customer1", "customer2")

        for node in three.nodes:
            quarantine(node, RULE)
            if node != holder:
                quarantine(node, ROUTE)
        said = three.run("site.yml", *extra(vip_agent_prove_timeout=20)).output
        three.run("playbooks/update.yml", "--check")
        assert three.holder == holder
        three.lab.sh(holder, "cloudvip move")

        assert ("customer1" in said, "customer3" in said) == (True, True)
        wait_until("the one free customer", lambda: three.reached() == with_the_vendor("customer2"))


@pytest.mark.rotate("playbook")
@pytest.mark.parametrize("playbook", ["playbooks/vips.yml", "site.yml"])
def test_snat_that_one_node_cannot_load_fails_the_trial_before_anything_is_switched_or_closed(three, playbook):
    def configurations():
        return [three.lab.sh(node, "cat /etc/cloudvip/config.json") for node in three.nodes]

    three.spoil()
    before, was_open, holder = configurations(), opened(three), three.holder
    transit, _, pod2 = three.settings["cloudvip_vips"]
    transit["snat"], pod2["state"] = True, "absent"
    # vips.yml refuses a change of this setting.
    three.settings["cloudvip_sync_connections"] = playbook != "site.yml"
    three.lab.sh(three.standby, REFUSING)

    refused = three.play(playbook)

    assert "Nothing was switched" in refused.output, refused.story
    assert "Could not process rule: Operation not supported" in refused.output
    assert refused.returncode != 0
    assert (configurations(), was_open - opened(three)) == (before, set())
    assert (three.holder, three.reached()) == (holder, EVERYTHING)

    if playbook == "site.yml":
        transit["snat"], pod2["state"] = False, "present"
        three.run(playbook)
        assert [line for line in opened(three) if "3780" in line or "nf_conntrack_events" in line] == []
        three.everywhere("! pgrep conntrackd")
