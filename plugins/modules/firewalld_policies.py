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
  - Until then, the module enables forwarding in the zone of the interfaces. If they share no zone, or if a rule would
    stand before a ban in another policy, it reloads firewalld. If the reload would close or remove anything, the module
    fails instead and lists those settings.
  - The module never reloads firewalld on a node with a disk that is attached over the network, as by iSCSI.
extends_documentation_fragment: cloudvip.ha.attributes
options:
  policies:
    description: The text of each policy's file, by the name of the policy. An empty text removes the policy's rules.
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
      - What the policies admit, in the options C(peers), C(services), C(ports), C(forward) and C(interfaces) of
        M(cloudvip.ha.packet_filter).
      - The module fails without a change, and names the rule, if the node's own rules drop a peer that is not admitted
        yet or all clients of a port, or cut off an interface, or if one of them could not keep its effect.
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
  returned: success
  type: list
  elements: list
  sample: [["--reload"]]
closed_zones:
  description:
    - The zones of O(interfaces), which need a policy to forward packets between them.
    - Empty if all are in one zone whose permanent settings forward.
  returned: success
  type: list
  elements: str
  version_added: "0.3.0"
ban_zones:
  description: The zones that refuse all their sources and have no interface, such as V(drop).
  returned: success
  type: list
  elements: str
  version_added: "0.9.0"
priority:
  description: The priority at which a policy comes behind the node's own rules, and still gets their packets.
  returned: success
  type: int
  version_added: "0.9.0"
left:
  description: With O(unload), a line for the empty policies that firewalld keeps until its next reload.
  returned: success
  type: list
  elements: str
  version_added: "0.2.0"
"""

import time
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import Dict, List, Mapping, Sequence, Set, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import _firewalld as firewalld
from ..module_utils import _firewalld_bans as bans
from ..module_utils._admissions import admissions
from ..module_utils._bans import Admission, refuse
from ..module_utils._firewalld import BANS_POLICY, FALLBACK_POLICY, FORWARD_BANS_POLICY, PORTS_POLICY, FirewalldPolicy
from ..module_utils._packet_filter import openings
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
_NO_OPENINGS = {"peers": (), "services": (), "forward": False, "interfaces": (), "ports": ()}
_Policies = Mapping[str, FirewalldPolicy]
_Commands = List[List[str]]


class Firewalld:
    """A client of this node's running firewalld."""

    def __init__(self, module: AnsibleModule) -> None:
        self._module = module

    def run(self, *argv: str, check: bool = True) -> str:
        """Return the output of a program. If it fails, fail the module, or without `check` return an empty string."""
        code, output, errors = self._module.run_command(list(argv), environ_update={"LC_ALL": "C"})
        if code and check:
            self._module.fail_json(msg=f"{' '.join(argv)}: {(errors or output).strip()}")
        return "" if code else str(output)

    def call(self, interface: str, *words: str, check: bool = True) -> str:
        """Call a D-Bus method of firewalld and return busctl's output. `interface` is the end of its interface name."""
        return self.run(*_CALL, _PATH, _INTERFACE + interface, *words, check=check)

    def layout(self) -> bans.FirewalldLayout:
        """Return the loaded zones and policies."""
        deadline = time.monotonic() + _START_TIMEOUT
        while not self.call(".policy", "getPolicies", check=time.monotonic() > deadline):
            time.sleep(0.5)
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
        return bans.FirewalldLayout(zones, policies, self.zones().default, service_entries)

    def last_priority(self, layouts: Sequence[bans.FirewalldLayout]) -> int:
        """Return the last priority of a policy that packets reach. In 0.9, the target DROP or REJECT comes earlier."""
        question = (*_CALL, _PATH, "org.freedesktop.DBus.Properties", "Get", "ss", _INTERFACE, "version")
        is_too_late = any(each.has_closed_zone() for each in layouts) and '"0.' in self.run(*question)
        return bans.BEFORE_ZONES if is_too_late else bans.LAST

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
        for name in [] if self._module.check_mode else bound:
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
        running, saved = self._direct(), self._direct("--permanent")
        if running or saved or int(self.run("firewall-cmd", "--version").partition(".")[0]) < _SPARES_IPTABLES:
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
_KEPT = "firewalld keeps the empty policies {} until its next reload, which {}"


def read_saved(pattern: str, directory: str = "/etc/firewalld") -> Dict[str, FirewalldPolicy]:
    """Return the zones, policies or services in the matching files by name, except for damaged ones."""
    found = {}
    for path in Path(directory).glob(f"{pattern}.xml"):
        with suppress(OSError, ValueError):
            found[path.stem] = firewalld.read(path.read_text(encoding="utf-8"))
    return found


@lru_cache(maxsize=None)
def service_entries(name: str) -> Sequence[Tuple[str, str]]:
    """Return the protocols and ports of a service of firewalld."""
    found = read_saved(f"services/{name}") or read_saved(f"services/{name}", "/usr/lib/firewalld")
    return firewalld.service_entries(found.get(name, _NO_RULES))


def after_reload(loaded: bans.FirewalldLayout) -> bans.FirewalldLayout:
    """Return the permanent zones and policies. A reload leaves the interfaces in their zones."""
    zones = {
        name: zone._replace(interfaces=[*zone.interfaces, *loaded.zones.get(name, _NO_RULES).interfaces])
        for name, zone in read_saved("zones/*").items()
    }
    return loaded._replace(zones={**loaded.zones, **zones}, policies={**loaded.policies, **read_saved("policies/*")})


def examine(
    node: Firewalld, loaded: bans.FirewalldLayout, traffic: Sequence[Admission], routed: List[str]
) -> Dict[str, object]:
    """Return the results that say where policies keep the owner's bans. Raises ValueError if they cannot."""
    saved = after_reload(loaded)
    priority = node.last_priority([loaded, saved])
    problems = [problem for layout in (loaded, saved) for problem in bans.problems(layout, traffic, priority)]
    where = node.zones()
    if firewalld.bind(routed, where) and node.always_forwards(where.default):
        ban = bans.ban_behind(saved, traffic, "forward", bans.IN_ZONE)
        problems += [_ZONE_FORWARDS.format(where.default, ban)] if ban else []
    refuse(problems)
    in_use = {*loaded.open_zones(), *saved.open_zones()}
    banning = sorted({*loaded.ban_zones(), *saved.ban_zones()} - in_use)
    return {"priority": priority, "ban_zones": banning}


def plan_input(loaded: bans.FirewalldLayout, wanted: _Policies, traffic: Sequence[Admission]) -> Tuple[_Commands, str]:
    """Return the calls that load the policies for incoming packets, and the reason for a reload if they need one."""
    pair = [name for name in (BANS_POLICY, PORTS_POLICY) if name in wanted]
    # A policy's priority changes only by a reload, and so do its zones without a gap.
    is_loaded = all(
        (now.priority, now.ingress) == (wanted[name].priority, wanted[name].ingress)
        for name, now in ((name, loaded.policies.get(name, _NO_RULES)) for name in pair)
    )
    in_zones = () if is_loaded else wanted.get(PORTS_POLICY, _NO_RULES).rules
    policies = {**wanted, **dict.fromkeys(() if is_loaded else pair, _NO_RULES)}
    commands = firewalld.plan(policies, {name: policy.rules for name, policy in loaded.policies.items()})[0]
    if PORTS_POLICY in wanted:
        commands += firewalld.plan_zones(dict.fromkeys(loaded.open_zones(), in_zones), loaded.zones)
    ban = in_zones and bans.ban_behind(loaded, traffic, "ports", bans.IN_ZONE)
    return commands, f"open the VIPs' ports behind this ban ({ban})" if ban else ""


def plan_forward(
    node: Firewalld, loaded: bans.FirewalldLayout, wanted: _Policies, traffic: Sequence[Admission], routed: List[str]
) -> Tuple[_Commands, str]:
    """Return the calls that load the policies for forwarded packets, and the reason for a reload if they need one."""
    now = {name: loaded.policies[name] for name in wanted if name in loaded.policies}
    # Only a reload changes a policy's ingress zones atomically. So treat a policy with other zones as not loaded, and
    # remove its rules.
    moved = [name for name in now if wanted[name].rules and now[name].ingress != wanted[name].ingress]
    policies = {**wanted, **dict.fromkeys(moved, FirewalldPolicy((), False))}
    commands, unknown = firewalld.plan(policies, {name: policy.rules for name, policy in now.items()})
    missing = {*unknown, *moved}
    reason = "load the router's forwarding policy" if missing - {FORWARD_BANS_POLICY} else ""
    accepting = [now[name] for name in wanted if wanted[name].rules and name not in (*missing, FORWARD_BANS_POLICY)]
    lifted = [bans.ban_behind(loaded, traffic, "forward", bans.of_policy(policy.priority)) for policy in accepting]
    if accepting and FORWARD_BANS_POLICY in missing:
        lifted.append(loaded.ban_of_zone())
    where = node.zones()
    opening, zone = firewalld.bind(routed, where), firewalld.common_zone(routed, where)
    if zone and (reason or node.always_forwards(zone)):
        opening += [] if node.forwards(zone) else [[f"--zone={zone}", "--add-forward"]]
        lifted += [bans.ban_behind(loaded, traffic, "forward", bans.IN_ZONE)] if reason else []
        reason = ""
    # Open the zone first, so that forwarding continues when a policy loses its rule.
    return opening + commands, next((f"forward behind this ban ({ban})" for ban in lifted if ban), reason)


def closed_zones(node: Firewalld, routed: List[str]) -> List[str]:
    """Return the zones of the interfaces, unless they share one that always forwards."""
    where = node.zones()
    zone = firewalld.common_zone(routed, where)
    return [] if zone and node.always_forwards(zone) else firewalld.zones_of(routed, where)


def plan(
    node: Firewalld, loaded: bans.FirewalldLayout, wanted: _Policies, traffic: Sequence[Admission], routed: List[str]
) -> _Commands:
    """Return the options of each call of firewall-cmd. Raises ValueError if a reload is needed and would do harm."""
    incoming, reason = plan_input(loaded, {name: each for name, each in wanted.items() if each.to_host}, traffic)
    forwarding = {name: each for name, each in wanted.items() if not each.to_host}
    forwarded, other_reason = plan_forward(node, loaded, forwarding, traffic, routed)
    unsaved = firewalld.unsave(read_saved("policies/*").get(FALLBACK_POLICY, _NO_RULES), read_saved("zones/*"))
    commands = firewalld.in_safe_order([*forwarded, *incoming, *unsaved])
    if not (reason or other_reason):
        return commands
    if node.has_network_disk():
        raise ValueError(_DISK_REFUSAL.format(reason or other_reason))
    lost = node.lost_by_reload()
    if lost:
        raise ValueError(_REFUSAL.format(reason or other_reason, "\n- ".join(lost)))
    # The reload loads all rules from the policy files, so only the permanent changes are still needed.
    return [*(command for command in commands if "--permanent" in command), ["--reload"]]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "policies": {"type": "dict", "required": True},
            "interfaces": {"type": "list", "elements": "str", "default": []},
            "former_interfaces": {"type": "list", "elements": "str", "default": []},
            "openings": {"type": "dict", "default": {}},
            "unload": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    node = Firewalld(module)
    texts, routed = module.params["policies"], module.params["interfaces"]
    try:
        wanted = {name: firewalld.read(text) if text else _NO_RULES for name, text in texts.items()}
    except ValueError as error:
        module.fail_json(msg=f"policies: {error}")
    loaded = node.layout()
    try:
        traffic = admissions(module, openings({**_NO_OPENINGS, **module.params["openings"]}))
        found = {**examine(node, loaded, traffic, routed), "closed_zones": closed_zones(node, routed)}
        commands = plan(node, loaded, wanted, traffic, routed)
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
    module.exit_json(changed=bool(prepared), commands=commands, left=left, diff={"prepared": prepared}, **found)


if __name__ == "__main__":
    run_module(main)
