# SPDX-License-Identifier: GPL-3.0-or-later
"""The VIP follows the PostgreSQL leader that Patroni elects, as in the example of docs/external.md."""

import functools
import json
import time

import pytest

from lab.fabric.plan import port_name
from lab.probe import NS_PER_S, Probe, plan_targets
from lab.timing import parse_journal
from tests.lab.manual.story import commands, follow_example
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import Recipe, builds, on
from tests.lab.support.traffic import ask

PATRONI = "patroni@15-app"
SWITCHOVER = "patronictl -c /etc/patroni/15-app.yml switchover --force"
# Limits in seconds for the VIP to reach the new leader: after its promotion, and after an outage of the API.
LONGEST, RETRIED = 2.0, 10.0
PATRONICTL = "patronictl -c /etc/patroni/15-app.yml"
# One self-signed certificate for the name db serves as the CA's, the server's and the client's.
CERTIFICATE = "openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=db -addext subjectAltName=DNS:db -keyout /dev/stdout"
PEM = "/etc/patroni/db.pem"
WITH_TLS = f"""
import yaml
config = yaml.safe_load(open("/etc/patroni/15-app.yml"))
files = dict(cafile="{PEM}", certfile="{PEM}", keyfile="{PEM}")
config["restapi"].update(files, listen=config["restapi"]["connect_address"], verify_client="required")
config["ctl"] = dict(files, insecure=True)
yaml.safe_dump(config, open("/etc/patroni/15-app.yml", "w"))
"""


def wait_for_the_leader(cluster):
    wait_until("the VIP at the leader", lambda: (found := leader(cluster)) and cluster.holder == found, 120)


def build(cluster):
    follow_example(cluster, "external.md", "PostgreSQL with Patroni")
    wait_for_the_leader(cluster)


DATABASES = Recipe(
    "patroni",
    "lab-pair",
    "--topology databases --preinstalled",
    {
        "cloudvip_engine": "external",
        "cloudvip_vips": [
            {"name": "app", "address": "10.10.1.50/24", "ports": [{"port": 5432, "from": "10.10.0.0/16"}]}
        ],
    },
    converge=build,
    commands=commands("external.md", "Example: PostgreSQL with Patroni"),
)


def is_at(cluster, node):
    return cluster.holder == node


def leader(cluster):
    """Return Patroni's leader once the replica has caught up with it, otherwise None."""
    for node in cluster.nodes:
        output = cluster.sh(node, "curl --silent --max-time 2 http://127.0.0.1:8008/cluster", check=False)
        members = json.loads(output)["members"] if output else []
        leaders = [m["name"] for m in members if m["role"] == "leader"]
        # A former leader shows no lag before it is rewound, and cannot be promoted then.
        places = {(m.get("timeline"), m.get("lag", 0)) for m in members}
        if len(members) == len(cluster.nodes) and len(leaders) == len(places) == 1:
            return str(leaders[0])
    return None


def promotion(cluster, node, since):
    """Return when Patroni promoted this node after `since`, in monotonic ns, or None."""
    lines = parse_journal(node, cluster.sh(node, f"journalctl --unit={PATRONI} --output=json", check=False))
    return next((line.t for line in lines if line.t > since and "promoted self to leader" in line.message), None)


def follow(cluster, new, since):
    """Wait until the VIP has followed the new leader. Returns the seconds from the promotion until then."""
    promoted = wait_until(f"{new} to be promoted", functools.partial(promotion, cluster, new, since), 90)
    wait_until(f"the VIP on {new}", functools.partial(is_at, cluster, new))
    moves = [
        e["t"] for e in cluster.control.events(since) if e["kind"] == "moved" and e["port"] == port_name(new, "ens3")
    ]
    return float(moves[0] - promoted) / NS_PER_S


@builds(DATABASES)
def test_the_manuals_example_puts_the_vip_on_the_patroni_leader(cluster):
    cluster.converge()

    assert ask("client", "10.10.1.50") == leader(cluster)


@on(DATABASES)
@pytest.mark.timed
def test_the_vip_follows_a_switchover_and_a_promotion_does_not_wait_for_the_cloud(cluster, show, request):
    wait_for_the_leader(cluster)
    seconds = []
    for count in range(request.config.getoption("--switchovers")):
        old = str(wait_until("a leader", functools.partial(leader, cluster), 90))
        (new,) = set(cluster.nodes) - {old}
        since = time.monotonic_ns()
        if count == 1:
            cluster.control.add_fault({"effect": "status", "status": 503, "method": "PUT"})
            cluster.sh(old, SWITCHOVER)
            wait_until(f"{new} to be promoted", functools.partial(promotion, cluster, new, since), 90)
            assert cluster.holder == old
            cluster.control.clear_faults()
            cleared = time.monotonic()
            wait_until(f"the VIP on {new}", functools.partial(is_at, cluster, new), RETRIED)
            show(f"{time.monotonic() - cleared:.1f} s after the outage of the API")
        else:
            cluster.sh(old, SWITCHOVER)
            seconds.append(follow(cluster, new, since))
    show(f"VIP on the new leader {max(seconds):.2f} s after its promotion at most, {len(seconds)} switchovers")
    assert max(seconds) <= LONGEST


@on(DATABASES)
@pytest.mark.timed
def test_the_vip_follows_when_the_leader_loses_its_power(cluster, show):
    wait_for_the_leader(cluster)
    old = str(wait_until("a leader", functools.partial(leader, cluster), 90))
    (new,) = set(cluster.nodes) - {old}
    since = time.monotonic_ns()
    cluster.control.nemesis("kill", old)
    try:
        seconds = follow(cluster, new, since)
    finally:
        cluster.control.nemesis("start", old)
    show(f"VIP on the new leader {seconds:.2f} s after its promotion")
    assert seconds <= LONGEST
    wait_until(f"{old} to follow", lambda: leader(cluster) == new, 120)
    assert cluster.holder == new


@on(DATABASES)
def test_doctor_knows_when_patroni_would_not_promote_the_replica(cluster):
    wait_for_the_leader(cluster)
    cluster.spoil()
    primary = str(cluster.holder)
    (replica,) = set(cluster.nodes) - {primary}

    def expect(text: str) -> None:
        wait_until(text, lambda: text in cluster.sh(replica, "cloudvip doctor", check=False), 90)

    assert "All is well: each" in cluster.run("playbooks/status.yml").output
    cluster.sh(replica, "kill -STOP $(runuser -u postgres -- psql -Atc 'select pid from pg_stat_wal_receiver')")
    cluster.sh(primary, "runuser -u postgres -- psql -c 'create table filler as select generate_series(1, 100000)'")
    expect("would not take over: PostgreSQL lags")
    cluster.sh(replica, "echo nonsense >>/etc/postgresql/15/app/postgresql.base.conf")
    cluster.sh(replica, "kill -QUIT $(head -1 /var/lib/postgresql/15/app/postmaster.pid)")
    expect("would not take over: Patroni reports PostgreSQL as")
    assert "cannot fail over" in cluster.play("playbooks/status.yml").output
    assert cluster.holder == primary
    cluster.control.nemesis("kill", primary)
    expect("warning elector: Patroni sees no leader")
    cluster.sh("n3", "systemctl stop etcd")
    expect("would not take over: Patroni has lost its DCS")


@on(DATABASES)
def test_a_paused_patroni_changes_to_tls_without_a_lost_packet_and_is_followed_afterwards(cluster):
    wait_for_the_leader(cluster)
    cluster.spoil()
    old = str(wait_until("a leader", functools.partial(leader, cluster), 90))
    (new,) = set(cluster.nodes) - {old}
    pem = cluster.sh(old, f"{CERTIFICATE} | cat")
    tls = {"cafile": PEM, "certfile": PEM, "server_name": "db"}
    settings = {"cloudvip_engine": "external", "cloudvip_elector": "https://{{ ansible_host }}:8008/leader"}
    cluster.sh(old, f"{PATRONICTL} pause --wait")
    paused = "grep '\"paused\": true' /run/cloudvip/elector.json"
    wait_until("the leader to know of the pause", lambda: cluster.sh(old, paused, check=False))

    with Probe(targets := plan_targets(cluster.control.status())) as probe:
        for node in cluster.nodes:
            cluster.sh(node, f"umask 077; echo '{pem}' >{PEM}; chown postgres {PEM}; python3 -c '{WITH_TLS}'")
            cluster.sh(node, f"systemctl restart {PATRONI}")
        anonymous = {"cafile": PEM, "server_name": "db"}
        refused = cluster.play("site.yml", *extra(**settings, cloudvip_elector_tls=anonymous))
        done = cluster.run("site.yml", *extra(**settings, cloudvip_elector_tls=tls))

    assert (refused.returncode != 0, "TLS fails" in refused.output) == (True, True), refused.failure
    assert all(f"{node}: elector: Patroni is paused" in done.output for node in cluster.nodes), done.failure
    assert [probe.measure(target).lost for target in targets] == [0]
    cluster.sh(old, f"{PATRONICTL} resume --wait")
    since = time.monotonic_ns()
    output = cluster.sh(old, f"{SWITCHOVER} --candidate {new} 2>&1")
    # patronictl ends with 0 also if Patroni refuses.
    assert "Successfully" in output, output + cluster.sh(old, f"journalctl --unit={PATRONI} --lines=40")
    follow(cluster, new, since)
