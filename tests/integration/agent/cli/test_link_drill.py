# SPDX-License-Identifier: GPL-3.0-or-later
"""A link that a drill takes down is restored exactly, or the drill is refused. Tested in a network namespace."""

import json
from types import SimpleNamespace

import pytest
from cloudvip.base.link_loss import LinkLoss
from cloudvip.engines.pacemaker.engine import PacemakerEngine

from tests.unit.agent.base.test_interfaces import in_namespaces

VIP, VIP6 = "10.0.0.50", "2001:db8::50"
NETWORK = """
set -e
ip link set lo up
for name in ens3 ens5; do
  ip link add $name type veth peer name to-$name
  ip link set to-$name netns $FABRIC
  nsenter --target $FABRIC --net ip link set to-$name up
  echo 0 > /proc/sys/net/ipv6/conf/$name/accept_dad
  ip link set $name up
done
ip link add link ens3 name upper up type macvlan
ip -batch - <<END
address add 10.0.0.5/24 broadcast + dev ens3 valid_lft 3000 preferred_lft 3000
address add 10.0.5.5/24 dev ens5
address add 10.0.7.5/24 dev upper
address add 2001:db8::5/64 dev ens3 nodad
address add 10.0.0.50/32 dev ens3 noprefixroute
address add 2001:db8::50/128 dev ens3 noprefixroute nodad
route add default via 10.0.0.1 proto dhcp src 10.0.0.5 metric 100
route add 10.9.0.1 dev ens3
route add 10.8.0.0/16 via 10.9.0.1 mtu lock 1400
route add 10.7.0.0/16 via 192.0.2.1 dev ens3 onlink table 12
route add 10.6.0.0/16 nexthop via 10.0.0.1 weight 2 nexthop via 10.0.0.2
route add default via 10.0.0.1 table 7000 proto kernel
route add 2001:db8:1::/48 via 2001:db8::1 src 2001:db8::5
route add ::/0 via fe80::1 dev ens3 table 7000
rule add from 10.0.0.50 table 7000
neighbour add 10.0.0.9 lladdr 02:00:00:00:00:09 dev ens3 nud permanent
neighbour add proxy 2001:db8::9 dev ens3
END
"""
STATE = """
ip -brief address | tr ' ' '\\n' | grep -v ^fe80; ip -oneline -4 address | grep -o 'brd .* dynamic'
ip -4 route show table all; ip -6 route show table all | grep -v 'fe80::[0-9a-f]*:'; ip rule
ip neighbour show nud permanent; ip neighbour show proxy
"""
# A stub of systemd: it has no unit until systemd-run, and runs the unit's commands when the test calls `unit`.
PROGRAM = """
import io, json, shlex, socket, subprocess, sys
from types import SimpleNamespace
from cloudvip.base import link_snapshot, process
from cloudvip.base.state import State
from cloudvip.cli import commands, link_drill
from cloudvip.core.mover import Mover

folder, armed, logged, real = sys.argv[1], [], [], process.run
log = SimpleNamespace(decision=lambda *words, **fields: logged.append(words[2]))
link_snapshot._SECONDS = 1

def sh(text):
    return subprocess.check_output(["sh", "-ec", text], text=True)

def cloudvip(*words):
    output = io.StringIO()
    mover = lambda: Mover(folder + "/config.json", State(folder + "/run"), log=log)
    return commands.run(words, output, output, mover), output.getvalue()

def unit(key):
    lines = [word.split("=", 2)[2].lstrip("-") for word in armed if word.startswith(f"--property={key}=")]
    return [cloudvip(*line.split()[1:]) if "cloudvip" in line else sh(line) for line in lines]

def run(argv, *more, **options):
    if argv[0] == "systemd-run":
        armed.extend(argv)
        armed[:] = armed if unit("ExecStartPre") == [(0, "")] else []
        return b""
    if argv[0] == "systemctl":
        return b"LoadState=loaded\\nExecMainStartTimestampMonotonic=1" if armed else b"LoadState=not-found"
    return real(argv, *more, **options)

def fault():
    sh("sleep() { :; }; " + armed[-1])

process.run = run
link_drill.active_engine = lambda config: SimpleNamespace(isolation_risks=lambda config, loss: risks(loss))
risks = lambda loss: ()
"""


def on_a_node(bench, steps):
    """Run Python statements on a node with NETWORK, and return their `result`."""
    config = json.loads(bench.config_file.read_text())
    template = config["groups"]["main"]["vips"][0]
    vips = [{**template, "address": each, "interface": "ens3", "mac": "02:00:00:00:00:03"} for each in (VIP, VIP6)]
    bench.amend(groups={"main": {"revision": "r", "vips": vips}}, node="n1", site={"addresses": {"n1": "10.0.0.5"}})
    fabric = "unshare --net sleep 60 >&- 2>&- & export FABRIC=$!; trap 'kill $FABRIC' EXIT"
    apart = 'while test "$(readlink /proc/$FABRIC/ns/net)" = "$(readlink /proc/$$/ns/net)"; do :; done'
    program = f"{PROGRAM}\nSTATE = {STATE!r}\n{steps}\nprint(json.dumps(result))"
    script = f'{fabric}\n{apart}\n{NETWORK}\n"$@"'
    return in_namespaces(script, program, str(bench.config_file.parent))


@pytest.mark.parametrize("manager", ["true", "ip address flush dev ens3"], ids=["alone", "flushed by a manager"])
def test_the_link_is_restored_with_all_addresses_and_routes_except_the_vips(bench, manager):
    steps = f"""
before = sh(STATE)
checked = cloudvip("link-drill", "start", "ens3", "30", "--check"), list(armed)
started = cloudvip("link-drill", "start", "ens3", "30")[0], cloudvip("link-drill", "start", "ens5", "30")
untouched = sh(STATE)
fault()
down = sh("ip route show table all; {manager}; ip address flush dev ens3 to {VIP}/32")
unit("ExecStopPost")
result = before, checked, started, untouched, down, sh(STATE), logged
"""

    before, checked, (started, second), untouched, down, after, logged = on_a_node(bench, steps)

    assert (checked, started, untouched) == ([[0, ""], []], 0, before)
    assert (second[0], "another drill is under way" in second[1]) == (4, True)
    assert "via" not in down
    assert logged == ["armed", "restored"]
    kept = [line for line in before.splitlines() if line.startswith("32765:") or not (VIP in line or VIP6 in line)]
    assert sorted(filter(None, after.splitlines())) == sorted(filter(None, kept))


@pytest.mark.parametrize(
    ("steps", "cause"),
    [
        ('sh("ip route append default via 10.0.5.1 metric 100")', "Give them different metrics"),
        (
            'sh("ip nexthop add id 5 via 10.0.0.1 dev ens3; ip route add 10.5.0.0/16 nhid 5")',
            "could not be restored: ip route add 10.5.0.0/16 nhid 5",
        ),
        (
            'disk = socket.create_server(("10.0.0.5", 3260)); used = socket.create_connection(("10.0.0.5", 3260))',
            "a disk is attached over it by iSCSI",
        ),
        ('sh("ip link delete ens3")', "there is no interface ens3"),
        ("risks = lambda loss: [repr(loss[3:])]", "(True, False)"),
    ],
)
def test_the_drill_refuses_a_link_that_it_might_not_be_able_to_restore(bench, steps, cause):
    (status, output), armed = on_a_node(
        bench, f'{steps}\nresult = cloudvip("link-drill", "start", "ens3", "30"), armed'
    )

    assert (status, armed) == (4, [])
    assert cause in output


def test_the_link_stays_up_if_the_trial_run_of_its_restoration_fails(bench):
    steps = 'State.write = lambda *_: None\nresult = cloudvip("link-drill", "start", "ens3", "30"), armed, logged'

    (status, output), armed, logged = on_a_node(bench, steps)

    assert (status, armed, logged) == (1, [], ["failed"])
    assert "the link stays up" in output


def test_an_incomplete_restoration_is_logged_and_leaves_the_link_up(bench):
    steps = """
sh("ip route add 10.4.0.0/16 via 10.0.0.1 src 10.0.5.5")
cloudvip("link-drill", "start", "ens3", "30")
fault()
sh("ip address flush dev ens5")
result = unit("ExecStopPost")[1], logged, sh("ip route")
"""

    (status, output), logged, routes = on_a_node(bench, steps)

    assert (status, logged) == (1, ["armed", "failed"])
    assert "10.4.0.0/16" in output
    assert "default via 10.0.0.1" in routes


ONLY_LINK = LinkLoss(True, frozenset({5403}), frozenset(), False, False)


@pytest.mark.parametrize(
    ("cluster", "loss", "risk"),
    [
        ({}, {"keeps_default_route": True}, ""),
        ({}, {"intact_groups": {"db"}}, "both nodes would claim the groups on other links: db"),
        ({"nodes": 3, "fencing": "oci"}, {"intact_groups": {"db"}, "keeps_default_route": True}, ""),
        ({"nodes": 3, "fencing": "oci", "action": "off"}, {}, "fenced, and stay off"),
        ({"fencing": "oci"}, {"keeps_network": True}, ""),
        ({"fencing": "oci"}, {"keeps_default_route": True}, "could fence the standby"),
        ({"fencing": "devices"}, {}, ""),
        ({"fencing": "devices"}, {"keeps_network": True}, "could fence the standby"),
        ({"fencing": "devices", "quorum_device": "witness"}, {"keeps_network": True, "intact_groups": {"db"}}, ""),
        ({"quorum_device": "witness"}, {"cut_ports": set()}, "would keep the vote"),
    ],
)
def test_the_link_down_drill_warns_unless_the_standby_would_win_the_resulting_pacemaker_split(
    monkeypatch, cluster, loss, risk
):
    site = {**cluster, "addresses": dict.fromkeys(range(cluster.get("nodes", 2)))}
    config = SimpleNamespace(site={**site, "instances": cluster.get("fencing") == "oci"})
    properties = {"stonith-enabled": str("fencing" in cluster), "stonith-action": cluster.get("action", "reboot")}
    monkeypatch.setattr("cloudvip.base.process.run", lambda argv: properties.get(argv[4], argv[-1]).encode())

    risks = list(PacemakerEngine().isolation_risks(config, ONLY_LINK._replace(**loss)))

    assert [risk in each for each in risks] == ([True] if risk else [])
