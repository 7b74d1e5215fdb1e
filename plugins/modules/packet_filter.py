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
  - Sends packets through a private copy of the node's rules, to find out which rules are missing and where they
    belong. Clients that get in already get no rule. A rule for the others goes just before the catch-all that stops
    them. The rules for peers go first, and those for the traffic to them are added only if it is stopped.
  - Tries the new rules and files in the copy before it changes anything, also in check mode.
  - If the copy fails, the module adds only the rules for the peers, and keeps its other rules as far as the options
    still name their traffic. It fails without a change, and lists the rules, for O(ports) and forwarding that are not
    in O(previous) and have no rule yet.
  - Fails without a change, and names the rule, if the node's own rules drop a peer that is not admitted yet or all
    clients of a port, or cut off one of O(interfaces), or if one of them could not keep its effect.
  - With iptables, files such as C(/etc/iptables/rules.v4) get the same rules. The module reads and writes only the
    table C(filter), and only for versions of IP that have such a file.
  - With nftables, its rules are in every chain that filters packets and needs them, in the tables that the
    configuration of C(nftables.service) names. A line at the end of that file includes C(/etc/cloudvip/firewall.nft).
    Rules that have to precede a catch-all are written into the file that has it.
  - With ufw, the rules for peers are in C(/etc/ufw/before.rules), and those for O(ports) and forwarded packets are in
    C(/etc/ufw/after.rules). C(ufw status) does not list the rules of these files. A rule that has to precede
    C(ufw deny from any) is in C(/etc/ufw/user.rules).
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
  yields_forwarding:
    description:
      - Whether a chain that forwards something between O(interfaces) by itself gets no rule for O(forward).
      - The module fails if that would close what its earlier rule forwards, or if the rules cannot be tried.
    type: bool
    default: false
    version_added: "0.10.0"
  links:
    description: The interface of each address in O(ports). For the other addresses, the node's routes tell.
    type: dict
    default: {}
    version_added: "0.10.0"
  previous:
    description:
      - The options C(peers), C(services), C(forward), C(interfaces), C(ports) and C(yields_forwarding) of the previous
        run.
      - The module does not fail for one of these ports or interfaces if the node's own rules have closed it since, or
        if it cannot be tried.
    type: dict
    default: {}
    version_added: "0.10.0"
  add_untried:
    description:
      - Whether to add the rules for new O(ports) and forwarding if the copy fails. They may lift a ban or a limit.
      - Each goes before the first C(drop) or C(reject) of its chain that has no condition, or else at the end.
    type: bool
    default: false
    version_added: "0.11.0"
  code:
    description: Internal. The module's action passes the code that makes the copy.
    type: str
    version_added: "0.10.0"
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
notices:
  description: What could not be tried, and what the node's owner should change.
  returned: success
  type: list
  elements: str
  version_added: "0.10.0"
untried_rules:
  description: The rules that O(add_untried) would add. Empty if O(yields_forwarding) is the reason for the failure.
  returned: on a failure for lack of a copy
  type: list
  elements: str
  version_added: "0.11.0"
"""

import glob
import os
import re
import tempfile
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Callable, Dict, List, NoReturn, Optional, Sequence, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._firewall import forms, iptables, nftables, services, ufw
from ..module_utils._firewall.iptables import PROGRAMS
from ..module_utils._firewall.nftables import NftRuleset
from ..module_utils._firewall.openings import MARK, Openings, openings
from ..module_utils._firewall.placement import SpelledRule
from ..module_utils._firewall.services import NftCommand
from ..module_utils._firewall.trial import NoCopyError, RulePlacer, RuleText, load_package
from ..module_utils._firewall.untried import PLACE_IN_CHAINS, RuleKeeper, UntriedError, notice_or_refusal
from ..module_utils._unexpected import run_module

_STALE_TABLE = (
    "Notice: the configuration of nftables.service has a copy of cloudvip's table `{}`, as `nft list ruleset` saves "
    "it. Each reload brings the old rules back, also after a teardown. Delete that table from the configuration."
)
_UNKNOWN_CHAIN = (
    "The node's firewall was not changed: the chain {} filters packets, but cloudvip does not find it in {} or in the "
    "files that it includes. Include its file by an absolute path, or set firewall_provider: none."
)


class FirewallChanges:
    """Runs programs on this node, collects the planned firewall changes, and applies them.

    :param place: returns the rules of cloudvip that a form of the firewall has to have
    """

    def __init__(self, module: AnsibleModule, place: Callable[[RuleText], List[SpelledRule]]) -> None:
        self.place = place
        self.notices: List[str] = []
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

    def replace(self, path: Path, before: str, after: str) -> None:
        """Queue writing a file, if its text differs. An empty `after` deletes the file."""
        if before != after:
            names = {"before_header": str(path), "after_header": str(path)}
            step = partial(self._write, path, after) if after else path.unlink
            self.change({**names, "before": before, "after": after}, step)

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


def plan_loaded(changes: FirewallChanges, version: int, loaded: str, edit: iptables.IptablesEdit) -> None:
    """Plan the iptables-restore call that makes an edit of the loaded rules."""
    if edit.commands:
        program = PROGRAMS[version]
        names = {"before_header": f"{program}-save", "after_header": f"{program}-save"}
        lines = "".join(f"{line}\n" for line in ("*filter", *edit.commands, "COMMIT"))
        step = partial(changes.run, f"{program}-restore", "--wait", "--noflush", stdin=lines)
        changes.change({**names, "before": loaded, "after": edit.text}, step)


def plan_iptables(changes: FirewallChanges, files: Sequence[Tuple[int, str]], beside_ufw: bool = False) -> None:
    """Plan the changes to the loaded iptables rules, and to the files that restore them at boot."""
    for version in dict(files):
        program = PROGRAMS[version]
        texts = {name: read(Path(name)) for file_version, name in files if file_version == version}
        edited = {}
        for name, saved in texts.items():
            table = iptables.parse(saved, version, name)
            rules = changes.place(forms.of_iptables(version, saved, table))
            edited[name] = iptables.edit(saved, table, rules).text
            if edited[name] != saved and changes.has(f"{program}-restore"):
                changes.run(f"{program}-restore", "--wait", "--test", stdin=edited[name])

        loaded = read_loaded(changes, version)
        tried = forms.without_ufw(loaded, "".join(texts.values())) if beside_ufw else loaded
        table, of_tried = (
            iptables.within(iptables.parse(text, version, program), lambda chain: not ufw.is_own_chain(chain))
            for text in (loaded, tried)
        )
        rules = changes.place(forms.of_iptables(version, tried, of_tried))
        for name, saved in texts.items():
            changes.replace(Path(name), saved, edited[name])
        plan_loaded(changes, version, loaded, iptables.edit(loaded, table, rules))


def plan_ufw(changes: FirewallChanges, beside_iptables: bool = False) -> None:
    """Plan the changes to ufw's files and loaded chains. Avoids `ufw reload`, which would change other rules too."""
    for version, program in PROGRAMS.items():
        texts = {path: read(Path(path)) for path in ufw.paths(version).values() if os.path.exists(path)}
        if not texts:
            continue
        rules = changes.place(forms.of_ufw_files(version, texts, read(Path(ufw.DEFAULTS))))
        for path, text in forms.ufw_files(version, texts, rules).items():
            changes.replace(Path(path), texts[path], text)

        loaded = read_loaded(changes, version)
        if re.search(r"(?m)^-A INPUT -j ufw6?-before-input$", loaded):
            tried = forms.only_ufw(loaded) if beside_iptables else loaded
            unmarked = forms.unmarked_in_ufw(version, texts)
            table, of_tried = (
                iptables.within(iptables.parse(text, version, program, unmarked), ufw.is_own_chain)
                for text in (loaded, tried)
            )
            rules = changes.place(forms.of_loaded_ufw(version, tried, of_tried))
            plan_loaded(changes, version, loaded, iptables.edit(loaded, table, rules))


def read_included(directories: Sequence[str], pattern: str) -> Dict[str, str]:
    """Return the text of each file that an include of nftables names. Raises OSError."""
    matches = (sorted(filter(os.path.isfile, glob.glob(os.path.join(each, pattern)))) for each in directories)
    names = next(filter(None, matches), [])
    return {name if name == nftables.INCLUDE else os.path.realpath(name): read(Path(name)) for name in names}


def read_ruleset(changes: FirewallChanges, tables: Sequence[str]) -> Tuple[NftRuleset, NftRuleset]:
    """Return these loaded tables, and the same with the others that have rules of cloudvip.

    Named sets come without their elements. nft 1.0 fetches those all the same, unless it lists the whole ruleset.
    """
    listed = changes.run("nft", "--handle", "--terse", "list", "ruleset") if changes.has("nft") else ""
    texts = {name: text for text, name in re.findall(r"(?ms)^(table (\S+ \S+) .*?^}\n)", listed)}
    named = [text for name, text in texts.items() if name in tables and not nftables.is_own_table(name)]
    others = [text for text in texts.values() if text not in named and f'accept comment "{MARK}' in text]
    found, with_others = (NftRuleset(lambda _pattern: {}).parse("", "".join(named + more)) for more in ([], others))
    return found, with_others


def plan_nftables(changes: FirewallChanges, command: NftCommand) -> None:
    """Plan the changes to the loaded nftables rules, to the configuration's files, and to cloudvip's rule file."""
    path = command.path
    saved = NftRuleset(partial(read_included, command.directories)).parse(path, read(Path(path)))
    changes.notices += [_STALE_TABLE.format(each) for each in saved.tables if nftables.is_own_table(each)]
    loaded, with_others = read_ruleset(changes, saved.tables)
    # The configuration may declare a chain in a way that the parser does not know.
    saved.hooks = {**loaded.hooks, **saved.hooks}
    form = forms.of_nftables(saved, path, command.options)
    try:
        loaded_rules = changes.place(forms.of_nftables(loaded, "", ()))
    except ValueError:
        # If the configuration has the same fault, the refusal for it names the file and the line.
        with suppress(NoCopyError):
            changes.place(form)
        raise
    commands = nftables.commands(with_others, loaded_rules)
    if commands:
        changes.change({"prepared": commands}, partial(changes.run, "nft", "--file", "-", stdin=commands))

    rules = changes.place(form)
    for chain in {rule.wanted.chain for rule in rules if rule.wanted.chain[0] not in saved.tables}:
        changes.fail(_UNKNOWN_CHAIN.format(" ".join(chain), path))
    texts = nftables.files(saved, rules)
    texts[path] = nftables.edit_configuration(texts[path], bool(texts[nftables.INCLUDE]))
    present = {name: read(Path(name)) for name in texts}
    if rules and texts != present:
        changes.run("nft", *command.options, "--check", "--file", "-", stdin=form.written(rules))
    for name, text in texts.items():
        changes.replace(Path(name), present[name], text)


def plan(changes: FirewallChanges, provider: Optional[str]) -> str:
    """Plan all changes, and return the program that loads the node's rules. Raises OSError and ValueError.

    :param provider: None to remove all of cloudvip's rules
    """
    show = ("show", "--property=Id,ActiveState,UnitFileState,ExecStart")
    units = services.units(changes.run("systemctl", *show, services.FIREWALLD, *services.SAVED, services.NFTABLES))
    files = [(version, name) for version, name in services.saved_rule_files(units) if os.path.exists(name)]
    if provider is None:
        # Look everywhere: the node may have used another firewall when the module added its rules.
        every = [file for saved in services.SAVED.values() for file in saved.items() if os.path.exists(file[1])]
        plan_iptables(changes, every)
        plan_nftables(changes, services.nft_command(units) or NftCommand(nftables.CONFIGURATION))
        plan_ufw(changes)
        return services.detect(units, files)
    if provider == "ufw" and not os.path.exists(ufw.SETTINGS):
        changes.fail(f"provider ufw: expected it to be installed, but there is no {ufw.SETTINGS}")
    # Users enable ufw in addition to their image's firewall, and a packet then has to pass both.
    has_ufw = provider == "ufw" or (provider == "auto" and ufw.is_enabled(read(Path(ufw.SETTINGS))))
    if provider == "auto":
        provider = services.detect(units, files)
    if has_ufw:
        plan_ufw(changes, beside_iptables=bool(files))
    if provider == "iptables":
        if not files:
            names = ", ".join(name for saved in services.SAVED.values() for name in saved.values())
            changes.fail(f"provider iptables: expected a service that has loaded one of the files {names}")
        plan_iptables(changes, files, ufw.is_enabled(read(Path(ufw.SETTINGS))))
    if provider == "nftables":
        command = services.nft_command(units)
        if command is None or not services.active(units, services.NFTABLES):
            changes.fail(
                f"provider nftables: expected {services.NFTABLES} to have loaded its rules, but it is not active"
            )
        plan_nftables(changes, command)
    return "ufw" if has_ufw and provider == "none" else provider


def plan_with_or_without_copy(
    module: AnsibleModule, wanted: Openings, provider: Optional[str]
) -> Tuple[FirewallChanges, str]:
    """Return the changes with the result of `plan`. If any trial fails, none counts. Raises OSError and ValueError."""
    placer = RulePlacer(wanted, partial(load_package, module.params["code"], module.tmpdir))
    changes = FirewallChanges(module, placer.place)
    try:
        return changes, plan(changes, provider)
    except NoCopyError as error:
        cause = str(error)
    keeper = RuleKeeper(wanted)
    changes = FirewallChanges(module, keeper.place)
    found = plan(changes, provider)
    changes.notices.append(notice_or_refusal(wanted, cause, keeper.additions, PLACE_IN_CHAINS))
    return changes, found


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
            "yields_forwarding": {"type": "bool", "default": False},
            "links": {"type": "dict", "default": {}},
            "previous": {"type": "dict", "default": {}},
            "add_untried": {"type": "bool", "default": False},
            "code": {"type": "str", "no_log": True},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        },
        supports_check_mode=True,
    )
    is_present = module.params["state"] == "present"
    try:
        wanted = openings(module.params) if is_present else Openings()
        changes, provider = plan_with_or_without_copy(module, wanted, module.params["provider"] if is_present else None)
        # Debian keeps ufw.conf when the packages are removed, so ignore the file if iptables is gone.
        settings = read(Path(ufw.SETTINGS)) if changes.has("iptables") else ""
        has_ufw = ufw.is_enabled(settings) or (bool(settings) and provider in ("ufw", "none"))
        if not module.check_mode:
            changes.apply()
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}")
    except UntriedError as error:
        module.fail_json(msg=str(error), untried_rules=error.rules)
    except ValueError as error:
        module.fail_json(msg=str(error))
    notices = changes.notices
    module.exit_json(changed=bool(changes.diff), provider=provider, has_ufw=has_ufw, notices=notices, diff=changes.diff)


if __name__ == "__main__":
    run_module(main)
