# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The base class of the collection's action plugins, which wraps the internals of Ansible that they need."""

from __future__ import annotations

import contextlib
import inspect
import re
import shlex
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from types import UnionType
from typing import Any, ClassVar, Literal, get_args, get_origin, is_typeddict

from ansible import context
from ansible.constants import LOCALHOST
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase
from ansible.release import __version__

from ...module_utils._secrets.redaction import redact
from ...module_utils._unexpected import UNEXPECTED, describe
from .paths import ROLES
from .problems import RefusalError
from .sealing import unsealed
from .secret_values import secret_values

# Ansible's argument type for each annotation. Other annotations have the same name in Python and in Ansible.
_TYPES: dict[object, str] = {Any: "raw", Sequence: "list", Mapping: "dict"}
# Before ansible-core 2.19, every string is templated unless it is marked unsafe. Since then, only trusted ones are.
_TRUSTS_ALL = tuple(map(int, __version__.split(".")[:2])) < (2, 19)
_AS_TEMPLATE = {} if _TRUSTS_ALL else {"trusted_as_template": True}
# Before ansible-core 2.19, the `template` lookup also converts output that looks like JSON into data.
_AS_TEXT = {"convert_data": False} if _TRUSTS_ALL else {}
# Marker line that precedes a command's output. Anything before it is from a banner, a login script or sudo.
_BEGIN = "cloudvip-output"
# The marker is printed to both stdout and stderr, so on a terminal it appears twice.
_PREAMBLE = re.compile(rf"\A.*?(?:{_BEGIN}\r?\n)+", re.DOTALL)
_OWN_PYTHON = "{{ ansible_playbook_python }}"
# Seconds between two progress messages of a waiting task.
_PROGRESS_INTERVAL = 10
# What `Action.variable` raises for a value that cannot be evaluated, such as one with an undefined variable.
TemplateError = AnsibleError


class SharedVariables(dict[str, Any]):
    """Task variables with a shallow deep-copy. The `template` lookup would spend longer copying than rendering."""

    def __deepcopy__(self, _memo: object) -> dict[str, Any]:
        """Return a shallow copy."""
        return dict(self)


def argument_spec(function: Callable[..., object]) -> dict[str, dict[str, Any]]:
    """Return Ansible's argument spec for the keyword-only parameters of a function, derived from their annotations."""
    return {
        name: {**_option(parameter.annotation), "required": parameter.default is parameter.empty}
        for name, parameter in inspect.signature(function, eval_str=True).parameters.items()
        if parameter.kind is parameter.KEYWORD_ONLY
    }


def _option(annotation: Any) -> dict[str, Any]:
    origin = get_origin(annotation) or annotation
    arguments = get_args(annotation)
    if origin is UnionType:
        # The annotation is `X | None`.
        return _option(arguments[0])
    if origin is Literal:
        return {"type": "str", "choices": list(arguments)}
    name = "dict" if is_typeddict(origin) else _TYPES.get(origin) or origin.__name__
    return {"type": name, "elements": _option(arguments[0])["type"]} if name == "list" else {"type": name}


def with_own_python(task: Any, variables: dict[str, Any]) -> dict[str, Any]:
    """Return the task's variables, with the controller's own Python enforced if a task on localhost selects it.

    That Python has the clouds' SDKs. `-e ansible_python_interpreter` is meant for the nodes, but as an extra variable
    it would also override the task's choice.
    """
    name = "ansible_python_interpreter"
    if task.delegate_to != "localhost" or task.get_vars().get(name) not in (_OWN_PYTHON, sys.executable):
        return variables
    delegated = {**variables["ansible_delegated_vars"]["localhost"], name: sys.executable}
    return {**variables, "ansible_delegated_vars": {"localhost": delegated}}


def _outputs(result: Mapping[str, Any]) -> dict[str, Any]:
    stdout, stderr = (_PREAMBLE.sub("", result.get(name, "")).rstrip() for name in ("stdout", "stderr"))
    return {"rc": result.get("rc", 1), "stdout": stdout, "stderr": stderr or ("" if stdout else result.get("msg", ""))}


class _Values(Mapping[str, Any]):
    def __init__(self, names: Mapping[str, Any], value: Callable[[str], Any]) -> None:
        self._names = names
        self._value = value

    def __getitem__(self, name: str) -> Any:
        if name not in self._names:
            raise KeyError(name)
        return self._value(name)

    def __iter__(self) -> Iterator[str]:
        return iter(self._names)

    def __len__(self) -> int:
        return len(self._names)


class Action(ActionBase):
    """An action that runs on the controller, once for each node, also in check mode.

    A subclass defines the method `act`, which returns the task's result or raises RefusalError. The task's arguments
    are the keyword-only parameters of `act`, and Ansible converts each to the type of its annotation.
    """

    _supports_check_mode = True
    act: Callable[..., dict[str, Any]]

    def spec(self) -> dict[str, dict[str, Any]]:
        """Return the argument spec of the task."""
        return argument_spec(self.act)

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Validate the arguments, call `act`, and turn its exceptions into a failed result without secrets."""
        result: dict[str, Any] = {**super().run(tmp, task_vars), "changed": False}
        self.variables = task_vars or {}
        try:
            self.variables = with_own_python(self._task, self.variables)
            result |= self.act(**self._arguments())
        except RefusalError as refusal:
            result |= {"failed": True, "msg": str(refusal)}
        except AnsibleError:
            # Ansible reports its own errors, such as an unreachable node or an undefined variable.
            raise
        except Exception as error:
            result |= {"failed": True, "msg": describe(error, secret_values(self.values))}
        if result.get("failed") and self._task.no_log:
            # With `no_log`, Ansible hides the whole result, so print the redacted reason for the failure here.
            self._display.error(f"{self.node}: {self._redacted(result.get('msg'))}")
        return result

    def _arguments(self) -> dict[str, Any]:
        """Return the validated arguments. An optional one that is missing or null is left to the Python default."""
        spec = self.spec()
        _validation, arguments = self.validate_argument_spec(spec)
        return {name: value for name, value in arguments.items() if value is not None or spec[name]["required"]}

    def _redacted(self, message: object) -> str:
        return redact(str(message), secret_values(self.values))

    @property
    def node(self) -> str:
        """The inventory name of the node for which the task runs."""
        return str(self.variables["inventory_hostname"])

    def module_defaults(self, group: str) -> dict[str, Any]:
        """Return the options that the keyword `module_defaults` sets for one of the collection's action groups."""
        key = f"group/cloudvip.ha.{group}"
        innermost: Any = next((each[key] for each in reversed(self._task.module_defaults or []) if key in each), {})
        return dict(self._templar.template(innermost))

    @property
    def check_mode(self) -> bool:
        """Whether the task runs in check mode."""
        return bool(self._task.check_mode)

    @property
    def hostvars(self) -> Mapping[str, Mapping[str, Any]]:
        """Ansible's `hostvars`. Each look-up of a host is slow, because Ansible merges its variables again."""
        found: Mapping[str, Mapping[str, Any]] = self.variables["hostvars"]
        return found

    def in_play(self, nodes: Iterable[str]) -> list[str]:
        """Return the given nodes that are in the current play and have not failed."""
        return [node for node in nodes if node in self.variables["ansible_play_hosts"]]

    def variable(self, name: str) -> Any:
        """Return the templated value of a task variable, such as a role's input, or None if it is undefined."""
        return self._templar.template(self.variables.get(name))

    def is_extra_variable(self, name: str) -> bool:
        """Return whether the command line has set a variable, with `-e`."""
        return name in self._task.get_variable_manager().extra_vars

    @property
    def playbooks(self) -> Sequence[str]:
        """The playbooks on the command line, as they were given: by path or by name."""
        return tuple(context.CLIARGS.get("args", ()))

    @property
    def strategy(self) -> str:
        """The name of the play's strategy plugin."""
        return str(self._task.get_play().strategy)

    def register(self, name: str, value: Any) -> None:
        """Set a variable for the rest of this task, as `register` does for the next ones."""
        if _TRUSTS_ALL:
            # Later releases of ansible-core deprecate this module, and do not need it.
            from ansible.utils.unsafe_proxy import wrap_var

            value = wrap_var(value)
        self._use({**self.variables, name: value})

    def load_role(self, role: str) -> None:
        """Load a role's defaults, variables and template path for the rest of this task, as if the task were in it."""
        path = ROLES / role
        own = {}
        for file in (path / "defaults/main.yml", path / "vars/main.yml"):
            # `unsafe=True` only skips the loader's deep copy of the cached data.
            own.update(self._loader.load_from_file(str(file), unsafe=True, **_AS_TEMPLATE))
        self._use({**own, **self.variables, "role_path": str(path), "ansible_search_path": [str(path)]})

    def loaded_files(self) -> list[str]:
        """Return the paths of the YAML files outside of our roles that Ansible has read and cached.

        Among them are each `-e @file`, and the `group_vars` and `host_vars` of the hosts that the task has looked up.
        """
        cached = map(str, getattr(self._loader, "_FILE_CACHE", ()))
        return [path for path in cached if not Path(path).resolve().is_relative_to(ROLES)]

    def file_text(self, path: str) -> str:
        """Return the text of a file on the controller, decrypted if it is a vault. Empty if it cannot be read."""
        with contextlib.suppress(OSError, AnsibleError):
            text = Path(path).read_text(encoding="utf-8-sig", errors="replace")
            if not text.startswith("$ANSIBLE_VAULT"):
                return text
            lookups = self._shared_loader_obj.lookup_loader
            lookup = lookups.get("ansible.builtin.file", loader=self._loader, templar=self._templar)
            return str(lookup.run([path], self.variables)[0])
        return ""

    def _use(self, variables: dict[str, Any]) -> None:
        self.variables = self._templar.available_variables = variables

    def gather_platform_facts(self) -> dict[str, Any]:
        """Gather the distribution and package manager facts if they are missing.

        The caller must merge the returned dictionary into the task's result, so that Ansible stores the facts.
        """
        known = self.variables.get("ansible_facts") or {}
        if "pkg_mgr" in known and "os_family" in known:
            return {}
        subsets = ["!all", "!min", "distribution", "pkg_mgr"]
        facts = self.module_or_refuse("ansible.builtin.setup", {"gather_subset": subsets})["ansible_facts"]
        self.register("ansible_facts", {**known, **{name.removeprefix("ansible_"): facts[name] for name in facts}})
        return {"ansible_facts": facts}

    @property
    def values(self) -> Mapping[str, Any]:
        """The task's variables as a mapping that templates each value when it is read."""
        return _Values(self.variables, self.variable)

    def variable_of(self, host: str, name: str, default: Any = None) -> Any:
        """Return a variable or a fact of another host."""
        return self.hostvars[host].get(name, default)

    def becomes_on(self, host: str) -> bool:
        """Return whether a task that is delegated to a host should use `become`: as configured, but never locally."""
        # A host that is not in the inventory gets the variables of the group `all`. This node has those too.
        known = self.hostvars[host if host in self.hostvars else self.node]
        if host in LOCALHOST or str(known.get("ansible_connection")).rpartition(".")[2] == "local":
            return False
        return bool(boolean(known.get("ansible_become", self._task.become), strict=False))

    def render(self, template: str, more: Mapping[str, Any] | None = None) -> str:
        """Render a template of the current role with the task's variables, and with the extra variables in `more`."""
        lookups = self._shared_loader_obj.lookup_loader
        lookup = lookups.get("ansible.builtin.template", loader=self._loader, templar=self._templar)
        text: str = lookup.run([template], SharedVariables({**self.variables, **(more or {})}), **_AS_TEXT)[0]
        return unsealed(text, self.values)

    def module(self, name: str, arguments: Mapping[str, Any], check_mode: bool | None = None) -> dict[str, Any]:
        """Run a module on the node, and return its result, also if it has failed.

        :param check_mode: whether to run the module in check mode; by default the task's setting
        """
        of_task = self._task.check_mode
        self._task.check_mode = of_task if check_mode is None else check_mode
        try:
            result = dict(self._execute_module(module_name=name, module_args=dict(arguments), task_vars=self.variables))
        finally:
            self._task.check_mode = of_task
        if result.get("failed") and not result.get("msg"):
            # Since ansible-core 2.19, a module that crashed outside of `run_module` returns only this summary.
            reason = getattr(getattr(result.get("exception"), "event", None), "msg", "it gave no reason")
            result["msg"] = f"The module {name} failed: {self._redacted(reason)}"
        elif str(result.get("msg")).startswith(UNEXPECTED):
            # A module can redact only its own arguments, so redact the inventory's other secrets here.
            result["msg"] = self._redacted(result["msg"])
        return result

    def module_or_refuse(
        self, name: str, arguments: Mapping[str, Any], check_mode: bool | None = None
    ) -> dict[str, Any]:
        """Run a module on the node, and return its result. Raises RefusalError if it has failed."""
        return self.succeeded(self.module(name, arguments, check_mode))

    @staticmethod
    def succeeded(result: dict[str, Any]) -> dict[str, Any]:
        """Return a module's result. Raises RefusalError if the module has failed."""
        if result.get("failed"):
            raise RefusalError("\n".join(filter(None, (result.get("msg"), result.get("module_stderr")))))
        return result

    def command(self, argv: Sequence[str]) -> dict[str, Any]:
        """Run a command on the node, and return `rc`, `stdout` and `stderr`. It also runs in check mode."""
        if self._pipes():
            # With pipelining, SSH uses no terminal and keeps stdout and stderr apart. So skip the slower module.
            return self.raw_command(argv)
        return _outputs(self.module("ansible.builtin.command", {"argv": list(argv)}, check_mode=False))

    def raw_command(self, argv: Sequence[str]) -> dict[str, Any]:
        """Run a command over the connection, without a module. Without pipelining, `stdout` may include stderr."""
        line = f"echo {_BEGIN}; echo {_BEGIN} >&2; {self._compute_environment_string()} {shlex.join(argv)}"
        if not self._pipes():
            return _outputs(self._low_level_execute_command(line))
        # Ansible omits SSH's terminal only if it has input to send. The shell has to wait for that input: if it ended
        # first, Ansible would take the broken pipe for an unreachable node.
        return _outputs(self._low_level_execute_command(f"read -r line; {line}", in_data=b"\n"))

    def _pipes(self) -> bool:
        return bool(self._connection.transport == "ssh" and self._is_pipelining_enabled("new"))

    def mute(self) -> None:
        """Disable Ansible's output in a background process, which outlives its task and could block the run's queue."""
        self._display.verbosity = 0
        self._display.set_queue(None)

    def display(self, line: str) -> None:
        """Print a line while the task runs."""
        self._display.display(line)

    def try_command(self, argv: Sequence[str]) -> dict[str, Any]:
        """Run a command as `command` does. If Ansible cannot run it, return `msg` and `unreachable` instead."""
        try:
            return self.command(argv)
        except AnsibleError as error:
            return {"msg": error.message, "unreachable": isinstance(error, AnsibleConnectionFailure)}

    def progress(self, line: str) -> None:
        """Print a progress message with the node's name."""
        self.display(f"{self.node}: {line}")

    @contextlib.contextmanager
    def waiting(self, reason: str) -> Iterator[None]:
        """Print the reason as progress while the block takes long, as a module does that cannot print anything."""
        began = time.monotonic()
        done = threading.Event()

        def report() -> None:
            while not done.wait(_PROGRESS_INTERVAL):
                self.progress(f"waiting, {time.monotonic() - began:.0f} s: {reason}")

        reporter = threading.Thread(target=report, daemon=True)
        reporter.start()
        try:
            yield
        finally:
            done.set()
            reporter.join()

    def wait(self, awaited: Callable[[], str], timeout: float, pause: float = 1) -> None:
        """Poll `awaited` every `pause` seconds until it returns an empty string or `timeout` expires.

        `awaited` returns the reason for waiting, which is printed as progress. A timeout raises no error.
        """
        began = time.monotonic()
        last_progress = -_PROGRESS_INTERVAL
        while (reason := awaited()) and (waited := int(time.monotonic() - began)) < timeout:
            if waited - last_progress >= _PROGRESS_INTERVAL:
                self.progress(f"waiting, {waited} of at most {timeout:g} s: {reason}"[:300])
                last_progress = waited
            time.sleep(pause)


Steps = Mapping[str, Callable[..., dict[str, Any]]]


class StepAction(Action):
    """An action whose option `step` chooses a function. Its keyword-only parameters are the other options."""

    steps: ClassVar[Steps]

    def spec(self) -> dict[str, dict[str, Any]]:
        """Return the argument spec of the task's step."""
        function = self.steps.get(str(self._task.args.get("step")))
        options = argument_spec(function) if function else {}
        return {"step": {"type": "str", "required": True, "choices": list(self.steps)}, **options}

    def act(self, *, step: str, **arguments: Any) -> dict[str, Any]:
        """Return the step's result."""
        return self.steps[step](self, **arguments)
