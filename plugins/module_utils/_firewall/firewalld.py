# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Parse firewalld's policies and zones, and plan the firewall-cmd calls that load rules without a reload."""

import re
from collections import Counter
from typing import Dict, Iterable, List, Mapping, NamedTuple, Optional, Sequence, Tuple
from xml.etree.ElementTree import Element, ParseError, fromstring

from .._peers import ALL_TRAFFIC, PCS
from .openings import EVERYONE, VipPort, normal_port, version_of

# A built-in policy that holds the rules for peers until firewalld has loaded cloudvip's own policies. Every firewalld
# with policies has it, and it too applies to packets from any zone to the host.
FALLBACK_POLICY = "allow-host-ipv6"
PORTS_POLICY = "cloudvip-ports"
# The policies that keep the sources of zones such as `drop` from the ports, and from being forwarded.
BANS_POLICY = "cloudvip-bans"
FORWARD_BANS_POLICY = "cloudvip-fw-bans"
FORWARD_POLICY = "cloudvip-forward"
OUT_POLICY = "cloudvip-out"
# An ipset with a router's interfaces: see cloudvip-routed.xml.j2.
ROUTED_SET = "cloudvip-routed"
# A rule for a VIP's port looks like anybody's, so it has this priority as a mark: see cloudvip-ports.xml.j2.
PORT_PRIORITY = 25847
_OPENED = "|".join(
    f'port port="{ports}" protocol="{protocol}"' if ports else f'protocol value="{protocol}"'
    for protocol, ports, _description in (*ALL_TRAFFIC, PCS)
)
# Matches the rules that the role firewall adds. No other program puts such rules for peers into FALLBACK_POLICY.
PORT_RULE = re.compile(
    rf'rule priority="{PORT_PRIORITY}" family="ipv[46]" source address="\S+" destination address="\S+" port .* '
    "(?:accept|drop)"
)
OURS = re.compile(rf'rule family="ipv[46]" source address="\S+" ({_OPENED}) accept|{PORT_RULE.pattern}')
_TEXT = re.compile(r'"((?:\\.|[^"\\])*)"')


class FirewalldPolicy(NamedTuple):
    """The settings of a policy, or of a zone, which firewalld treats as a policy with the priority 0.

    :param rules: the rich rules
    :param to_host: whether the egress zone is the host itself
    :param allowed: the open services, ports and protocols, as the elements of rich rules
    """

    rules: Sequence[str]
    to_host: bool
    ingress: Sequence[str] = ()
    egress: Sequence[str] = ()
    priority: int = 0
    target: str = ""
    sources: Sequence[str] = ()
    interfaces: Sequence[str] = ()
    allowed: Sequence[str] = ()

    @property
    def every_rule(self) -> List[str]:
        """The rich rules, and one for each element of `allowed`."""
        return [*self.rules, *(f"rule {element} accept" for element in self.allowed)]


class Zones(NamedTuple):
    """The interfaces of each zone by name, and the default zone, which applies to all other interfaces."""

    interfaces: Mapping[str, Sequence[str]]
    default: str


def read(text: str) -> FirewalldPolicy:
    """Parse the XML of a firewalld policy or zone. Raises ValueError."""
    try:
        policy = fromstring(text)
    except (ParseError, ValueError) as error:
        raise ValueError(f"expected a policy of firewalld in XML: {error}") from error
    ingress, egress, interfaces = (
        sorted(each.get("name", "") for each in policy.iterfind(tag))
        for tag in ("ingress-zone", "egress-zone", "interface")
    )
    sources = [
        each.get("address") or each.get("mac") or f"ipset:{each.get('ipset')}" for each in policy.iterfind("source")
    ]
    rich_rules = [" ".join(_words(rule)) for rule in policy.iterfind("rule")]
    allowed = [" ".join(_words(each)) for each in policy if each.tag in ("service", "port", "protocol")]
    priority = int(policy.get("priority", -1))
    target = policy.get("target", "")
    return FirewalldPolicy(
        rich_rules, egress == ["HOST"], ingress, egress, priority, target, sources, interfaces, allowed
    )


def settings(answer: str) -> FirewalldPolicy:
    """Parse the settings of a loaded policy or zone, as busctl prints them."""
    ingress, egress, sources, interfaces = (
        sorted(list_setting(answer, name)) for name in ("ingress_zones", "egress_zones", "sources", "interfaces")
    )
    priority = re.search(r'"priority" i (-?\d+)', answer)
    target = re.search(r'"target" s "([^"]*)"', answer)
    listed = re.search(r'"ports" a\(ss\) (\d+) (.*)', answer, re.DOTALL)
    ports = quoted_strings(listed.group(2))[: 2 * int(listed.group(1))] if listed else []
    allowed = [
        *(f'service name="{name}"' for name in list_setting(answer, "services")),
        *(f'port port="{port}" protocol="{protocol}"' for port, protocol in zip(ports[::2], ports[1::2])),
        *(f'protocol value="{name}"' for name in list_setting(answer, "protocols")),
    ]
    rich_rules = [*rules(answer), *list_setting(answer, "rules_str")]
    number = int(priority.group(1)) if priority else 0
    word = target.group(1) if target else ""
    return FirewalldPolicy(rich_rules, egress == ["HOST"], ingress, egress, number, word, sources, interfaces, allowed)


def as_option(port: VipPort) -> Dict[str, str]:
    """Return a port as the templates want it, with a network also for everyone."""
    return dict(port._replace(source=port.source or EVERYONE[version_of(port.address)])._asdict())


def open_ports(section: FirewalldPolicy) -> List[VipPort]:
    """Return the ports that cloudvip's rules in a policy or a zone accept. Raises ValueError."""
    found = []
    for rule in section.rules:
        if PORT_RULE.fullmatch(rule) and rule.endswith("accept"):
            source, address = re.findall(r'address="(.*?)"', rule)
            service = dict(re.findall(r'(port|protocol)="(.*?)"', rule))
            found.append(normal_port(VipPort(address, service["protocol"], service["port"], source)))
    return found


def routed_entries(interfaces: Sequence[str]) -> List[str]:
    """Return the entries of `ROUTED_SET`. ipset has no entry for all addresses."""
    return [f"{half},{name}" for name in interfaces for half in ("0.0.0.0/1", "128.0.0.0/1")]


def _words(element: Element) -> List[str]:
    # firewalld writes a rule's priority last in a file, and first in a rich rule.
    attributes = sorted(element.attrib.items(), key=lambda each: each[0] != "priority")
    own = [element.tag, *(f'{key}="{value}"' for key, value in attributes)]
    return [*own, *(word for child in element for word in _words(child))]


def quoted_strings(answer: str) -> List[str]:
    """Return the quoted strings in the output of busctl, unescaped."""
    return [re.sub(r"\\(.)", r"\1", text) for text in _TEXT.findall(answer)]


def rules(answer: str) -> List[str]:
    """Return the rich rules from a policy's settings, as busctl prints them."""
    return list_setting(answer, "rich_rules")


def list_setting(answer: str, setting: str) -> List[str]:
    """Return the value of the list `setting` from a policy's settings, as busctl prints them."""
    found = re.search(rf'"{setting}" as (\d+) (.*)', answer, re.DOTALL)
    return quoted_strings(found.group(2))[: int(found.group(1))] if found else []


def zones(answer: str) -> Dict[str, List[str]]:
    """Return the interfaces of each active zone, from busctl's output for getActiveZones."""
    found = re.findall(r'"([^"]+)" \d+ "interfaces" \d+((?: "[^"]*")*?)(?= "sources"| "[^"]+" \d|$)', answer.strip())
    return {name: quoted_strings(interfaces) for name, interfaces in found}


def bind(interfaces: Sequence[str], where: Zones) -> List[List[str]]:
    """Return the firewall-cmd options that bind interfaces without a zone to the default zone.

    The default zone applies to them anyway, but firewalld 2 applies no policy to packets between two unbound
    interfaces, and rejects those packets.
    """
    free = [name for name in interfaces if not any(name in others for others in where.interfaces.values())]
    options = [f"--zone={where.default}", *(f"--add-interface={name}" for name in free)]
    return [options, ["--permanent", *options]] if free else []


def common_zone(interfaces: Sequence[str], where: Zones) -> str:
    """Return the one zone that all the interfaces belong to. Empty if there are several zones, or no interfaces."""
    found = zones_of(interfaces, where)
    return found[0] if len(found) == 1 else ""


def zones_of(interfaces: Sequence[str], where: Zones) -> List[str]:
    """Return the zones of the interfaces. An unbound interface counts as being in the default zone."""
    zone_by_interface = {name: zone for zone, names in where.interfaces.items() for name in names}
    return sorted({zone_by_interface.get(name, where.default) for name in interfaces})


def plan(
    wanted: Mapping[str, FirewalldPolicy], loaded: Mapping[str, Optional[Sequence[str]]]
) -> Tuple[List[List[str]], List[str]]:
    """Return the options of each call of firewall-cmd that loads the rules, and the policies that need a reload.

    firewalld loads a new policy only on a reload, which closes ports that were opened at runtime and removes the
    iptables rules of other programs. To avoid a reload, a new policy's rules for incoming packets go into the existing
    policy `FALLBACK_POLICY`.

    :param loaded: the loaded rules of the wanted policies and of `FALLBACK_POLICY`; None if a policy is not loaded
    """
    changes: List[List[str]] = []
    unknown: List[str] = []
    loaded_fallback = loaded.get(FALLBACK_POLICY)
    fallback_rules: List[str] = []
    for name, policy in wanted.items():
        now = loaded.get(name)
        if now is not None:
            changes += _change(f"--policy={name}", policy.rules, now)
        elif policy.to_host and loaded_fallback is not None:
            fallback_rules += policy.rules
        elif policy.rules:
            unknown.append(name)
    if loaded_fallback is not None:
        changes += _change(f"--policy={FALLBACK_POLICY}", fallback_rules, list(filter(OURS.fullmatch, loaded_fallback)))
    return changes, unknown


def plan_zones(wanted: Mapping[str, Sequence[str]], now: Mapping[str, FirewalldPolicy]) -> List[List[str]]:
    """Return the calls that leave only the `wanted` rules for VIPs' ports in each zone."""
    return [
        call
        for name, zone in now.items()
        for call in _change(f"--zone={name}", wanted.get(name, ()), list(filter(PORT_RULE.fullmatch, zone.rules)))
    ]


def plan_entries(wanted: Sequence[str], now: Sequence[str]) -> List[List[str]]:
    """Return the calls that leave only the `wanted` entries in the loaded `ROUTED_SET`."""
    added = [f"--add-entry={entry}" for entry in wanted if entry not in now]
    removed = [f"--remove-entry={entry}" for entry in now if entry not in wanted]
    return [[f"--ipset={ROUTED_SET}", *options] for options in (added, removed) if options]


def admits_clients(calls: Sequence[List[str]]) -> bool:
    """Return whether some calls add more than rules for the other nodes and for bans, which have no priority."""
    additions = (option for call in calls for option in call if option.startswith("--add-"))
    return any(not option.startswith("--add-rich-rule=rule family=") for option in additions)


def in_safe_order(calls: Sequence[List[str]]) -> List[List[str]]:
    """Return the calls that add rules, and then those that remove rules, in reverse. So no client is ever refused."""
    removals = [call for call in calls if call[-1].startswith("--remove-rich-rule")]
    return [*(call for call in calls if call not in removals), *reversed(removals)]


def plan_permanent(
    saved: FirewalldPolicy, saved_zones: Mapping[str, FirewalldPolicy], wanted: Mapping[str, Sequence[str]]
) -> List[List[str]]:
    """Return the calls that leave only the `wanted` rules of cloudvip in the permanent zones, and none in `saved`.

    `firewall-cmd --runtime-to-permanent` copies others there, and into `FALLBACK_POLICY`. A port that is closed later
    would then open at each reload.
    """
    ours = list(filter(OURS.fullmatch, saved.rules))
    calls = [*_change(f"--policy={FALLBACK_POLICY}", (), ours), *plan_zones(wanted, saved_zones)]
    return [["--permanent", *options] for options in calls]


def _change(where: str, wanted: Sequence[str], now: Sequence[str]) -> List[List[str]]:
    added = [f"--add-rich-rule={rule}" for rule in wanted if rule not in now]
    removed = [f"--remove-rich-rule={rule}" for rule in now if rule not in wanted]
    # firewall-cmd cannot add and remove rules in the same call.
    return [[where, *options] for options in (added, removed) if options]


def runtime_only(running: str, permanent: str, ignored: Sequence[str] = ()) -> List[str]:
    """Return the runtime settings of zones or policies that are not permanent, which a reload would discard."""
    kept = _zones(permanent)
    return [
        f"zone {zone}, {setting}: {value}"
        for zone, settings in _zones(running).items()
        if zone not in ignored
        for setting, values in settings.items()
        for value in values
        if value not in kept.get(zone, {}).get(setting, []) and not PORT_RULE.fullmatch(value)
    ]


def _zones(listed: str) -> Dict[str, Dict[str, List[str]]]:
    zones: Dict[str, Dict[str, List[str]]] = {}
    setting = zone = ""
    for line in listed.splitlines():
        if line and not line[0].isspace():
            zone = line.split()[0]
        elif line.startswith("\t") and line.strip():
            zones.setdefault(zone, {}).setdefault(setting, []).append(line.strip())
        elif line.strip():
            setting, _colon, values = line.strip().partition(":")
            # Interfaces are not compared, because a reload puts each interface back into its zone.
            if setting in ("services", "ports", "protocols", "forward-ports", "source-ports", "sources", "masquerade"):
                zones.setdefault(zone, {})[setting] = values.split()
    return zones


def count_foreign_rules(dumps: Mapping[str, str], direct: Iterable[str]) -> int:
    """Count the loaded iptables rules that are not firewalld's own.

    iptables rewrites the text of a rule, so this compares the number of rules in each chain.

    :param dumps: the output of iptables-save for "ipv4" and "ipv6"
    :param direct: the lines in which firewall-cmd lists direct chains, rules and passthroughs
    """
    loaded = Counter((ipv, chain) for ipv, dump in dumps.items() for chain in re.findall(r"(?m)^-A (\S+)", dump))
    rule = r"(\w+) \w+ (\S+) -?\d+ "
    passthrough = r"(\w+) (?:.*? )??(?:-A|-I|--append|--insert) (\S+)"
    own = (re.match(rule, line) or re.match(passthrough, line) for line in direct)
    return sum((loaded - Counter((found[1], found[2]) for found in own if found)).values())
