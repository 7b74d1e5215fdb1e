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
  - With iptables, the rules for peers are in C(INPUT) above the first rule that refuses anything, and those for
    O(ports) above the first rule that would close them to all clients. In C(FORWARD), its rules are above the first
    rule that refuses everything. Files such as C(/etc/iptables/rules.v4) get the same rules. The module reads and
    writes only the table C(filter), and only for versions of IP that have such a file.
  - With nftables, its rules are in every chain that filters incoming or forwarded packets, in the tables that the
    configuration of C(nftables.service) names. A line at the end of that file includes C(/etc/cloudvip/firewall.nft).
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
import json
import os
import re
import tempfile
from functools import partial
from pathlib import Path
from typing import Any, Callable, Dict, List, NoReturn, Optional, Sequence, Set, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import _packet_filter as rules
from ..module_utils._unexpected import run_module

PROGRAMS = {4: "iptables", 6: "ip6tables"}


class FirewallChanges:
    """Runs programs on this node, collects the planned firewall changes, and applies them."""

    def __init__(self, module: AnsibleModule) -> None:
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


def plan_loaded(changes: FirewallChanges, version: int, loaded: str, ours: Dict[str, List[str]]) -> None:
    """Plan the iptables-restore call that puts cloudvip's rules into the loaded ruleset."""
    program, now = PROGRAMS[version], rules.edit_iptables(loaded, ours)
    if now.commands:
        names = {"before_header": f"{program}-save", "after_header": f"{program}-save"}
        lines = "".join(f"{line}\n" for line in ("*filter", *now.commands, "COMMIT"))
        step = partial(changes.run, f"{program}-restore", "--wait", "--noflush", stdin=lines)
        changes.change({**names, "before": loaded, "after": now.text}, step)


def plan_iptables(changes: FirewallChanges, files: Sequence[Tuple[int, str]], wanted: rules.Openings) -> None:
    """Plan the changes to the loaded iptables rules, and to the files that restore them at boot."""
    for version in dict(files):
        ours = rules.iptables_rules(wanted, version)
        installed = changes.has(f"{PROGRAMS[version]}-restore")
        plan_loaded(changes, version, read_loaded(changes, version), ours)
        for path in (Path(name) for file_version, name in files if file_version == version):
            saved = read(path)
            boot = rules.edit_iptables(saved, ours).text
            test = partial(changes.run, f"{PROGRAMS[version]}-restore", "--wait", "--test", stdin=boot)
            changes.replace(path, saved, boot, *([test] if installed else []))


def plan_ufw(changes: FirewallChanges, wanted: rules.Openings) -> None:
    """Plan the changes to ufw's files and loaded chains. Avoids `ufw reload`, which would change other rules too."""
    files = [(version, Path(name)) for version, name in rules.UFW_FILES if os.path.exists(name)]
    for version in dict(files):
        loaded = read_loaded(changes, version)
        plan_loaded(changes, version, loaded, rules.ufw_rules(wanted, version, loaded))
    for version, path in files:
        saved = read(path)
        changes.replace(path, saved, rules.edit_iptables(saved, rules.ufw_rules(wanted, version, saved)).text)


def read_ruleset(changes: FirewallChanges) -> List[Dict[str, Any]]:
    """Return the nftables ruleset as JSON objects, without cloudvip's router tables.

    Named sets come without their elements. nft 1.0 fetches those all the same, unless it lists the whole ruleset.
    """
    text = changes.run("nft", "--terse", "list", "ruleset")
    tables = [each for each in re.findall(r"(?m)^table (\S+) (\S+)", text) if not each[1].startswith(rules.MARK)]
    # Before 1.1, nft may print invalid JSON for a table with exactly one flag, such as `owner`.
    parts = [("table", *table) for table in tables] if re.search(r"(?m)^\tflags \w+$", text) else [("ruleset",)]
    return [
        entry
        for part in parts
        for entry in json.loads(changes.run("nft", "--terse", "--json", "list", *part))["nftables"]
        if any((body.get("family"), body.get("table")) in tables for body in entry.values())
    ]


def plan_nftables(changes: FirewallChanges, configuration: Path, wanted: rules.Openings) -> None:
    """Plan the changes to the loaded nftables rules, to cloudvip's rule file, and to the include in nftables.conf."""
    tables: Set[Tuple[str, str]] = set()
    texts: Dict[Path, str] = {}
    files = [configuration]
    while files:
        path = files.pop()
        if path not in texts:
            texts[path] = read(path)
            tables |= rules.tables(texts[path])
            patterns = [os.path.join("/etc", pattern) for pattern in rules.included(texts[path])]
            files += [Path(name) for pattern in patterns for name in glob.glob(pattern)]
    plan = rules.plan_nftables(read_ruleset(changes) if changes.has("nft") else [], tables, wanted)
    if plan.commands:
        changes.change({"prepared": plan.commands}, partial(changes.run, "nft", "--file", "-", stdin=plan.commands))
    ours, text = Path(rules.INCLUDE), texts[configuration]
    changes.replace(ours, read(ours), plan.boot)
    changes.replace(configuration, text, rules.edit_configuration(text, bool(plan.boot)))


def plan(changes: FirewallChanges, provider: str, wanted: Optional[rules.Openings]) -> str:
    """Plan all changes, and return the program that loads the node's rules. Raises OSError.

    :param wanted: the desired openings, or None to remove all of cloudvip's rules
    """
    show = ("show", "--property=Id,ActiveState,UnitFileState,ExecStart")
    units = rules.units(changes.run("systemctl", *show, rules.FIREWALLD, *rules.SAVED, rules.NFTABLES))
    files = [(version, name) for version, name in rules.saved_rule_files(units) if os.path.exists(name)]
    if wanted is None:
        # Look everywhere: the node may have used another firewall when the module added its rules.
        every = [file for saved in rules.SAVED.values() for file in saved.items() if os.path.exists(file[1])]
        plan_iptables(changes, every, rules.Openings())
        plan_nftables(changes, Path(rules.configuration(units) or rules.CONFIGURATION), rules.Openings())
        plan_ufw(changes, rules.Openings())
        return rules.detect(units, files)
    if provider == "ufw" and not os.path.exists(rules.UFW_SETTINGS):
        changes.fail(f"provider ufw: expected it to be installed, but there is no {rules.UFW_SETTINGS}")
    # Users enable ufw in addition to their image's firewall, and a packet then has to pass both.
    has_ufw = provider == "ufw" or (provider == "auto" and rules.is_ufw_enabled(read(Path(rules.UFW_SETTINGS))))
    if has_ufw:
        plan_ufw(changes, wanted)
    if provider == "auto":
        provider = rules.detect(units, files)
    if provider == "iptables":
        if not files:
            names = ", ".join(name for saved in rules.SAVED.values() for name in saved.values())
            changes.fail(f"provider iptables: expected a service that has loaded one of the files {names}")
        plan_iptables(changes, files, wanted)
    if provider == "nftables":
        configuration = rules.configuration(units)
        if configuration is None or not rules.active(units, rules.NFTABLES):
            changes.fail(f"provider nftables: expected {rules.NFTABLES} to have loaded its rules, but it is not active")
        plan_nftables(changes, Path(configuration), wanted)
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
    changes, wanted = FirewallChanges(module), None
    if module.params["state"] == "present":
        services = [rules.OpenPort(**service) for service in module.params["services"]]
        wanted = rules.Openings(module.params["peers"], services, module.params["forward"], module.params["interfaces"])
        wanted = wanted._replace(ports=[rules.VipPort(**port) for port in module.params["ports"]])
    try:
        provider = plan(changes, module.params["provider"], wanted)
        # Debian keeps ufw.conf when the packages are removed, so ignore the file if iptables is gone.
        settings = read(Path(rules.UFW_SETTINGS)) if changes.has("iptables") else ""
        has_ufw = rules.is_ufw_enabled(settings) or (bool(settings) and provider in ("ufw", "none"))
        if not module.check_mode:
            changes.apply()
    except OSError as error:
        changes.fail(f"{error.filename}: {error.strerror}")
    except ValueError as error:
        changes.fail(str(error))
    module.exit_json(changed=bool(changes.diff), provider=provider, has_ufw=has_ufw, diff=changes.diff)


if __name__ == "__main__":
    run_module(main)
