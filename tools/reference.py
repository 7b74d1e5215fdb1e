#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write docs/reference.md, and each role's variables into its README, from what the roles and modules declare.

Also write the tables of `tables.py`, and the settings of `settings.py`.
With --check, fail if any of them is not up to date.
"""

from __future__ import annotations

import importlib
import itertools
import re
import sys
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parent.parent
REFERENCE = ROOT / "docs" / "reference.md"
SHARED = re.compile(r"\b(cloudvip_[a-z_]+)\b")
MARKUP = re.compile(r"\b[CEVOMP]\(([^)#]*)(?:#\w+)?\)")

# What is generated in a README stands between these.
BEGIN, END = "<!-- begin of what `make reference` writes -->", "<!-- end of what `make reference` writes -->"
GENERATED = re.compile(f"(?<={re.escape(BEGIN)}\n).*(?={re.escape(END)}\n)", re.DOTALL)


def text(value: str | list[str]) -> str:
    """A description as one line of Markdown."""
    joined = " ".join(value) if isinstance(value, list) else value
    return MARKUP.sub(r"`\1`", joined).replace("|", "\\|")


def load(path: Path) -> dict[str, Any]:
    data: dict[str, Any] = yaml.safe_load(path.read_text(encoding="utf-8")) or {}
    return data


def names(values: list[str]) -> str:
    return ", ".join(f"`{value}`" for value in values)


def default(name: str, defaults: dict[str, Any]) -> str:
    """An input's default as it stands in the role's defaults; what has none there is required."""
    if name not in defaults:
        return "*required*"
    value = defaults[name]
    literal = (
        value
        if isinstance(value, str) and value
        else yaml.safe_dump(value, default_flow_style=True, width=sys.maxsize).split("\n")[0]
    )
    return f"`{literal}`".replace("|", "\\|")


def kind(option: dict[str, Any]) -> str:
    return f"{option['type']} of {option['elements']}" if "elements" in option else str(option["type"])


def meaning(option: dict[str, Any]) -> str:
    choices = f" One of {names(option['choices'])}." if "choices" in option else ""
    return text(option["description"]) + choices


def specs(directory: Path) -> dict[str, dict[str, Any]]:
    """A role's entry points."""
    found: dict[str, dict[str, Any]] = load(directory / "meta" / "argument_specs.yml")["argument_specs"]
    return found


def inputs(directory: Path) -> dict[str, dict[str, Any]]:
    return {name: option for spec in specs(directory).values() for name, option in spec.get("options", {}).items()}


def takers(directory: Path, name: str) -> str:
    """The entry points that have an input."""
    found = [entry for entry, spec in specs(directory).items() if name in spec.get("options", {})]
    return "all" if len(found) == len(specs(directory)) else names(found)


def variables(directory: Path) -> str:
    """The entry points of a role and their inputs, as they stand in its README."""
    defaults = load(directory / "defaults" / "main.yml")
    lines = ["", "| `tasks_from` | does |", "|---|---|"]
    lines += [
        f"| `{entry}` | {text(spec['short_description'])}. {text(spec['description'])} |"
        for entry, spec in specs(directory).items()
    ]
    lines += ["", "| input | type | default | what it is | for |", "|---|---|---|---|---|"]
    lines += [
        f"| `{name}` | {kind(option)} | {default(name, defaults)} | {meaning(option)} | {takers(directory, name)} |"
        for name, option in inputs(directory).items()
    ]
    return "\n".join([*lines, "", ""])


def readme(directory: Path) -> str:
    """A role's README with its variables as they are now."""
    path = directory / "README.md"
    content, count = GENERATED.subn(
        lambda _: variables(directory), path.read_text(encoding="utf-8") if path.exists() else ""
    )
    if count != 1:
        sys.exit(f"{path.relative_to(ROOT)}: expected once, each on a line of its own: {BEGIN} and {END}")
    return content


def link(role: str, name: str) -> str:
    return f"[`{name}`](../roles/{role}/README.md#variables)"


def shared(roles: list[Path]) -> dict[str, list[str]]:
    """For each variable of the whole collection the inputs that it sets, or the role that it switches on, as links."""
    users: dict[str, list[str]] = {}
    for directory in roles:
        for name, value in load(directory / "defaults" / "main.yml").items():
            for variable in dict.fromkeys(SHARED.findall(str(value))):
                users.setdefault(variable, []).append(link(directory.name, name))
    for play in yaml.safe_load((ROOT / "playbooks" / "site.yml").read_text(encoding="utf-8")):
        # A task that ends the play for some nodes decides about the role after it.
        for before, task in itertools.pairwise(play.get("tasks", [])):
            role = task.get("ansible.builtin.include_role", {}).get("name", "").rpartition(".")[2]
            # That of the engine is played in any case.
            for variable in SHARED.findall(str(before.get("when"))) if role.isidentifier() else ():
                users.setdefault(variable, []).append(f"whether the site playbook plays {link(role, role)}")
    return {v: links for v, links in sorted(users.items()) if v not in ("cloudvip_model", "cloudvip_vnic")}


def described(variable: str, roles: list[Path]) -> str:
    """The cells of a variable of the whole collection, from the input that has its name."""
    name = variable.removeprefix("cloudvip_")
    # The role `node` reads the inventory for all others.
    for directory in sorted(roles, key=lambda role: (role.name != "node", role.name != "vip_agent")):
        own = next((n for n in (f"{directory.name}_{name}", name) if n in inputs(directory)), "")
        if variable in SHARED.findall(str(load(directory / "defaults" / "main.yml").get(own))):
            option = inputs(directory)[own]
            plain = default(own, {own: option["default"]}) if "{{" not in str(option.get("default", "{{")) else ""
            return f"{kind(option)} | {plain} | {meaning(option)} See {link(directory.name, own)}."
    return ""


def playbooks() -> dict[str, str]:
    """What each playbook does: the first sentence of its first comment."""
    found = {path.name: path.read_text(encoding="utf-8") for path in sorted((ROOT / "playbooks").glob("*.yml"))}
    return {name: re.split(r"\.\s|: ", content.partition("# ")[2])[0] for name, content in found.items()}


def modules() -> dict[str, str]:
    """What each module does that users may call."""
    documentation = re.compile(r'^DOCUMENTATION = r"""\n(.*?)^"""', re.MULTILINE | re.DOTALL)
    found = {}
    for path in sorted((ROOT / "plugins" / "modules").glob("*.py")):
        match = documentation.search(path.read_text(encoding="utf-8"))
        assert match, path
        found[path.stem] = text(yaml.safe_load(match[1])["short_description"])
    return {name: does for name, does in found.items() if not does.endswith("(internal)")}


def reference(roles: list[Path]) -> str:
    """The page about the roles, the modules and all variables."""
    return "\n".join(
        [
            "# Reference",
            "",
            "Generated by `make reference`.",
            "",
            "## Playbooks",
            "",
            "They are in `playbooks`. In the installed collection, `status.yml` is `cloudvip.ha.status`, and so on.",
            "",
            "| playbook | does |",
            "|---|---|",
            *(f"| `{name}` | {does} |" for name, does in playbooks().items()),
            "",
            "## Roles",
            "",
            "| role | does |",
            "|---|---|",
            *(
                f"| [`{directory.name}`](../roles/{directory.name}/README.md) "
                f"| {text(specs(directory)['main']['short_description'])} |"
                for directory in roles
            ),
            "",
            "## Modules",
            "",
            "`ansible-doc cloudvip.ha.NAME` shows the options of a module and examples.",
            "",
            "| module | does |",
            "|---|---|",
            *(f"| `{name}` | {does} |" for name, does in modules().items()),
            "",
            "## Variables for all roles",
            "",
            "Normally an inventory sets these. An input of a role can also be set for that role alone.",
            "",
            "| variable | type | default | what it is |",
            "|---|---|---|---|",
            *(
                f"| `{variable}` | {described(variable, roles) or '| | ' + ', '.join(links)} |"
                for variable, links in shared(roles).items()
            ),
            "",
            "## Inputs of single roles",
            "",
            "| role | inputs |",
            "|---|---|",
            *(
                f"| [`{directory.name}`](../roles/{directory.name}/README.md#variables) "
                f"| {names(list(inputs(directory)))} |"
                for directory in roles
            ),
            "",
        ]
    )


def update(pages: dict[Path, str]) -> bool:
    """Write the files that differ, or with --check name them; whether that has found any."""
    stale = [path for path, page in pages.items() if not path.exists() or path.read_text(encoding="utf-8") != page]
    if "--check" in sys.argv[1:]:
        for path in stale:
            sys.stderr.write(f"{path.relative_to(ROOT)} does not match the code: run `make reference`\n")
        return bool(stale)
    for path in stale:
        path.write_text(pages[path], encoding="utf-8")
    return False


def main() -> int:
    # Both are beside this program, where Python looks first. The pages read what the settings have written.
    settings, tables = map(importlib.import_module, ("settings", "tables"))
    is_stale = update(settings.files())
    roles = sorted(p for p in (ROOT / "roles").iterdir())
    pages = {REFERENCE: reference(roles), **{role / "README.md": readme(role) for role in roles}}
    return int(update({**pages, **tables.pages()}) or is_stale)


if __name__ == "__main__":
    sys.exit(main())
