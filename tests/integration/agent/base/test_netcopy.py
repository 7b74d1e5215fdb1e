# SPDX-License-Identifier: GPL-3.0-or-later
"""The copy of a node's network gives each connection the fate that a real one has, and changes nothing on the node."""

import contextlib
import socket
import subprocess
from itertools import count
from random import Random
from unittest.mock import Mock

import pytest
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.netcopy import messages, network, snapshot, tables
from cloudvip.base.netcopy.fates import Connection
from cloudvip.base.netcopy.messages import CopyError
from cloudvip.base.netcopy.packets import packed
from cloudvip.base.netcopy.traffic import DROPPED, PARTLY, PASSES, UNDECIDED, TrafficClass, judge
from cloudvip.base.netcopy.trial import Trial

from lab.fabric import ns
from tests.integration.roles.firewall.copies import (
    FROM_NODE,
    add_account,
    assert_agrees,
    fate_of,
    fates_of,
    in_copy,
    treat_all_as_large,
)
from tests.integration.roles.firewall.daemons import real_host
from tests.integration.roles.firewall.hosts import ADDRESSES, NODE, PEER, STRANGER, VIP, Host
from tests.integration.roles.firewall.probes import PROBES, Probe, passing
from tests.integration.roles.firewall.rule_sets import BY_INDEX
from tests.integration.roles.firewall.test_bans import configure

pytestmark = pytest.mark.root
# For each firewall, the numbers of seeds that CI, `make test-all` and the soak run.
SEEDS = {"nftables": (6, 30, 300), "iptables": (4, 20, 200), "ufw": (0, 4, 40), "firewalld": (0, 4, 40)}
CASES = [
    pytest.param(provider, seed, marks=() if seed < quick else pytest.mark.slow if seed < more else pytest.mark.soak)
    for provider, (quick, more, count) in SEEDS.items()
    for seed in range(count)
]
CLIENT, SERVED = ADDRESSES[STRANGER][0], ADDRESSES[VIP][0]
TABLE = """table inet more {
    set clients { type ipv4_addr; flags interval; elements = { 192.0.2.96/28, 192.0.2.112/28, 203.0.113.0/24 }; }
    set pairs { type ipv6_addr . inet_service; elements = { 2001:db8:0:1::99 . 443 }; }
    set seen { type ipv4_addr; flags dynamic, timeout; timeout 1m; }
    set counted { type ipv4_addr; flags dynamic; }
    map ports { type inet_service : verdict; elements = { 443 : accept, 445 : jump refuse, 53 : drop }; }
    map targets { type inet_service : ipv4_addr; elements = { 445 : 198.51.100.2 }; }
    limit shared { rate 9000/second burst 9000 packets; }
    counter total { }
    quota spent { over 1 mbytes used 1 mbytes; }
    quota left { until 9 mbytes used 1 mbytes; }
    ct helper transfer { type "ftp" protocol tcp; }
    ct timeout brief { protocol udp; l3proto ip; policy = { unreplied : 60 }; }
    ct expectation data { protocol tcp; dport 9; timeout 1m; size 8; l3proto ip; }
    synproxy shield { mss 1460; wscale 7; }
    map quotas { type inet_service : quota; elements = { 443 : "left", 8443 : "spent" }; }
    set metered { type ipv4_addr; flags dynamic; }
    set caught { type ipv4_addr . inet_service; flags dynamic; elements = { 192.0.2.99 . 445 }; }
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
NFT_STATEFUL = [
    'tcp dport 445 counter name "total" drop',
    'udp dport 53 quota name "spent" drop',
    'tcp dport 443 quota name "left" drop',
    "tcp dport 8443 quota over 1 mbytes used 1 mbytes drop",
    "udp dport 5406 quota until 1 mbytes used 1 mbytes drop",
    "quota name tcp dport map @quotas drop",
    'counter name udp dport map { 53 : "total" } drop',
    "tcp dport 443 add @metered { ip saddr quota over 1 mbytes used 1 mbytes } drop",
    "ip saddr . tcp dport @caught drop",
    'tcp dport 8443 ct helper set "transfer"; add rule inet more input ct helper "ftp" drop',
    'ip protocol udp ct timeout set "brief"',
    'ip protocol tcp ct state new ct expectation set "data"',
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
    """Add sets, maps, limits, named objects, quotas, NAT and rules for output to what the firewall has loaded."""
    random = Random(f"more {seed}")
    filters = random.sample(NFT_FILTERS, 3) + random.sample(NFT_STATEFUL, 3)
    rules = [f"{random.choice(['input', 'forward', 'output'])} {each}" for each in filters]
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
def test_with_drawn_rules_the_copy_agrees_with_real_connections(tmp_path, monkeypatch, provider, seed):
    """With every third seed, all sets and routing tables count as large."""
    if seed % 3 == 2:
        treat_all_as_large(monkeypatch)
    host = real_host(tmp_path, provider)
    if provider != "ufw":
        configure(host, seed, is_open=bool(seed % 2))
    with host.make():
        if provider == "ufw":
            configure(host, seed, is_open=bool(seed % 2))
            host.boot()
        add_drawn_rules(host, seed)

        fates = fates_of(host, PROBES + FROM_NODE)

        assert {probe for probe, fate in fates.items() if fate.passes} == passing(host, PROBES + FROM_NODE)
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


def test_each_kind_of_named_object_and_quota_acts_as_on_the_node(node):
    probes = [probe for probe in PROBES if probe.destination == VIP]
    results = set()
    for rule in NFT_STATEFUL:
        node.run("nft", "-f", "-", stdin=f"flush ruleset\n{TABLE}\nadd rule inet more input {rule}\n")

        results.add(frozenset(assert_agrees(node, probes)))

    assert len(results) > len(NFT_STATEFUL) // 2


def fingerprint_of(host):
    with ns.enter(f"{host.name}-node"):
        return snapshot.read([socket.AF_INET]).fingerprint([packed(CLIENT)])


@pytest.mark.parametrize(
    "quota", ["quota until 200 bytes", 'quota name "little"', "add @each { ip saddr quota until 200 bytes }"]
)
def test_traffic_changes_the_fingerprint_only_when_it_uses_up_a_quota(node, quota):
    objects = "counter total { }\nquota little { until 200 bytes; }\nset each { type ipv4_addr; flags dynamic; }"
    load(node, 'counter name "total"', f"udp dport 53 {quota} accept", more=objects)
    probe = Probe(STRANGER, VIP, "udp", 53, 4)
    assert assert_agrees(node, [probe])
    unused = fingerprint_of(node)

    assert assert_agrees(node, [probe])
    assert fingerprint_of(node) == unused

    passing(node, [probe] * 8)
    assert not assert_agrees(node, [probe])
    assert fingerprint_of(node) != unused


@pytest.mark.parametrize("program", ["iptables-nft", "iptables-legacy"])
def test_the_accounts_of_nfacct_are_copied_with_their_quotas(node, program):
    add_account(node, "ct_state_invalid_dropped_pkts")
    add_account(node, "two", packets=2)
    rules = [
        "--dport 5406 -m nfacct --nfacct-name ct_state_invalid_dropped_pkts",
        "--dport 53 -m nfacct --nfacct-name two",
    ]
    node.run("sh", "-ec", "\n".join(f"{program} -A INPUT -p udp {rule} -j DROP" for rule in rules))
    counted, limited = (Probe(STRANGER, VIP, "udp", port, 4) for port in (5406, 53))

    assert assert_agrees(node, [counted, limited]) == {limited}
    passing(node, [limited] * 2)
    assert assert_agrees(node, [counted, limited]) == set()


def replace_table(host, name, version):
    """Replace a table by one that closes port 80, with other names for its chain, its set and its counter."""
    host.run(
        "nft",
        "-f",
        "-",
        stdin=f"""table inet {name}
        delete table inet {name}
        table inet {name} {{
            counter n{version} {{ }}
            set s{version} {{ type ipv4_addr; elements = {{ {CLIENT} }}; }}
            chain c{version} {{ ip saddr @s{version} counter name "n{version}" drop; }}
            chain input {{ type filter hook input priority 0; tcp dport {{ 80, {1000 + version} }} jump c{version}; }}
        }}\n""",
    )


@pytest.mark.parametrize("name", ["cloudvip", "other"])
def test_a_table_that_is_replaced_after_any_listing_is_copied_as_one_of_its_versions(node, monkeypatch, name):
    dump = messages.dump
    replace_table(node, name, 0)
    for moment in count(1):
        listings = count(1)

        def dump_and_replace(protocol, *arguments, moment=moment, listings=listings, **options):
            yield from dump(protocol, *arguments, **options)
            if protocol == messages.NETFILTER and next(listings) == moment:
                replace_table(node, name, moment)

        with ns.enter(f"{node.name}-node"):
            with monkeypatch.context() as patched:
                patched.setattr(messages, "dump", dump_and_replace)
                copied = snapshot.read([socket.AF_INET]).completed()
            fates = Trial(copied, Deadline(Clock(), 120)).fates(
                [Connection(CLIENT, SERVED, "tcp", p) for p in (80, 81)]
            )

        assert [fate.passes for fate in fates.values()] == [False, True], moment
        if next(listings) <= moment:
            break


def test_a_chain_that_the_caller_has_switched_off_stays_off_if_a_takeover_adds_it(node):
    node.run("nft", "add table inet cloudvip")
    connection = Connection(CLIENT, SERVED, "tcp", 80)
    with ns.enter(f"{node.name}-node"):
        found = snapshot.read([socket.AF_INET])
        replace_table(node, "cloudvip", 1)
        copied = found._replace(tables=[each.without_hooks(["input"]) for each in found.tables]).completed()

        assert Trial(copied, Deadline(Clock(), 120)).fates([connection])[connection].passes


@pytest.mark.parametrize(
    ("change", "error"),
    [
        ("add element inet own bans {{ 203.0.113.{} }}", None),
        ("add rule inet own input tcp dport {} accept", "these tables change each time that they are read: inet own"),
    ],
)
def test_only_rules_that_never_stop_changing_prevent_a_copy(node, monkeypatch, change, error):
    load(node, "ip saddr @bans drop", more="set bans { type ipv4_addr; }")
    numbers = count(1)
    read_rules = tables.read_rules

    def change_and_read(*arguments):
        node.run("nft", change.format(next(numbers)))
        return read_rules(*arguments)

    monkeypatch.setattr(tables, "read_rules", change_and_read)
    monkeypatch.setattr(snapshot, "_SETTLING_SECONDS", 0)

    with pytest.raises(CopyError, match=error) if error else contextlib.nullcontext():
        in_copy(node, lambda trial: trial.snapshot)


def test_the_element_for_all_other_addresses_of_a_large_map_is_copied(node, monkeypatch):
    treat_all_as_large(monkeypatch)
    elements = f"{CLIENT} : drop, * : accept"
    load(node, "ip saddr vmap @fates", more=f"map fates {{ type ipv4_addr : verdict; elements = {{ {elements} }}; }}")
    probes = [Probe(who, VIP, "tcp", 443, 4) for who in (STRANGER, PEER)]

    assert assert_agrees(node, probes) == {probes[1]}


@pytest.fixture
def fallback_devices(monkeypatch):
    """Give each copy devices as the modules of tunnels do. `make stock-kernel` has the real ones."""
    make = network.make

    def make_behind_devices(*arguments):
        for name in ("tunl0", "far"):
            subprocess.run(["ip", "tuntap", "add", name, "mode", "tun"], check=True)
        return make(*arguments)

    monkeypatch.setattr(network, "make", make_behind_devices)


@pytest.mark.usefixtures("fallback_devices")
def test_devices_that_a_new_namespace_has_already_change_no_fate(node):
    node.run("nft", "-f", "-", stdin=BY_INDEX)

    assert_agrees(node)
    dropped_by = fate_of(node, Connection(CLIENT, SERVED, "tcp", 445)).last.dropped_by
    assert dropped_by.text == 'iif "near" tcp dport 445 drop'


@pytest.mark.usefixtures("fallback_devices")
def test_a_rule_that_computes_with_an_index_that_the_copy_cannot_have_is_named(node):
    load(node, "accept", "iif > 1 accept")

    with pytest.raises(
        CopyError, match=r"the rule 2 \(meta, .*\) of the chain input of the table inet own: .* iifname"
    ):
        fate_of(node, Connection(CLIENT, SERVED, "tcp", 443))


@pytest.mark.parametrize(
    ("word", "named"),
    [
        (b"veth\0", "the interface near as a veth pair: "),
        (b"filter\0", "the chain input of the table inet own: "),
        (b"ftp\0", "the ct helper transfer of the table inet own: "),
        (b"quota\0", "the rule 2 (quota, immediate) of the chain input of the table inet own: "),
        (b"hash:ip\0", "the ipset bans: "),
    ],
)
def test_what_the_kernel_refuses_is_named(node, monkeypatch, word, named):
    """The kernel is asked for a module that it does not have."""
    load(node, "tcp dport 22 accept", "quota 9 mbytes accept", more='ct helper transfer { type "ftp" protocol tcp; }')
    node.run("sh", "-ec", "ipset create bans hash:ip; iptables -A INPUT -m set --match-set bans src -j DROP")
    send = messages.send

    def send_misspelt(protocol, requests):
        return send(protocol, [(kind, flags, body.replace(word, b"x" + word[1:])) for kind, flags, body in requests])

    monkeypatch.setattr(messages, "send", send_misspelt)

    with pytest.raises(CopyError) as caught:
        fate_of(node, Connection(CLIENT, SERVED, "tcp", 443))

    assert str(caught.value).startswith("cannot copy " + named)


@pytest.mark.parametrize(
    ("function", "named"),
    [
        ("tables.read_rules", "read the rules of the table inet own"),
        ("sets._elements", "read the sets of the table inet own"),
        ("tables._encode", "copy the table inet own"),
        ("network._links", "read the interfaces"),
        ("routes._in_copy", "copy the routes"),
    ],
)
def test_an_unexpected_exception_is_named_with_its_step(node, monkeypatch, function, named):
    load(node, "tcp dport { 22, 443 } accept")
    monkeypatch.setattr(f"cloudvip.base.netcopy.{function}", Mock(side_effect=TypeError("odd")))

    with pytest.raises(CopyError, match=f"^cannot {named}: unexpected TypeError: odd "):
        fate_of(node, Connection(CLIENT, SERVED, "tcp", 443))
