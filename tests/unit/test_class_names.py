# SPDX-License-Identifier: GPL-3.0-or-later
"""A class name identifies one class in the product, so that a search or a traceback leads to one place."""

import ast
from collections import defaultdict

from tests.unit.interpreter import ROOT

# Ansible looks for a class of this name in each plugin.
INTERFACES = {"ActionModule", "FilterModule", "LookupModule", "ModuleDocFragment"}


def test_no_two_classes_share_a_name():
    files = defaultdict(list)
    # A symbolic link lets a module and the agent share one file.
    for file in {path.resolve() for tree in ("agent", "plugins") for path in (ROOT / tree).rglob("*.py")}:
        for node in ast.walk(ast.parse(file.read_text())):
            if isinstance(node, ast.ClassDef) and node.name not in INTERFACES:
                files[node.name].append(str(file.relative_to(ROOT)))

    assert {name: found for name, found in files.items() if len(found) > 1} == {}
