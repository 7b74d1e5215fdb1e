# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
name: summary
type: stdout
author: The cloudvip authors (!UNKNOWN)
version_added: "0.1.0"
short_description: Ansible's default output, followed by a summary of changes, messages and failures
description:
  - Prints the same as P(ansible.builtin.default#callback) while a playbook runs. After the recap, it prints the
    changes, the messages of C(debug) tasks and the reasons of failures, each text only once.
  - The changes are the list C(cloudvip_changes) with which C(site.yml) ends, followed by the other tasks that have
    changed something. After a failure, these include the tasks of C(site.yml).
  - Each change in a cloud is also printed after the task that made it.
  - With C(--diff), a change that is the same on several hosts is shown once.
  - With C(-v) failures are also shown in full where they happen.
extends_documentation_fragment:
  - default_callback
  - result_format_callback
requirements:
  - set as stdout in configuration
"""

import atexit
import re
from typing import Any

from ansible import constants, context
from ansible.plugins.callback.default import CallbackModule as Default

# The maximum number of changed tasks that the summary lists. A first run has far more than anybody reads.
MAX_CHANGES = 15
# The summary names this many new VIPs and networks, and counts the others.
MAX_ADDITIONS = 10
ADDITION = re.compile(r"[\w-]+: (VIP|network) .* added: ")
# The name of a play of site.yml.
SITE_PLAY = re.compile(r"Cloudvip \d+/\d+ ")
# The keys of a result that hold the output of a program.
OUTPUT_KEYS = ("stderr", "stdout", "module_stderr", "module_stdout")
DEBUG_ACTIONS = ("debug", "ansible.builtin.debug", "ansible.legacy.debug")


class CallbackModule(Default):
    """The default callback, plus a final summary of the run's changes, debug messages and failures."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "cloudvip.ha.summary"

    def __init__(self) -> None:
        super().__init__()
        # These four map each text of the summary to the hosts that it concerns.
        self._changes: dict[str, list[str]] = {}
        self._other_changes: dict[str, list[str]] = {}
        self._messages: dict[str, list[str]] = {}
        self._failures: dict[str, list[str]] = {}
        # The fact `cloudvip_changes`. It covers the changed tasks that are not in `_other_changes`.
        self._listed: list[str] = []
        self._deferred_play: Any = None
        self._included: tuple[str, str] | None = None
        # The diffs that the current task has already shown, each with the first host that had it.
        self._diffs: dict[str, str] = {}
        # Ansible does not call v2_playbook_on_stats after an interrupt, so also print the summary at exit.
        atexit.register(self._print_summary)

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Defer the play's banner until a task prints something: after a failure, the remaining plays may be empty."""
        self._play = self._deferred_play = play

    def v2_playbook_on_no_hosts_matched(self) -> None:
        """Report that a play has no hosts, unless the run has already failed."""
        if not self._failures:
            self._show_play()
            super().v2_playbook_on_no_hosts_matched()

    def v2_playbook_on_include(self, included_file: Any) -> None:
        """Print an included file only once if a loop includes it repeatedly, as a polling loop does."""
        included = (_private(_private(included_file, "task"), "uuid"), _private(included_file, "filename"))
        if included != self._included or self._display.verbosity:
            super().v2_playbook_on_include(included_file)
        self._included = included

    def v2_on_file_diff(self, result: Any) -> None:
        """Show a task's diffs, except those that the task has already shown for another host."""
        host, task, outcome = _parts(result)
        if task.loop or not outcome.get("changed"):
            super().v2_on_file_diff(result)
            return
        diff = outcome.get("diff") or []
        texts = list(filter(None, map(self._get_diff, diff if isinstance(diff, list) else [diff])))
        if texts and self._last_task_banner != _private(task, "uuid"):
            self._print_task_banner(task)
        # Compare without the temporary path that the module `template` puts into the header, which differs by host.
        firsts = [self._diffs.setdefault(re.sub(r"/ansible-local-\S+/", "/", text), host) for text in texts]
        if own := "".join(text for text, first in zip(texts, firsts, strict=True) if first == host):
            self._display.display(own)
        if others := [first for first in dict.fromkeys(firsts) if first != host]:
            same = "otherwise the same" if own else "the same"
            self._display.display(f"[{host}]: {same} differences as on {', '.join(others)}")

    def _print_task_banner(self, task: Any) -> None:
        self._diffs.clear()
        self._show_play()
        super()._print_task_banner(task)

    def _show_play(self) -> None:
        if self._deferred_play is not None:
            super().v2_playbook_on_play_start(self._deferred_play)
            self._deferred_play = None

    def v2_runner_on_ok(self, result: Any) -> None:
        """Collect the task's changes and debug message for the summary."""
        host, task, outcome = _parts(result)
        in_cloud = (outcome.get("changed") and outcome.get("cloud_changes")) or []
        if outcome.get("changed"):
            # A single task makes all changes in a cloud, so list its `cloud_changes` instead of the task's name.
            for text in in_cloud or [_name(task)]:
                _add(self._changes, text, _target(task, host))
                if not SITE_PLAY.match(self._play.get_name()):
                    _add(self._other_changes, text, _target(task, host))
        if "cloudvip_changes" in outcome and SITE_PLAY.match(self._play.get_name()):
            self._listed += outcome["cloudvip_changes"]
            outcome.pop("_ansible_verbose_always", None)
        if task.action in DEBUG_ACTIONS and "msg" in outcome and not task.loop and not self._display.verbosity:
            # The message of a `run_once` task concerns no particular host.
            _add(self._messages, _text(outcome["msg"]), "" if task.run_once else host)
            outcome.pop("_ansible_verbose_always", None)
        super().v2_runner_on_ok(result)
        # The summary shortens a long list, so the run's output has all of it.
        for line in in_cloud:
            self._display.display(f"  {line}", color=constants.COLOR_CHANGED)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        """Collect the failure for the summary, unless the play ignores or rescues it."""
        _host, task, outcome = _parts(result)
        if ignore_errors or _is_rescued(task):
            super().v2_runner_on_failed(result, ignore_errors)
            return
        # The failed items of a loop have already been collected one by one.
        if not (task.loop and "results" in outcome):
            self._fail(result)
        if self._display.verbosity:
            super().v2_runner_on_failed(result, ignore_errors)
        else:
            self._show_failed(result, "FAILED! The reason is at the end.")

    def v2_runner_item_on_failed(self, result: Any) -> None:
        """Collect a loop item's failure for the summary, or show it at once if it is ignored or rescued, or with -v."""
        _host, task, _outcome = _parts(result)
        if task.ignore_errors or _is_rescued(task) or self._display.verbosity:
            super().v2_runner_item_on_failed(result)
        else:
            self._fail(result)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        """Collect an unreachable host for the summary, or show it at once if it is ignored, or with -v."""
        _host, task, _outcome = _parts(result)
        if task.ignore_unreachable or self._display.verbosity:
            super().v2_runner_on_unreachable(result)
        else:
            self._fail(result)
            self._show_failed(result, "UNREACHABLE!")

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Print Ansible's recap, and then the summary."""
        super().v2_playbook_on_stats(stats)
        self._print_summary(succeeded=not (self._failures or stats.failures or stats.dark))

    def _fail(self, result: Any) -> None:
        host, task, outcome = _parts(result)
        text = _reason(outcome, task)
        item = _item(outcome)
        parts = [text if item in text else f"{item}: {text}"]
        parts += [str(outcome[key]).strip() for key in OUTPUT_KEYS if outcome.get(key)]
        _add(self._failures, "\n".join(parts), "" if task.run_once else host)

    def _show_failed(self, result: Any, how: str) -> None:
        _host, task, _outcome = _parts(result)
        # Ansible has already printed the task's banner, unless it hides skipped or successful tasks.
        if not (self.get_option("display_skipped_hosts") and self.get_option("display_ok_hosts")):
            self._print_task_banner(task)
        text = f"fatal: [{self.host_label(result)}]: {how}"
        self._display.display(text, color=constants.COLOR_ERROR, stderr=self.get_option("display_failed_stderr"))

    def _print_summary(self, succeeded: bool = False) -> None:
        """Print the summary of changes, messages and failures, and clear it so that it is printed only once."""
        parts = [(_headed(text, hosts), None) for text, hosts in self._messages.items()]
        parts += [(_headed(text, hosts), constants.COLOR_ERROR) for text, hosts in self._failures.items()]
        tasks = self._other_changes if succeeded and self._listed else self._changes
        if lines := [*_shortened(self._listed), *_changed_tasks(tasks)]:
            title = "Would change" if context.CLIARGS.get("check") else "Changed"
            parts.insert(0, ("\n  ".join([f"{title}:", *lines]), constants.COLOR_CHANGED))
        for number, (text, color) in enumerate(parts):
            self._display.display(("\n" if number > 0 else "") + text, color=color)
        for section in (self._listed, self._changes, self._messages, self._failures):
            section.clear()


def _shortened(changes: list[str]) -> list[str]:
    """Return the list of a run's changes with a count in place of most of a long series of additions."""
    additions = [line for line in changes if ADDITION.match(line)]
    left_out = set(additions[MAX_ADDITIONS:])
    if len(left_out) < 2:
        return changes
    lines = [line for line in changes if line not in left_out]
    position = lines.index(additions[MAX_ADDITIONS - 1]) + 1
    return [*lines[:position], f"and {len(left_out)} more VIPs and networks added, which -v lists", *lines[position:]]


def _changed_tasks(tasks: dict[str, list[str]]) -> list[str]:
    lines = [f"{task} ({', '.join(sorted(hosts))})" for task, hosts in tasks.items()]
    more = len(lines) - MAX_CHANGES
    return [*lines[:MAX_CHANGES], f"and {more} more changes, listed above"] if more > 1 else lines


def _name(task: Any) -> str:
    """Return the name of a task with its role, but without the collection and the prefix of its file."""
    return re.sub(r"^cloudvip\.ha\.|(^|(?<= : ))[\w ]+ \| ", "", str(task.get_name()).strip()).replace(" : ", ": ", 1)


def _target(task: Any, host: str) -> str:
    """Return the host that a task has changed. A task delegated to the controller counts for its inventory host."""
    return host if task.loop or task.delegate_to in (None, "", "localhost") else str(task.delegate_to)


def _add(texts: dict[str, list[str]], text: str, host: str) -> None:
    """Add a text to a section of the summary, and the host to that text's hosts."""
    hosts = texts.setdefault(text, [])
    if host not in hosts:
        hosts.append(host)


def _headed(text: str, hosts: list[str]) -> str:
    names = ", ".join(sorted(filter(None, hosts)))
    return f"{names}:\n{text}" if names else text


def _text(message: object) -> str:
    """Format a message for a person, with one line for each entry of a list."""
    return "\n".join(map(str, message)) if isinstance(message, (list, tuple)) else str(message)


def _reason(outcome: dict[str, Any], task: Any) -> str:
    """Return why a task has failed. Since ansible-core 2.19, a crashed module has its reason only in `exception`."""
    if "censored" in outcome:
        return f"The task '{_name(task)}' failed. It handles secrets, so Ansible hides its result (no_log)."
    crash = getattr(getattr(outcome.get("exception"), "event", None), "msg", None)
    return _text(outcome.get("msg") or crash or f"The task '{_name(task)}' failed.")


def _item(outcome: dict[str, Any]) -> str:
    """Return the label of a loop's item if it is a string, and otherwise an empty string."""
    label = outcome.get("_ansible_item_label")
    return label if isinstance(label, str) else ""


def _parts(result: Any) -> tuple[str, Any, dict[str, Any]]:
    """Return the host's name, the task and the result dictionary. These attributes are private before core 2.19."""
    host, task, outcome = (getattr(result, name, None) or _private(result, name) for name in ("host", "task", "result"))
    return host.get_name(), task, outcome


def _private(of: Any, name: str) -> Any:
    return getattr(of, f"_{name}", None)


def _is_rescued(task: Any) -> bool:
    """Return whether an enclosing block rescues the task's failure. A block does not rescue its own rescue tasks."""
    within = task
    block = _private(task, "parent")
    while block is not None:
        rescuers = getattr(block, "rescue", None) or []
        if rescuers and _private(within, "uuid") not in [_private(rescuer, "uuid") for rescuer in rescuers]:
            return True
        within, block = block, _private(block, "parent")
    return False
