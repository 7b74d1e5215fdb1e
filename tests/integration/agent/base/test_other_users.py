# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent runs and tests programs as an unprivileged user, without root's rights."""

import pytest
from cloudvip.base import process
from cloudvip.report import history
from cloudvip.report.doctor.hooks import _unusable_program

from tests.integration.agent.core.test_check_trial import program

pytestmark = pytest.mark.root
__all__ = ["program"]


def test_a_program_run_as_nobody_has_neither_the_uid_nor_the_unix_groups_of_root():
    assert process.run_as("nobody", ["id"]) == process.run(["id", "nobody"])


@pytest.mark.parametrize(("mode", "directory_mode"), [(0o700, 0o755), (0o711, 0o755), (0o755, 0o700)])
def test_a_hooks_permissions_are_checked_as_its_user_without_running_it(program, monkeypatch, mode, directory_mode):
    monkeypatch.setattr(history, "USER", "nobody")
    program.parent.chmod(0o777)
    assert (_unusable_program("hook", str(program)), program.with_name("ran").exists()) == (None, False)

    program.chmod(mode)
    program.parent.chmod(directory_mode)

    assert _unusable_program("hook", str(program)).text == "the user nobody may not run it"
