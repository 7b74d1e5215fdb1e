#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: firewalld_policies
short_description: Load the rules of policies into a running firewalld
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Compares the rules that firewalld has loaded with the text of policies, and changes only the rules that differ. It
    does not write the policies' files.
  - firewalld loads a new policy only when it reloads. A reload closes ports that were opened temporarily, and may
    remove rules of Docker or podman. So the module avoids it. Until the next reload or boot, it puts the rules of
    C(cloudvip-ports) into the zones, behind their bans, and other new rules for incoming packets into the policy
    C(allow-host-ipv6). It removes them from the permanent settings of both.
  - A zone that ends with a rich rule which refuses everything comes before C(cloudvip-ports). Such a zone keeps the
    rules of that policy, also permanently.
  - Until then, the module enables forwarding in the zone of the interfaces. If they share no zone, or if a rule would
    stand before a ban in another policy, it reloads firewalld. If the reload would close or remove anything, the module
    fails instead and lists those settings.
  - It fails if firewalld is in the state C(FAILED).
  - The module never reloads firewalld on a node with a disk that is attached over the network, as by iSCSI.
extends_documentation_fragment: cloudvip.ha.attributes
options:
  policies:
    description:
      - The text of each policy's file, by the name of the policy. An empty text removes the policy's rules.
      - Without any policy, the module changes nothing, and reports which policies O(openings) needs.
    type: dict
    required: true
  interfaces:
    description:
      - The interfaces between which a router forwards packets.
      - The module binds each interface without a zone to the default zone, at runtime and permanently. The default zone
        applies to it anyway, but firewalld 2 applies no policy to packets between two interfaces without a zone.
    type: list
    elements: str
    default: []
  former_interfaces:
    description:
      - Interfaces that were in O(interfaces) and are no longer needed.
      - The module takes them out of the default zone, if that zone's permanent settings list them.
    type: list
    elements: str
    default: []
    version_added: "0.7.0"
  openings:
    description:
      - What the policies admit, in the options of M(cloudvip.ha.packet_filter). The module sends packets of that
        traffic through a private copy of the loaded rules.
      - Without O(policies), the module fails, and names the rule, if the node's own rules drop a peer that is not
        admitted yet or all clients of a port, or cut off an interface, or if one of them could not keep its effect.
      - If the copy fails, the results keep the rules that are there. New ports and new forwarding then need
        C(add_untried).
    type: dict
    default: {}
    version_added: "0.9.0"
  unload:
    description:
      - Whether to unload the policies whose text is empty. Their files must already be deleted.
      - Unloading needs a reload. If the reload would change anything else, the module skips it and reports that in
        RV(left).
    type: bool
    default: false
    version_added: "0.2.0"
  code:
    description: Internal. The module's action passes the code that makes the copy.
    type: str
    version_added: "0.10.0"
"""

EXAMPLES = r"""
- name: Have a policy in force
  cloudvip.ha.firewalld_policies:
    policies:
      cloudvip-peers: "{{ lookup('ansible.builtin.template', 'cloudvip-peers.xml.j2') }}"
"""

RETURN = r"""
commands:
  description: The options that C(firewall-cmd) gets, or would get in check mode.
  returned: with O(policies)
  type: list
  elements: list
  sample: [["--reload"]]
closed_zones:
  description:
    - The zones of O(interfaces), which need a policy to forward packets between them.
    - Empty if all are in one zone whose permanent settings forward, or if RV(routed_entries) takes their place.
  returned: without O(policies)
  type: list
  elements: str
  version_added: "0.3.0"
routed_entries:
  description: The entries of an ipset for O(interfaces), if one of their zones can be deleted.
  returned: without O(policies)
  type: list
  elements: str
  version_added: "0.10.0"
bound_interfaces:
  description: O(interfaces), or none if the node's own rules say what is forwarded.
  returned: without O(policies)
  type: list
  elements: str
  version_added: "0.10.0"
ban_zones:
  description: Of the zones V(block) and V(drop), those that ban sources and have no interface.
  returned: without O(policies)
  type: list
  elements: str
  version_added: "0.9.0"
forward_ban_zones:
  description: All zones for bans that a policy may name.
  returned: without O(policies)
  type: list
  elements: str
  version_added: "0.10.0"
priority:
  description: The priority at which a policy comes behind the node's own rules, and still gets their packets.
  returned: without O(policies)
  type: int
  version_added: "0.9.0"
needed_ports:
  description: The ports of O(openings) whose clients the node's own rules do not admit.
  returned: without O(policies)
  type: list
  elements: dict
  version_added: "0.10.0"
stops_outgoing:
  description: Whether a policy of the node stops the traffic to the peers.
  returned: without O(policies)
  type: bool
  version_added: "0.10.0"
notices:
  description: What could not be tried.
  returned: without O(policies)
  type: list
  elements: str
  version_added: "0.10.0"
untried_rules:
  description: The rules that C(add_untried) would add. Empty if C(yields_forwarding) is the reason for the failure.
  returned: on a failure for lack of a copy
  type: list
  elements: str
  version_added: "0.11.0"
left:
  description: With O(unload), a line for the empty policies that firewalld keeps until its next reload.
  returned: with O(policies)
  type: list
  elements: str
  version_added: "0.2.0"
"""

import os
import re
import time
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any, Dict, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple, Union

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._firewall import firewalld
from ..module_utils._firewall.firewalld import (
    BANS_POLICY,
    FALLBACK_POLICY,
    FORWARD_BANS_POLICY,
    FORWARD_POLICY,
    PORTS_POLICY,
    ROUTED_SET,
    FirewalldPolicy,
)
from ..module_utils._firewall.firewalld_layout import (
    BEFORE_ZONES,
    BLOCK,
    DROP,
    IN_ZONE,
    LAST,
    FirewalldLayout,
    of_policy,
)
from ..module_utils._firewall.firewalld_trial import FirewalldAnswers
from ..module_utils._firewall.firewalld_untried import FirewalldKeeper, place_of_policies
from ..module_utils._firewall.openings import FORWARD, PORTS, Openings, openings
from ..module_utils._firewall.refusals import OWN_FORWARDING, refuse
from ..module_utils._firewall.trial import NoCopyError, load_package
from ..module_utils._firewall.untried import UntriedError, notice_or_refusal
from ..module_utils._unexpected import run_module

# Query firewalld over D-Bus with busctl, because firewall-cmd takes a second to start even on an idle machine.
_CALL = ("busctl", "call", "org.fedoraproject.FirewallD1")
_PATH = "/org/fedoraproject/FirewallD1"
_INTERFACE = "org.fedoraproject.FirewallD1"
# Seconds to wait for firewalld to load its rules, which happens only after its service has started.
_START_TIMEOUT = 60.0
# Before version 2, a reload deletes all iptables rules, even those of other programs. Later versions do so only if
# they have direct chains, rules or passthroughs, as on Oracle's images.
_SPARES_IPTABLES = 2
# The connections of iSCSI, NVMe over TCP and NBD.
_DISKS = ("state", "established", "( dport = :3260 or dport = :4420 or dport = :10809 )")
_NO_RULES = FirewalldPolicy((), True)
_FAILED = """firewalld is in the state FAILED, so it has not loaded your configuration. The firewall was not changed.
Find the cause with: firewall-offline-cmd --check-config
If that names a file cloudvip-*.xml, delete it: the playbook writes it again.
Then run: systemctl restart firewalld"""
_Policies = Mapping[str, FirewalldPolicy]
_Commands = List[List[str]]


class Firewalld:
    """A client of this node's running firewalld."""

    def __init__(self, module: AnsibleModule) -> None:
        self._module = module
        self.major_version = 0

    def run(self, *argv: str, check: bool = True) -> str:
        """Return the output of a program. If it fails, fail the module, or without `check` return an empty string."""
        code, output, errors = self._module.run_command(list(argv), environ_update={"LC_ALL": "C"})
        if code and check:
            self._module.fail_json(msg=f"{' '.join(argv)}: {(errors or output).strip()}")
        return "" if code else str(output)

    def call(self, interface: str, *words: str, check: bool = True) -> str:
        """Call a D-Bus method of firewalld and return busctl's output. `interface` is the end of its interface name."""
        return self.run(*_CALL, _PATH, _INTERFACE + interface, *words, check=check)

    def layout(self) -> FirewalldLayout:
        """Return the loaded zones and policies, once firewalld has started. Raises ValueError if it has failed."""
        deadline = time.monotonic() + _START_TIMEOUT
        question = (*_CALL, _PATH, "org.freedesktop.DBus.Properties", "GetAll", "s", _INTERFACE)
        while True:
            properties = self.run(*question, check=time.monotonic() > deadline)
            if '"state" s "FAILED"' in properties:
                raise ValueError(_FAILED)
            if '"state" s "RUNNING"' in properties or time.monotonic() > deadline:
                break
            time.sleep(0.5)
        self.major_version = int(re.findall(r'"version" s "(\d+)', properties)[0])
        zones, policies = (
            {
                name: firewalld.settings(self.call(interface, settings, "s", name))
                for name in firewalld.quoted_strings(self.call(interface, names))
            }
            for interface, names, settings in (
                (".zone", "getZones", "getZoneSettings2"),
                (".policy", "getPolicies", "getPolicySettings"),
            )
        )
        return FirewalldLayout(zones, policies, self.zones().default)

    def last_priority(self, layouts: Sequence[FirewalldLayout]) -> int:
        """Return the last priority of a policy that packets reach. In 0.9, the target DROP or REJECT comes earlier."""
        is_too_late = self.major_version == 0 and any(each.has_closed_zone() for each in layouts)
        return BEFORE_ZONES if is_too_late else LAST

    def may_name(self, zones: Sequence[str]) -> bool:
        """Return whether a policy may name these zones. Since 1.0, firewalld fails to start if one has been deleted."""
        others = (name for name in zones if name not in (BLOCK, DROP))
        return self.major_version == 0 or all(os.path.exists(f"/usr/lib/firewalld/zones/{name}.xml") for name in others)

    def routed_entries(self) -> Optional[List[str]]:
        """Return the loaded entries of `ROUTED_SET`; None if it is not loaded."""
        answer = self.call(".ipset", "getEntries", "s", ROUTED_SET, check=False)
        return firewalld.quoted_strings(answer) if answer else None

    def zones(self) -> firewalld.Zones:
        """Return the interfaces of each active zone, and the default zone."""
        (default,) = firewalld.quoted_strings(self.call("", "getDefaultZone"))
        return firewalld.Zones(firewalld.zones(self.call(".zone", "getActiveZones")), default)

    def forwards(self, zone: str) -> bool:
        """Return whether a zone's runtime settings allow forwarding between its interfaces."""
        return '"forward" b true' in self.call(".zone", "getZoneSettings2", "s", zone)

    def _call_saved(self, zone: str, *words: str) -> str:
        """Call a D-Bus method of a zone's permanent settings."""
        (path,) = firewalld.quoted_strings(
            self.run(*_CALL, f"{_PATH}/config", f"{_INTERFACE}.config", "getZoneByName", "s", zone)
        )
        return self.run(*_CALL, path, f"{_INTERFACE}.config.zone", *words)

    def always_forwards(self, zone: str) -> bool:
        """Return whether a zone's permanent settings allow forwarding between its interfaces."""
        return '"forward" b true' in self._call_saved(zone, "getSettings2")

    def unbind(self, interfaces: List[str]) -> List[str]:
        """Take the interfaces out of the default zone, unless in check mode. Return a line for each change."""
        where = self.zones()
        saved = firewalld.list_setting(self._call_saved(where.default, "getSettings2"), "interfaces")
        bound = [name for name in interfaces if name in saved]
        if not self._module.check_mode:
            for name in bound:
                if name in where.interfaces.get(where.default, ()):
                    self.call(".zone", "removeInterface", "ss", where.default, name)
                # If NetworkManager has the interface again, firewall-cmd would change its profile instead of the zone.
                self._call_saved(where.default, "removeInterface", "s", name)
        return [f"remove {name} from the zone {where.default}\n" for name in bound]

    def lost_by_reload(self) -> List[str]:
        """Return the runtime settings and the foreign iptables rules that a reload of firewalld would discard."""
        zones = [self.run("firewall-cmd", *kind, "--list-all-zones") for kind in ((), ("--permanent",))]
        found = firewalld.runtime_only(*zones)
        found += self._unsaved_bans()
        count = self._lost_iptables_rules()
        if count:
            found.append(f"{count} rules that others, such as Docker or podman, have made with iptables")
        return found

    def _unsaved_bans(self) -> List[str]:
        """Return the rich rules of other programs' policies, and the entries of ipsets, that are not permanent."""
        found = []
        for kind, names, option in (("policy", "policies", "list-rich-rules"), ("ipset", "ipsets", "get-entries")):
            for name in self.run("firewall-cmd", f"--get-{names}").split():
                question = f"--{kind}={name}", f"--{option}"
                now = set() if name.startswith("cloudvip-") else set(self.run("firewall-cmd", *question).splitlines())
                lost = now and now - set(self.run("firewall-cmd", "--permanent", *question, check=False).splitlines())
                found += [f"{kind} {name}: {each}" for each in sorted(lost) if each and not firewalld.OURS.match(each)]
        return found

    def _lost_iptables_rules(self) -> int:
        programs = {"ipv4": "iptables-save", "ipv6": "ip6tables-save"}
        dumps = {ipv: self.run(name, check=False) for ipv, name in programs.items() if self._module.get_bin_path(name)}
        if not firewalld.count_foreign_rules(dumps, ()):
            return 0
        running = self._direct()
        saved = self._direct("--permanent")
        if running or saved or self.major_version < _SPARES_IPTABLES:
            return firewalld.count_foreign_rules(dumps, running & saved)
        return 0

    def _direct(self, *kind: str) -> Set[str]:
        """Return a line for each direct chain, rule and passthrough."""
        options = ("--get-all-chains", "--get-all-rules", "--get-all-passthroughs")
        return {line for each in options for line in self.run("firewall-cmd", *kind, "--direct", each).splitlines()}

    def has_network_disk(self) -> bool:
        """Return whether a disk is attached over the network. A reload can cut it off, and the node then hangs."""
        return bool(self.run("ss", "--no-header", "--tcp", "--numeric", *_DISKS).strip())

    def runtime_is_permanent(self, removed: List[str]) -> bool:
        """Return whether runtime and permanent settings match, so that a reload only unloads `removed` policies."""
        zones = [self.run("firewall-cmd", *kind, "--list-all-zones") for kind in ((), ("--permanent",))]
        policies = [self.run("firewall-cmd", "--list-all-policies"), self._saved_policies(removed)]
        for running, saved in (zones, policies):
            if firewalld.runtime_only(running, saved, removed) or firewalld.runtime_only(saved, running, removed):
                return False
        return self._direct() == self._direct("--permanent") and not self.lost_by_reload()

    def _saved_policies(self, removed: List[str]) -> str:
        # firewalld notices a deleted file seconds later, and --list-all-policies fails if that happens while it runs.
        names = sorted(set(self.run("firewall-cmd", "--permanent", "--get-policies").split()) - set(removed))
        return "\n".join(self.run("firewall-cmd", "--permanent", f"--info-policy={name}") for name in names)


_REFUSAL = """firewalld has to be reloaded once, to {}. That would close or remove:
- {}
Keep what is open in zones with: firewall-cmd --runtime-to-permanent
Then run, at a suitable time: firewall-cmd --reload
Docker adds its rules again by itself; for podman, run: podman network reload --all
After that, run the playbook again."""
_DISK_REFUSAL = """firewalld has to be reloaded once, to {}. That can cut off this node's network disk.
Reboot the node at a suitable time, and then run the playbook again."""
_ZONE_FORWARDS = """forwarding in the zone {0}, which the VIPs' interfaces have to join, would lift {1}
  Let cloudvip's policy forward instead: firewall-cmd --permanent --zone={0} --remove-forward"""
_ZONE_BANS = """forwarding would lift {0}
  cloudvip's policies name no zone that can be deleted. Move its sources into the zone drop, and reload firewalld:
  {1}"""
_KEPT = "firewalld keeps the empty policies {} until its next reload, which {}"


class FirewalldSituation(NamedTuple):
    """A node's firewalld. routed: the interfaces between which it has to forward."""

    node: Firewalld
    loaded: FirewalldLayout
    saved: FirewalldLayout
    answers: Union[FirewalldAnswers, FirewalldKeeper]
    routed: List[str]

    @property
    def ban_zones(self) -> List[str]:
        """The zones that only ban, now or after a reload."""
        in_use = {*self.loaded.open_zones(), *self.saved.open_zones()}
        return sorted({*self.loaded.ban_zones(), *self.saved.ban_zones()} - in_use)


def read_saved(pattern: str, directory: str = "/etc/firewalld") -> Dict[str, FirewalldPolicy]:
    """Return the zones or policies in the matching files by name, except for damaged ones."""
    found = {}
    for path in Path(directory).glob(f"{pattern}.xml"):
        with suppress(OSError, ValueError):
            found[path.stem] = firewalld.read(path.read_text(encoding="utf-8"))
    return found


def after_reload(loaded: FirewalldLayout) -> FirewalldLayout:
    """Return the permanent zones and policies. A reload leaves the interfaces in their zones."""
    shipped = {**read_saved("zones/*", "/usr/lib/firewalld"), **read_saved("zones/*")}
    zones = {
        name: zone._replace(interfaces=[*zone.interfaces, *loaded.zones.get(name, _NO_RULES).interfaces])
        for name, zone in shipped.items()
    }
    return loaded._replace(zones={**loaded.zones, **zones}, policies={**loaded.policies, **read_saved("policies/*")})


def examine(now: FirewalldSituation, wanted: Openings) -> Dict[str, Any]:
    """Return the results that say which policies are needed. Raises ValueError if they cannot keep the owner's bans."""
    node, loaded, saved, answers, _routed = now
    priority = node.last_priority([loaded, saved])
    is_left = wanted.yields_forwarding and not forwards_by_default_zone(now) and answers.leaves_forwarding()
    routed = [] if is_left else now.routed
    problems = list(answers.problems(priority, [PORTS] if is_left else [PORTS, FORWARD]))
    if is_left and any(each.policies.get(FORWARD_POLICY, _NO_RULES).rules for each in (loaded, saved)):
        problems.append(OWN_FORWARDING.format(""))
    where = node.zones()
    if firewalld.bind(routed, where) and node.always_forwards(where.default):
        ban = answers.ban_behind(FORWARD, IN_ZONE)
        problems += [_ZONE_FORWARDS.format(where.default, ban)] if ban else []

    closed = closed_zones(node, routed) if wanted.interfaces else []
    by_interfaces = not node.may_name(closed)
    # Since firewalld 2, a packet is only in the zone of its source, and not in that of its interface too.
    reaches_bans = by_interfaces or (closed and node.major_version < 2) or (wanted.forward and not wanted.interfaces)
    problems += unnamed_bans(now) if reaches_bans else []
    refuse(problems)
    return {
        "priority": priority,
        "ban_zones": [name for name in now.ban_zones if name in (BLOCK, DROP)],
        "forward_ban_zones": [name for name in now.ban_zones if node.may_name([name])],
        "closed_zones": [] if by_interfaces else closed,
        "routed_entries": firewalld.routed_entries(routed) if by_interfaces else [],
        "bound_interfaces": routed,
        "needed_ports": [firewalld.as_option(port) for port in answers.needed_ports(saved)],
        "stops_outgoing": answers.stops_outgoing(),
    }


def examine_with_or_without_copy(now: FirewalldSituation, wanted: Openings) -> Dict[str, Any]:
    """Return the results of `examine` with the `notices`. If any trial fails, none counts. Raises ValueError."""
    try:
        return {**examine(now, wanted), "notices": []}
    except NoCopyError as error:
        cause = str(error)
    keeper = FirewalldKeeper(wanted, now.loaded, now.saved)
    found = examine(now._replace(answers=keeper), wanted)
    priority = keeper.priority(found["priority"])
    needs_policy = bool(found["closed_zones"] or found["routed_entries"] or (wanted.forward and not wanted.interfaces))
    additions = list(keeper.additions(found["bound_interfaces"], needs_policy, now.node.zones()))
    notice = notice_or_refusal(wanted, cause, additions, place_of_policies(priority))
    return {**found, "priority": priority, "notices": [notice]}


def forwards_by_default_zone(now: FirewalldSituation) -> bool:
    """Return whether a router's interfaces are in the default zone, which forwards. A new one has to join them."""
    where = now.node.zones()
    is_bound = not set(now.routed).isdisjoint(where.interfaces.get(where.default, ()))
    return (
        is_bound
        and firewalld.common_zone(now.routed, where) == where.default
        and not closed_zones(now.node, now.routed)
    )


def unnamed_bans(now: FirewalldSituation) -> List[str]:
    """Describe the owner's zones for bans whose sources a policy of cloudvip would forward."""
    found = []
    for layout in (now.loaded, now.saved):
        for name in layout.ban_zones():
            if not (now.node.may_name([name]) or layout.closes_forwarding(name)):
                moves = (
                    f"firewall-cmd --permanent --zone=drop --change-source={each}"
                    for each in layout.zones[name].sources
                )
                found.append(_ZONE_BANS.format(layout.ban_of_zone([name]), "; ".join(moves)))
    return found


def plan_input(now: FirewalldSituation, wanted: _Policies) -> Tuple[_Commands, str]:
    """Return the calls that load the policies for incoming packets, and the reason for a reload if they need one."""
    loaded = now.loaded
    pair = [name for name in (BANS_POLICY, PORTS_POLICY) if name in wanted]
    # A policy's priority changes only by a reload, and so do its zones without a gap.
    is_loaded = all(
        (policy.priority, policy.ingress) == (wanted[name].priority, wanted[name].ingress)
        for name, policy in ((name, loaded.policies.get(name, _NO_RULES)) for name in pair)
    )
    ports = wanted.get(PORTS_POLICY, _NO_RULES).rules
    in_zones = () if is_loaded else ports
    policies = {**wanted, **dict.fromkeys(() if is_loaded else pair, _NO_RULES)}
    commands = firewalld.plan(policies, {name: policy.rules for name, policy in loaded.policies.items()})[0]
    # A rule in the owner's own zone for bans goes with that zone when it is deleted.
    bans = {
        name: [re.sub("accept$", "drop", rule) for rule in ports] for name in now.ban_zones if name not in (BLOCK, DROP)
    }
    if PORTS_POLICY in wanted:
        lasting = {**dict.fromkeys(now.answers.catch_all_zones() if ports else (), ports), **bans}
        # An interface may move into the zone `drop` before the next reload.
        open_zones = [*loaded.open_zones(), *([] if DROP in now.ban_zones else [DROP])]
        commands += firewalld.plan_zones({**dict.fromkeys(open_zones, in_zones), **lasting}, loaded.zones)
        fallback = read_saved("policies/*").get(FALLBACK_POLICY, _NO_RULES)
        commands += firewalld.plan_permanent(fallback, read_saved("zones/*"), lasting)
    ban = in_zones and now.answers.ban_behind(PORTS, IN_ZONE)
    return commands, f"open the VIPs' ports behind this ban ({ban})" if ban else ""


def plan_output(now: FirewalldSituation, wanted: _Policies) -> Tuple[_Commands, str]:
    """Return the calls that load the policy for outgoing packets, and the reason for a reload if it needs one."""
    commands, unknown = firewalld.plan(
        wanted, {name: now.loaded.policies[name].rules for name in wanted if name in now.loaded.policies}
    )
    return commands, "load the policy for the cluster's outgoing traffic" if unknown else ""


def as_loaded(now: FirewalldSituation, wanted: _Policies) -> Tuple[_Policies, _Commands]:
    """Return the policies for forwarding in a form that the loaded ones can take, and the calls for `ROUTED_SET`.

    Only the files must not name a zone that can be deleted. So a loaded policy that does may stay until a reload.
    """
    found = dict(wanted)
    commands: _Commands = []
    bans = now.loaded.policies.get(FORWARD_BANS_POLICY, _NO_RULES)
    unused = set(now.loaded.zones).difference(now.loaded.open_zones())
    if FORWARD_BANS_POLICY in wanted and set(wanted[FORWARD_BANS_POLICY].ingress) <= set(bans.ingress) <= unused:
        found[FORWARD_BANS_POLICY] = wanted[FORWARD_BANS_POLICY]._replace(ingress=bans.ingress)
    if any(ROUTED_SET in rule for rule in wanted.get(FORWARD_POLICY, _NO_RULES).rules):
        entries = now.node.routed_entries()
        if entries is None:
            by_zones = ['rule priority="-1" family="ipv4" accept']
            found[FORWARD_POLICY] = wanted[FORWARD_POLICY]._replace(
                rules=by_zones, ingress=closed_zones(now.node, now.routed)
            )
        else:
            commands = firewalld.plan_entries(firewalld.routed_entries(now.routed), entries)
    return found, commands


def plan_forward(now: FirewalldSituation, policies: _Policies) -> Tuple[_Commands, str]:
    """Return the calls that load the policies for forwarded packets, and the reason for a reload if they need one."""
    node, loaded, _saved, answers, routed = now
    wanted, entries = as_loaded(now, policies)
    present = {name: loaded.policies[name] for name in wanted if name in loaded.policies}
    # Only a reload changes a policy's ingress zones atomically. So treat a policy with other zones as not loaded, and
    # remove its rules.
    moved = [name for name in present if wanted[name].rules and present[name].ingress != wanted[name].ingress]
    emptied = {**wanted, **dict.fromkeys(moved, FirewalldPolicy((), False))}
    commands, unknown = firewalld.plan(emptied, {name: policy.rules for name, policy in present.items()})
    missing = {*unknown, *moved}
    reason = "load the router's forwarding policy" if missing - {FORWARD_BANS_POLICY} else ""
    accepting = [present[name] for name in wanted if wanted[name].rules and name not in (*missing, FORWARD_BANS_POLICY)]
    lifted = [answers.ban_behind(FORWARD, of_policy(policy.priority)) for policy in accepting]
    if accepting and FORWARD_BANS_POLICY in missing:
        lifted.append(loaded.ban_of_zone(wanted[FORWARD_BANS_POLICY].ingress))
    where = node.zones()
    opening = firewalld.bind(routed, where)
    zone = firewalld.common_zone(routed, where)
    if zone and (reason or node.always_forwards(zone)):
        opening += [] if node.forwards(zone) else [[f"--zone={zone}", "--add-forward"]]
        lifted += [answers.ban_behind(FORWARD, IN_ZONE)] if reason else []
        reason = ""
    # Open the zone first, so that forwarding continues when a policy loses its rule.
    return opening + entries + commands, next((f"forward behind this ban ({ban})" for ban in lifted if ban), reason)


def closed_zones(node: Firewalld, routed: List[str]) -> List[str]:
    """Return the zones of the interfaces, unless they share one that always forwards."""
    where = node.zones()
    zone = firewalld.common_zone(routed, where)
    return [] if zone and node.always_forwards(zone) else firewalld.zones_of(routed, where)


def plan(now: FirewalldSituation, wanted: _Policies) -> _Commands:
    """Return the options of each call of firewall-cmd. Raises ValueError if a reload is needed and would do harm."""
    node = now.node
    outgoing = {name: each for name, each in wanted.items() if "HOST" in each.ingress}
    forwarding = {name: each for name, each in wanted.items() if not (each.to_host or name in outgoing)}
    plans = (
        plan_forward(now, forwarding),
        plan_input(now, {name: each for name, each in wanted.items() if each.to_host}),
        plan_output(now, outgoing),
    )
    commands = firewalld.in_safe_order([command for some, _reason in plans for command in some])
    reason = next((reason for _commands, reason in plans if reason), "")
    if not reason:
        return commands
    if node.has_network_disk():
        raise ValueError(_DISK_REFUSAL.format(reason))
    lost = node.lost_by_reload()
    if lost:
        raise ValueError(_REFUSAL.format(reason, "\n- ".join(lost)))
    # The reload loads all rules from the policy files, so only the permanent changes are still needed.
    return [*(command for command in commands if "--permanent" in command), ["--reload"]]


def plan_with_or_without_copy(now: FirewalldSituation, wanted: _Policies, declared: Openings) -> _Commands:
    """Return the result of `plan`. Without a copy, no new rule for clients goes before a rule of the owner's."""
    with suppress(NoCopyError):
        return plan(now, wanted)
    keeper = partial(FirewalldKeeper, declared, now.loaded, now.saved)
    commands = plan(now._replace(answers=keeper()), wanted)
    if firewalld.admits_clients(commands):
        return plan(now._replace(answers=keeper(suspects_bans=True)), wanted)
    return commands


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "policies": {"type": "dict", "required": True},
            "interfaces": {"type": "list", "elements": "str", "default": []},
            "former_interfaces": {"type": "list", "elements": "str", "default": []},
            "openings": {"type": "dict", "default": {}},
            "unload": {"type": "bool", "default": False},
            "code": {"type": "str", "no_log": True},
        },
        supports_check_mode=True,
    )
    node = Firewalld(module)
    texts = module.params["policies"]
    routed = module.params["interfaces"]
    try:
        wanted = {name: firewalld.read(text) if text else _NO_RULES for name, text in texts.items()}
    except ValueError as error:
        module.fail_json(msg=f"policies: {error}")
    try:
        loaded = node.layout()
        declared = openings(module.params["openings"])
        where = node.zones()
        package = partial(load_package, module.params["code"], module.tmpdir)
        answers = FirewalldAnswers(declared, loaded, package, [where.default, firewalld.common_zone(routed, where)])
        now = FirewalldSituation(node, loaded, after_reload(loaded), answers, routed)
        if not texts:
            module.exit_json(changed=False, **examine_with_or_without_copy(now, declared))
        commands = plan_with_or_without_copy(now, wanted, declared)
    except UntriedError as error:
        module.fail_json(msg=str(error), untried_rules=error.rules)
    except ValueError as error:
        module.fail_json(msg=str(error))
    if not module.check_mode:
        for command in commands:
            node.run("firewall-cmd", *command)
    removed = [name for name, text in texts.items() if module.params["unload"] and not text]
    empty = [name for name in removed if name in loaded.policies]
    harm = "would change other rules too"
    if empty and node.has_network_disk():
        harm = "can cut off a network disk"
    elif empty and node.runtime_is_permanent(removed):
        empty, commands = [], [*commands, ["--reload"]]
        if not module.check_mode:
            node.run("firewall-cmd", "--reload")
    left = [_KEPT.format(" and ".join(empty), harm)] if empty else []
    prepared = "".join(f"firewall-cmd {' '.join(command)}\n" for command in commands)
    if module.params["former_interfaces"]:
        prepared += "".join(node.unbind(module.params["former_interfaces"]))
    module.exit_json(changed=bool(prepared), commands=commands, left=left, diff={"prepared": prepared})


if __name__ == "__main__":
    run_module(main)
