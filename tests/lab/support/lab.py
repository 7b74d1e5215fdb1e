# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's command line, its cloud's API, and the playbook runs against it."""

import json
import os
import re
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import oci
import pytest

from lab import host
from lab.cloud import admin
from lab.control import Control, LabError
from lab.nodes import inside, podman

ROOT = Path(__file__).resolve().parents[3]
BIN = Path(sys.executable).parent
ENVIRONMENT = {**os.environ, "PATH": f"{BIN}:{os.environ['PATH']}", "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
_FAILED = re.compile(r"^(fatal|failed): ", re.MULTILINE)
_RECAP = re.compile(r"^(\S+)\s*: ok=(\d+)\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)", re.MULTILINE)


def wait_until(what, condition, seconds=30):
    """Return the first true result of `condition`. Fail the test if there is none in time."""
    deadline = time.monotonic() + seconds
    while True:
        answer = condition()
        if answer:
            return answer
        if time.monotonic() > deadline:
            pytest.fail(f"not within {seconds:.0f} s: {what} (last answer: {answer!r})")
        time.sleep(0.1)


@dataclass(frozen=True)
class Play:
    """A finished ansible-playbook run."""

    returncode: int
    output: str

    @property
    def changed(self) -> dict[str, int]:
        """Host -> number of changed tasks."""
        return {m[1]: int(m[3]) for m in _RECAP.finditer(self.output)}

    @property
    def listed(self) -> list[str]:
        """The list of changes, from the summary of the collection's callback."""
        found = re.search(r"^(?:Changed|Would change):\n((?:  .*\n)+)", self.output, re.MULTILINE)
        return [line.strip() for line in found[1].splitlines()] if found else []

    @property
    def failure(self) -> str:
        """The output of the first failed tasks and of the run's end. Other nodes may print pages after a failure."""
        failed = [
            task[-2500:] for task in re.split(r"\n(?=TASK |RUNNING HANDLER )", self.output) if _FAILED.search(task)
        ]
        return "\n[…]\n".join([*failed[:3], self.output[-2500:]])


class Lab:
    def __init__(self):
        self.control = Control()
        # The recipe of the running cluster, or None if the next test has to restore its cluster.
        self.current = None
        # "build" for each first playbook run on new nodes, and "run" for each further one.
        self.runs = []
        self._is_bare = True

    def run(self, *arguments, check=True, stdin=""):
        """Run the command `lab`."""
        daemon = host.daemon_pid()
        done = subprocess.run(
            [str(BIN / "lab"), *arguments], input=stdin, capture_output=True, text=True, check=False, env=ENVIRONMENT
        )
        if arguments[0] in ("reset", "restore") or host.daemon_pid() != daemon:
            self.current, self._is_bare = None, arguments[0] != "restore"
        if check and done.returncode != 0:
            pytest.fail(f"lab {' '.join(arguments)}: rc {done.returncode}\n{done.stdout}\n{done.stderr}")
        return done

    def up(self, *options):
        """Replace the running lab with a new one."""
        self.down()
        self.run("up", *options)
        return self.control.status()

    def down(self):
        self.run("down")

    def reset(self):
        self.control.clear_faults()
        self.run("reset", "--fresh-cloud")

    def count_run(self):
        self.runs.append("build" if self._is_bare else "run")
        self._is_bare = False

    def shell(self, commands, status=0, **environment):
        """Run commands of the manual on this machine, assert their exit status, and return their output."""
        assert commands
        for _ in range(commands.count("ansible-playbook ")):
            self.count_run()
        done = subprocess.run(
            ["sh", "-ec", f"exec 2>&1\n{commands}"],
            cwd=ROOT, env=ENVIRONMENT | environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
        )  # fmt: skip
        assert done.returncode == status, done.stdout[-6000:]
        return done.stdout

    def netns(self, node: str) -> Path:
        """The network namespace of a node. A power cut replaces it."""
        return podman.netns(inside.init(node))

    def sh(self, node: str, command: str, *, check: bool = True) -> str:
        """Run a shell command on a node as root. Returns its standard output."""
        try:
            argv = inside.argv(node, ["sh", "-c", command])
        except LabError as error:
            if check:
                pytest.fail(f"{command}: {error}")
            return ""
        done = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        if check and done.returncode != 0:
            pytest.fail(f"{node}: {command}: rc {done.returncode}\n{done.stdout}\n{done.stderr}")
        return done.stdout

    def addresses(self, node: str) -> set[str]:
        """The addresses on a node's interfaces, except the VIPs that linger on lo."""
        links = json.loads(self.sh(node, "ip -json address"))
        return {address["local"] for link in links if link["ifname"] != "lo" for address in link["addr_info"]}

    def drill(self, kind: str, *arguments: str) -> dict[str, Any]:
        report: dict[str, Any] = json.loads(self.run("drill", kind, "--json", *arguments).stdout)
        return report

    def holders(self) -> dict[str, str | None]:
        """Address -> the node that the cloud delivers it to."""
        status = self.control.status()
        return {f.address: status.holder(f) for f in status.floating}

    def network(self) -> oci.core.VirtualNetworkClient:
        """The cloud's API as its administrator sees it, through the unmodified SDK."""
        return admin.client(oci.core.VirtualNetworkClient)

    def compute(self) -> oci.core.ComputeClient:
        return admin.client(oci.core.ComputeClient)

    def identity(self) -> oci.identity.IdentityClient:
        return admin.client(oci.identity.IdentityClient)
