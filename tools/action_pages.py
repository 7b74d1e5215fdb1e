# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate the page that ansible-doc shows for each action without a module, from its signatures and docstrings."""

from __future__ import annotations

import importlib
import inspect
import re
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parent.parent
MODULES = ROOT / "plugins/modules"
_PLUGINS = "ansible_collections.cloudvip.ha.plugins"
# These belong to modules, which have pages of their own.
_WITH_MODULE = ("check_trial", "on_controller", "with_firewall_trial")
ACTIONS = sorted(path.stem for path in ROOT.glob("plugins/action/[a-z]*.py") if path.stem not in _WITH_MODULE)
_PARAMETER = re.compile(r"(?m)^:param (\w+): (.*(?:\n +.*)*)")
_VERSION_ADDED = re.compile(r"(?m)^version_added: (.+)")
_COMMON = {
    "model": "the cluster's model, which the role `node` builds",
    "nodes": "the nodes of the cluster",
    "timeout": "the time limit in seconds",
}
_PAGE = '''#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/{name}.py, which has the code.

DOCUMENTATION = r"""
{documentation}"""

EXAMPLES = r"""
{example}"""
'''


def pages() -> dict[Path, str]:
    """Return the text of each page by its path."""
    # The first task that uses an action is its example.
    examples = dict(reversed(list(tasks())))
    return {
        MODULES / f"{name}.py": _PAGE.format(
            name=name, documentation=_yaml(_documentation(name)), example=_yaml([examples[name]])
        )
        for name in ACTIONS
    }


def tasks() -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each use of an action in the roles and playbooks: its name, and the task without its keywords."""
    files = [*sorted(ROOT.glob("roles/*/tasks/*.yml")), *sorted(ROOT.glob("playbooks/**/*.yml"))]
    return _tasks_in([yaml.load(file.read_text(encoding="utf-8"), yaml.CSafeLoader) for file in files])


def _tasks_in(value: object) -> Iterator[tuple[str, dict[str, Any]]]:
    if isinstance(value, dict):
        for name in ACTIONS:
            if (key := f"cloudvip.ha.{name}") in value:
                yield name, {"name": value["name"].rpartition(" | ")[2], key: value[key]}
        value = list(value.values())
    if isinstance(value, list):
        for each in value:
            yield from _tasks_in(each)


def functions(name: str) -> Mapping[str, Callable[..., Any]]:
    """Return the function of each step of an action. The only function of an action without steps has the key ""."""
    action = importlib.import_module(f"{_PLUGINS}.action.{name}").ActionModule
    return getattr(action, "steps", None) or {"": action.act}


def _documentation(name: str) -> dict[str, Any]:
    module = importlib.import_module(f"{_PLUGINS}.action.{name}")
    steps = functions(name)
    summary, *paragraphs = inspect.cleandoc(module.__doc__ or "").split("\n\n")
    title, _, rest = summary.partition(". ")
    step = {"type": "str", "required": True, "choices": {key: _summary(each) for key, each in steps.items()}}
    return {
        "module": name,
        "short_description": f"{title.removesuffix('.')} (internal)",
        "version_added": _version_added(name),
        "author": "The cloudvip authors (!UNKNOWN)",
        "description": [*map(_marked_up, filter(None, [rest, *paragraphs])), "Internal to the collection."],
        "options": {
            **({} if "" in steps else {"step": {"description": "What to do.", **step}}),
            **_options(steps, inspect.getdoc(module.ActionModule) or ""),
        },
    }


def _version_added(name: str) -> str:
    """Return the version that the action's page has already, or the collection's version for a new action."""
    page = MODULES / f"{name}.py"
    if page.exists():
        return str(_VERSION_ADDED.findall(page.read_text(encoding="utf-8"))[0])
    return str(yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["version"])


def _options(steps: Mapping[str, Callable[..., Any]], of_class: str) -> dict[str, Any]:
    """Return the options of all steps. Raises KeyError for one without a description."""
    argument_spec = importlib.import_module(f"{_PLUGINS}.plugin_utils._base.action").argument_spec
    specs = {step: argument_spec(function) for step, function in steps.items()}
    docstrings = "\n".join([*(inspect.getdoc(function) or "" for function in steps.values()), of_class])
    texts = {**_COMMON, **dict(_PARAMETER.findall(docstrings))}
    options = {}
    for name, option in (item for spec in specs.values() for item in spec.items()):
        users = [step for step, spec in specs.items() if name in spec]
        text = _marked_up(texts[name][0].upper() + texts[name][1:]) + "."
        text += f" For {', '.join(f'V({step})' for step in users)}." if len(users) <= len(specs) / 2 else ""
        is_required = all(spec.get(name, {}).get("required") for spec in specs.values())
        kind = {key: value for key, value in option.items() if key != "required"}
        options[name] = {"description": text, **kind, **({"required": True} if is_required else {})}
    return options


def _summary(function: Callable[..., Any]) -> str:
    return _marked_up((inspect.getdoc(function) or "").partition("\n")[0])


def _marked_up(text: str) -> str:
    return re.sub(r"`+([^`]+)`+", r"C(\1)", " ".join(text.split()))


class _IndentedDumper(yaml.SafeDumper):
    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:
        del indentless
        super().increase_indent(flow, indentless=False)


def _yaml(value: object) -> str:
    return yaml.dump(value, Dumper=_IndentedDumper, sort_keys=False, width=90, allow_unicode=True)
