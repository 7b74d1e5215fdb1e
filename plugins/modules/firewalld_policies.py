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
    remove rules of Docker or podman. So the module avoids it, and puts new rules for incoming packets into the policy
    C(allow-host-ipv6) until the next reload or boot. It removes them from that policy's permanent settings.
  - Until then, the module enables forwarding in the zone of the interfaces. If they share no zone, it reloads
    firewalld. If the reload would close or remove anything, the module fails instead and lists those settings.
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
ports_before_zones:
  description:
    - Whether the task has added rules for the VIPs' ports to a policy that comes before the zones' rich rules.
    - They stay there until the next reload of firewalld.
  returned: success
  type: bool
  version_added: "0.8.0"
left:
  description: With O(unload), a line for the empty policies that firewalld keeps until its next reload.
  returned: success
  type: list
  elements: str
  version_added: "0.2.0"
"""

import time
from pathlib import Path
from typing import Dict, List, Optional, Set

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import _firewalld as firewalld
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
_SAVED_FALLBACK = Path(f"/etc/firewalld/policies/{firewalld.FALLBACK_POLICY}.xml")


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

    def loaded_rules(self, names: List[str]) -> Dict[str, Optional[List[str]]]:
        """Return the loaded rich rules of each named policy, or None for a policy that is not loaded."""
        deadline = time.monotonic() + _START_TIMEOUT
        while not self.call(".policy", "getPolicies", check=time.monotonic() > deadline):
            time.sleep(0.5)
        existing = firewalld.quoted_strings(self.call(".policy", "getPolicies"))
        return {
            name: firewalld.rules(self.call(".policy", "getPolicySettings", "s", name)) if name in existing else None
            for name in names
        }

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

    def ingress(self, policy: str) -> List[str]:
        """Return the ingress zones of a loaded policy."""
        return sorted(firewalld.list_setting(self.call(".policy", "getPolicySettings", "s", policy), "ingress_zones"))

    def lost_by_reload(self) -> List[str]:
        """Return the runtime settings and the foreign iptables rules that a reload of firewalld would discard."""
        zones = [self.run("firewall-cmd", *kind, "--list-all-zones") for kind in ((), ("--permanent",))]
        found = firewalld.runtime_only(*zones)
        count = self._lost_iptables_rules()
        if count:
            found.append(f"{count} rules that others, such as Docker or podman, have made with iptables")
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


_REFUSAL = """firewalld has to be reloaded once, to load the router's forwarding policy. That would close or remove:
- {}
Keep what is open in zones with: firewall-cmd --runtime-to-permanent
Then run, at a suitable time: firewall-cmd --reload
Docker adds its rules again by itself; for podman, run: podman network reload --all
After that, run the playbook again."""
_DISK_REFUSAL = """firewalld has to load the router's policy, but a reload can cut off this node's network disk.
Reboot the node at a suitable time, or put the VIPs' interfaces into one zone. After that, run the playbook again."""
_KEPT = "firewalld keeps the empty policies {} until its next reload, which {}"


def saved_fallback() -> firewalld.FirewalldPolicy:
    """Return the permanent fallback policy. It has no rules if nobody has changed it, or if its file is damaged."""
    try:
        return firewalld.read(_SAVED_FALLBACK.read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return firewalld.FirewalldPolicy((), True)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "policies": {"type": "dict", "required": True},
            "interfaces": {"type": "list", "elements": "str", "default": []},
            "former_interfaces": {"type": "list", "elements": "str", "default": []},
            "unload": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    node = Firewalld(module)
    texts = module.params["policies"]
    try:
        wanted = {
            name: firewalld.read(text) if text else firewalld.FirewalldPolicy((), True) for name, text in texts.items()
        }
    except ValueError as error:
        module.fail_json(msg=f"policies: {error}")
    rules_by_policy = node.loaded_rules([*wanted, firewalld.FALLBACK_POLICY])
    # Only a reload changes a policy's ingress zones atomically. So treat a policy with other zones as not loaded, and
    # remove its rules.
    loaded = [name for name, policy in wanted.items() if policy.rules and rules_by_policy[name] is not None]
    moved = [name for name in loaded if not wanted[name].to_host and node.ingress(name) != sorted(wanted[name].ingress)]
    commands, unknown = firewalld.plan(
        {**wanted, **dict.fromkeys(moved, firewalld.FirewalldPolicy((), False))}, rules_by_policy
    )
    commands += firewalld.unsave(saved_fallback())
    unknown += moved
    closed: List[str] = []
    interfaces = module.params["interfaces"]
    if interfaces:
        where = node.zones()
        opening, zone = firewalld.bind(interfaces, where), firewalld.common_zone(interfaces, where)
        closed = [] if zone and node.always_forwards(zone) else firewalld.zones_of(interfaces, where)
        if zone and (unknown or not closed):
            opening += [] if node.forwards(zone) else [[f"--zone={zone}", "--add-forward"]]
            unknown = []
        # Open the zone first, so that forwarding continues when a policy loses its rule.
        commands = opening + commands
    if unknown:
        if node.has_network_disk():
            module.fail_json(msg=_DISK_REFUSAL)
        lost = node.lost_by_reload()
        if lost:
            module.fail_json(msg=_REFUSAL.format("\n- ".join(lost)))
        # The reload loads all rules from the policy files, so only the permanent changes are still needed.
        commands = [*(command for command in commands if "--permanent" in command), ["--reload"]]
    if not module.check_mode:
        for command in commands:
            node.run("firewall-cmd", *command)
    empty = [
        name
        for name, text in texts.items()
        if module.params["unload"] and not text and rules_by_policy[name] is not None
    ]
    harm = "would change other rules too"
    if empty and node.has_network_disk():
        harm = "can cut off a network disk"
    elif empty and node.runtime_is_permanent(empty):
        empty, commands = [], [*commands, ["--reload"]]
        if not module.check_mode:
            node.run("firewall-cmd", "--reload")
    left = [_KEPT.format(" and ".join(empty), harm)] if empty else []
    prepared = "".join(f"firewall-cmd {' '.join(command)}\n" for command in commands)
    if module.params["former_interfaces"]:
        prepared += "".join(node.unbind(module.params["former_interfaces"]))
    module.exit_json(
        changed=bool(prepared),
        commands=commands,
        closed_zones=closed,
        ports_before_zones=firewalld.adds_ports_to_fallback(commands),
        left=left,
        diff={"prepared": prepared},
    )


if __name__ == "__main__":
    run_module(main)
