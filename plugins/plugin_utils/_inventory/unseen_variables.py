# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find cloudvip's variables in the `group_vars` and `host_vars` beside a playbook that imports ours.

Ansible reads these directories only for the plays of that playbook's own directory.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from .._model.settings import VARIABLES
from .files import inventory_folders, variable_paths

# A line that only derives the default with the filter `cluster_of` is for the user's own plays of our roles.
_SETTING = re.compile(rf"^(cloudvip_(?:{'|'.join(VARIABLES)})) *:(?!.*cloudvip\.ha\.cluster_of)", re.MULTILINE)


def files(playbooks: Iterable[str], sources: Iterable[str], groups: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the files of variables beside the playbooks that concern a node, and that no inventory has as well."""
    nodes = set(groups["cloudvip"])
    own = {name: sorted(nodes) for name, hosts in groups.items() if nodes.intersection(hosts)}
    seen = {path.resolve() for path in _files(inventory_folders(sources), own)}
    folders = {os.path.dirname(playbook) for playbook in playbooks if os.path.isfile(playbook)}
    return [str(path) for path in _files(folders, own) if path.resolve() not in seen]


def _files(folders: Iterable[str], groups: Mapping[str, Sequence[str]]) -> Iterator[Path]:
    for path in map(Path, variable_paths(folders, groups)):
        inside = (each for each in path.rglob("[!.]*") if each.suffix in ("", ".yml", ".yaml") and each.name[-1] != "~")
        yield from sorted(inside) if path.is_dir() else [path]


def problems(texts: Mapping[str, str]) -> list[str]:
    """Return an error for each of these files, given with their texts, that sets a variable of cloudvip."""
    return [
        f"{path} sets {', '.join(names)}: expected cloudvip's variables in the group_vars or host_vars beside the "
        "inventory, because Ansible does not give those beside your playbook to an imported one. Move these lines there"
        for path, text in texts.items()
        if (names := _SETTING.findall(text))
    ]
