# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair of version 0.8.0 has a check with a pipe, and commands with a password. It is upgraded, removed and rebuilt.

`Cluster.play` asserts that no run prints the password.
"""

import fcntl
import os
import select
import termios

from tests.lab.support.canary import traces
from tests.lab.support.inventories import extra
from tests.lab.support.recipe import on_bare
from tests.lab.support.traffic import without_loss
from tests.lab.support.web import SECRET, install_service
from tests.lab.upgrades.story import build_with_the_release, release

VERBOSE = "--diff", "-vvv"
PIPE = "/usr/local/bin/blocker status | grep Enabled"
ASK = {"type": "script", "command": f"/usr/local/bin/ask -p{SECRET} ping", "timeout": 5}
PROGRAMS = """
cd /usr/local/bin
printf '#!/bin/sh\\ntest -e /run/disabled && echo Disabled || echo Enabled\\n' >blocker
printf '#!/bin/sh\\ntest ! -e /run/deny || { echo "denied: $*"; exit 1; }\\ntest $2 = ping\\n' >ask
chmod 755 blocker ask
"""
SETTINGS = {
    "cloudvip_vips": [
        {"name": "app", "address": "10.10.1.50/24"},
        {"name": "shop", "address": "10.10.1.51/24", "public_ip": True},
    ],
    "cloudvip_checks": [
        {"name": "blocker", "type": "script", "command": PIPE, "interval": 5, "timeout": 5},
        {"name": "db", **ASK, "interval": 5},
    ],
    "cloudvip_services": [{"name": "site", "unit": "web", "check": ASK, "test": ASK["command"]}],
    "firewall_provider": "auto",
}


def leaks(cluster):
    # `ps` shows the arguments of a check that is just running.
    return [each for node in cluster.nodes for each in traces(cluster, node, SECRET) if not each.startswith("ps ")]


def answer_the_question(cluster, playbook, answer):
    """Run a playbook on a terminal, and type the answer. Return the output up to the question, and the exit status."""
    ours, theirs = os.openpty()
    terminal = dict.fromkeys(("stdin", "stdout", "stderr"), theirs)
    run = cluster.start(
        playbook, **terminal, start_new_session=True, preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0)
    )
    output = question = b""
    while run.poll() is None:
        if select.select([ours], [], [], 1)[0]:
            output += os.read(ours, 65536)
        # Ansible drops what is typed before it has switched the terminal to raw mode.
        elif not question and b"type its name" in output and not termios.tcgetattr(theirs)[3] & termios.ICANON:
            question = output
            os.write(ours, f"{answer}\r".encode())
    return (question or output).decode(), run.returncode


@on_bare(release("3bb9b85a", "keepalived", **SETTINGS))
def test_a_pipe_is_refused_a_password_is_hidden_and_the_teardown_asks_with_the_clouds_plan(cluster, tmp_path, show):
    cluster.everywhere(PROGRAMS)
    for node in cluster.nodes:
        install_service(cluster, node)
    build_with_the_release(cluster)
    cluster.begin()
    holder = cluster.holder
    with cluster.damaged(holder, "touch /run/disabled", "rm /run/disabled"):
        assert cluster.stays(30)
    assert "/etc/cloudvip/checks.json" in leaks(cluster)
    cluster.everywhere("journalctl --rotate --vacuum-time=1s")

    refused = cluster.play("site.yml", *VERBOSE)
    assert (refused.returncode, any(refused.changed.values())) == (2, False)
    assert "write command as a list of three items: /bin/sh, -c" in refused.output
    cluster.settings["cloudvip_checks"][0]["command"] = f"/bin/sh -c '{PIPE}'"
    with without_loss(cluster):
        cluster.run("site.yml", *VERBOSE)
    assert (cluster.moves(), leaks(cluster)) == ([], [])
    assert not any(cluster.run("site.yml").changed.values())
    show("upgraded")

    with cluster.damaged(holder, "touch /run/disabled", "rm /run/disabled"):
        cluster.wait_for_move(holder)
    with cluster.damaged(holder, "touch /run/deny", "rm /run/deny"):
        said = [cluster.command(holder, f"cloudvip {each}")[1] for each in ("check", "status --json", "doctor")]
        assert all("denied: ... ..." in each and SECRET not in each for each in said), said
        report = tmp_path / "report.txt"
        cluster.run("playbooks/report.yml", "-vvv", *extra(report_file=str(report)))
        assert SECRET not in report.read_text()
    assert leaks(cluster) == []
    show("moved")

    cluster.vips.pop()
    cluster.settings["cloudvip_teardown"] = cluster.name
    unanswered = cluster.play("playbooks/teardown.yml", *VERBOSE)
    assert (unanswered.returncode, any(unanswered.changed.values())) == (2, False)
    assert "counts only on the command line" in unanswered.failure
    question, status = answer_the_question(cluster, "playbooks/teardown.yml", cluster.name)
    show(question.rpartition("Cluster pair:")[2])
    for line in ("10.10.1.51 (not in the inventory)", "- remove the private IP 10.10.1.51", "- remove the public IP"):
        assert line in question
    assert (status, cluster.ids()) == (0, {})

    # On a new node, keepalived's user does not exist yet.
    cluster.run("site.yml", *VERBOSE)
    assert cluster.everywhere("stat -c '%a %G' /etc/cloudvip/checks.json") == ["640 keepalived_script\n"] * 2
    assert leaks(cluster) == []
    show("rebuilt")
    assert "- remove the private IP 10.10.1.50" in cluster.tear_down("--check").output
