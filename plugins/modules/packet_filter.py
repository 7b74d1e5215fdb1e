#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: packet_filter
short_description: Open iptables, nftables or ufw for the nodes of a cluster and the clients of its VIPs
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Adds rules for a cluster's peers and for the ports of its VIPs to the loaded rules and to the files that are loaded
    at boot. All other rules keep their text and place. The module recognises its own rules by their comment, which
    begins with C(cloudvip).
  - Replaces the loaded rules atomically.
  - The rules for O(ports) and O(forward) go behind the node's own rules that drop or reject some packets, and before
    the catch-all that refuses the rest. The rules for peers go before both.
  - Fails without a change, and names the rule, if the node's own rules drop a peer that is not admitted yet or all
    clients of a port, or cut off one of O(interfaces), or if one of them could not keep its effect.
  - With iptables, files such as C(/etc/iptables/rules.v4) get the same rules. The module reads and writes only the
    table C(filter), and only for versions of IP that have such a file.
  - With nftables, its rules are in every chain that filters incoming or forwarded packets, in the tables that the
    configuration of C(nftables.service) names. A line at the end of that file includes C(/etc/cloudvip/firewall.nft).
    Rules that have to precede a catch-all are written into the file that has it.
  - With ufw, the rules for peers are in C(/etc/ufw/before.rules), and those for O(ports) and forwarded packets are in
    C(/etc/ufw/after.rules). C(ufw status) does not list the rules of these files.
extends_documentation_fragment: cloudvip.ha.attributes
options:
  provider:
    description:
      - The program that loads the node's rules. With V(auto), the module detects it from the systemd services.
      - If C(firewalld.service) is active, V(auto) changes nothing. It chooses V(iptables) if
        C(netfilter-persistent.service), C(iptables.service) or C(ip6tables.service) is active and has rules in
        C(/etc/iptables) or C(/etc/sysconfig). Otherwise it chooses V(nftables) if C(nftables.service) is enabled, or
        else changes nothing.
      - If ufw is enabled, V(auto) opens it as well. V(ufw) writes its files even if it is not enabled yet.
      - Has no effect with O(state=absent).
    type: str
    choices: [auto, iptables, nftables, ufw]
    default: auto
  peers:
    description: The IPv4 and IPv6 addresses of the peers.
    type: list
    elements: str
    default: []
  services:
    description: The protocols and ports that the rules open for the peers.
    type: list
    elements: dict
    default: []
    suboptions:
      protocol:
        description: The protocol.
        type: str
        choices: [tcp, udp, vrrp]
        required: true
      ports:
        description:
          - A port, or a range such as V(5405-5412).
          - Required with O(services[].protocol=tcp) and O(services[].protocol=udp).
        type: str
  forward:
    description: Whether to let forwarded packets through, from any source.
    type: bool
    default: false
  interfaces:
    description: Limits O(forward) to IPv4 between these interfaces.
    type: list
    elements: str
    default: []
    version_added: "0.3.0"
  ports:
    description: The ports that the rules open for clients, each at one address of the node, on any interface.
    type: list
    elements: dict
    default: []
    version_added: "0.7.0"
    suboptions:
      address:
        description: The IPv4 or IPv6 address to which the clients connect.
        type: str
        required: true
      protocol:
        description: The protocol.
        type: str
        choices: [tcp, udp]
        required: true
      ports:
        description: A port, or a range such as V(8000-8010).
        type: str
        required: true
      source:
        description: The clients' network, such as V(0.0.0.0/0).
        type: str
        required: true
  state:
    description:
      - V(absent) removes what the module has added, and nothing else.
      - It looks at the loaded rules, at every file named above, and at nftables' configuration, whichever service is
        active.
    type: str
    choices: [present, absent]
    default: present
"""

EXAMPLES = r"""
- name: Let the other node in, and the clients of a web server
  cloudvip.ha.packet_filter:
    peers: [192.0.2.12]
    services:
      - {protocol: udp, ports: 5405-5412}
      - {protocol: vrrp}
    ports:
      - {address: 192.0.2.50, protocol: tcp, ports: "443", source: 0.0.0.0/0}
  register: filter

- name: Remove the rules again
  cloudvip.ha.packet_filter:
    state: absent
"""

RETURN = r"""
provider:
  description: The program that loads the node's rules, V(iptables), V(nftables), V(firewalld), V(ufw) or V(none).
  returned: success
  type: str
  sample: iptables
has_ufw:
  description: Whether ufw filters on the node, or is installed and is the only firewall that could.
  returned: success
  type: bool
  version_added: "0.3.0"
"""

import glob
import os
import re
import tempfile
from functools import partial
from pathlib import Path
from typing import Callable, Dict, List, NoReturn, Optional, Sequence, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import _bans as bans
from ..module_utils import _nftables as nftables
from ..module_utils import _packet_filter as rules
from ..module_utils._admissions import admissions
from ..module_utils._unexpected import run_module

PROGRAMS = {4: "iptables", 6: "ip6tables"}


class FirewallChanges:
    """Runs programs on this node, collects the planned firewall changes, and applies them."""

    def __init__(self, module: AnsibleModule, wanted: rules.Openings) -> None:
        """Raises ValueError if an opening is invalid."""
        self.wanted, self.traffic = wanted, admissions(module, wanted)
        self.diff: List[Dict[str, str]] = []
        self._module = module
        self._steps: List[Callable[[], object]] = []

    def has(self, program: str) -> bool:
        """Return whether a program is installed."""
        return self._module.get_bin_path(program) is not None

    def run(self, program: str, *arguments: str, stdin: Optional[str] = None) -> str:
        """Return the output of a program. If the program fails, fail the module."""
        path = self._module.get_bin_path(program, required=True)
        environment = {"LC_ALL": "C"}
        code, output, errors = self._module.run_command([path, *arguments], data=stdin, environ_update=environment)
        if code:
            self.fail(f"{' '.join((program, *arguments))}: {(errors or output).strip()}")
        return str(output)

    def fail(self, message: str) -> NoReturn:
        self._module.fail_json(msg=message)
        raise AssertionError

    def change(self, difference: Dict[str, str], *steps: Callable[[], object]) -> None:
        """Queue the steps of one change, and add its diff."""
        self.diff.append(difference)
        self._steps += steps

    def replace(self, path: Path, before: str, after: str, *tests: Callable[[], object]) -> None:
        """Queue running `tests` and then writing the file, if its text differs. An empty `after` deletes the file."""
        if before != after:
            names = {"before_header": str(path), "after_header": str(path)}
            step = partial(self._write, path, after) if after else path.unlink
            self.change({**names, "before": before, "after": after}, *tests, step)

    def apply(self) -> None:
        """Run all queued steps. Raises OSError."""
        for step in self._steps:
            step()

    def _write(self, path: Path, text: str) -> None:
        path.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
        target = Path(os.path.realpath(path))
        handle, temporary = tempfile.mkstemp(dir=str(target.parent))
        with os.fdopen(handle, "w", encoding="utf-8", errors="surrogateescape", newline="") as file:
            file.write(text)
        self._module.atomic_move(temporary, str(target))


def read(path: Path) -> str:
    """Return a file's text, keeping its line endings and invalid bytes. Empty if it is missing. Raises OSError."""
    try:
        with path.open(encoding="utf-8", errors="surrogateescape", newline="") as file:
            return file.read()
    except FileNotFoundError:
        return ""


def read_loaded(changes: FirewallChanges, version: int) -> str:
    """Return the loaded iptables rules. Empty if iptables was uninstalled, which leaves its rule files behind."""
    program = f"{PROGRAMS[version]}-save"
    return changes.run(program, "-t", "filter") if changes.has(program) else ""


def plan_loaded(changes: FirewallChanges, version: int, is_ufw: bool) -> None:
    """Plan the iptables-restore call that puts cloudvip's rules into the loaded ruleset."""
    program, loaded = PROGRAMS[version], read_loaded(changes, version)
    table = rules.parse_iptables(loaded, program)
    bans.refuse(rules.iptables_problems(table, version, changes.wanted, changes.traffic, is_ufw))
    now = rules.edit_iptables(loaded, version, changes.wanted, is_ufw)
    if now.commands:
        names = {"before_header": f"{program}-save", "after_header": f"{program}-save"}
        lines = "".join(f"{line}\n" for line in ("*filter", *now.commands, "COMMIT"))
        step = partial(changes.run, f"{program}-restore", "--wait", "--noflush", stdin=lines)
        changes.change({**names, "before": loaded, "after": now.text}, step)


def plan_iptables(changes: FirewallChanges, files: Sequence[Tuple[int, str]]) -> None:
    """Plan the changes to the files that restore the iptables rules at boot, and to the loaded rules."""
    for version in dict(files):
        installed = changes.has(f"{PROGRAMS[version]}-restore")
        for path in (Path(name) for file_version, name in files if file_version == version):
            saved = read(path)
            table = rules.parse_iptables(saved, str(path))
            bans.refuse(rules.iptables_problems(table, version, changes.wanted, changes.traffic))
            boot = rules.edit_iptables(saved, version, changes.wanted).text
            test = partial(changes.run, f"{PROGRAMS[version]}-restore", "--wait", "--test", stdin=boot)
            changes.replace(path, saved, boot, *([test] if installed else []))
        plan_loaded(changes, version, is_ufw=False)


def plan_ufw(changes: FirewallChanges) -> None:
    """Plan the changes to ufw's files and loaded chains. Avoids `ufw reload`, which would change other rules too."""
    files = [(version, name) for version, name in rules.UFW_FILES if os.path.exists(name)]
    for version in dict(files):
        texts = {name: read(Path(name)) for file_version, name in files if file_version == version}
        user = rules.UFW_USER_FILES[version]
        table = rules.ufw_table(version, {**texts, user: read(Path(user))})
        bans.refuse(rules.iptables_problems(table, version, changes.wanted, changes.traffic, is_ufw=True))
        for name, saved in texts.items():
            changes.replace(Path(name), saved, rules.edit_iptables(saved, version, changes.wanted, is_ufw=True).text)
        plan_loaded(changes, version, is_ufw=True)


def read_included(pattern: str) -> Dict[str, str]:
    """Return the text of each file that an include of nftables names. Raises OSError."""
    names = sorted(glob.glob(os.path.join("/etc", pattern)))
    return {
        name if name == nftables.INCLUDE else os.path.realpath(name): read(Path(name))
        for name in filter(os.path.isfile, names)
    }


def read_ruleset(changes: FirewallChanges, saved: nftables.NftRuleset) -> nftables.NftRuleset:
    """Return the loaded tables that the configuration defines, or that have rules of cloudvip.

    Named sets come without their elements. nft 1.0 fetches those all the same, unless it lists the whole ruleset.
    """
    listed = changes.run("nft", "--handle", "--terse", "list", "ruleset") if changes.has("nft") else ""
    text = "".join(
        table
        for table, family, name in re.findall(r"(?ms)^(table (\S+) (\S+) .*?^}\n)", listed)
        if (family, name) in saved.tables or f'accept comment "{rules.MARK}' in table
    )
    loaded = nftables.NftRuleset(read_included).parse("", text)
    loaded.hooks = {chain: hook for chain, hook in loaded.hooks.items() if chain[0] in saved.tables}
    return loaded


def plan_nftables(changes: FirewallChanges, configuration: str) -> None:
    """Plan the changes to the loaded nftables rules, to the configuration's files, and to cloudvip's rule file."""
    saved = nftables.NftRuleset(read_included).parse(configuration, read(Path(configuration)))
    loaded = read_ruleset(changes, saved)
    # The configuration may declare a chain in a way that the parser does not know.
    for (table, chain), hook in loaded.hooks.items():
        saved.hooks.setdefault((table, chain), hook)
    texts = nftables.files(saved, nftables.groups(saved, changes.wanted, changes.traffic))
    commands = nftables.commands(loaded, nftables.groups(loaded, changes.wanted, changes.traffic))
    if commands:
        changes.change({"prepared": commands}, partial(changes.run, "nft", "--file", "-", stdin=commands))
    texts[configuration] = nftables.edit_configuration(texts[configuration], bool(texts[nftables.INCLUDE]))
    for path, text in texts.items():
        changes.replace(Path(path), read(Path(path)), text)


def plan(changes: FirewallChanges, provider: Optional[str]) -> str:
    """Plan all changes, and return the program that loads the node's rules. Raises OSError and ValueError.

    :param provider: None to remove all of cloudvip's rules
    """
    show = ("show", "--property=Id,ActiveState,UnitFileState,ExecStart")
    units = rules.units(changes.run("systemctl", *show, rules.FIREWALLD, *rules.SAVED, rules.NFTABLES))
    files = [(version, name) for version, name in rules.saved_rule_files(units) if os.path.exists(name)]
    if provider is None:
        # Look everywhere: the node may have used another firewall when the module added its rules.
        every = [file for saved in rules.SAVED.values() for file in saved.items() if os.path.exists(file[1])]
        plan_iptables(changes, every)
        plan_nftables(changes, rules.configuration(units) or nftables.CONFIGURATION)
        plan_ufw(changes)
        return rules.detect(units, files)
    if provider == "ufw" and not os.path.exists(rules.UFW_SETTINGS):
        changes.fail(f"provider ufw: expected it to be installed, but there is no {rules.UFW_SETTINGS}")
    # Users enable ufw in addition to their image's firewall, and a packet then has to pass both.
    has_ufw = provider == "ufw" or (provider == "auto" and rules.is_ufw_enabled(read(Path(rules.UFW_SETTINGS))))
    if has_ufw:
        plan_ufw(changes)
    if provider == "auto":
        provider = rules.detect(units, files)
    if provider == "iptables":
        if not files:
            names = ", ".join(name for saved in rules.SAVED.values() for name in saved.values())
            changes.fail(f"provider iptables: expected a service that has loaded one of the files {names}")
        plan_iptables(changes, files)
    if provider == "nftables":
        configuration = rules.configuration(units)
        if configuration is None or not rules.active(units, rules.NFTABLES):
            changes.fail(f"provider nftables: expected {rules.NFTABLES} to have loaded its rules, but it is not active")
        plan_nftables(changes, configuration)
    return "ufw" if has_ufw and provider == "none" else provider


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "provider": {"type": "str", "choices": ["auto", "iptables", "nftables", "ufw"], "default": "auto"},
            "peers": {"type": "list", "elements": "str", "default": []},
            "services": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "protocol": {"type": "str", "choices": ["tcp", "udp", "vrrp"], "required": True},
                    "ports": {"type": "str"},
                },
                "required_if": [("protocol", "tcp", ["ports"]), ("protocol", "udp", ["ports"])],
            },
            "forward": {"type": "bool", "default": False},
            "interfaces": {"type": "list", "elements": "str", "default": []},
            "ports": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "protocol": {"type": "str", "choices": ["tcp", "udp"], "required": True},
                    **{name: {"type": "str", "required": True} for name in ("address", "ports", "source")},
                },
            },
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        },
        supports_check_mode=True,
    )
    is_present = module.params["state"] == "present"
    try:
        changes = FirewallChanges(module, rules.openings(module.params) if is_present else rules.Openings())
        provider = plan(changes, module.params["provider"] if is_present else None)
        # Debian keeps ufw.conf when the packages are removed, so ignore the file if iptables is gone.
        settings = read(Path(rules.UFW_SETTINGS)) if changes.has("iptables") else ""
        has_ufw = rules.is_ufw_enabled(settings) or (bool(settings) and provider in ("ufw", "none"))
        if not module.check_mode:
            changes.apply()
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}")
    except ValueError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=bool(changes.diff), provider=provider, has_ufw=has_ufw, diff=changes.diff)


if __name__ == "__main__":
    run_module(main)
