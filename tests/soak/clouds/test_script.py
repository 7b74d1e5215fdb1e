# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's script: a bad one leaves a running cluster as it was, and a good one works with the other features."""

import pytest

from lab.hetzner.api import TOKEN
from tests.lab.clouds.story import EXAMPLE_SCRIPT, HETZNER, HETZNER_PACEMAKER
from tests.lab.support.cluster import JOURNAL, other
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import Traffic, ask, without_a_gap, without_loss
from tests.lab.support.web import install_service, pid
from tests.wrong_inputs import WRONG_WITH_SCRIPT

VIP = "198.18.113.11"
INSTALLED = "sha256sum /etc/cloudvip/*; pgrep -fx 'sleep 600'"
# For each kind of bad script, the line that is inserted into the example, and the expected error message.
BAD = {
    "hangs": ("sleep 600", "did not finish within 5 s"),
    "prints garbage": ("echo '<html>'; exit 0", "printed '<html>'"),
    "prints nothing": ("exit 0", "printed nothing"),
    "prints its secret": ('echo "bad $HCLOUD_TOKEN"; echo "bad $HCLOUD_TOKEN" >&2; exit 1', "status 1: bad ..."),
}


def spoiled(line):
    return EXAMPLE_SCRIPT.replace("\ncase ", f"\n{line}\ncase ", 1)


def script(cluster, line):
    """Return the arguments that make a run install the example script with this line inserted."""
    file = cluster.inventory.parent / "script"
    file.write_text(spoiled(line))
    return extra(cloudvip_command=str(file))


def refusal(cluster, *arguments):
    """Return the output of a run that fails and changes nothing."""
    before = cluster.everywhere(INSTALLED, check=False)
    with Traffic(cluster) as traffic:
        play = cluster.play("site.yml", "--diff", "-vvv", *arguments)
    assert (play.returncode != 0, traffic.lost(), cluster.moves()) == (True, {}, []), play.failure
    assert cluster.everywhere(INSTALLED, check=False) == before
    assert TOKEN not in play.output
    return play.output


@on(HETZNER)
def test_a_provider_script_that_writes_outside_of_its_sandbox_is_refused_before_it_is_installed(cluster):
    output = refusal(cluster, *script(cluster, ": > /var/cache/provider"))

    assert "Nothing was switched" in output
    assert "Read-only file system" in output


@on(HETZNER)
def test_a_wrong_api_token_for_the_provider_script_is_refused_and_not_printed(cluster):
    wrong = TOKEN.swapcase()
    cluster.settings["cloudvip_command_secrets"]["HCLOUD_TOKEN"] = wrong

    output = refusal(cluster)

    assert "Nothing was switched" in output
    assert "unauthorized" in output
    assert wrong not in output


@on(HETZNER)
@pytest.mark.parametrize(("name", "value", "message"), WRONG_WITH_SCRIPT, ids=[row[0] for row in WRONG_WITH_SCRIPT])
def test_an_invalid_variable_for_the_provider_script_is_refused(cluster, name, value, message):
    assert message in refusal(cluster, *extra(**{name: value}))


@on(HETZNER_PACEMAKER)
def test_a_provider_script_that_breaks_on_the_nodes_moves_no_vip_and_a_run_restores_it(cluster, tmp_path):
    holder, report = cluster.holder, tmp_path / "report.txt"
    audit = "/run/cloudvip/audit-main.json"

    with without_loss(cluster):
        for line, message in BAD.values():
            for node in cluster.nodes:
                cluster.sh(node, f"cat > /etc/cloudvip/command <<'END'\n{spoiled(line)}END")
            wait_until(message, lambda m=message: m in cluster.sh(holder, "cloudvip audit", check=False))
        wait_until("the engine's audit", lambda: "bad ..." in cluster.sh(holder, f"cat {audit}", check=False), 90)
        reported = cluster.run("playbooks/report.yml", "-vvv", *extra(report_file=str(report)))
        repaired = cluster.run("site.yml", "--diff", "-vvv")

    assert "bad ..." in report.read_text()
    journals = [cluster.sh(node, "journalctl --no-pager; cibadmin --query", check=False) for node in cluster.nodes]
    assert TOKEN not in "".join([reported.output, repaired.output, report.read_text(), *journals])
    assert [cluster.sh(node, "cat /etc/cloudvip/command") for node in cluster.nodes] == [EXAMPLE_SCRIPT] * 2


@on(HETZNER)
def test_a_planned_move_fails_without_a_gap_if_the_scripts_claim_has_no_effect(cluster):
    holder = cluster.holder
    cluster.spoil()
    cluster.run("site.yml", *script(cluster, 'test "$1" = locate || exit 0'), *extra(cloudvip_command_timeout=5))

    with without_a_gap(cluster) as clients:
        output = cluster.sh(holder, "cloudvip move 2>&1", check=False)
        clients.wait_for(holder)

    assert f"has failed, and {holder} serves it" in output
    assert f"ended with status 0, but {holder} still has it" in cluster.sh(other(holder), JOURNAL)
    wait_until("the evidence", lambda: "claim of main: has failed" in cluster.sh(other(holder), "! cloudvip doctor"))


@on(HETZNER_PACEMAKER)
def test_a_service_follows_its_vip_through_a_failed_check_maintenance_an_update_a_crash_and_failback(cluster):
    cluster.spoil()

    def wait_for(node):
        wait_until(f"{node} to serve", lambda: cluster.holder == ask("client", VIP) == node and pid(cluster, node), 120)
        wait_until("the service to stop elsewhere", lambda: not pid(cluster, other(node)))

    for node in cluster.nodes:
        install_service(cluster, node)
    cluster.settings["cloudvip_services"] = [{"name": "site", "unit": "web"}]
    cluster.settings["cloudvip_checks"] = [
        {"name": "well", "type": "script", "command": "/usr/bin/test ! -e /run/sick"}
    ]
    with without_loss(cluster):
        cluster.run("site.yml")
    first, second = cluster.holder, other(cluster.holder)
    wait_for(first)

    cluster.sh(first, "touch /run/sick")
    wait_for(second)
    cluster.sh(first, "rm /run/sick")
    cluster.wait_until_well()

    cluster.run("playbooks/maintenance.yml", *extra(maintenance_node=second, maintenance_state="on"))
    wait_for(first)
    cluster.run("playbooks/maintenance.yml", *extra(maintenance_node=second, maintenance_state="off"))

    cluster.sh(first, "touch /run/reboot-required")
    cluster.run("playbooks/update.yml")
    wait_for(second)

    cluster.control.nemesis("kill", second)
    wait_until("a failover", lambda: cluster.holder == first and pid(cluster, first), 60)
    cluster.vips.append({"name": "vip2", "address": "198.18.113.12/32"})
    cluster.run("site.yml", *extra(cloudvip_absent_nodes=second))
    assert ask("client", "198.18.113.12") == first

    cluster.control.nemesis("start", second)
    wait_until(
        "its boot", lambda: cluster.sh(second, "systemctl is-active multi-user.target", check=False) == "active\n", 90
    )
    cluster.vips[0]["preferred_node"] = second
    cluster.settings["cloudvip_failback_delay"] = 10
    cluster.run("site.yml")
    wait_for(second)
    wait_until("the reason", lambda: f"moved to {second}: failback" in cluster.sh(second, "cloudvip history"))


@on(HETZNER)
def test_the_vip_follows_an_external_elector(cluster):
    first = cluster.holder
    cluster.spoil()
    cluster.sh(first, "mkdir -p /srv/elector; touch /srv/elector/primary")
    for node in cluster.nodes:
        cluster.sh(node, "mkdir -p /srv/elector; systemd-run python3 -m http.server 8008 --directory /srv/elector")
        wait_until("the elector", lambda n=node: cluster.sh(n, "ss -Hltn sport = 8008"))
    cluster.settings["cloudvip_engine"] = "external"
    with without_loss(cluster):
        cluster.run("site.yml")

    cluster.sh(first, "rm /srv/elector/primary")
    cluster.sh(other(first), "touch /srv/elector/primary")

    wait_until("the VIP at the new leader", lambda: cluster.holder == ask("client", VIP) == other(first))
