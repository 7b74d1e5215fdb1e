# SPDX-License-Identifier: GPL-3.0-or-later
"""A role skips its converge tasks unless the node has drifted. Tested with a small role on this machine."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.drift import differences, rendered

from tests.integration.playing import play

pytestmark = pytest.mark.ansible
FILES = [
    {"src": "motd.j2", "dest": "{{ home }}/motd", "mode": "0600"},
    {"src": "motd.j2", "dest": "{{ home }}/extra", "wanted": "{{ extra }}"},
]
MAIN = [
    {"cloudvip.ha.role_plan": {"role": "node", "model": {}}, "register": "__node_plan"},
    {"include_tasks": "converge.yml", "when": "drift.found"},
]
CONVERGE = [
    {"cloudvip.ha.record": {"role": "node", "pending_files": "{{ drift.pending_files }}"}},
    {"cloudvip.ha.templates": {"record": "node", "files": FILES}},
    {"meta": "end_play", "when": "breaks_off"},
    {"cloudvip.ha.record": {"role": "node", "converged": "{{ drift.version }}", "declared": "{{ drift.declared }}"}},
]


@pytest.mark.root
def test_a_role_skips_its_converge_tasks_unless_a_managed_file_or_the_roles_source_has_changed(tmp_path):
    role = tmp_path / "roles/toy"
    for name, text in {
        "tasks/main.yml": MAIN,
        "vars/main.yml": {"node_model": {}, "__node_declared": {"files": FILES}, "drift": "{{ __node_plan.drift }}"},
        "tasks/converge.yml": CONVERGE,
        "templates/motd.j2": "{{ word }}",
    }.items():
        (role / name).parent.mkdir(parents=True, exist_ok=True)
        (role / name).write_text(json.dumps(text))

    def run(word="hush", extra=True, breaks_off=False):
        playbook = [{"hosts": "all", "gather_facts": False, "roles": ["toy"]}]
        variables = {"home": str(tmp_path), "word": word, "extra": extra, "breaks_off": breaks_off}
        played = play(tmp_path, playbook, "n1,", "--connection=local", "-v", **variables)
        assert played.good, played.output
        assert word not in played.output
        return played.ok["n1"] > 1, played.changes

    assert run() == (True, 1)
    assert run() == (False, 0)

    (tmp_path / "motd").chmod(0o644)
    assert run(breaks_off=True) == (True, 1)
    # The interrupted run has repaired the file, but its handlers have not run yet.
    assert run() == (True, 1)

    assert run(extra=False) == (True, 1)
    assert not (tmp_path / "extra").exists()

    (tmp_path / "extra").write_text("Somebody else's.")
    assert run(extra=False) == (False, 0)

    new_task = {"copy": {"content": "new", "dest": f"{tmp_path}/new"}}
    (role / "tasks/converge.yml").write_text(json.dumps([new_task, *CONVERGE]))
    assert run(extra=False) == (True, 1)
    assert run(extra=False) == (False, 0)


@pytest.mark.parametrize("entry", [{"dest": "/a"}, {"src": "a.j2"}, {"src": "a.j2", "dest": "/a", "owner": "me"}])
def test_a_file_entry_with_missing_or_unknown_keys_is_refused(entry):
    with pytest.raises(RefusalError, match="expected src and dest"):
        rendered([entry], str)


@pytest.mark.parametrize(
    ("state", "file", "runs", "is_stopped"),
    [
        ("active", "enabled", True, False),
        ("active", "static", True, False),
        ("active", "disabled", False, False),
        ("inactive", "enabled", False, False),
        ("activating", "disabled", False, False),
        ("inactive", "", False, True),
        ("failed", "disabled", False, True),
    ],
)
def test_a_unit_has_drifted_unless_both_its_state_and_its_enablement_are_as_declared(state, file, runs, is_stopped):
    found = {"packages": [], "missing_users": [], "in_force": True, "states": {"a": state}, "file_states": {"a": file}}
    declared = {"packages": [], "units": [], "stopped_units": [], "users": [], "settings": []}

    assert (not list(differences(declared | {"units": ["a"]}, found))) is runs
    assert (not list(differences(declared | {"stopped_units": ["a"]}, found))) is is_stopped
