# SPDX-License-Identifier: GPL-3.0-or-later
"""When the watchdog that a run leaves on a node runs its script."""

import os
import subprocess
from unittest.mock import Mock

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run import lock, watchdog

HELD, EXPIRED = "999999999", "0"


@pytest.fixture
def watch(tmp_path):
    """Return a function that runs the watchdog and returns its output. Each sleep ends with the next of `leases`."""

    def run(script, *leases):
        task, file, queue = Mock(check_mode=False), tmp_path / "lock", tmp_path / "leases"
        task.command.return_value = {"rc": 0}
        watchdog.arm_watchdog(task, unit="u.service", script=script, arguments=["n1"])
        queue.write_text("".join(f"{lease}\n" for lease in leases))
        sleep = f"""#!/bin/sh
        echo "slept $1"; lease=$(head -n 1 {queue}); sed -i 1d {queue}; rm -f {file}
        test -z "$lease" || printf 'a run\\n%s\\n' "$lease" > {file}
        """
        (tmp_path / "sleep").write_text(sleep)
        (tmp_path / "sleep").chmod(0o755)
        argv = task.command.call_args.args[0]
        shell = [each.replace("$$", "$").replace(lock.FILE, str(file)) for each in argv[argv.index("/bin/sh") :]]
        environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
        return subprocess.check_output(shell, env=environment, cwd=tmp_path, text=True, timeout=20).splitlines()

    return run


@pytest.mark.parametrize("last", [EXPIRED, ""], ids=["the lease expires", "the run removes it"])
def test_the_script_runs_only_when_no_playbook_holds_the_lock(watch, last):
    assert watch('echo "ran $1"', HELD, HELD, last) == ["slept 60", "slept 5", "slept 5", "ran n1"]


def test_a_script_that_fails_is_repeated_but_not_during_another_run(watch):
    fails_once = "echo ran; test -e tried || { touch tried; exit 1; }  # a comment"

    assert watch(fails_once, EXPIRED, HELD, EXPIRED) == ["slept 60", "ran", "slept 5", "slept 5", "ran"]
