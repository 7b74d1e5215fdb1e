# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find out why the files of an inventory cannot be used.

Ansible only warns about a file of hosts that it cannot parse, and runs the plays with the hosts that it has read so
far. Its error for a broken file of variables names neither the file nor the line.
"""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

import yaml

from ...module_utils._secrets.masking import without_lines
from .._base.problems import length_problems

# Subdirectories of an inventory that contain variables, not hosts.
VARIABLE_DIRECTORIES = ("group_vars", "host_vars")
# Ansible reads a file as YAML only if its name has one of these endings, in lower case, or none.
EXTENSIONS = (".yml", ".yaml", ".json")
_FENCE = re.compile(r"^```", re.MULTILINE)
# Text that is copied from a web page may have no-break spaces, which YAML does not treat as white space.
_NO_BREAK = re.compile(r" *(?:- +)?(?:(?P<key>[\w.-]+):)?\u00a0")


def problems(sources: Iterable[str], groups: Mapping[str, Sequence[str]], root: str = "cloudvip") -> list[str]:
    """Return the reasons why an inventory has no usable clusters.

    :param sources: the inventories from `--inventory` or the configuration
    :param groups: the hosts of each group, as Ansible has read them
    """
    # A source with a comma is a list of hosts, not a path.
    paths = [source for source in sources if "," not in source]
    found = [problem for path in paths for problem in _unreadable(path, hosts=True)]
    if not found and not groups.get(root):
        found = [problem for path in paths for problem in _skipped_files(path)]
    if found or groups.get(root):
        return found
    if root in groups:
        return [f"{_names(sources)}: expected hosts in the group '{root}', which is empty"]
    others = ", ".join(name for name in groups if name not in ("all", "ungrouped")) or "no groups"
    return [f"{_names(sources)}: expected a group '{root}' whose children are the clusters; there are: {others}"]


def unreadable_variables(sources: Iterable[str], groups: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the errors in the ``group_vars`` and ``host_vars`` files that Ansible will read."""
    return [problem for path in variable_paths(inventory_folders(sources), groups) for problem in _unreadable(path)]


def inventory_folders(sources: Iterable[str]) -> set[str]:
    """Return the directories in which Ansible looks for the inventories' ``group_vars`` and ``host_vars``."""
    return {path if os.path.isdir(path) else os.path.dirname(path) for path in sources if "," not in path}


def variable_paths(folders: Iterable[str], groups: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the files and directories below `folders` that have the variables of these groups and their hosts."""
    names = {"group_vars": groups, "host_vars": groups.get("all", ())}
    paths = [
        os.path.join(folder, kind, name + ending)
        for folder in sorted(folders)
        for kind in VARIABLE_DIRECTORIES
        for name in names[kind]
        for ending in ("", *EXTENSIONS)
    ]
    return [path for path in paths if os.path.exists(path)]


def host_files(sources: Iterable[str]) -> Iterator[str]:
    """Yield the paths of the YAML, JSON and INI files in which the inventories list their hosts."""
    for source in sources:
        if os.path.isdir(source):
            names = (name for name in sorted(os.listdir(source)) if not name.startswith((".", *VARIABLE_DIRECTORIES)))
            paths = (Path(source, name) for name in names)
            yield from host_files(str(path) for path in paths if path.suffix in ("", ".ini", *EXTENSIONS))
        elif os.path.isfile(source):
            yield source


def _names(sources: Iterable[str]) -> str:
    return ", ".join(sources) or "inventory"


def _skipped_files(path: str) -> Iterator[str]:
    """Yield errors for YAML inventory files that Ansible skips: a wrong extension, or none and invalid YAML."""
    for file in sorted(Path(path).iterdir()) if os.path.isdir(path) else [Path(path)]:
        intended = re.fullmatch(r"(.+\.)(ya?ml|json)(\.txt)?", file.name, re.IGNORECASE)
        if intended and not file.name.endswith(EXTENSIONS):
            name = intended[1] + intended[2].lower()
            yield f"{file}: expected a name that ends in .yml, .yaml or .json in lower case; rename it to {name}"
        elif not file.suffix and _looks_like_yaml(file):
            yield from _yaml_errors(str(file), hosts=True)


def _looks_like_yaml(file: Path) -> bool:
    """Return whether a file looks like a YAML inventory, as opposed to an INI file or a script."""
    text = file.read_text(errors="replace") if file.is_file() and os.access(file, os.R_OK) else ""
    return bool(re.search(r"^\s+(children|hosts):", text, re.MULTILINE))


def _unreadable(path: str, hosts: bool = False) -> Iterator[str]:
    """Yield the errors of a file, or of a directory's YAML files. With `hosts`, also check the host names in them."""
    if os.path.isdir(path):
        for name in sorted(os.listdir(path)):
            # Check only files with a YAML or JSON extension, because other files may be in any format.
            if not name.startswith(".") and name not in VARIABLE_DIRECTORIES:
                inside = os.path.join(path, name)
                if os.path.isdir(inside) or name.endswith(EXTENSIONS):
                    yield from _unreadable(inside, hosts)
    elif not os.path.exists(path):
        yield f"{path}: expected an inventory; there is no such file"
    elif not os.access(path, os.R_OK):
        yield f"{path}: expected a file that you may read"
    elif path.endswith(EXTENSIONS):
        yield from _yaml_errors(path, hosts)


def _yaml_errors(path: str, hosts: bool) -> Iterator[str]:
    """Yield the mistakes in a YAML file of the inventory. `hosts` is whether the file lists hosts."""
    with open(path, encoding="utf-8", errors="replace") as file:
        text = file.read()
    # Ansible also reads a file in the INI format whose name ends in .yml.
    if text.lstrip().startswith("[") and not path.endswith(".json"):
        return
    try:
        # Only parse the structure: constructing the values would fail on Ansible's own tags, such as !vault.
        tree = yaml.compose(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    except yaml.MarkedYAMLError as error:
        yield _syntax_error(path, text, error)
        return
    # Valid YAML, too, can have a key and its value in one string: as the whole file, or as a host's only variable.
    prefixes = "" if isinstance(tree, yaml.ScalarNode) else ("cloudvip_", "ansible_")
    yield from _no_break_errors(path, (each for each in _plain_scalars(text) if each[1].startswith(prefixes)))
    # Refuse overlong lists here, because Ansible would take a minute to load them.
    for variable, entries in _pairs(tree):
        if str(variable.value).startswith("cloudvip_") and not isinstance(entries, yaml.ScalarNode):
            yield from (f"{path}: {problem}" for problem in length_problems(variable.value, len(entries.value)))
    if hosts:
        yield from _host_name_errors(path, tree)


def _syntax_error(path: str, text: str, error: yaml.MarkedYAMLError) -> str:
    """Return the message for a file that YAML cannot parse, with the likely cause if it is a common one."""
    if fence := _FENCE.search(text):
        fence_line = text.count("\n", 0, fence.start()) + 1
        return f"{path}, line {fence_line}: expected YAML; delete the code fence, the lines that begin with ```"
    # Look for tab indentation, because the parser may report its error only some lines further down.
    for number, line in enumerate(text.splitlines(), start=1):
        if line.strip() and "\t" in _indentation(line):
            # Quote only the key, because the value may be a secret.
            key = re.match(r"\s*([\w.-]+):(\s|$)", line)
            place = f" before {key[1]}" if key else ""
            return f"{path}, line {number}: expected spaces; there is a tab{place}"
    if no_break_error := next(_no_break_errors(path, _failed_lines(text, error)), None):
        return no_break_error
    error_line = error.problem_mark.line + 1 if error.problem_mark else 1
    return f"{path}, line {error_line}: expected YAML; {without_lines(str(error.problem))}"


def _host_name_errors(path: str, tree: yaml.Node | None) -> Iterator[str]:
    """Yield an error for each host name that YAML reads as a number, a boolean or a date."""
    for name in _host_names(tree):
        if name.tag.rpartition(":")[2] in ("int", "float", "bool", "timestamp"):
            where = f"{path}, line {name.start_mark.line + 1}"
            yield f"{where}: expected a host name in quotes, '{name.value}'; unquoted, it is not a YAML string"


def _no_break_errors(path: str, lines: Iterable[tuple[int, str]]) -> Iterator[str]:
    """Yield an error for each line, numbered from 0, with a no-break space in its indentation or after its key."""
    for number, line in lines:
        if found := _NO_BREAK.match(line):
            where = f"after {found['key']}:" if found["key"] else "in the indentation"
            yield f"{path}, line {number + 1}: expected a space; there is a no-break space (U+00A0) {where}"


def _failed_lines(text: str, error: yaml.MarkedYAMLError) -> list[tuple[int, str]]:
    """Return the numbered lines that may have caused an error: from the parser's last token to the error's line."""
    last = error.problem_mark.line if error.problem_mark else 0
    first = min([last, *(number for number, _value in list(_plain_scalars(text))[-1:])])
    return list(enumerate(text.split("\n")))[first : last + 1]


def _plain_scalars(text: str) -> Iterator[tuple[int, str]]:
    """Yield each unquoted string with its line, up to a syntax error. Skips a text without no-break spaces."""
    if "\u00a0" not in text:
        return
    with contextlib.suppress(yaml.YAMLError):
        for event in yaml.parse(text, Loader=yaml.SafeLoader):
            if isinstance(event, yaml.ScalarEvent) and event.start_mark and not event.style:
                yield event.start_mark.line, event.value


def _host_names(groups: yaml.Node | None) -> Iterator[yaml.Node]:
    """Yield the YAML nodes of the host names in these groups and their children."""
    for _name, group in _pairs(groups):
        for key, part in _pairs(group):
            if key.value == "hosts":
                yield from (name for name, _value in _pairs(part))
            elif key.value == "children":
                yield from _host_names(part)


def _pairs(node: yaml.Node | None) -> list[tuple[yaml.Node, yaml.Node]]:
    return node.value if isinstance(node, yaml.MappingNode) else []


def _indentation(line: str) -> str:
    return line[: len(line) - len(line.lstrip())]
