# SPDX-License-Identifier: GPL-3.0-or-later
"""Draw the rules of a node's owner from a seed, and write them as iptables, nftables, ufw or firewalld want them.

Each writer can leave out the default policy and the final catch-all. What the rest still drops is banned.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from ipaddress import ip_network
from random import Random
from typing import NamedTuple

from tests.integration.roles.firewall.daemons import UNPACKED
from tests.integration.roles.firewall.hosts import ADDRESSES, FAR, FORBIDDEN, NODE, PEER, STRANGER, VIP
from tests.integration.roles.firewall.probes import SERVICES

_SOURCES = [*ADDRESSES[STRANGER] * 3, *ADDRESSES[FAR], ADDRESSES[FORBIDDEN][0], "192.0.2.96/28", "198.51.100.0/24"]
_TARGETS = {"input": [*ADDRESSES[VIP], ADDRESSES[NODE][0]], "forward": [*ADDRESSES[FAR], ADDRESSES[FORBIDDEN][0]]}
HOOKS = tuple(_TARGETS)
# A client that an accepting rule leaves out, and a port at which a rule admits only three connections.
EXCEPTED = ADDRESSES[STRANGER][0]
LIMITED = 444
# Rules that store the indexes of interfaces, in each way that nft has. Each drops other probes.
BY_INDEX = """table inet by_index {
    set links { type iface_index; elements = { far }; }
    set ranges { type ipv4_addr . iface_index; flags interval; elements = { 192.0.2.96/28 . near }; }
    chain refuse { drop; }
    chain arriving {
        type filter hook prerouting priority 0;
        udp dport 5406 meta nfproto ipv6 fib daddr oif far drop
    }
    chain input {
        type filter hook input priority 0;
        iif near tcp dport 445 drop
        iif != near tcp dport 8443 drop
        iif @links udp dport 53 drop
        ip saddr . iif @ranges tcp dport 443 drop
    }
    chain forward {
        type filter hook forward priority 0;
        tcp dport 443 oif vmap { near : jump refuse, far : accept }
        ip6 daddr . oif . tcp dport { 2001:db8:0:2::2 . far . 445 } drop
    }
}
"""


def filters_output(seed: int, is_open: bool) -> bool:
    """Return whether a node sends only answers, and DNS."""
    return Random(f"output {seed}").random() < 0.4 and not is_open


class Rule(NamedTuple):
    """A rule of the owner. `style` chooses among the ways to write it."""

    action: str
    source: str
    negated: bool
    destination: str
    protocol: str
    port: int
    interface: str
    style: int

    @property
    def version(self) -> int:
        """The IP version of its addresses; 0 without any."""
        address = self.source or self.destination
        return ip_network(address).version if address else 0


def draw_rule(random: Random, hook: str) -> Rule:
    source = random.choice([*_SOURCES, ADDRESSES[PEER][0]]) if random.random() < 0.75 else ""
    targets = [each for each in _TARGETS[hook] if not source or (":" in each) == (":" in source)]
    destination = random.choice(targets) if random.random() < 0.25 else ""
    protocol, port = random.choice(SERVICES) if random.random() < 0.35 else ("", 0)
    is_bare = not (source or destination or port)
    interface = random.choice(["near", "far", "far"]) if is_bare or random.random() < 0.15 else ""
    # A rule that stops everything on the clients' interface is that interface's catch-all, and no ban.
    interface = "far" if is_bare and hook == "input" else interface
    action = random.choice(["drop", "drop", "reject", "accept"])
    # An accepting rule that leaves out a source is a ban in another form, which the chains have as a `special`.
    negated = bool(source) and random.random() < 0.05 and action != "accept"
    return Rule(action, source, negated, destination, protocol, port, interface, random.randrange(5))


def draw_rules(random: Random, hook: str) -> list[Rule]:
    return [draw_rule(random, hook) for _ in range(random.randint(1, 4))]


class Chain(NamedTuple):
    """The owner's rules for a hook.

    :param ending: how the chain refuses the rest
    :param nesting: the verdict by which the base chain leaves the last rules and the ending to another chain, if any
    :param late: a rule behind the catch-all, if any
    :param special: the name of a way in which the chain admits a port, with an exception or a limit
    """

    rules: list[Rule]
    ending: str
    nesting: str
    late: list[Rule]
    special: str


def draw_chain(random: Random, hook: str) -> Chain:
    ending = random.choice(["policy", "reject", "reject", "drop", "logged", "by protocol", "jump", "new", "odd"])
    late = [draw_rule(random, hook)._replace(action="drop")] if random.random() < 0.08 else []
    is_input = hook == "input"
    nesting = random.choice(["", "", "", "jump", "goto", *["interface"] * is_input])
    special = random.choice(["", "negated", "return", "map", "limit", "flood"]) if is_input else ""
    return Chain(draw_rules(random, hook), ending, nesting, late, special)


def _assemble(hook: str, chain: Chain, words: dict[str, list[str]], write, is_open: bool) -> dict[str, list[str]]:
    """Return the lines of each chain. `write` turns a rule into lines, and may add chains."""
    chains: dict[str, list[str]] = {}
    lines = [write(rule, chains, f"{hook}{number}") for number, rule in enumerate([*chain.rules, *chain.late])]
    count = len(chain.rules)
    ending = [] if is_open else words[chain.ending]
    first, rest = (
        [line for each in part for line in each] for part in (lines[: count // 2], lines[count // 2 : count])
    )
    # What only the catch-all keeps out is banned all the same.
    special = words.get(f"{chain.special} as a ban" if is_open else chain.special, [])
    chains["only"] = words["only"]
    rest += [*special, *ending, *(line for each in lines[count:] for line in each)]
    if chain.nesting:
        chains[f"more_{hook}"], rest = rest, [words[f"by {chain.nesting}"][0].format(f"more_{hook}")]
    return {**chains, hook: [*words["start"], *first, *rest]}


_NFT = {
    "start": ["ct state established,related accept"],
    "policy": [],
    "reject": ["reject with icmpx type admin-prohibited"],
    "drop": ['counter drop comment "the rest; {all} of it"'],
    "logged": ['limit rate 1/hour burst 1 packets log prefix "accept # not: "', "drop"],
    "by protocol": ["meta l4proto tcp reject with tcp reset", "meta l4proto udp reject", "reject"],
    "jump": ["jump refuse"],
    "new": ["ct state new counter reject"],
    "odd": ["meta length > 20 update @seen { ip saddr } numgen inc mod 1 0 reject", "reject"],
    "negated": [f"ip saddr != {EXCEPTED} tcp dport 443 accept"],
    "negated as a ban": [f"ip saddr {EXCEPTED} tcp dport 443 drop"],
    "only": [f"ip saddr {EXCEPTED} return", "meta nfproto ipv4 tcp dport 443 accept"],
    "return": ["jump only"],
    "return as a ban": [f"ip saddr {EXCEPTED} tcp dport 443 drop"],
    "map": [f"ip saddr vmap {{ {EXCEPTED} : drop, 203.0.113.7 : continue }}"],
    "map as a ban": [f"ip saddr {EXCEPTED} drop"],
    "limit": [f"tcp dport {LIMITED} limit rate 1/hour burst 3 packets accept"],
    "flood": [
        f"tcp dport {LIMITED} ip saddr @flooders drop",
        f"tcp dport {LIMITED} limit rate over 1/hour burst 2 packets add @flooders {{ ip saddr }}",
    ],
    "by interface": ['iifname "near" jump {}'],
    "by jump": ["jump {}"],
    "by goto": ["goto {}"],
}
_OBJECTS = {
    "counter total": "packets 0 bytes 0",
    "quota spent": "over 1 mbytes used 1 mbytes",
    "quota left": "over 900 mbytes used 1 mbytes",
    "limit flood": "rate over 9000/second burst 9000 packets",
    "ct helper transfer": 'type "ftp" protocol tcp',
}
# The rules with a quota that is used up are bans.
_WITH_OBJECTS = [
    'counter name "total"',
    'counter name tcp dport map { 443 : "total", 445 : "total" }',
    f'ip saddr {EXCEPTED} quota name "spent" drop',
    'quota name "left" drop',
    "tcp dport 8443 quota over 1 mbytes used 1 mbytes drop",
    "tcp dport 8443 quota until 1 mbytes used 1 mbytes accept",
    'limit name "flood" drop',
    'tcp dport 21 ct helper set "transfer"',
]


def nftables(seed: int, is_open: bool) -> dict[str, str]:
    """Return the files of nftables by their paths below /etc."""
    random = Random(seed)
    sets = dict.fromkeys(("seen", "flooders"), "type ipv4_addr; flags dynamic")

    def write(rule: Rule, chains: dict[str, list[str]], name: str) -> list[str]:
        header, source = "ip6" if rule.version == 6 else "ip", rule.source
        if source and rule.style == 1:
            sets[name], source = f"type ipv{rule.version}_addr; flags interval; elements = {{ {source} }}", f"@{name}"
        tests = [
            rule.interface and f'iifname "{rule.interface}"',
            rule.destination and f"{header} daddr {rule.destination}",
            rule.protocol and f"{rule.protocol} dport {f'{{ 1, {rule.port} }}' if rule.style else rule.port}",
            source and f"{header} saddr {'!= ' * rule.negated}{source}",
        ]
        match = " ".join(filter(None, tests))
        if rule.style == 2:
            chains[name] = [f"{match} {rule.action}"]
            return [f"jump {name}"]
        if rule.style == 3 and source and not rule.negated and rule.action != "reject":
            return [f"{match.removesuffix(source)}vmap {{ {source} : {rule.action} }}"]
        return [f"{match} {'jump refuse' if rule.style == 4 and rule.action != 'accept' else rule.action}"]

    chains, bases = {"refuse": ["counter", "reject"]}, {}
    for hook in HOOKS:
        chain = draw_chain(random, hook)
        with_objects = Random(f"objects {seed} {hook}").sample(_WITH_OBJECTS, 2)
        chains |= _assemble(hook, chain, _NFT | {"start": [*_NFT["start"], *with_objects]}, write, is_open)
        policy = "drop" if (random.random() < 0.5 or chain.ending == "policy") and not is_open else "accept"
        bases[hook] = f"type filter hook {hook} priority 0; policy {policy};"
    if filters_output(seed, is_open):
        bases["output"] = "type filter hook output priority 0; policy drop;"
        chains["output"] = [*_NFT["start"], "udp dport 53 accept"]
    layout = random.choice(["blocks", "blocks", "one line", "commands", "included"])
    if layout == "commands":
        lines = ["add table inet own", *(f"add set inet own {name} {{ {text}; }}" for name, text in sets.items())]
        lines += ["add {} inet own {} {{ {}; }}".format(*name.rsplit(" ", 1), text) for name, text in _OBJECTS.items()]
        lines += [f"add chain inet own {name}" + (f" {{ {bases[name]} }}" if name in bases else "") for name in chains]
        lines += [f"add rule inet own {name} {line}" for name in chains for line in chains[name]]
        return {"nftables.conf": "\n".join(["flush ruleset", *lines, ""])}
    gap = "; " if layout == "one line" else " # a comment with a }\n\t\t"
    body = "".join(f"\tset {name} {{ {text}; }}\n" for name, text in sets.items())
    body += "".join(f"\t{name} {{ {text}; }}\n" for name, text in _OBJECTS.items())
    body += "".join(
        f"\tchain {name} {{\n\t\t{bases.get(name, '')}\n\t\t{''.join(line + gap for line in lines)}}}\n"
        for name, lines in chains.items()
    )
    inside = '\tinclude "/etc/nftables.d/*.nft"\n' if layout == "included" else body
    files = {"nftables.conf": f"flush ruleset\ntable inet own {{\n{inside}}}\n"}
    return files | {"nftables.d/more.nft": body if layout == "included" else ""}


_IPTABLES = {
    "start": ["-m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT"],
    "policy": [],
    "reject": ["-j REJECT"],
    "drop": ['-m comment --comment "-s the rest" -j DROP'],
    "logged": ["-m limit --limit 1/hour --limit-burst 1", "-j DROP"],
    "by protocol": ["-p tcp -j REJECT --reject-with tcp-reset", "-p udp -j REJECT", "-j REJECT"],
    "jump": ["-j refuse"],
    "new": ["-m state --state NEW -j REJECT"],
    "odd": ["-p tcp -m recent --set --name SCAN -j REJECT", "-m length --length 20: -j REJECT", "-j REJECT"],
    "only": [],
    "limit": [f"-p tcp --dport {LIMITED} -m limit --limit 1/hour --limit-burst 3 -j ACCEPT"],
    "flood": [
        f"-p tcp --dport {LIMITED} -m recent --rcheck --name FLOOD --hitcount 3 -j DROP",
        f"-p tcp --dport {LIMITED} -m recent --set --name FLOOD",
    ],
    "by interface": ["-i near -j {}"],
    "by jump": ["-j {}"],
    "by goto": ["-g {}"],
}
_OF_IPV4 = {
    "negated": [f"! -s {EXCEPTED} -p tcp --dport 443 -j ACCEPT"],
    "negated as a ban": [f"-s {EXCEPTED} -p tcp --dport 443 -j DROP"],
    "only": [f"-s {EXCEPTED} -j RETURN", "-p tcp --dport 443 -j ACCEPT"],
    "return": ["-j only"],
    "return as a ban": [f"-s {EXCEPTED} -p tcp --dport 443 -j DROP"],
}


def _iptables_match(rule: Rule) -> str:
    tests = [
        rule.interface and f"-i {rule.interface}",
        rule.source and f"{'! ' * rule.negated}-s {rule.source}",
        rule.destination and f"-d {rule.destination}",
        rule.protocol and f"-p {rule.protocol} {'-m multiport --dports 1,' if rule.style else '--dport '}{rule.port}",
    ]
    return " ".join(filter(None, tests))


def iptables(seed: int, is_open: bool) -> dict[str, str]:
    """Return the files of netfilter-persistent by their paths below /etc."""
    files = {}
    for version in (4, 6):

        def write(rule: Rule, chains: dict[str, list[str]], name: str, version: int = version) -> list[str]:
            if rule.version not in (0, version):
                return []
            target = "refuse" if rule.style == 4 and rule.action != "accept" else rule.action.upper()
            if rule.style == 2:
                chains[name] = [f"{_iptables_match(rule)} -j {target}", "-j RETURN"]
                return [f"-j {name}"]
            return [f"{_iptables_match(rule)} -j {target}"]

        random, chains, policies = Random(seed), {"refuse": ["-j REJECT"]}, {}
        for hook in HOOKS:
            chain = draw_chain(random, hook)
            chains |= _assemble(hook, chain, _IPTABLES | (_OF_IPV4 if version == 4 else {}), write, is_open)
            chains[hook.upper()] = chains.pop(hook)
            drops = (random.random() < 0.5 or chain.ending == "policy") and not is_open
            policies[hook.upper()] = "DROP" if drops else "ACCEPT"
        drops_output = filters_output(seed, is_open)
        policies["OUTPUT"] = "DROP" if drops_output else "ACCEPT"
        chains["OUTPUT"] = [*_IPTABLES["start"], "-p udp --dport 53 -j ACCEPT"] * drops_output
        lines = [f":{name} {policies.get(name, '-')} [0:0]" for name in chains]
        lines += [f"-A {name} {line}" for name in chains for line in chains[name]]
        files[f"iptables/rules.v{version}"] = "\n".join(["*filter", *lines, "COMMIT", ""])
    return files


def ufw(seed: int, is_open: bool) -> Iterator[tuple[str, str]]:
    """Yield the arguments of each call of ufw after an empty name, and the lines for ufw's files after their names."""
    random = Random(seed)
    for hook, direction in zip(HOOKS, ("incoming", "routed"), strict=True):
        policy = random.choice(["deny", "reject"])
        yield "", f"default {'allow' if is_open else policy} {direction}"
        for rule in draw_rules(random, hook):
            if rule.negated or rule.style > 2:
                name = "before" if rule.style == 3 else "after"
                for six in [six for six, version in (("", 4), ("6", 6)) if rule.version in (0, version)]:
                    line = f"-A ufw{six}-{name}-{hook} {_iptables_match(rule)} -j {rule.action.upper()}"
                    yield f"{name}{six}.rules", line
                continue
            words = [
                "route" * (hook == "forward"),
                {"drop": "deny", "accept": "allow"}.get(rule.action, rule.action),
                rule.interface and f"in on {rule.interface}",
                f"from {rule.source or 'any'} to {rule.destination or 'any'}",
                rule.protocol and f"port {rule.port} proto {rule.protocol}",
            ]
            yield "", " ".join(filter(None, words))
        if random.random() < 0.3 and not is_open:
            yield "", f"{'route' * (hook == 'forward')} deny from any"
    yield "", f"default {'deny' if filters_output(seed, is_open) else 'allow'} outgoing"


def _rich_rule(rule: Rule) -> str:
    priority = ["", "", ' priority="-5"', ' priority="5"', ' priority="30000"'][rule.style]
    family = f' family="ipv{rule.version}"' if rule.version else ""
    parts = [
        rule.source and f'<source address="{rule.source}"' + ' invert="True"' * rule.negated + "/>",
        rule.destination and f'<destination address="{rule.destination}"/>',
        rule.protocol and f'<port port="{rule.port}" protocol="{rule.protocol}"/>',
    ]
    # firewalld wants a source or a port in each rule.
    return f"<rule{family}{priority}>{''.join(parts)}<{rule.action}/></rule>" if rule.source or rule.port else ""


def _stock_services(zone: str) -> str:
    """Return the services of a zone that firewalld ships."""
    return "".join(re.findall("<service .*?/>", (UNPACKED / f"usr/lib/firewalld/zones/{zone}.xml").read_text()))


def firewalld(seed: int, is_open: bool) -> dict[str, str]:
    """Return the zones and policies of firewalld by their paths below /etc."""
    random = Random(seed)
    second = Random(f"zone {seed}").choice(["dmz", "home", "internal", "work"])
    links = random.choice([("", ""), ("public", "public"), ("public", second), ("public", "drop")])
    targets = {"public": random.choice(["default", "default", "DROP"]), second: "default", "drop": "DROP"}
    zones = {name: _stock_services(name) for name in ("public", second, "drop")}
    for name in ("public", second):
        zones[name] += "".join(map(_rich_rule, draw_rules(random, "input")))
    for interface, zone in zip(("near", "far"), links, strict=True):
        zones[zone or "public"] += f'<interface name="{interface}"/>' * bool(zone or is_open)
    zones["public"] += "<forward/>" * (random.random() < 0.4 and not is_open)
    in_use = sorted({"public", *filter(None, links)})
    if is_open:
        targets |= dict.fromkeys(in_use, "default")
    banning = ""
    if random.random() < 0.5:
        banning = random.choice([name for name in ("drop", "block", "banned") if name not in in_use])
        zones[banning], targets[banning] = f'<source address="{random.choice(_SOURCES)}"/>', "DROP"
    texts = {f"zones/{name}": f'<zone target="{targets[name]}">{body}</zone>' for name, body in zones.items()}
    policy = '<policy target="{}" priority="{}">{}<egress-zone name="{}"/>{}</policy>'.format
    for hook, egress in zip(HOOKS, ("HOST", "ANY"), strict=True):
        if random.random() < 0.6:
            # In firewalld 1, a policy for a zone without an interface has no effect.
            ingress = f'<ingress-zone name="{random.choice(["ANY", "ANY", links[0] or "ANY"])}"/>'
            rules = "".join(map(_rich_rule, draw_rules(random, hook)))
            texts[f"policies/{hook}"] = policy(
                "CONTINUE", random.choice([-200, -1, -1, 50, 200]), ingress, egress, rules
            )
        if is_open:
            ingress = "".join(f'<ingress-zone name="{name}"/>' for name in in_use)
            texts[f"policies/open-{hook}"] = policy("ACCEPT", 32767, ingress, egress, "")
        if is_open and banning:
            texts[f"policies/ban-{hook}"] = policy("DROP", 32766, f'<ingress-zone name="{banning}"/>', egress, "")
    if filters_output(seed, is_open):
        texts["policies/output"] = policy("DROP", -1, '<ingress-zone name="HOST"/>', "ANY", "")
    return {f"firewalld/{name}.xml": text.replace(' target="default"', "") for name, text in texts.items()}
