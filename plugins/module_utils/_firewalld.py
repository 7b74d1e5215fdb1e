# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Parse firewalld's policies and zones, and plan the firewall-cmd calls that load rules without a reload."""

import re
from collections import Counter
from typing import Dict, Iterable, List, Mapping, NamedTuple, Optional, Sequence, Tuple
from xml.etree.ElementTree import Element, ParseError, fromstring

from ._peers import ALL_TRAFFIC, PCS

# A built-in policy that holds the rules for peers and clients until firewalld has loaded cloudvip's own policies. Every
# firewalld with policies has it, and it too applies to packets from any zone to the host.
FALLBACK_POLICY = "allow-host-ipv6"
_OPENED = "|".join(
    f'port port="{ports}" protocol="{protocol}"' if ports else f'protocol value="{protocol}"'
    for protocol, ports, _description in (*ALL_TRAFFIC, PCS)
)
# Matches the rules that the role firewall adds. No other program puts such rules for peers into FALLBACK_POLICY. A rule
# for a VIP's port looks like anybody's, so it has a priority as a mark: see cloudvip-ports.xml.j2.
_OURS = re.compile(
    rf'rule family="ipv[46]" source address="\S+" ({_OPENED}) accept'
    r'|rule priority="25847" family="ipv[46]" source address="\S+" destination address="\S+" port .* accept'
)
_TEXT = re.compile(r'"((?:\\.|[^"\\])*)"')


class FirewalldPolicy(NamedTuple):
    """A parsed policy file: its rich rules, whether its egress zone is the host itself, and its ingress zones."""

    rules: Sequence[str]
    to_host: bool
    ingress: Sequence[str] = ()


class Zones(NamedTuple):
    """The interfaces of each zone by name, and the default zone, which applies to all other interfaces."""

    interfaces: Mapping[str, Sequence[str]]
    default: str


def read(text: str) -> FirewalldPolicy:
    """Parse the XML of a firewalld policy. Raises ValueError."""
    try:
        policy = fromstring(text)
    except (ParseError, ValueError) as error:
        raise ValueError(f"expected a policy of firewalld in XML: {error}") from error
    zones = [zone.get("name") for zone in policy.iterfind("egress-zone")]
    ingress = [zone.get("name", "") for zone in policy.iterfind("ingress-zone")]
    return FirewalldPolicy([" ".join(_words(rule)) for rule in policy.iterfind("rule")], zones == ["HOST"], ingress)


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
            changes += _change(name, policy.rules, now)
        elif policy.to_host and loaded_fallback is not None:
            fallback_rules += policy.rules
        elif policy.rules:
            unknown.append(name)
    if loaded_fallback is not None:
        changes += _change(FALLBACK_POLICY, fallback_rules, list(filter(_OURS.fullmatch, loaded_fallback)))
    return changes, unknown


def adds_ports_to_fallback(commands: Iterable[Sequence[str]]) -> bool:
    """Return whether these calls of firewall-cmd open a VIP's port in `FALLBACK_POLICY`."""
    options = (option for each in commands if each[0] == f"--policy={FALLBACK_POLICY}" for option in each)
    return any(option.startswith("--add-rich-rule") and "destination address" in option for option in options)


def unsave(saved: FirewalldPolicy) -> List[List[str]]:
    """Return the calls that remove cloudvip's rules from the permanent settings of `FALLBACK_POLICY`.

    `firewall-cmd --runtime-to-permanent` copies them there. A port that is closed later would then open at each reload.
    """
    ours = list(filter(_OURS.fullmatch, saved.rules))
    return [["--permanent", *options] for options in _change(FALLBACK_POLICY, (), ours)]


def _change(name: str, wanted: Sequence[str], now: Sequence[str]) -> List[List[str]]:
    added = [f"--add-rich-rule={rule}" for rule in wanted if rule not in now]
    removed = [f"--remove-rich-rule={rule}" for rule in now if rule not in wanted]
    # firewall-cmd cannot add and remove rules in the same call.
    return [[f"--policy={name}", *options] for options in (added, removed) if options]


def runtime_only(running: str, permanent: str, ignored: Sequence[str] = ()) -> List[str]:
    """Return the runtime settings of zones or policies that are not permanent, which a reload would discard."""
    kept = _zones(permanent)
    return [
        f"zone {zone}, {setting}: {value}"
        for zone, settings in _zones(running).items()
        if zone not in ignored
        for setting, values in settings.items()
        for value in values
        if value not in kept.get(zone, {}).get(setting, [])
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
    rule, passthrough = r"(\w+) \w+ (\S+) -?\d+ ", r"(\w+) (?:.*? )??(?:-A|-I|--append|--insert) (\S+)"
    own = (re.match(rule, line) or re.match(passthrough, line) for line in direct)
    return sum((loaded - Counter((found[1], found[2]) for found in own if found)).values())
