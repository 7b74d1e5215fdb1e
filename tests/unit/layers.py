# SPDX-License-Identifier: GPL-3.0-or-later
"""The import graph of a Python package, for the tests of its layers."""

import ast
import graphlib
from importlib.util import resolve_name


class ImportGraph:
    """The modules below a directory by their dotted names, and the imports between them."""

    def __init__(self, directory):
        self.root = directory.name
        self.trees, self.imports = {}, {}
        packages = {}
        for file in sorted(directory.rglob("*.py")):
            parts = file.relative_to(directory.parent).with_suffix("").parts
            name = ".".join(parts).removesuffix(".__init__")
            self.trees[name], packages[name] = ast.parse(file.read_text()), ".".join(parts[:-1])
        for name, tree in self.trees.items():
            self.imports[name] = set(self._imported(tree, packages[name])) & set(self.trees) - {self.root}
        self.edges = sorted((name, other) for name, others in self.imports.items() for other in others)

    def _imported(self, tree, package):
        """Yield the modules that a syntax tree imports, also inside functions and for types only."""
        for node in ast.walk(tree):
            if isinstance(node, ast.Import):
                yield from (alias.name for alias in node.names)
            elif isinstance(node, ast.ImportFrom):
                module = resolve_name("." * node.level + (node.module or ""), package)
                yield from (name if (name := f"{module}.{each.name}") in self.trees else module for each in node.names)
            elif isinstance(node, ast.Constant) and node.value in self.trees:
                # As in a call of importlib.
                yield node.value

    def children(self, package):
        """Return the names of the modules and packages directly below a package."""
        return {child for name in self.trees if (child := _child(name, package))}

    def upward_imports(self, package, layers):
        """Return the imports from a child of `package` to a child that comes later in `layers`."""
        height = {"": -1, **{layer: number for number, layer in enumerate(layers)}}
        return [
            (name, other)
            for name, other in self.edges
            if f"{name}.".startswith(f"{package}.") and height[_child(other, package)] > height[_child(name, package)]
        ]

    def check_no_cycle(self):
        """Raise CycleError if modules import each other."""
        graphlib.TopologicalSorter(self.imports).prepare()


def _child(module, package):
    return module.removeprefix(f"{package}.").partition(".")[0] if module.startswith(f"{package}.") else ""
