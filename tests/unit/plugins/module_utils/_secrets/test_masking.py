# SPDX-License-Identifier: GPL-3.0-or-later
"""No refusal shows a secret of the inventory, however it was written."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import oci
import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud_errors import ModuleError
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.session import OciSession
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.session import connection
from ansible_collections.cloudvip.ha.plugins.module_utils._retry import RetryPolicy
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory import clusters as _clusters
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory import files as _inventory
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory import role_inputs as _role_inputs

from tests.unit.interpreter import ROOT
from tests.unit.plugins.models import vip_problems

pytestmark = pytest.mark.ansible

MARK = "c4n4ry"
HOOK = f"https://hooks.example/T0/{MARK}"
COMMAND = f"/usr/local/bin/page --key {MARK}"
LOGIN = f"http://me:{MARK}@127.0.0.1:8008/primary"
VIPS = [{"name": "web", "address": "192.0.2.4", "prefix": 24}]

HOOKS: list[object] = [
    HOOK,
    MARK,
    [HOOK],
    [COMMAND],
    [[HOOK]],
    [f"url:{HOOK}"],
    {"slack": HOOK},
    {HOOK: None},
    {HOOK: {"on": "moved"}},
    f'[{{"url": "{HOOK}"',
    [{HOOK: None}],
    [{f"url:{HOOK}": None}],
    [{"name": HOOK}],
    {HOOK.removeprefix("https://"): {"on": "moved"}},
    [{HOOK.replace("://", "//"): None}],
    [{"name": HOOK.removeprefix("https://")}],
    [{"ulr": HOOK}],
    [{"cmd": COMMAND}],
    [{"url": [HOOK]}],
    [{"url": {"address": HOOK}}],
    [{"url": HOOK.removeprefix("https://")}],
    [{"url": MARK}],
    [{"url": f"ftp://hooks.example?key={MARK}"}],
    [{"url": f"https://me:{MARK}@hooks.example"}],
    [{"url": f"https://me:{MARK}/x@hooks.example/"}],
    [{"url": f"{HOOK}/changeme"}],
    [{"url": f"{HOOK} x"}],
    [{"url": HOOK, "on": HOOK}],
    [{"url": HOOK, "bearer": MARK}],
    [{"url": HOOK, "headers": {"X-Key": MARK}}],
    [{"url": HOOK}, {"url": HOOK}],
    [{"topic": HOOK}],
    [{"command": HOOK}],
    [{"command": f"curl {HOOK}"}],
    [{"command": f"KEY={MARK} /usr/local/bin/page"}],
    [{"command": f"{COMMAND} '"}],
    [{"command": [*COMMAND.split(), {}]}],
]
CHECKS: list[object] = [
    LOGIN,
    [LOGIN],
    [COMMAND],
    [{"name": "a", "type": "http", "url": LOGIN}],
    [{"name": "a", "type": "http", "url": LOGIN.removeprefix("http://")}],
    [{"name": "a", "type": "http", "url": f"ftp://127.0.0.1/health?key={MARK}"}],
    [{"name": "a", "type": "http", "ulr": LOGIN}],
    [{"name": "a", "type": "http", "url": "http://127.0.0.1/", "pword": MARK}],
    [{"name": "a", "type": "script", "command": f"mysqladmin -p{MARK} ping"}],
    [{"name": "a", "type": "script", "command": [*COMMAND.split(), {}]}],
    [{"name": "a", "type": "script", "cmd": COMMAND}],
]
SERVICES: list[object] = [
    [{"name": "a", "unit": "a", "options": {"password": MARK}}],
    [{"name": "a", "unit": "a", "options": f"user=me password={MARK}"}],
    [{"name": "a", "unit": "a", "opts": {"pw": MARK}}],
    [{"name": "a", "unit": "a", "test": f"ask -p{MARK} | grep up"}],
    [{"name": "a", "unit": "a", "check": f"/bin/ask -p{MARK}"}],
    [{"name": "a", "unit": "a", "check": {"type": "script", "command": f"ask -p{MARK}"}}],
    [{"name": "a", "unit": "a", "check": {"type": "script", "command": f"/bin/ask -p{MARK} | grep up"}}],
]
WRONG: list[dict[str, Any]] = [
    *({"notify": value} for value in HOOKS),
    *({"checks": value} for value in CHECKS),
    *({"services": value} for value in SERVICES),
    *({"engine": "external", "elector": value} for value in (LOGIN, [LOGIN], LOGIN.removeprefix("http://"))),
    {"fencing_cloud": {"auth": {"application_credential_secret": MARK}}},
    {"settings": {"cloudvip_notfy": [{"url": HOOK}]}},
    {"settings": {"cloudvip_Notify": [{"url": f"{HOOK}/changeme"}]}},
    {"settings": {"cloudvip_check": [{"command": COMMAND}]}},
    {"settings": {"cloudvip_electr": LOGIN}},
    {"settings": {"cloudvip_slack": f"{HOOK}/changeme"}},
    {"settings": {"cloudvip_oci_pass_phrase": f"{MARK}-changeme"}},
    {"settings": {"cloudvip_oci_config": {"key_content": MARK, "pass_phrase": MARK}}},
    {"settings": {"cloudvip_openstack_clouds": {"mine": {"auth": {"password": MARK}}}}},
]


@pytest.mark.parametrize("inputs", WRONG, ids=json.dumps)
def test_the_error_for_invalid_input_does_not_show_its_secret(inputs: dict[str, Any]) -> None:
    problems = vip_problems(VIPS, cluster="web", nodes=["a", "b"], **inputs)

    assert problems
    assert MARK not in "\n".join(problems)


@pytest.mark.parametrize(
    ("variable", "value"),
    [
        *(("cloudvip_notify", value) for value in ([{"url": HOOK}], [{"command": COMMAND}], *HOOKS)),
        *(("cloudvip_checks", value) for value in CHECKS),
        ("cloudvip_elector", LOGIN),
    ],
    ids=json.dumps,
)
def test_the_error_for_a_variable_that_differs_between_nodes_does_not_show_its_secret(
    variable: str, value: object
) -> None:
    for other in (None, json.loads(json.dumps(value).replace(MARK, f"{MARK}2"))):
        for nodes in (["a", "b"], ["b", "a"]):
            problems = _clusters.differences(nodes, {"a": {variable: value}, "b": {variable: other}}, [variable])

            assert problems or other is not None
            assert MARK not in "\n".join(problems)


def test_the_error_for_an_invalid_notification_hook_identifies_it_although_its_secret_is_masked() -> None:
    hooks = [{"url": f"{HOOK} x"}, {"command": f"page --key {MARK}"}, {"url": HOOK, "on": "move"}]

    said = "\n".join(vip_problems(VIPS, cluster="web", nodes=["a", "b"], notify=hooks))

    assert "cloudvip_notify[0].url = 'https://hooks.example/…'" in said
    assert "cloudvip_notify[1].command = 'page …'" in said
    assert "cloudvip_notify[2].on = 'move'" in said


@pytest.mark.parametrize(
    ("role", "name"),
    [
        ("node", "node_notify"),
        ("node", "node_checks"),
        ("node", "node_elector"),
        ("vip_agent", "vip_agent_notify"),
        ("vip_agent", "vip_agent_fencing_credential"),
        ("pacemaker", "pacemaker_pcs_password"),
        ("oci_cli", "oci_cli_index_url"),
    ],
)
def test_the_validation_of_a_role_input_does_not_show_its_secret(role: str, name: str) -> None:
    specs = yaml.safe_load((ROOT / "roles" / role / "meta/argument_specs.yml").read_text())["argument_specs"]
    option = next(entry["options"][name] for entry in specs.values() if name in entry.get("options", {}))
    for value in (MARK, LOGIN, [MARK], {"x": MARK}, [{"x": MARK}], f'{{"x": "{MARK}"'):
        ansibles = ArgumentSpecValidator({name: option}).validate({name: value}).error_messages
        ours = _role_inputs.problems([{name: value}], [role], KeyError)

        assert MARK not in "\n".join([*ansibles, *ours])


@pytest.mark.parametrize("text", [f"cloudvip_notify:\n  - url:\n\t{HOOK}\n", f"pacemaker_pcs_password:\n\t{MARK}\n"])
def test_the_error_for_an_invalid_yaml_file_does_not_show_its_secret(tmp_path: Path, text: str) -> None:
    (tmp_path / "hosts.yml").write_text(text)

    (problem,) = _inventory.problems([str(tmp_path / "hosts.yml")], {})

    assert MARK not in problem


@pytest.mark.parametrize("password", [f"*{MARK}", f"!{MARK}", f"!{MARK}!x", f"{MARK}: x"])
def test_a_broken_clouds_yaml_is_refused_without_its_password(tmp_path: Path, password: str) -> None:
    (tmp_path / "clouds.yaml").write_text(f"clouds:\n  a:\n    auth:\n      password: {password}\n")
    params = {"config_file": str(tmp_path / "clouds.yaml"), "cloud": "a", "region_name": None}

    with pytest.raises(ModuleError, match="line 4") as refusal:
        connection(SimpleNamespace(params=params))

    assert MARK not in str(refusal.value)


@pytest.mark.parametrize("text", [f"[DEFAULT]\npass_phrase {MARK}\n", f"pass_phrase={MARK}\n"])
def test_a_broken_configuration_of_oci_is_refused_without_its_pass_phrase(tmp_path: Path, text: str) -> None:
    (tmp_path / "config").write_text(text)
    params = dict.fromkeys(("ca_bundle", "region", "config_profile_name"))
    params.update(auth_type="api_key", config_file_location=str(tmp_path / "config"))

    with pytest.raises(ModuleError, match="line") as refusal:
        OciSession(oci, params, RetryPolicy(0))

    assert MARK not in str(refusal.value)
