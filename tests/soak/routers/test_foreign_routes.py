# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers on which an administrator has null-routed customers, and routers whose kernel refuses new rules."""

import contextlib

import pytest

from tests.lab.routers.story import ALLOWED_PATHS, KEEPALIVED, PACEMAKER, reachable, with_the_vendor
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on

# customer3 is the only customer behind its interface.
ROUTE = "ip route {} blackhole 172.16.3.0/24"
RULE = "ip rule {} from 172.16.1.0/24 prohibit priority 100"
# A wrapper of nft that makes the kernel refuse SNAT to the transit VIP, by giving its chain an invalid type.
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


def opened(cluster):
    """Return the lines of the holder's firewall rules and sysctl file."""
    return set(cluster.sh(cluster.holder, OPEN, check=False).splitlines())


@on(PACEMAKER)
def test_a_null_routed_customer_is_only_a_warning_and_runs_keep_the_null_route(cluster):
    holder = cluster.holder
    with contextlib.ExitStack() as stack:

        def quarantine(node, command):
            stack.enter_context(cluster.damaged(node, command.format("add"), command.format("delete")))

        quarantine(holder, ROUTE)
        assert cluster.stays(20)
        status = cluster.status(holder)
        (warning,) = (text for text in status["warnings"] if "customer3" in text)
        assert status["would_take_over"]
        assert "failover" in warning
        assert reachable() == with_the_vendor("customer1", "customer2")

        for node in cluster.nodes:
            quarantine(node, RULE)
            if node != holder:
                quarantine(node, ROUTE)
        output = cluster.run("site.yml", *extra(vip_agent_prove_timeout=20)).output
        cluster.run("playbooks/update.yml", "--check")
        assert cluster.holder == holder
        cluster.sh(holder, "cloudvip move")

        assert ("customer1" in output, "customer3" in output) == (True, True)
        wait_until("the one free customer", lambda: reachable() == with_the_vendor("customer2"))


@on(KEEPALIVED)
@pytest.mark.parametrize("playbook", ["playbooks/vips.yml", "site.yml"])
def test_snat_rules_that_one_node_cannot_load_fail_the_trial_before_anything_changes(cluster, playbook):
    def configurations():
        return [cluster.sh(node, "cat /etc/cloudvip/config.json") for node in cluster.nodes]

    cluster.spoil()
    before, was_open, holder = configurations(), opened(cluster), cluster.holder
    transit, _, pod2 = cluster.vips
    transit["snat"], pod2["state"] = True, "absent"
    # vips.yml refuses a change of this setting.
    cluster.settings["cloudvip_sync_connections"] = playbook != "site.yml"
    cluster.sh(cluster.standby, REFUSING)

    refused = cluster.play(playbook)

    assert "Nothing was switched" in refused.output, refused.failure
    assert "Could not process rule: Operation not supported" in refused.output
    assert refused.returncode != 0
    assert (configurations(), was_open - opened(cluster)) == (before, set())
    assert (cluster.holder, reachable()) == (holder, ALLOWED_PATHS)

    if playbook == "site.yml":
        transit["snat"], pod2["state"] = False, "present"
        cluster.run(playbook)
        assert [line for line in opened(cluster) if "3780" in line or "nf_conntrack_events" in line] == []
        cluster.everywhere("! pgrep conntrackd")
