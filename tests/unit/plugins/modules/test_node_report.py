# SPDX-License-Identifier: GPL-3.0-or-later
"""A hanging command does not block the module node_report."""

from ansible_collections.cloudvip.ha.plugins.modules.node_report import run


def test_a_command_that_hangs_is_killed_although_its_child_keeps_the_output_pipe_open():
    output = run(["sh", "-c", "sleep 600 & wait"], 0.1)

    assert (output["rc"], output["stderr"]) == (1, "sh did not finish within 0.1 s")
