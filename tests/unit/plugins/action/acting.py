# SPDX-License-Identifier: GPL-3.0-or-later
"""Run an action without Ansible, with fake results for its commands on the node."""

import json
from types import SimpleNamespace

from ansible_collections.cloudvip.ha.plugins.action.agent import ActionModule as Agent
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base import action as base


def said(value, rc=0):
    """Return the result of a command that prints `value` as JSON."""
    return {"rc": rc, "stdout": json.dumps(value), "stderr": ""}


def action(monkeypatch, answer, node="vr1", kind=Agent):
    """Return an action with a fake clock, whose commands are answered by `answer`.

    The action records its commands in `calls`, and its progress messages in `told`.
    """
    clock = SimpleNamespace(now=0)

    def sleep(seconds):
        clock.now += seconds

    monkeypatch.setattr(base, "time", SimpleNamespace(monotonic=lambda: clock.now, sleep=sleep))
    made = object.__new__(kind)
    made.calls, made.told = [], []

    def command(argv):
        made.calls.append(" ".join(argv[1:]))
        return answer(made.calls)

    task = SimpleNamespace(check_mode=False)
    vars(made).update(_task=task, variables={"inventory_hostname": node}, command=command, progress=made.told.append)
    return made
