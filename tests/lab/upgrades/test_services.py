# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair with an application that needs a few retries while its database warms up."""

from lab import app
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on_bare, soak
from tests.lab.upgrades.story import build_with_the_release, release, upgrade

PIDS = "systemctl show --property=MainPID --value db shop"
DROP_INS = "/run/systemd/system/shop.service.d"


def with_database(commit, engine):
    return release(commit, engine, cloudvip_services=app.WITH_DATABASE, firewall_provider="none")


def build(cluster):
    cluster.everywhere(app.INSTALL)
    # That release takes the retries for a crash loop, and serves such an application only until its next start.
    if cluster.recipe.release == "3752d82d":
        cluster.everywhere(f"mkdir {DROP_INS} && printf '[Service]\\nExecStartPre=sleep 5\\n' >{DROP_INS}/wait.conf")
    build_with_the_release(cluster)
    cluster.everywhere(f"rm -rf {DROP_INS} && systemctl daemon-reload")
    cluster.begin()
    wait_until("the application", lambda: cluster.sh(cluster.holder, app.ASK, check=False))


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
