# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect a bug report from the nodes, and write it to a file on the controller."""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._bug_report.steps import collect_for_report, connect_for_report, review_for_report, write_report

STEPS: Steps = {
    "connect": connect_for_report,
    "collect": collect_for_report,
    "review": review_for_report,
    "write": write_report,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param path: the report's file
    :param keep_addresses: whether to leave the addresses as they are, instead of replacing them
    """

    steps = STEPS
