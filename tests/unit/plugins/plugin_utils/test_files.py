# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter file_tree."""

from __future__ import annotations

import ast
import re
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._files import file_tree
from ansible_collections.cloudvip.ha.plugins.plugin_utils._problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._uncommented import uncommented

PROGRAM = Path(__file__).parents[4] / "roles/vip_agent/files/lib/cloudvip"


def test_all_files_but_compiled_ones(tmp_path: Path) -> None:
    for name in ("a.py", "sub/b.py", "__pycache__/a.pyc", "sub/__pycache__/b.pyc"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(name)

    assert file_tree(str(tmp_path), "/opt/x") == [
        {"path": "/opt/x/a.py", "content": "a.py"},
        {"path": "/opt/x/sub/b.py", "content": "sub/b.py"},
    ]


def test_no_directory(tmp_path: Path) -> None:
    with pytest.raises(RefusalError, match="expected a directory"):
        file_tree(str(tmp_path / "none"), "/opt/x")


@pytest.mark.parametrize("path", sorted(PROGRAM.rglob("*.py")), ids=lambda path: path.stem)
def test_without_comments_and_types_a_program_is_the_same(path: Path) -> None:
    source = path.read_text()

    code = uncommented(source)

    assert code.startswith("# SPDX-License-Identifier: ")
    assert "\n    # " not in code
    assert '\n    """' not in code
    assert not re.search(r"\btyping\b", code)
    assert working(code) == working(source)


# Prints the fields of each record and what those have that are left out, once all modules are loaded.
RECORDS = """
import importlib, pathlib, sys
sys.path.insert(0, sys.argv[1])
for path in sorted(pathlib.Path(sys.argv[1]).rglob("*.py")):
    name = ".".join(path.relative_to(sys.argv[1]).with_suffix("").parts).replace(".__init__", "")
    module = importlib.import_module(name)
    for key, value in sorted(vars(module).items()):
        if isinstance(value, type) and hasattr(value, "_fields") and value.__module__ == name:
            least = range(len(value._fields) - len(value.__new__.__defaults__ or ()))
            print(name, key, value._fields, value(*least), value._make(value(*least)))
"""


def test_records_without_types_have_the_same_fields_and_defaults(tmp_path: Path) -> None:
    for file in file_tree(str(PROGRAM), "cloudvip", comments=False):
        path = tmp_path / file["path"]
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(file["content"])

    typed, untyped = (
        subprocess.run([sys.executable, "-IS", "-c", RECORDS, root], capture_output=True, text=True, check=True).stdout
        for root in (PROGRAM.parent, tmp_path)
    )

    assert typed.count("\n") > 30
    assert untyped == typed


def working(source: str) -> tuple[str, list[int]]:
    """Everything in a program that does something, but for the fields of records, and the lines where it does."""
    tree = Untyped().visit(ast.parse(source))
    return ast.dump(tree), [node.lineno for node in ast.walk(tree) if isinstance(node, ast.stmt)]


class Untyped(ast.NodeTransformer):
    """Removes what only people and type checkers need."""

    def visit_Pass(self, node: ast.Pass) -> None:
        """Remove what stands in place of a text."""

    def visit_Expr(self, node: ast.Expr) -> ast.Expr | None:
        return None if isinstance(node.value, ast.Constant) else node

    def visit_ImportFrom(self, node: ast.ImportFrom) -> ast.ImportFrom | None:
        return None if node.module in ("typing", "collections") else node

    def visit_If(self, node: ast.If) -> ast.AST | None:
        return None if ast.unparse(node.test) == "TYPE_CHECKING" else self.generic_visit(node)

    def visit_Assign(self, node: ast.Assign) -> ast.Assign:
        if ast.unparse(node.value).startswith(("Callable[", "TypeVar(")):
            node.value = ast.Constant(None)
        return node

    def visit_AnnAssign(self, node: ast.AnnAssign) -> ast.Assign:
        assert node.value
        return ast.copy_location(ast.Assign([node.target], node.value), node)

    def visit_arg(self, node: ast.arg) -> ast.arg:
        return ast.arg(node.arg)

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.AST:
        node.returns = None
        return self.generic_visit(node)

    def visit_ClassDef(self, node: ast.ClassDef) -> ast.AST:
        if re.search("(?i)namedtuple", ast.unparse(node.bases[0]) if node.bases else ""):
            node.bases = []
            node.body = [each for each in node.body if isinstance(each, ast.FunctionDef)]
        return self.generic_visit(node)
