# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs with which the benchmark measures a process, lists its files and replays a node's answers."""

import hashlib
import json
import os
import subprocess
import sys

import pytest

from bench import answers, usage
from bench.rig import ROOT


def run(name, *arguments, **options):
    """Run a program of bench/ as a node does."""
    command = [sys.executable, "-IS", "-c", (ROOT / "bench" / name).read_text(), *map(str, arguments)]
    return subprocess.run(command, capture_output=True, text=True, check=False, **options)


def test_cpu_time_and_peak_memory_include_child_processes_but_not_the_measuring_process(tmp_path):
    child = f"{sys.executable} -IS -c 'x = bytearray(b\"x\") * 100_000_000; sum(range(10_000_000))'"
    with (tmp_path / "cgroup.procs").open("w") as procs:
        script = f"cat {procs.name}; test -e /proc/self/fd/{procs.fileno()} && echo leaked; {child}; exit 7"
        done = run("timed.py", procs.fileno(), "/bin/sh", "-c", script, pass_fds=[procs.fileno()])
    large, small = json.loads(done.stdout), json.loads(run("timed.py", -1, "/bin/true").stdout)

    assert (large["status"], done.stderr.strip()) == (7, "0")
    assert min((large["ended"] - large["began"]) / 1e9, large["cpu"]) > 0.05
    # A peak inherited from pytest would exceed 30 MB.
    assert small["peak"] < 30_000_000 < 100_000_000 < large["peak"]


@pytest.mark.parametrize("end", ["os._exit", "sys.exit"])
def test_a_trace_lists_the_imported_modules_and_the_executed_programs_that_exist(tmp_path, end):
    (tmp_path / "program").write_text(
        "import contextlib, os, subprocess, sys\nsubprocess.run(['false'])\nwith contextlib.suppress(OSError):\n"
        f"    for path in ('/bin/true', '/no/such/true'): os.posix_spawn(path, ['true'], {{}})\n{end}(int(sys.argv[1]))"
    )

    assert run("traced.py", tmp_path / "files", tmp_path / "program", 3).returncode == 3

    files = json.loads((tmp_path / "files").read_text())
    assert set(map(os.path.realpath, ("/bin/true", "/bin/false", sys.executable, subprocess.__file__))) <= set(files)
    assert "/no/such/true" not in files


def test_recorded_ssh_output_is_replayed_in_order_with_the_host_names_and_checksums_of_another_cluster(tmp_path):
    def ask(command):
        environment = {**os.environ, answers.FOLDER: str(tmp_path), answers.MODE: "replay"}
        argv = [answers.__file__, "-o", "ControlPersist=60s", f"{answers.network(3)}136.131", command]
        done = subprocess.run(argv, env=environment, input="module", capture_output=True, text=True, check=False)
        return done.returncode, done.stdout

    old, new = (f"BECOME-SUCCESS-{letter * 32}" for letter in "on")
    first, third = (hashlib.sha256(name).hexdigest() for name in (b"web001", b"web003"))
    address = f"{answers.network(1)}136.131"
    (tmp_path / first).write_text("web001")
    (tmp_path / f"{address}-0").write_text(f'0\n{old}\n{{"web001n1": "{address} 02:00:17:aa:bb:cc"}}')
    (tmp_path / f"{address}-1").write_text(f'4\n{{"/etc/name": {{"sha256": "{first}"}}}}')

    assert ask(f"sh -c 'echo {new} ; python3'") == (
        0,
        f'{new}\n{{"web003n1": "172.22.136.131 02:02:17:aa:bb:cc"}}',
    )
    assert ask("python3") == (4, f'{{"/etc/name": {{"sha256": "{third}"}}}}')


def test_the_cpu_time_of_a_unit_that_restarts_is_the_sum_of_its_runs():
    first = {("cloudvip-router", 1): 50.0, ("pacemaker", 2): 20.0, ("monitors", 300): 8.0}
    latest = {
        ("cloudvip-router", 1): 51.0,
        ("cloudvip-router", 3): 0.5,
        ("pacemaker", 2): 23.0,
        ("monitors", 300): 10.0,
    }

    assert usage.cpu_seconds(first, latest) == {"cloudvip-router": 1.5, "pacemaker": 1.0, "monitors": 2.0}
