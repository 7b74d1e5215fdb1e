# SPDX-License-Identifier: GPL-3.0-or-later
"""A new program or configuration is tried before it counts, and what time cannot mend is not waited for."""

import json
import shutil
import subprocess
import sys

import pytest
from ansible_collections.cloudvip.ha.plugins.modules.files import Program, pack
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import trial as _trial
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.files import file_tree
from cloudvip.base.findings import Level
from cloudvip.report.doctor import doctor
from cloudvip.report.trial import configuration
from jinja2 import Environment, FileSystemLoader

from tests.unit.interpreter import ROOT
from tests.unit.roles.vip_agent.emulated import holders


def test_a_configuration_that_works_passes_and_moves_nothing(node):
    assert configuration(node.mover) == []
    assert holders(node.lab) == {None}


@pytest.mark.parametrize(
    ("wrong", "said"),
    [
        ({"ca_bundle": None}, "CERTIFICATE_VERIFY_FAILED"),
        ({"ca_bundle": "/etc/no-such-authority.pem"}, "/etc/no-such-authority.pem cannot be read"),
        ({"endpoint": "iaas"}, "expected"),
        ({"instance_id": "ocid1.instance.oc1..other"}, "the configuration is that of"),
    ],
)
def test_a_setting_that_cannot_work_fails_and_is_not_waited_for(node, wrong, said):
    node.configure(**wrong)

    lasting = [finding.text for finding in configuration(node.mover) if not finding.temporary]

    assert said in " ".join(lasting)


def test_doctor_does_not_wait_for_a_certificate(node):
    node.configure(ca_bundle=None)
    began = node.clock.monotonic()

    failures = [finding for finding in doctor(node.mover, wait=300) if finding.level is Level.FAILURE]

    assert "CERTIFICATE_VERIFY_FAILED" in failures[0].text
    assert node.clock.monotonic() - began < 3


def test_nor_for_a_program_that_is_missing(node, monkeypatch):
    monkeypatch.setattr("cloudvip.base.process._ENVIRONMENT", {"PATH": "/nowhere"})
    monkeypatch.setenv("PATH", "/nowhere")

    assert [f.temporary for f in configuration(node.mover) if "openssl cannot be run" in f.text] == [False]


@pytest.mark.parametrize(
    ("wrong", "said"),
    [({"private_ip_id": "ocid1.privateip.oc1..gone"}, "its object is"), ({"mac": "02:00:00:00:00:99"}, "no interface")],
)
def test_each_vip_is_looked_at(node, wrong, said):
    node.configure({"main": {"revision": "r1", "vips": [node.vips[0], {**node.vips[1], **wrong}]}})

    assert said in " ".join(finding.text for finding in configuration(node.mover))


def stage(directory, library):
    """Put a program into a directory as the action does, and return what its trial finds."""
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
    sources = {file["path"]: file["content"] for file in file_tree(str(library), "cloudvip")}
    archive = directory / "cloudvip.zip"
    archive.write_bytes(pack(archive, Program(sources, sys.executable)))
    argv = [sys.executable, "-IS", directory / "cloudvip", "trial", directory]
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    return _trial.failures({"rc": done.returncode, "stdout": done.stdout, "stderr": done.stderr})


@pytest.mark.parametrize(
    "module",
    [
        None,
        "engines/keepalived/consumer.py",
        *(pytest.param(name, marks=pytest.mark.thorough) for name in ("engines/pacemaker/ocf.py", "core/mover.py")),
    ],
)
@pytest.mark.root
def test_a_program_with_a_module_that_does_not_load_fails(tmp_path, module):
    library = shutil.copytree(ROOT / "roles/vip_agent/files/lib/cloudvip", tmp_path / "library")
    if module:
        with (library / module).open("a") as source:
            source.write("import only_in_newer_pythons\n")

    failures = stage(tmp_path, library)

    assert {(f["temporary"], "only_in_newer_pythons" in f["text"]) for f in failures} == (
        {(False, True)} if module else set()
    )


@pytest.mark.parametrize(("rc", "stdout"), [(0, ""), (1, "[]"), (0, "{}"), (139, "")])
def test_only_a_clear_answer_passes(rc, stdout):
    assert _trial.failures({"rc": rc, "stdout": stdout, "stderr": ""}) != []
