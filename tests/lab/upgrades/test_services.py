# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair with an application that needs a few retries while its database warms up."""

from lab import app
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on_bare, soak
from tests.lab.upgrades.story import build_with_the_release, release, upgrade

PIDS = "systemctl show --property=MainPID --value db shop"


def with_database(commit, engine):
    return release(commit, engine, cloudvip_services=app.WITH_DATABASE, firewall_provider="none")


def build(cluster):
    cluster.everywhere(f"{app.INSTALL}\nsystemctl start db shop")
    wait_until("the applications", lambda: cluster.everywhere(app.ASK, check=False) == cluster.nodes)
    build_with_the_release(cluster)
    cluster.begin()


def assert_a_move_is_served(cluster):
    holder, standby = cluster.holder, cluster.standby

    status, output = cluster.command(holder, "cloudvip move")

    assert status == 0, output
    assert (cluster.holder, cluster.sh(standby, app.ASK, check=False)) == (standby, standby)
    assert "Scheduled restart" in cluster.sh(standby, "journalctl --unit shop --since -2min")
    assert cluster.stays(15)
    cluster.wait_until_well()


@on_bare(
    with_database("8c6c1723", "pacemaker"),
    soak(with_database("3752d82d", "pacemaker")),
    soak(with_database("3752d82d", "keepalived")),
)
def test_an_application_that_waits_for_its_database_survives_the_upgrade_and_a_move(cluster):
    build(cluster)
    before = cluster.everywhere(PIDS)

    upgrade(cluster)

    assert cluster.everywhere(PIDS) == before
    assert_a_move_is_served(cluster)
