#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate docs/reference.md and the section "Variables" of each role's README.

Also write the files of `action_pages.py`, `tables.py` and `settings.py`. With --check, write nothing, and fail if a
file is out of date.
"""

from __future__ import annotations

import importlib
import itertools
import re
import sys
from collections.abc import Iterable, Mapping
from functools import cache
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parent.parent
REFERENCE = ROOT / "docs" / "reference.md"
SHARED = re.compile(r"\b(cloudvip_[a-z_]+)\b")
MARKUP = re.compile(r"\b[CEVOMP]\(([^)#]*)(?:#\w+)?\)")

# The markers around the generated part of a README.
BEGIN = "<!-- begin of what `make reference` writes -->"
END = "<!-- end of what `make reference` writes -->"
GENERATED = re.compile(f"(?<={re.escape(BEGIN)}\n).*(?={re.escape(END)}\n)", re.DOTALL)

# The entry points that a README shows. The others are steps of the playbooks. A cloud's role needs several for its job.
ENTRY_POINTS = {"main", "remove", "references", "absent", "pods", "removable", "fence"}
FURTHER_ENTRY_POINTS = {"node": {"preflight", "fit", "model"}, "keepalived": {"preflight"}, "router": {"prepare"}}
# The inputs, without the role's prefix, that the playbooks set or that follow from the model. A README omits them.
INTERNAL_INPUTS = {
    "applies_settings",
    "engine",
    "examine_cluster",
    "fencing",
    "fencing_credential",
    "free_address",
    "instance_ids",
    "keep_open",
    "keep_settings",
    "leaving_node",
    "missing_permissions",
    "node",
    "private_ips",
    "revisions",
    "tears_down",
    "vnic",
}
# The sentence of an input's description that explains a computed default.
BY_DEFAULT = re.compile(r" By default (.+?)\.(?= |$)")

# Type, default and description of the `cloudvip_*` variables that do not take them from a role's argument spec.
OWN_WORDS = {
    "aws_metadata_url": "str | `http://169.254.169.254/latest` | Base address of the metadata service of AWS.",
    "aws_node_endpoint": "str | | The EC2 endpoint that the nodes call instead of the region's public one.",
    "checks": "list | `[]` | [Health checks](#health-checks) that a node must pass to hold a VIP group.",
    "cluster": "str | | The cluster's name. By default that of its inventory group.",
    "command": "str | | The absolute path of [your script](command.md) on the controller.",
    "command_node_id": "str | the node's name | The provider's ID of this node.",
    "command_packages": "list | `[]` | The script's packages.",
    "command_rate_limit": "int | `3600` | How many requests an hour the provider allows.",
    "command_secrets": "mapping | `{}` | The script's environment variables.",
    "command_timeout": "int | `20` | Seconds for one claim.",
    "elector": "str | `http://127.0.0.1:8008/primary` | The URL that [names the leader](external.md).",
    "elector_tls": "mapping | `{}` | `cafile`, `certfile`, `keyfile` and `server_name` for [that URL](external.md).",
    "fence_device": "mapping | `{}` | `agent` and `options` of this node's [fence device](fencing.md#fence-devices).",
    "fencing": "str | `none` | How a silent node is [fenced](fencing.md): `oci`, `openstack`, `aws` or `devices`.",
    "fencing_tag": "str | `''` | `NAMESPACE.KEY=VALUE`, to [limit fencing](oracle.md#fencing). Probably unsupported.",
    "forwarding": "str | `auto` | What is [forwarded](routers.md#what-the-firewall-forwards): `routed`, `all`, "
    "`own`, `none`. See [VIPs](inventory.md#vips) for when it is required.",
    "generated_pods": "list | `[]` | PODs from [Terraform](terraform.md#add-a-vip), in addition to `cloudvip_pods`.",
    "generated_vips": "list | `[]` | VIPs from [Terraform](terraform.md#add-a-vip), in addition to `cloudvip_vips`.",
    "interface": "str | | The [interface](interfaces.md#the-interface-by-which-the-nodes-talk) for the heartbeats.",
    "linger": "bool | `true` | Whether the old holder [lingers](moves.md#the-old-holder-lingers) after a planned move.",
    "notify": "list | `[]` | [Hooks](#hooks) that are called when VIPs have moved.",
    "oci_cli": "bool | `false` | Whether to install [Oracle's CLI](../roles/oci_cli/README.md) on the nodes.",
    "oci_whole_verbs": "bool | `false` | Whether to grant [whole verbs](oracle.md#when-a-node-is-refused).",
    "openstack_access_rules": "bool | `true` | Whether the credential for fencing must have access rules.",
    "pods": "list | `[]` | [VIPs](#vips-and-pods) for which the playbook attaches VNICs.",
    "quorum_device": "str | `''` | The inventory host that is the [quorum device](operations.md#add-a-quorum-device).",
    "services": "list | `[]` | [Services](#services) that run where a VIP group is.",
    "vips": "list | *required* | The [VIPs](#vips-and-pods).",
}

# Type, default and description of each key of a VIP, a route, and so on. `keys` compares the names with the model.
VIP = {
    "name": "str | *required* | A lower-case letter, then up to 31 lower-case letters, digits or `-`.",
    "address": "str | *required* | An IPv4 or IPv6 address, with or without `/PREFIX`.",
    "prefix": "int | that of `address` | The prefix length of its subnet.",
    "group": "str | `main` | The VIPs of one group are always on the same node.",
    "preferred_node": "str | | Where the group starts, and where it [fails back](moves.md#failback) to.",
    "interface": "str | | Needed if a node has several interfaces in the subnet, or (in a plain network) none there.",
    "state": "str | `present` | `absent` removes the VIP and its objects in the cloud.",
    "id": "str | | The provider's ID, for [your script](command.md).",
    "display_name": "str | `CLUSTER-NAME` | The name of its object in the cloud.",
    "tags": "mapping | `{}` | Tags of its object in the cloud.",
    "defined_tags": "mapping | `{}` | Its defined tags in Oracle Cloud, by namespace. A run removes none.",
    "public_ip": "bool | | `true` creates a public IP for the VIP, `false` deletes it. If unset, nothing changes.",
    "routes": "list | `[]` | [Routes](inventory.md#routes) of the cloud whose next hop is the VIP.",
    "ports": "list | `[]` | [Ports](inventory.md#ports) to open for the VIP's clients.",
    "mtu": "int | | The [MTU](interfaces.md#mtu) of the VIP's interface, unless that is the nodes' primary one.",
    "networks": "list | `[]` | Networks that [routers](routers.md) reach through the VIP's subnet.",
    "snat": "bool | `false` | Whether packets forwarded into the subnet get the VIP as their source.",
    "isolated": "bool | `false` | Whether traffic to other isolated subnets is blocked.",
    "subnet_id": "str | | The OCID of the subnet. Required in `cloudvip_pods`, and refused elsewhere.",
    "nsg_ids": "list | `[]` | Security groups for the VNICs of a [POD](routers.md#add-a-pod). Only in `cloudvip_pods`.",
}
ROUTE = {
    "route_table_id": "str | *required* | The ID of a route table.",
    "destination": "str | *required* | An IPv4 network.",
}
PORT = {
    "port": "int or str | *required* | A port, or a range such as `8000-8010`.",
    "protocol": "str | `tcp` | `tcp` or `udp`.",
    "from": "str or list | *required* | The clients' networks. `0.0.0.0/0` is everyone, or `::/0` for an IPv6 VIP.",
}
NETWORK = {
    "name": "str | *required* | A name, such as the customer's.",
    "destination": "str | *required* | An IPv4 network.",
    "via": "str | the subnet's gateway | The next hop to the network.",
    "mapped_to": "str | | Its [addresses for everybody else](routers.md#customers-with-the-same-addresses).",
    "inbound": "list | `all` | The [connections](routers.md#filter-a-customers-ports) that may be opened to it.",
    "outbound": "list | `all` | The connections that it may open.",
}
FILTER = {
    "port": "int or str | *required* | A port, or a range such as `8000-8010`. Not for `icmp`.",
    "protocol": "str | `tcp` | `tcp`, `udp` or `icmp`.",
    "from": "str or list | everyone | The clients' networks. Only in `inbound`.",
    "to": "str or list | everyone | The servers' networks. Only in `outbound`.",
}
SERVICE = {
    "name": "str | *required* | A unique name.",
    "unit": "str | | A systemd service that every node has.",
    "agent": "str | | An OCF agent, in place of `unit`. It needs Pacemaker and fencing.",
    "options": "mapping | `{}` | The parameters of the agent.",
    "group": "str | `main` | The VIP group that it follows.",
    "state": "str | `present` | `absent` [removes the service](services.md#add-or-remove-a-service).",
    "essential": "bool | `true` | With `false`, the VIPs stay where they are when the service fails.",
    "may_run_twice": "bool | `false` | With `true`, the service does not wait until a lost holder is fenced.",
    "check": "mapping | | A health check of the unit, without `name`, `group`, `interval` and `rise`.",
    "test": "str or list | | A command that shows whether a standby could start the service, such as `nginx -t`.",
    "files": "list | `[]` | Files, directories and patterns that must be [equal on all nodes](services.md#files).",
    "timeouts": "mapping | `{start: 120, stop: 120, monitor: 60}` | The agent's timeouts, 10 to 3600 seconds.",
}
HOOK = {
    "command": "str or list | | The absolute path of a program, with its arguments.",
    "url": "str | | A URL that gets JSON by `POST`.",
    "topic": "str | | The OCID of a topic of OCI Notifications.",
    "on": "list | all but `released`, `let_go`, `maintenance_*` | The hook's [events](notifications.md#events).",
}
# Only type and description: the defaults of a health check come from the model.
CHECK = {
    "name": ("str", "A unique name."),
    "type": ("str", "`tcp`, `http`, `process` or `script`."),
    "group": ("str", "The only VIP group that the check concerns."),
    "port": ("int", "`tcp`: the port that has to accept a connection."),
    "host": ("str", "`tcp`: its host."),
    "url": ("str", "`http`: a URL with `http://`. The check uses no proxy and follows no redirect."),
    "status": ("int", "`http`: the status that a `GET` has to get."),
    "process": ("str", "`process`: the name of a program that has to run. Only 15 characters count."),
    "command": (
        "str or list",
        "`script`: an absolute path with arguments, which has to exit with 0. No shell runs it.",
    ),
    "interval": ("int", "Seconds between two runs."),
    "timeout": ("int", "Seconds that a run may take, DNS included. At most `interval`, or 20 for a service."),
    "fall": ("int", "Consecutive failures after which the check counts as failed."),
    "rise": ("int", "Consecutive passes after which the check counts as healthy."),
    "start_period": ("int", "Seconds in which the check has to pass after a start."),
}


def text(value: str | list[str]) -> str:
    """Convert a description from Ansible's markup to one line of Markdown."""
    joined = " ".join(value) if isinstance(value, list) else value
    return MARKUP.sub(r"`\1`", joined).replace("|", "\\|")


@cache
def load(path: Path) -> dict[str, Any]:
    data: dict[str, Any] = yaml.safe_load(path.read_text(encoding="utf-8")) or {}
    return data


def names(values: list[str]) -> str:
    return ", ".join(f"`{value}`" for value in values)


def literal(value: object) -> str:
    """Format a value as YAML in a table cell."""
    is_text = isinstance(value, str) and value
    shown = value if is_text else yaml.safe_dump(value, default_flow_style=True, width=sys.maxsize).split("\n")[0]
    return f"`{shown}`".replace("|", "\\|")


def kind(option: dict[str, Any]) -> str:
    return f"{option['type']} of {option['elements']}" if "elements" in option else str(option["type"])


def meaning(option: dict[str, Any]) -> str:
    choices = f" One of {names(option['choices'])}." if "choices" in option else ""
    return text(option["description"]) + choices


def specs(directory: Path) -> dict[str, dict[str, Any]]:
    """Return the argument specs of a role, by entry point."""
    found: dict[str, dict[str, Any]] = load(directory / "meta" / "argument_specs.yml")["argument_specs"]
    return found


def inputs(directory: Path) -> dict[str, dict[str, Any]]:
    return {name: option for spec in specs(directory).values() for name, option in spec.get("options", {}).items()}


def is_shown(role: str, name: str, default: object) -> bool:
    """Return whether a README shows an input. It omits those that only pass on a `cloudvip_*` variable."""
    is_passed_on = set(SHARED.findall(str(default))) - {"cloudvip_vnic"}
    return not is_passed_on and name.removeprefix(f"{role}_") not in INTERNAL_INPUTS


def input_row(name: str, option: dict[str, Any], default: object) -> str:
    """Return an input's row of a README. Exit if the default is a template that the description does not explain."""
    description = meaning(option)
    is_template = "{{" in str(default)
    if (is_template or default is None) and (explained := BY_DEFAULT.search(description)):
        return f"| `{name}` | {kind(option)} | {explained[1]} | {description.replace(explained[0], '')} |"
    if is_template:
        sys.exit(
            f"{name}: its default is a template, so its description needs a sentence that begins with 'By default'"
        )
    return f"| `{name}` | {kind(option)} | {literal(default)} | {description} |"


def variables(directory: Path) -> str:
    """Return the generated part of a role's README: the entry points and inputs that are meant for users."""
    role = directory.name
    defaults = load(directory / "defaults" / "main.yml")
    lines = ["", "| `tasks_from` | does |", "|---|---|"]
    lines += [
        f"| `{entry}` | {text(spec['short_description'])}. {text(spec['description'])} |"
        for entry, spec in specs(directory).items()
        if entry in ENTRY_POINTS | FURTHER_ENTRY_POINTS.get(role, set())
    ]
    if rows := [
        input_row(name, option, defaults[name])
        for name, option in inputs(directory).items()
        if is_shown(role, name, defaults.get(name))
    ]:
        lines += ["", "| input | type | default | what it is |", "|---|---|---|---|", *rows]
    rest = (
        "The role also follows the [cluster's variables](../../docs/reference.md#variables). "
        f"`ansible-doc -t role cloudvip.ha.{role}` lists all entry points and inputs."
    )
    return "\n".join([*lines, "", rest, "", ""])


def readme(directory: Path) -> str:
    """Return a role's README with the generated part updated."""
    path = directory / "README.md"
    content, count = GENERATED.subn(
        lambda _: variables(directory), path.read_text(encoding="utf-8") if path.exists() else ""
    )
    if count != 1:
        sys.exit(f"{path.relative_to(ROOT)}: expected once, each on a line of its own: {BEGIN} and {END}")
    return content


def shared(roles: list[Path]) -> list[str]:
    """Return the `cloudvip_*` variables, as found in the roles' defaults, in site.yml and in the clouds' records."""
    found = {name for role in roles for name in SHARED.findall(str(load(role / "defaults" / "main.yml")))}
    for play in yaml.safe_load((ROOT / "playbooks" / "site.yml").read_text(encoding="utf-8")):
        # A variable enables a role if it is in the condition of the task before the role, which ends the play.
        for before, task in itertools.pairwise(play.get("tasks", [])):
            first = task.get("block", [task])[0]
            role = first.get("ansible.builtin.include_role", {}).get("name", "").rpartition(".")[2]
            # The engine's role has a templated name, and always runs.
            found.update(SHARED.findall(str(before.get("when"))) if role.isidentifier() else ())
    for record in ROOT.glob("plugins/plugin_utils/_clouds/*/__init__.py"):
        found.update(re.findall(r'inputs\("(cloudvip_\w+)"\)', record.read_text(encoding="utf-8")))
    return sorted(found - {"cloudvip_model", "cloudvip_removed_node", "cloudvip_vnic"})


def model(module: str, table: str) -> Any:
    """Return a constant of a module in `_model`. Importing `settings.py` has put the collection on the path."""
    package = "ansible_collections.cloudvip.ha.plugins.plugin_utils._model"
    return getattr(importlib.import_module(f"{package}.{module}"), table)


def described(name: str, roles: list[Path]) -> str:
    """Return the table cells of `cloudvip_NAME`, from `OWN_WORDS` or the role input that it sets. Exit without one."""
    if name in OWN_WORDS:
        return OWN_WORDS[name]
    # Several roles may have the input. Prefer the description of `node`, which validates the inventory.
    for directory in sorted(roles, key=lambda role: (role.name != "node", role.name != "vip_agent")):
        own = next((n for n in (f"{directory.name}_{name}", name) if n in inputs(directory)), "")
        if f"cloudvip_{name}" in SHARED.findall(str(load(directory / "defaults" / "main.yml").get(own))):
            option = inputs(directory)[own]
            plain = literal(option["default"]) if "{{" not in str(option.get("default", "{{")) else ""
            return f"{kind(option).replace('raw', 'mapping')} | {plain} | {meaning(option)}"
    sys.exit(f"cloudvip_{name}: expected an input of a role that it sets, or a row in OWN_WORDS of tools/reference.py")


def keys(rows: Mapping[str, str], known: Iterable[str]) -> list[str]:
    """Return a table of keys. Exit if the documented keys differ from the `known` ones, which the model accepts."""
    if differing := set(rows) ^ set(known):
        sys.exit(f"tools/reference.py and the model do not agree on the keys {names(sorted(differing))}")
    head = ["| key | type | default | what it is |", "|---|---|---|---|"]
    return [*head, *(f"| `{key}` | {cells} |" for key, cells in rows.items()), ""]


def check_keys() -> list[str]:
    """Return the table of a health check's keys, with the model's defaults."""
    defaults = dict.fromkeys(model("checks", "KEYS"), "*required*") | {"group": "all groups"}
    for known in (model("checks", "COMMON_OPTIONS"), *model("checks", "TYPE_OPTIONS").values()):
        defaults |= {key: "*required*" if row.default is None else f"`{row.default}`" for key, row in known.items()}
    for key, row in model("checks", "SERVICE_OPTIONS").items():
        if key not in defaults:
            defaults[key] = f"`{row.default}`, only for a service"
        elif defaults[key] != f"`{row.default}`":
            defaults[key] += f", for a service `{row.default}`"
    return keys({key: f"{type_} | {defaults.get(key)} | {means}" for key, (type_, means) in CHECK.items()}, defaults)


def playbooks() -> dict[str, str]:
    """Return the first sentence of each playbook's first comment, by file name."""
    found = {path.name: path.read_text(encoding="utf-8") for path in sorted((ROOT / "playbooks").glob("*.yml"))}
    return {name: re.split(r"\.\s|: ", content.partition("# ")[2])[0] for name, content in found.items()}


def reference(roles: list[Path]) -> str:
    """Return the text of docs/reference.md."""
    return "\n".join(
        [
            "# Reference: variables, playbooks and roles",
            "",
            "Generated by `make reference`.",
            "",
            "## Variables",
            "",
            "| variable | type | default | what it is |",
            "|---|---|---|---|",
            *(f"| `{name}` | {described(name.removeprefix('cloudvip_'), roles)} |" for name in shared(roles)),
            "",
            "### VIPs and PODs",
            "",
            *keys(VIP, model("vips", "POD_KEYS")),
            "An entry of `routes`:",
            "",
            *keys(ROUTE, model("routes", "ROUTE_KEYS")),
            "An entry of `ports`:",
            "",
            *keys(PORT, model("open_ports", "KEYS")),
            "An entry of `networks`:",
            "",
            *keys(NETWORK, model("networks", "KEYS")),
            "An entry of `inbound` or `outbound`:",
            "",
            *keys(FILTER, model("filters", "KEYS")),
            "### Services",
            "",
            *keys(SERVICE, model("services", "KEYS")),
            "### Health checks",
            "",
            *check_keys(),
            "### Hooks",
            "",
            "Each hook has exactly one of `command`, `url` and `topic`.",
            "",
            *keys(HOOK, model("notify", "KEYS")),
            "## Playbooks",
            "",
            "They are in `playbooks`. In the installed collection, `status.yml` is `cloudvip.ha.status`, and so on.",
            "",
            "| playbook | does |",
            "|---|---|",
            *(f"| `{name}` | {does} |" for name, does in playbooks().items()),
            "",
            "Some take variables with `-e`: [`cloudvip_break_lock`](operations.md#the-lock), "
            "[`cloudvip_confirm`](operations.md#a-line-is-missing), "
            "[`move_to`, `move_group` and `move_force`](moves.md#move-a-group), "
            "[`cloudvip_removed_node`](operations.md#remove-a-node), [`maintenance_*`](maintenance.md#maintenance), "
            "[`cloudvip_teardown`](operations.md#remove-a-cluster), [`drill_*`](maintenance.md#try-a-failover) "
            "and [`report_*`](diagnosis.md#report-a-bug).",
            "",
            "## Roles and modules",
            "",
            "Each role has further inputs, such as timers, on its page: "
            + ", ".join(f"[`{role.name}`](../roles/{role.name}/README.md#variables)" for role in roles)
            + ".",
            "",
            "`ansible-doc -l cloudvip.ha` lists the modules, and `ansible-doc cloudvip.ha.NAME` explains one.",
            "",
        ]
    )


def update(pages: dict[Path, str]) -> bool:
    """Write the outdated files. With --check, only print their names, and return whether there are any."""
    stale = [path for path, page in pages.items() if not path.exists() or path.read_text(encoding="utf-8") != page]
    if "--check" in sys.argv[1:]:
        for path in stale:
            sys.stderr.write(f"{path.relative_to(ROOT)} does not match the code: run `make reference`\n")
        return bool(stale)
    for path in stale:
        path.write_text(pages[path], encoding="utf-8")
    return False


def main() -> int:
    # The modules are in this script's directory. Write the settings first, because the pages read the files of `node`.
    action_pages, settings, tables = map(importlib.import_module, ("action_pages", "settings", "tables"))
    is_stale = update(settings.files())
    roles = sorted(p for p in (ROOT / "roles").iterdir())
    pages = {REFERENCE: reference(roles), **action_pages.pages()}
    pages |= {role / "README.md": readme(role) for role in roles}
    return int(update({**pages, **tables.pages()}) or is_stale)


if __name__ == "__main__":
    sys.exit(main())
