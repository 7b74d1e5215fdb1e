# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on a standby whose service cannot start: untested, failed and passed."""

import pytest

from tests.lab.conftest import other, wait_until
from tests.lab.sites import NODES, Pair
from tests.lab.standing import spoiled_on_failure
from tests.lab.web import pid

pytestmark = [pytest.mark.thorough, pytest.mark.rotate("engine")]
# Like many programs in Java, the service exits with 143 when it is stopped.
UNIT = """[Service]
ExecStartPre=/bin/cat /etc/web.pem
ExecStart=/bin/sh -c 'trap "exit 143" TERM; python3 -m http.server 8088 & wait'
"""
DROP_IN = "/etc/systemd/system/web.service.d/mine.conf"
LACKING = {
    "[Service]\\nExecStartPre=/usr/bin/missing": "lacks /usr/bin/missing",
    "[Service]\\nEnvironmentFile=/etc/default/missing": "lacks /etc/default/missing",
    "[Service]\\nUser=missing": "lacks the user missing",
    "[Unit]\\nRequires=missing.service": "lacks the unit missing.service (not-found)",
    "[Unit]\\nConditionPathExists=/etc/missing": "lacks /etc/missing",
    "[Service]\\nWorkingDirectory=/srv/missing": "untested service web: web lacks /srv/missing",
    "[Service]\\nEnvironmentFile=-/etc/missing\\nExecStartPre=-/bin/missing\\nWorkingDirectory=-/none": "all is well",
}


@pytest.fixture
def pair(lab, engine, tmp_path, request):
    with spoiled_on_failure(lab, NODES, request):
        yield Pair(lab, tmp_path, "l2", engine).restore()
    lab.standing = ""


def verdict(pair):
    play = pair.lab.play(str(pair.inventory), playbook="playbooks/status.yml")
    assert ("All is well" in play.output) == (play.returncode == 0)
    return play.output


def test_a_standby_without_the_certificate_is_never_simply_well(lab, pair):
    holder, standby = pair.holder, other(pair.holder)

    def doctor(node=standby):
        return lab.sh(node, "cloudvip doctor", check=False)

    for node in NODES:
        lab.sh(node, f"cat >/etc/systemd/system/web.service <<'END'\n{UNIT}END")
    lab.sh(holder, "touch /etc/web.pem")
    service = {"name": "site", "unit": "web"}
    pair.settings["cloudvip_services"] = [service]
    assert f"untested: web has never started on {standby}: give it a `test`" in pair.run("site.yml").output

    # A failed start outlasts the engine's memory of it, and a power cut.
    lab.sh(holder, "cloudvip move", check=False)
    wait_until("the failed start", lambda: "service web: has failed here" in doctor(), 60)
    wait_until("the group's return", lambda: pair.holder == holder and pid(lab, holder), 90)
    lab.control.nemesis("kill", standby)
    lab.control.nemesis("start", standby)
    pair.wait_until_well()
    assert f"a failover to {standby} may fail" in verdict(pair)

    service["test"] = "cat /etc/web.pem"
    with pytest.raises(pytest.fail.Exception, match=f"the test of site fails on {standby}: .*No such file"):
        pair.run("site.yml")

    # The failure does not block the move that replaces it, and an ordinary stop is no failure.
    lab.sh(standby, "touch /etc/web.pem")
    lab.sh(holder, "cloudvip move")
    holder, standby = standby, holder
    running = wait_until("the service to follow", lambda: not pid(lab, standby) and pid(lab, holder))
    assert "All is well: each node" in pair.run("site.yml").output

    for lines, expected in LACKING.items():
        lab.sh(standby, f"printf '{lines}\\n' >{DROP_IN}; systemctl daemon-reload")
        assert expected in doctor(standby)
    lab.sh(holder, "echo renewed >/etc/web.pem")
    assert f"files that differ from {holder}'s ({DROP_IN}, /etc/web.pem)" in verdict(pair)
    lab.sh(holder, "firewall-cmd --add-port 8088/tcp")
    lab.sh(standby, "systemd-run python3 -m http.server 8088")
    wait_until("the other program", lambda: lab.sh(standby, "ss -Hltn sport = 8088"))
    said = verdict(pair)
    assert f"{standby}: would not take over: the firewall closes port 8088 of python3" in said
    assert f"{standby}: would not take over: web needs port 8088, which python3 has" in said

    for node in NODES:
        lab.sh(node, "rm /etc/web.pem")
    assert f"{standby}: would not take over: service web fails its test" in verdict(pair)
    assert (pair.holder, pid(lab, holder)) == (holder, running)
