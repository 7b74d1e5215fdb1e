# SPDX-License-Identifier: GPL-3.0-or-later
"""An unexpected exception in any module or action is in the playbook's output, without secrets."""

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.unit.interpreter import ENVIRONMENT, ROOT
from tools import action_pages

pytestmark = pytest.mark.ansible

ACTIONS = sorted(path.stem for path in (ROOT / "plugins/action").glob("*.py"))
MODULES = sorted({path.stem for path in (ROOT / "plugins/modules").glob("*.py")}.difference(action_pages.ACTIONS))
END = '\nif __name__ == "__main__":'
HOOK_PATH, DEVICE_PASSWORD, SUDO_PASSWORD = "T0-hook-canary", "device-canary", "sudo-canary"
INVENTORY = {
    "ansible_connection": "local",
    # Outside of the virtual environment, a module does not spend a second on importing a cloud's SDK.
    "ansible_python_interpreter": str(Path(sys.executable).resolve()),
    "ansible_become_pass": SUDO_PASSWORD,
    "cloudvip_notify": [{"url": f"https://hooks.example.com/{HOOK_PATH}"}],
    "cloudvip_checks": "{{ an_undefined_variable }}",
}
LEAK = f"cannot use {HOOK_PATH} or {SUDO_PASSWORD}"


class Collection:
    """A copy of the plugins, into which a test writes bugs."""

    def __init__(self, folder):
        self.folder, self.root = folder, folder / "ansible_collections/cloudvip/ha"
        for name in ("plugins", "meta"):
            shutil.copytree(ROOT / name, self.root / name)

    def add(self, path, code):
        """Add code to the end of a plugin's definitions, and return where its `raise` is."""
        before, end, after = (self.root / path).read_text().partition(END)
        text = f"{before}\n{code}\n"
        (self.root / path).write_text(text + end + after)
        return f"{path}:{text[: text.rfind('raise ')].count(chr(10)) + 1}"

    def break_module(self, name, message):
        return self.add(f"plugins/modules/{name}.py", f"def main():\n    raise LookupError({message!r})")

    def replace_act(self, name, statement):
        code = f"def act(self=None, *_, **__):\n    {statement}\n"
        code += "ActionModule.act, ActionModule.spec = act, lambda self: {}"
        return self.add(f"plugins/action/{name}.py", f"{code}\nwith_own_python = firewall_trial = act")

    def play(self, tasks, *arguments):
        play = [{"hosts": "all", "gather_facts": False, "tasks": tasks}]
        (self.folder / "play.yml").write_text(json.dumps(play))
        (self.folder / "hosts.yml").write_text(json.dumps({"all": {"hosts": {"n1": INVENTORY}}}))
        done = subprocess.run(
            [Path(sys.executable).with_name("ansible-playbook"), "play.yml", "-i", "hosts.yml", *arguments],
            cwd=self.folder,
            env={**ENVIRONMENT, "ANSIBLE_COLLECTIONS_PATH": str(self.folder), "ANSIBLE_FORCE_COLOR": "0"},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        return done.stdout


@pytest.fixture
def collection(tmp_path):
    return Collection(tmp_path)


def tasks_for(names):
    return [{f"cloudvip.ha.{name}": {}, "ignore_errors": True} for name in names]


def missing(output, places):
    return [name for name, at in places.items() if f"Unexpected LookupError: in {name} (in {at}, " not in output]


def test_every_module_reports_its_exceptions():
    endings = {name: (ROOT / f"plugins/modules/{name}.py").read_text().partition(END)[2].strip() for name in MODULES}

    assert endings == dict.fromkeys(MODULES, "run_module(main)")


def test_an_exception_in_any_action_plugin_is_shown_with_its_type_message_and_location(collection):
    places = {name: collection.replace_act(name, f"raise LookupError('in {name}')") for name in ACTIONS}

    assert missing(collection.play(tasks_for(ACTIONS)), places) == []


def test_the_final_summary_shows_the_exception_of_a_module_that_an_action_plugin_has_called(collection):
    place = collection.break_module("oci_cluster", LEAK)
    collection.replace_act("watchdog", "return self.module_or_refuse('cloudvip.ha.oci_cluster', {})")

    end = collection.play([{"cloudvip.ha.watchdog": {}}]).partition("PLAY RECAP")[2]

    assert f"Unexpected LookupError: cannot use … or … (in {place}, main)" in end
    assert "playbooks/report.yml" in end


@pytest.mark.parametrize("task", ["oci_cluster", "watchdog"])
def test_the_summary_shows_the_error_of_a_module_that_crashes_during_its_import(collection, task):
    collection.add("plugins/modules/oci_cluster.py", "raise LookupError('a broken import')")
    collection.replace_act("watchdog", "return self.module_or_refuse('cloudvip.ha.oci_cluster', {})")

    assert "a broken import" in collection.play([{f"cloudvip.ha.{task}": {}}]).partition("PLAY RECAP")[2]


def test_secrets_are_masked_with_vvv_and_an_exception_is_shown_despite_no_log(collection):
    in_module = collection.add(
        "plugins/modules/fence_device_info.py", "def query(device):\n    raise ValueError(device)"
    )
    in_action = collection.replace_act("watchdog", f"raise LookupError({LEAK!r})")
    devices = json.dumps({"n1": {"agent": "fence_absent", "options": {"key": DEVICE_PASSWORD}}})
    (collection.folder / "devices").write_text(f" {devices}")
    arguments = {"devices": "{{ lookup('file', 'devices') }}", "nodes": ["n1"]}
    tasks = [
        {"cloudvip.ha.fence_device_info": arguments, "ignore_errors": True},
        {"cloudvip.ha.watchdog": {}, "no_log": True},
    ]

    output = collection.play(tasks, "-vvv")

    assert re.search(rf"Unexpected ValueError: .*options.* \(in {in_module}, query\)", output)
    assert re.search(rf"Unexpected\s+LookupError:[^(]+\(in\s+{in_action},", output)
    assert "canary" not in output
