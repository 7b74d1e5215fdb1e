# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent imports only the standard library, and its frequent commands import only what they need."""

from __future__ import annotations

import ast
import sys
from pathlib import Path

import pytest

from tests.unit.agent.fresh_process import PACKAGE, run_alone


def test_nothing_but_the_standard_library_is_imported() -> None:
    files = list(PACKAGE.rglob("*.py"))
    imported = set()
    for file in files:
        for node in ast.walk(ast.parse(file.read_text())):
            if isinstance(node, ast.Import):
                imported |= {alias.name.split(".")[0] for alias in node.names}
            elif isinstance(node, ast.ImportFrom) and node.module:
                imported.add(node.module.split(".")[0])

    assert len(files) > 10
    assert imported - sys.stdlib_module_names == {"cloudvip"}


_MONITOR_AND_RELEASE = """
import cloudvip.engines.pacemaker.ocf
from cloudvip.core.mover import Mover
from cloudvip.base.model import Outcome
from cloudvip.base.state import State
mover = Mover(sys.argv[1] + "/none", State(sys.argv[1]))
assert mover.monitor("main", True).outcome is Outcome.NOT_RUNNING
assert mover.release("main").outcome is Outcome.SUCCESS
print(*{"ssl", "http", "argparse", "email", "urllib", "random", "socket"} & set(sys.modules))
"""


_RECURRING_MONITOR = """
import io
from cloudvip.core.mover import Mover
from cloudvip.engines.pacemaker.ocf import main
from cloudvip.base.state import State
environment = {"OCF_RESKEY_group": "main", "OCF_RESKEY_CRM_meta_interval": "5000"}
make_mover = lambda: Mover(sys.argv[1] + "/none", State(sys.argv[1]), checks_file=sys.argv[1] + "/none")
assert main(["vips", "monitor"], environment, io.StringIO(), io.StringIO(), make_mover) == 7
print(*{"cloudvip.core.checks"} & set(sys.modules))
"""

_RESOURCE_AGENT = """
import cloudvip.engines.pacemaker.ocf
print(*(name for name in sys.modules if name.startswith("cloudvip.clouds")))
"""

_CHECK = """
import io
from cloudvip import cli
assert cli.main(["cloudvip", "check", "--file", sys.argv[1] + "/none"], io.StringIO(), io.StringIO()) == 0
ours = {"", ".cli", ".cli.check", ".cli.usage", ".core", ".core.checks"}
ours |= {".base", ".base.clock", ".base.config", ".base.crash", ".base.model"}
loaded = {m for m in sys.modules if m.split(".")[0] == "cloudvip"} - {"cloudvip" + name for name in ours}
print(*loaded | {"ssl", "http", "email", "urllib", "random", "socket", "subprocess", "ipaddress"} & set(sys.modules))
"""


@pytest.mark.parametrize("program", [_MONITOR_AND_RELEASE, _RECURRING_MONITOR, _RESOURCE_AGENT, _CHECK])
def test_monitor_release_and_check_load_no_unneeded_modules(tmp_path: Path, program: str) -> None:
    assert run_alone(program, str(tmp_path)) == "\n"
