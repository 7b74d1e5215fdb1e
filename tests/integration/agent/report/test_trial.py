# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial of a new version of the agent fails permanently if one of its modules cannot be imported."""

import json
import shutil
import subprocess
import sys

import pytest
from ansible_collections.cloudvip.ha.plugins.modules.files import Program, pack
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import trial as _trial
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.files import sources
from jinja2 import Environment, FileSystemLoader

from tests.unit.interpreter import ROOT


def stage(directory, library):
    """Stage the agent in a directory as the action does, and return the failures of its trial."""
    templates = Environment(loader=FileSystemLoader(ROOT / "templates/vip_agent"))
    templates.filters["comment"] = lambda text: f"# {text}"
    files = [
        {"path": name, "content": templates.get_template(f"{name}.j2").render(vip_agent_python=sys.executable)}
        for name in ("cloudvip", "vips", "unit")
    ]
    files.append({"path": "config.json", "content": json.dumps({"version": 1, "cloud": "none", "groups": {}})})
    for file in _trial.candidate(files):
        text = file["content"].replace(_trial.DIRECTORY, str(directory))
        (directory / file["path"].rpartition("/")[2]).write_text(text)
    archive = directory / "cloudvip.zip"
    archive.write_bytes(pack(archive, Program(sources(str(library)), sys.executable)))
    argv = [sys.executable, "-IS", directory / "cloudvip", "trial", directory]
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    return _trial.failures({"rc": done.returncode, "stdout": done.stdout, "stderr": done.stderr})


@pytest.mark.parametrize(
    "module",
    [
        None,
        "engines/keepalived/consumer.py",
        *(pytest.param(name, marks=pytest.mark.slow) for name in ("engines/pacemaker/ocf.py", "core/mover.py")),
    ],
)
@pytest.mark.root
def test_the_pre_install_test_of_a_new_agent_fails_if_one_of_its_python_modules_cannot_be_imported(tmp_path, module):
    library = shutil.copytree(ROOT / "agent/cloudvip", tmp_path / "library/cloudvip")
    if module:
        with (library / module).open("a") as source:
            source.write("import only_in_newer_pythons\n")

    failures = stage(tmp_path, library)

    assert {(f["temporary"], "only_in_newer_pythons" in f["text"]) for f in failures} == (
        {(False, True)} if module else set()
    )
