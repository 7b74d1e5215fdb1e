# SPDX-License-Identifier: GPL-3.0-or-later
"""The argument `runs` of each `cloudvip.ha.call` lists exactly the modules and commands with which it makes changes.

The tests search the source of plugin_utils for every place that runs a module or a command. A module or command counts
as a change unless it is known to be read-only.
"""

import ast
import re
from collections import defaultdict
from types import SimpleNamespace

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.cloudvip.ha.plugins.action.call import FUNCTIONS, ActionModule
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.action import argument_spec
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.objects import CloudObjects

from tests.unit.interpreter import ROOT
from tests.unit.plugins.action.test_call import values_of

pytestmark = pytest.mark.ansible

UTILS = ROOT / "plugins/plugin_utils"
# These two files define the methods that run modules and commands, and only pass their arguments on.
WRAPPERS = (UTILS / "_base/action.py", UTILS / "_provisioning/client.py")
SOURCES = [path.read_text() for path in sorted(UTILS.rglob("*.py")) if path not in WRAPPERS]

READ_ONLY_MODULES = re.compile(
    r"cloudvip\.ha\.(\w+_info|keepalived_features|node_report)|ansible\.builtin\.(slurp|stat)|.*\.identity\(.*"
)
# The labels, as `command_label` returns them, of the commands that leave the node as it is.
READ_ONLY_COMMANDS = {
    *(
        "cat",
        "crm_node --list",
        "crm_node --name",
        "find",
        "ls /etc/cloudvip/conntrackd",
        "systemctl is-active",
        "test -e",
        "true",
    ),
    *("DOCTOR", "STATUS", "_FRESH_STATUS", "_STATES", "link_limits.COMMAND"),
    *("fapolicyd.command", "hooks.command", "kernel_modules.command", "systemd.command"),
    *(f"a script in {name}" for name in ("conf", "other_work", "plan", "transition")),
    *(f"a script in {name}" for name in ("_read_state", "_refuse_ordering_cycle", "stop_command")),
    *(f"an expression in {name}" for name in ("examine_drilled_holder", "identify_node", "_service_seconds")),
    *(f"an expression in {name}" for name in ("plan_oci_cli", "_examine", "_probe_node")),
}


def command_label(argv, constants, function):
    """Return the first two words of a command, or the name of the constant or the function that has the command."""
    if isinstance(argv, ast.Call):
        return ast.unparse(argv.func)
    if isinstance(argv, ast.Attribute) or (isinstance(argv, ast.Name) and argv.id.isupper()):
        return ast.unparse(argv)
    words = []
    for word in getattr(argv, "elts", [])[:2]:
        value = constants.get(ast.unparse(word), word)
        if not isinstance(value, ast.Constant):
            break
        words.append(value.value)
    if words == ["sh", "-c"]:
        return f"a script in {function}"
    return " ".join(words) or f"an expression in {function}"


def change_of(call, constants, function):
    """Return the module or command that a call runs, or None if it runs none or only a read-only one."""
    owner, _, method = ast.unparse(call.func).rpartition(".")
    if method in ("command", "try_command", "raw_command") and owner.endswith("task"):
        label = command_label(call.args[0], constants, function)
        return None if label in READ_ONLY_COMMANDS else label
    if method not in ("module", "module_or_refuse", "attempts"):
        return None
    if "check_mode=True" in map(ast.unparse, call.keywords):
        return None
    name = ("cloudvip.ha." if method == "attempts" else "") + ast.unparse(call.args[0]).strip("'")
    return None if READ_ONLY_MODULES.fullmatch(name) else name


def changes_in(source):
    """Return the changes of each public function or method of a file, including those of the functions that it uses."""
    body = ast.parse(source).body
    constants = {ast.unparse(node.targets[0]): node.value for node in body if isinstance(node, ast.Assign)}
    members = [member for node in body if isinstance(node, ast.ClassDef) for member in node.body]
    own, used = defaultdict(set), defaultdict(set)
    for function in (node for node in (*body, *members) if isinstance(node, ast.FunctionDef)):
        nodes = list(ast.walk(function))
        own[function.name] |= {change_of(n, constants, function.name) for n in nodes if isinstance(n, ast.Call)}
        used[function.name] |= {getattr(n, "id", None) or getattr(n, "attr", None) for n in nodes}

    def reached(name, seen):
        others = (used[name] & own.keys()) - seen
        return own[name].union(*(reached(other, seen | others) for other in others)) - {None}

    return {name: found for name in own if not re.match("_[a-z]", name) and (found := reached(name, {name}))}


CHANGES = {name: found for source in SOURCES for name, found in changes_in(source).items()}


def module_of_cloud(cloud, function):
    """Return the first module that a method of `CloudObjects` runs."""

    def run(module, _options, _read_only):
        raise LookupError(f"cloudvip.ha.{module}")

    request = SimpleNamespace(cloud=cloud, cluster=lambda _is_removed: {}, fingerprint="new")
    with pytest.raises(LookupError) as raised:
        getattr(CloudObjects(request, run), function.removesuffix("_cloud"))()
    return raised.value.args[0]


def calls():
    """Yield the arguments of each call. A call with the function in a variable is yielded for each of its values."""
    for call in values_of("cloudvip.ha.call"):
        variable = re.fullmatch(r"{{ (\w+) }}", call["function"])
        for name in values_of(variable[1]) if variable else [call["function"]]:
            yield {**call, "function": name}


def expected_runs(call):
    if call["function"] == "run_agent_command":
        # The task's `argv` is the command.
        return set()
    if "cloud" in call and "connection" in call:
        return {module_of_cloud(call["cloud"], call["function"])}
    return CHANGES.get(call["function"], set())


def test_the_runs_argument_of_each_call_task_lists_the_modules_and_commands_that_change_the_node():
    wrong = {
        call["function"]: sorted(expected_runs(call))
        for call in calls()
        if set(call.get("runs", ())) != expected_runs(call)
    }

    assert wrong == {}, "list these in the task's `runs`, or add those that only read to READ_ONLY_* of this file"


def test_no_function_of_the_call_action_changes_a_node_through_a_helper_in_another_file():
    """`changes_in` does not follow imports, so it would miss a change that a function makes through another file."""
    text = "".join(SOURCES)

    assert {name: found for name, found in CHANGES.items() if name not in FUNCTIONS} == {}
    assert [name for name in CHANGES if len(re.findall(rf"\b{name}\(", text)) > 1] == []


def test_the_arguments_of_each_call_task_pass_the_argument_spec_of_the_call_action():
    for call in calls():
        action = object.__new__(ActionModule)
        action._task = SimpleNamespace(args=call)
        spec = action.spec()
        literal = {name: value for name, value in call.items() if "{{" not in str(value)}

        assert {name for name, option in spec.items() if option["required"]} <= set(call) <= set(spec), call
        assert ArgumentSpecValidator({name: spec[name] for name in literal}).validate(literal).error_messages == []


def test_the_runs_argument_of_a_task_is_not_passed_to_the_called_python_function(monkeypatch):
    assert [name for name, function in FUNCTIONS.items() if "runs" in argument_spec(function)] == []
    monkeypatch.setitem(FUNCTIONS, "echo", lambda _task, **arguments: arguments)

    assert object.__new__(ActionModule).act(function="echo", runs=["cloudvip.ha.files"], node="n1") == {"node": "n1"}


@pytest.mark.parametrize(
    ("statement", "found"),
    [
        ('task.module("cloudvip.ha.files", {})', "cloudvip.ha.files"),
        ('task.module("cloudvip.ha.files", {}, check_mode=True)', None),
        ('task.module_or_refuse("cloudvip.ha.node_info", {})', None),
        ('client.attempts("oci_vnic", {}, task.check_mode)', "cloudvip.ha.oci_vnic"),
        ('task.command(["systemctl", "stop", unit])', "systemctl stop"),
        ('task.command(["systemctl", "is-active", unit])', None),
        ('task.try_command(["sh", "-c", script])', "a script in _helper"),
    ],
)
def test_the_source_scan_for_node_changing_calls_follows_private_helper_functions(statement, found):
    source = f"def step(task):\n    _helper(task)\ndef _helper(task):\n    {statement}"

    assert changes_in(source) == ({"step": {found}} if found else {})
