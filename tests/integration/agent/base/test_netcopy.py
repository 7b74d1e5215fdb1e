# SPDX-License-Identifier: GPL-3.0-or-later
"""The copy of a node's network gives each connection the fate that a real one has, and changes nothing on the node."""

import socket
from itertools import product
from random import Random

import pytest
from cloudvip.base.netcopy import snapshot
from cloudvip.base.netcopy.fates import Connection
from cloudvip.base.netcopy.packets import packed
from cloudvip.base.netcopy.traffic import DROPPED, PARTLY, PASSES, UNDECIDED, TrafficClass, judge

from lab.fabric import ns
from tests.integration.roles.firewall.copies import fate_of, in_copy
from tests.integration.roles.firewall.daemons import real_host
from tests.integration.roles.firewall.hosts import ADDRESSES, FAR, NODE, STRANGER, VIP, Host
from tests.integration.roles.firewall.probes import PROBES, SERVICES, Probe, passing
from tests.integration.roles.firewall.test_bans import configure

pytestmark = pytest.mark.root
# For each firewall, the numbers of seeds that CI, `make test-all` and the soak run.
SEEDS = {"nftables": (6, 30, 300), "iptables": (4, 20, 200), "ufw": (0, 4, 40), "firewalld": (0, 4, 40)}
CASES = [
    pytest.param(provider, seed, marks=() if seed < quick else pytest.mark.slow if seed < more else pytest.mark.soak)
    for provider, (quick, more, count) in SEEDS.items()
    for seed in range(count)
]
FROM_NODE = [Probe(NODE, to, *service, version) for to, service, version in product((STRANGER, FAR), SERVICES, (4, 6))]
CLIENT, SERVED = ADDRESSES[STRANGER][0], ADDRESSES[VIP][0]
TABLE = """table inet more {
    set clients { type ipv4_addr; flags interval; elements = { 192.0.2.96/28, 192.0.2.112/28, 203.0.113.0/24 }; }
    set pairs { type ipv6_addr . inet_service; elements = { 2001:db8:0:1::99 . 443 }; }
    set seen { type ipv4_addr; flags dynamic, timeout; timeout 1m; }
    set counted { type ipv4_addr; flags dynamic; }
    map ports { type inet_service : verdict; elements = { 443 : accept, 445 : jump refuse, 53 : drop }; }
    map targets { type inet_service : ipv4_addr; elements = { 445 : 198.51.100.2 }; }
    limit shared { rate 9000/second burst 9000 packets; }
    chain refuse { reject; }
    chain input { type filter hook input priority 0; }
    chain forward { type filter hook forward priority -1; }
    chain output { type filter hook output priority 0; }
    chain raw { type filter hook prerouting priority -300; }
    chain arriving { type nat hook prerouting priority -100; }
    chain leaving { type nat hook postrouting priority 100; }
}"""
NFT_FILTERS = [
    "ip saddr @clients tcp dport 8443 drop",
    "ip6 saddr . tcp dport @pairs reject with tcp reset",
    "ct state new meta l4proto { tcp, udp } th dport vmap @ports",
    "ct state new limit rate over 9000/second burst 9000 packets drop",
    'udp dport 5406 limit name "shared" drop',
    "tcp dport 443 update @seen { ip saddr } counter",
    "udp dport 53 add @counted { ip saddr limit rate 9000/second burst 9000 packets } drop",
    "ct direction reply tcp sport 8443 drop",
    "ct status dnat drop",
    "fib saddr . iif oif missing drop",
    "ip daddr 198.51.100.0/24 jump { tcp dport 443 accept; drop; }",
    "tcp flags syn tcp option maxseg size set rt mtu",
    "iif far meta mark set 7; add rule inet more forward meta mark 7 udp dport 53 drop",
]
NFT_OTHERS = [
    "raw tcp dport 443 notrack",
    "arriving tcp dport 8443 redirect to 443",
    "arriving iifname near meta nfproto ipv4 dnat ip to tcp dport map @targets",
    "leaving oifname far masquerade",
]
IPTABLES_FILTERS = [
    "-p tcp -m multiport --dports 440:445,8443 -m conntrack --ctstate NEW -j REJECT --reject-with tcp-reset",
    "-p udp -m hashlimit --hashlimit 9000/s --hashlimit-burst 9000 --hashlimit-name h --hashlimit-mode srcip -j DROP",
    "-p tcp --dport 443 -m recent --set --name SCAN -j DROP",
    "-m iprange --src-range 192.0.2.90-192.0.2.99 -j DROP",
    "-m addrtype --dst-type LOCAL -p udp -j DROP",
    "-m set --match-set banned src -j DROP",
    "-p tcp --sport 8443 -j DROP",
]
IPTABLES_OTHERS = [
    "-t nat -A POSTROUTING -o far -j MASQUERADE",
    "-t nat -A PREROUTING -i near -p tcp --dport 445 -d 192.0.2.50 -j DNAT --to-destination 198.51.100.2:443",
    "-t raw -A PREROUTING -m rpfilter --invert -j DROP",
    "-t mangle -A FORWARD -p tcp --tcp-flags SYN,RST SYN -j TCPMSS --clamp-mss-to-pmtu",
    "-P OUTPUT DROP",
]
IPSETS = "ipset create gone hash:ip; ipset create banned hash:net; ipset destroy gone; ipset add banned 198.51.100.0/26"


def add_drawn_rules(host, seed):
    """Add sets, maps, limits, NAT and rules for output to what the firewall has loaded."""
    random = Random(f"more {seed}")
    rules = [f"{random.choice(['input', 'forward', 'output'])} {each}" for each in random.sample(NFT_FILTERS, 3)]
    # The kernel has no way to ask for the interface of arrival in the hook `output`.
    rules = [each.replace("output fib", "raw fib") for each in rules + random.sample(NFT_OTHERS, random.randint(0, 2))]
    # Nor for the route's MTU in the hook `input`.
    rules = [each.replace("input tcp flags", "forward tcp flags") for each in rules]
    host.run("nft", "-f", "-", stdin="\n".join([TABLE, *(f"add rule inet more {each}" for each in rules), ""]))
    program = random.choice(["/usr/sbin/iptables-nft", "/usr/sbin/iptables-legacy"])
    commands = [
        f"-I {random.choice(['INPUT', 'FORWARD', 'OUTPUT'])} {each}" for each in random.sample(IPTABLES_FILTERS, 2)
    ]
    commands = random.sample(commands + random.sample(IPTABLES_OTHERS, 2), random.randint(0, 4))
    host.run("sh", "-ec", "\n".join([IPSETS, *(f"{program} {each}" for each in commands)]))


@pytest.mark.parametrize(("provider", "seed"), CASES)
def test_with_drawn_rules_the_copy_agrees_with_real_connections(tmp_path, provider, seed):
    host = real_host(tmp_path, provider)
    if provider != "ufw":
        configure(host, seed, is_open=bool(seed % 2))
    with host.make():
        if provider == "ufw":
            configure(host, seed, is_open=bool(seed % 2))
            host.boot()
        add_drawn_rules(host, seed)
        connections = {
            Connection(
                probe.address(probe.source), probe.address(probe.destination), probe.protocol, probe.port
            )._replace(is_answered=probe.protocol == "tcp"): probe
            for probe in PROBES + FROM_NODE
        }

        fates = in_copy(host, lambda trial: trial.fates(list(connections)))

        assert {connections[each] for each, fate in fates.items() if fate.passes} == passing(host, PROBES + FROM_NODE)
        assert [
            fate for fate in fates.values() if not fate.passes and (fate.last.doubt or not fate.last.dropped_by)
        ] == []


@pytest.fixture
def node(tmp_path):
    with Host(tmp_path, "none").make() as host:
        yield host


def load(host, *rules, more=""):
    chain = "\n".join(["chain input { type filter hook input priority 0; policy drop;", *rules, "}"])
    host.run("nft", "-f", "-", stdin=f"table inet own {{\n{more}\n{chain}\n}}\n")


def results(host, *ports, source="192.0.2.0/24"):
    traffics = [TrafficClass(source, SERVED, "tcp", port) for port in ports]
    return [each.result for each in in_copy(host, lambda trial: judge(trial, traffics)).values()]


@pytest.mark.parametrize(
    ("command", "named"),
    [
        (
            "nft 'table inet t { chain i { type filter hook input priority 0; tcp dport { 8, 443 } counter drop; }; }'",
            "the rule `tcp dport { 8, 443 } drop` of nft, table inet t, chain i",
        ),
        (
            "iptables -A INPUT -p tcp -m recent --set --name SCAN -j REJECT; iptables -A INPUT -j REJECT",
            "the rule `-p tcp -m recent --set --name SCAN ",
        ),
        (
            "iptables -N Q; iptables -A Q -j DROP; iptables -A INPUT -i near -j Q",
            "the rule `-j DROP` of iptables, table filter, chain Q, reached by `-i near -j Q`",
        ),
        ("iptables -P OUTPUT DROP", "the policy of iptables, table filter, chain OUTPUT"),
        ("iptables-legacy -A INPUT -p tcp -j DROP", "the rule `-p tcp -j DROP` of iptables-legacy, table filter"),
        ("iptables-legacy -P INPUT DROP", "the policy of iptables-legacy, table filter, chain INPUT"),
        (
            "nft 'table netdev t { chain i { type filter hook ingress device near priority 0; drop; }; }'",
            None,
        ),
    ],
)
def test_the_rule_that_drops_a_connection_is_named_in_its_programs_words(node, command, named):
    node.run("sh", "-ec", command)

    fate = fate_of(node, Connection(CLIENT, SERVED, "tcp", 443))

    assert not fate.passes
    assert str(fate.last.dropped_by).startswith(named or "None")


def test_a_redirect_leads_to_the_same_ipv6_address_as_on_the_node(node):
    redirect = "chain arriving { type nat hook prerouting priority -100; tcp dport 8443 redirect to 443; }"
    load(node, f"ip6 daddr {ADDRESSES[NODE][1]} accept", more=redirect)
    probe = Probe(STRANGER, NODE, "tcp", 8443, 6)

    fate = fate_of(node, Connection(ADDRESSES[STRANGER][1], ADDRESSES[NODE][1], "tcp", 8443))

    assert fate.passes == bool(passing(node, [probe]))


@pytest.mark.parametrize(
    "rule",
    [
        "limit rate over 1/hour burst 1 packets drop",
        "ip saddr @scanners drop; tcp dport 80 add @scanners { ip saddr } drop",
    ],
    ids=["a limit", "a ban of scanners"],
)
def test_earlier_packets_of_the_copy_close_no_port_and_leave_the_node_as_it_was(node, rule):
    load(node, rule, "tcp dport { 443, 8443 } accept", more="set scanners { type ipv4_addr; flags dynamic; }")
    before = node.run("sh", "-c", "nft list ruleset; ip -4 address; ip -4 route show table all")

    assert results(node, "80", "443", "81", "8443") == [DROPPED, PASSES, DROPPED, PASSES]
    assert node.run("sh", "-c", "nft list ruleset; ip -4 address; ip -4 route show table all") == before


@pytest.mark.parametrize(
    ("rules", "result"),
    [
        ("ip saddr 10.96.0.0/12 drop; tcp dport 80-81 accept", PASSES),
        ("tcp dport 80 accept", DROPPED),
        ("ip saddr 192.0.2.0/24 accept", DROPPED),
        ("ip saddr 10.1.0.0/16 accept", PARTLY),
        ("ip saddr { 10.1.2.3, 172.16.0.1 } accept", PARTLY),
        ("socket transparent 1 accept", UNDECIDED),
        ("ether saddr 02:00:00:00:00:02 accept", UNDECIDED),
    ],
)
def test_ports_count_as_closed_only_if_no_declared_client_gets_in(node, rules, result):
    node.run("ip", "route", "add", "default", "via", CLIENT)
    load(node, rules)

    assert results(node, "80-81", source="10.0.0.0/8") == [result]


@pytest.mark.parametrize("kind", ["addresses", "intervals", "ipset"])
def test_a_large_blocklist_bans_in_the_copy_too_and_only_a_ban_of_our_clients_changes_the_fingerprint(node, kind):
    banned = [f"10.{n // 250}.{n % 250}.{0 if kind == 'intervals' else 7}" for n in range(0, 9000, 2)]
    if kind == "ipset":
        node.run("ipset", "restore", stdin="".join(["create bans hash:ip\n", *(f"add bans {e}\n" for e in banned)]))
        node.run("iptables", "-A", "INPUT", "-m", "set", "--match-set", "bans", "src", "-j", "DROP")
        ban = "ipset add bans {}"
    else:
        elements = ", ".join(each + "/24" * (kind == "intervals") for each in banned)
        flags = "flags interval;" * (kind == "intervals")
        load(
            node,
            "ip saddr @bans drop; accept",
            more=f"set bans {{ type ipv4_addr; {flags} elements = {{ {elements} }}; }}",
        )
        ban = "nft add element inet own bans {{ {} }}"

    def fingerprint_after(address):
        node.run("sh", "-ec", ban.format(address))
        with ns.enter(f"{node.name}-node"):
            return snapshot.read([socket.AF_INET]).fingerprint([packed(CLIENT)])

    passes = [
        fate_of(node, Connection(each, SERVED, "tcp", 443, "near", 0, False)).passes
        for each in ("10.9.2.7", "10.9.1.7")
    ]
    assert passes == [False, True]
    assert fingerprint_after("203.0.113.1") == fingerprint_after("203.0.113.9") != fingerprint_after(CLIENT)


@pytest.mark.parametrize("use", ["address add 203.0.113.1/32 dev guest", "route add 203.0.113.1/32 dev guest"])
def test_an_interface_counts_for_the_fingerprint_only_with_an_address_or_a_route(node, use):
    def fingerprint_after(command):
        node.run("sh", "-ec", command)
        with ns.enter(f"{node.name}-node"):
            return snapshot.read([socket.AF_INET]).fingerprint([])

    assert fingerprint_after("true") == fingerprint_after("ip link add guest up type veth peer name its-peer")
    assert fingerprint_after(f"ip {use}") != fingerprint_after("ip link set guest mtu 1400")


def test_a_table_of_several_transactions_keeps_its_order_and_its_anonymous_sets(node, monkeypatch):
    monkeypatch.setattr("cloudvip.base.netcopy.tables._PER_TRANSACTION", 3)
    load(node, *(f"tcp dport {{ {port}, {port + 1} }} accept" for port in range(1000, 1020, 2)), "tcp dport != 80 drop")

    assert results(node, "1000", "1011", "1019", "1020") == [PASSES, PASSES, PASSES, DROPPED]


def test_a_rule_is_named_by_its_position_if_the_library_crashes_on_its_table(node, monkeypatch):
    monkeypatch.setattr("cloudvip.base.nftables._LISTER", "import os; os.kill(os.getpid(), 9)")
    load(node, "tcp dport 22 accept", "tcp dport 443 drop")

    fate = fate_of(node, Connection(CLIENT, SERVED, "tcp", 443))

    assert str(fate.last.dropped_by) == "the rule `number 2` of nft, table inet own, chain input"
