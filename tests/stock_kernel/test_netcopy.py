# SPDX-License-Identifier: GPL-3.0-or-later
"""The copy of the network agrees with real connections on Debian's kernel. `make stock-kernel` runs this in QEMU."""

import socket
import subprocess

import pytest
from cloudvip.base.netcopy.fates import Connection

from lab.fabric import ns
from tests.integration.roles.firewall.copies import add_account, assert_agrees, fate_of, treat_all_as_large
from tests.integration.roles.firewall.hosts import ADDRESSES, FAR, NODE, STRANGER, VIP, Host
from tests.integration.roles.firewall.probes import PROBES, Probe
from tests.integration.roles.firewall.rule_sets import BY_INDEX

pytestmark = [pytest.mark.root, pytest.mark.timeout(600)]
TUNNELS = ("ip_vti", "ipip", "ip_gre", "sit", "ip6_tunnel")
# One client on each side.
SOME_PROBES = [probe for probe in PROBES if {probe.source, probe.destination} <= {STRANGER, FAR, VIP}]
FORWARDED = [probe for probe in SOME_PROBES if probe.destination != VIP]


@pytest.fixture(scope="module")
def host(tmp_path_factory):
    """A node whose interfaces had their indexes before the tunnels' modules were loaded, as after a boot."""
    with Host(tmp_path_factory.mktemp("node"), "none").make() as found:
        subprocess.run(["modprobe", "--all", *TUNNELS], check=True)
        # Calico uses the fallback device itself.
        found.run("ip", "-batch", "-", stdin="link set tunl0 up\nroute add 10.0.0.0/8 dev tunl0\n")
        with ns.enter(f"{found.name}-{NODE}"):
            assert [name for _index, name in socket.if_nameindex()][1:3] in (["near", "far"], ["far", "near"])
        yield found


def load(host, text):
    host.run("nft", "-f", "-", stdin=f"flush ruleset\n{text}\n")


def test_rules_with_the_indexes_of_interfaces_hold_beside_the_fallback_devices_of_tunnels(host):
    load(host, BY_INDEX)

    assert assert_agrees(host, SOME_PROBES) < set(SOME_PROBES)
    into_tunnel = Connection(ADDRESSES[STRANGER][0], "10.0.0.1", "udp", 53, is_answered=False)
    assert fate_of(host, into_tunnel).request.arrival.place == "tunl0"


def test_a_first_packet_ends_a_rule_at_its_flowtable(host):
    load(
        host,
        """table inet own {
            flowtable fast { hook ingress priority 0; devices = { near, far }; }
            chain forward {
                type filter hook forward priority 0; policy drop;
                ct state established accept
                tcp dport 443 flow add @fast accept
                tcp dport 445 accept
            }
        }""",
    )

    assert {probe.port for probe in assert_agrees(host, FORWARDED)} == {445}


def test_the_helpers_of_the_example_of_nftables_are_copied(host):
    load(
        host,
        'include "/usr/share/doc/nftables/examples/ct_helpers.nft"\nadd rule inet filter input tcp dport 443 accept',
    )
    probes = [Probe(STRANGER, VIP, "tcp", port, 4) for port in (443, 445)]

    assert assert_agrees(host, probes) == {probes[0]}


def test_single_routes_quotas_and_accounts_act_as_on_the_node(host, monkeypatch):
    treat_all_as_large(monkeypatch)
    load(
        host,
        f"""table ip own {{
            quota spent {{ over 1 mbytes used 1 mbytes; }}
            chain forward {{ type filter hook forward priority 0; udp dport 53 quota name "spent" drop; }}
            chain arriving {{ type nat hook prerouting priority -100; tcp dport 443 dnat to {ADDRESSES[FAR][0]}; }}
        }}""",
    )
    add_account(host, "counted")
    host.run("iptables-nft", "-A", "INPUT", "-p", "tcp", "-m", "nfacct", "--nfacct-name", "counted", "-j", "DROP")
    translated, counted = (Probe(STRANGER, VIP, "tcp", port, 4) for port in (443, 445))

    assert assert_agrees(host, [translated, counted]) == {translated}
    assert assert_agrees(host, [Probe(FAR, STRANGER, "udp", 53, 4)]) == set()
