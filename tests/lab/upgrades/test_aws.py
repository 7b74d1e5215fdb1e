# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair in AWS with fencing, an Elastic IP and a routed VIP."""

import re

from lab.aws import bystanders
from tests.lab.clouds.story import aws_objects
from tests.lab.routers.story import leftovers
from tests.lab.support.cluster import other
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on_bare
from tests.lab.support.traffic import ask
from tests.lab.upgrades.story import build_with_the_release, json_keeps_its_keys, release, upgrade


@on_bare(release("00ddd675", "pacemaker", "lab-aws", "--cloud aws", cloudvip_fencing="aws"))
def test_the_pair_is_upgraded_fails_over_and_is_removed(cluster):
    cluster.vips[0]["public_ip"] = True
    cluster.vips.append({"name": "far", "address": "198.18.7.7/32"})

    def ids():
        return set(re.findall(r"\b[a-z-]+-[0-9a-f]{17}\b", str(aws_objects(cluster))))

    def elastic_ips():
        addresses = [each for each in aws_objects(cluster)[0]["Addresses"] if each not in bystanders.ELASTIC_IPS]
        return [(each["AllocationId"], each.get("PrivateIpAddress")) for each in addresses]

    def answering():
        return {ask("client", address) for address in ("10.10.1.50", "198.18.7.7")}

    at_first = aws_objects(cluster)
    build_with_the_release(cluster)
    old, made, elastic = cluster.holder, ids(), elastic_ips()
    assert ([address for _, address in elastic], answering()) == (["10.10.1.50"], {old})

    with json_keeps_its_keys(cluster):
        upgrade(cluster)
    assert made - ids() == set()
    assert "allowed" in cluster.sh("n1", "cloudvip doctor --verbose | grep 'fencing of n2'")
    cluster.control.nemesis("kill", old)
    wait_until("both VIPs on the other node", lambda: answering() == {other(old)}, 90)
    wait_until("the Elastic IP to follow", lambda: elastic_ips() == elastic)
    wait_until("the fencing to start it again", lambda: cluster.control.power(old) == "RUNNING", 180)
    cluster.wait_until_well()

    cluster.tear_down()

    wait_until("an account as it was", lambda: aws_objects(cluster) == at_first)
    assert leftovers(cluster) == ""
