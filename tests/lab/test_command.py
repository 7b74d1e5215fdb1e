# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's script: bad ones leave a running cluster as it was, and a good one works with the other features."""

import contextlib
import time

import pytest
import yaml

from lab.hetzner.api import TOKEN
from lab.probe import Probe, plan_targets
from tests.lab.conftest import ROOT, other, wait_until
from tests.lab.inventories import extra
from tests.lab.moves import without_a_gap
from tests.lab.sites import NODES, Pair, ask
from tests.lab.standing import JOURNAL, spoiled_on_failure
from tests.lab.web import install_service, pid
from tests.lab.wrong_inputs import WRONG_WITH_SCRIPT

pytestmark = [pytest.mark.thorough, pytest.mark.rotate("engine")]
# With an odd number of tests in this pool, each of them meets each engine.
slow = pytest.mark.rotate(pool="several runs")
VIP = "198.18.113.11"
EXAMPLE = (ROOT / "playbooks/files/hetzner-floating-ip").read_text()
INSTALLED = "sha256sum /etc/cloudvip/*; pgrep -fx 'sleep 600'"
# The line that spoils the example, and the message that it causes.
BAD = {
    "hangs": ("sleep 600", "did not finish within 5 s"),
    "prints garbage": ("echo '<html>'; exit 0", "printed '<html>'"),
    "prints nothing": ("exit 0", "printed nothing"),
    "prints its secret": ('echo "bad $HCLOUD_TOKEN"; echo "bad $HCLOUD_TOKEN" >&2; exit 1', "status 1: bad ..."),
}
REFUSED = {
    **BAD,
    "needs more than the sandbox": (": > /var/cache/provider", "Read-only file system"),
    "cannot claim": ('test "$1" = locate', "the script's claim ended with status 1"),
}


def spoiled(line):
    return EXAMPLE.replace("\ncase ", f"\n{line}\ncase ", 1)


@pytest.fixture
def pair(lab, engine, tmp_path, request):
    """The running pair. If the test fails, print the nodes' journals and spoil the cluster."""
    with spoiled_on_failure(lab, NODES, request):
        yield Pair(lab, tmp_path, "hetzner", engine).restore()


@contextlib.contextmanager
def undisturbed(lab):
    """Insist that no address moves and no packet is lost."""
    began = time.monotonic_ns()
    with Probe(plan_targets(lab.control.status()), interval_ms=100) as probe:
        yield
    assert [event for event in lab.control.events(began) if event["kind"] == "moved"] == []
    assert [probe.measure(target).lost for target in probe.targets] == [0]


def script(pair, line):
    """Return the arguments that give a run a spoiled script."""
    file = pair.inventory.parent / "script"
    file.write_text(spoiled(line))
    return extra(cloudvip_command=str(file))


def refusal(pair, *arguments):
    """Return the output of a run that fails and changes nothing."""
    lab = pair.lab
    (pair.inventory / "group_vars/web.yml").write_text(yaml.safe_dump(pair.settings))
    before = [lab.sh(node, INSTALLED, check=False) for node in NODES]
    with undisturbed(lab):
        play = lab.play(str(pair.inventory), "--diff", "-vvv", *arguments)
    assert play.returncode != 0, play.story
    assert [lab.sh(node, INSTALLED, check=False) for node in NODES] == before
    assert TOKEN not in play.output
    return play.output


@pytest.mark.rotate("case", keep=2)
@pytest.mark.parametrize("case", REFUSED)
def test_the_trial_refuses_a_script_that(pair, case):
    line, message = REFUSED[case]

    output = refusal(pair, *script(pair, line))

    assert "Nothing was switched" in output
    assert message in output


def test_the_trial_refuses_a_wrong_secret(pair):
    wrong = TOKEN.swapcase()
    pair.settings["cloudvip_command_secrets"]["HCLOUD_TOKEN"] = wrong

    output = refusal(pair)

    assert "Nothing was switched" in output
    assert "unauthorized" in output
    assert wrong not in output


@pytest.mark.rotate("name", "value", "message")
@pytest.mark.parametrize(("name", "value", "message"), WRONG_WITH_SCRIPT, ids=[row[0] for row in WRONG_WITH_SCRIPT])
def test_a_wrong_input_of_the_role_is_refused(pair, name, value, message):
    assert message in refusal(pair, *extra(**{name: value}))


@slow
def test_a_script_that_breaks_on_the_nodes_moves_nothing_and_a_run_repairs_it(pair, tmp_path):
    lab, holder, report = pair.lab, pair.holder, tmp_path / "report.txt"
    audit = "/run/cloudvip/audit-main.json"

    with undisturbed(lab):
        for line, message in BAD.values():
            for node in NODES:
                lab.sh(node, f"cat > /etc/cloudvip/command <<'END'\n{spoiled(line)}END")
            wait_until(message, lambda m=message: m in lab.sh(holder, "cloudvip audit", check=False))
        wait_until("the engine's audit", lambda: "bad ..." in lab.sh(holder, f"cat {audit}", check=False), 90)
        reported = pair.run("playbooks/report.yml", "-vvv", *extra(report_file=str(report)))
        repaired = pair.run("site.yml", "--diff", "-vvv")

    assert "bad ..." in report.read_text()
    journals = [lab.sh(node, "journalctl --no-pager; cibadmin --query", check=False) for node in NODES]
    assert TOKEN not in "".join([reported.output, repaired.output, report.read_text(), *journals])
    assert [lab.sh(node, "cat /etc/cloudvip/command") for node in NODES] == [EXAMPLE] * 2


@slow
def test_a_claim_that_moves_nothing_fails_a_planned_move_without_a_gap(pair):
    lab, holder = pair.lab, pair.holder
    lab.standing = ""
    pair.run("site.yml", *script(pair, 'test "$1" = locate || exit 0'), *extra(cloudvip_command_timeout=5))

    with without_a_gap(lab) as clients:
        said = lab.sh(holder, "cloudvip move 2>&1", check=False)
        clients.wait_for(holder)

    assert f"has failed, and {holder} serves it" in said
    assert f"ended with status 0, but {holder} still has it" in lab.sh(other(holder), JOURNAL)
    wait_until("the evidence", lambda: "claim of main: has failed" in lab.sh(other(holder), "! cloudvip doctor"))


@slow
def test_a_service_follows_a_check_maintenance_an_update_a_dead_node_and_a_failback(pair):
    lab = pair.lab
    lab.standing = ""

    def wait_for(node):
        wait_until(f"{node} to serve", lambda: pair.holder == ask("client", VIP) == node and pid(lab, node), 120)
        wait_until("the service to stop elsewhere", lambda: not pid(lab, other(node)))

    for node in NODES:
        install_service(lab, node)
    pair.settings["cloudvip_services"] = [{"name": "site", "unit": "web"}]
    pair.settings["cloudvip_checks"] = [{"name": "well", "type": "script", "command": "/usr/bin/test ! -e /run/sick"}]
    with undisturbed(lab):
        pair.run("site.yml")
    first, second = pair.holder, other(pair.holder)
    wait_for(first)

    lab.sh(first, "touch /run/sick")
    wait_for(second)
    lab.sh(first, "rm /run/sick")
    pair.wait_until_well()

    pair.run("playbooks/maintenance.yml", *extra(maintenance_node=second, maintenance_state="on"))
    wait_for(first)
    pair.run("playbooks/maintenance.yml", *extra(maintenance_node=second, maintenance_state="off"))

    lab.sh(first, "touch /run/reboot-required")
    pair.run("playbooks/update.yml")
    wait_for(second)

    lab.control.nemesis("kill", second)
    wait_until("a failover", lambda: pair.holder == first and pid(lab, first), 60)
    pair.vips.append({"name": "vip2", "address": "198.18.113.12/32"})
    pair.run("site.yml", *extra(cloudvip_absent_nodes=second))
    assert ask("client", "198.18.113.12") == first

    lab.control.nemesis("start", second)
    wait_until(
        "its boot", lambda: lab.sh(second, "systemctl is-active multi-user.target", check=False) == "active\n", 90
    )
    pair.vips[0]["preferred_node"] = second
    pair.settings["cloudvip_failback_delay"] = 10
    pair.run("site.yml")
    wait_for(second)
    wait_until("the reason", lambda: f"moved to {second}: failback" in lab.sh(second, "cloudvip history"))


@pytest.mark.parametrize("engine", ["keepalived"], indirect=True)
def test_the_vip_follows_an_external_elector(pair):
    lab, first = pair.lab, pair.holder
    lab.standing = ""
    lab.sh(first, "mkdir -p /srv/elector; touch /srv/elector/primary")
    for node in NODES:
        lab.sh(node, "mkdir -p /srv/elector; systemd-run python3 -m http.server 8008 --directory /srv/elector")
        wait_until("the elector", lambda n=node: lab.sh(n, "ss -Hltn sport = 8008"))
    pair.settings["cloudvip_engine"] = "external"
    with undisturbed(lab):
        pair.run("site.yml")

    lab.sh(first, "rm /srv/elector/primary")
    lab.sh(other(first), "touch /srv/elector/primary")

    wait_until("the VIP at the new leader", lambda: pair.holder == ask("client", VIP) == other(first))
