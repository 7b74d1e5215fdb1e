# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ansible-playbook, and copies of the collection."""

import json
import subprocess
from pathlib import Path

from lab import paths
from tests.integration.collection import package
from tests.lab.support.lab import ROOT


def copy_of_checkout(directory: Path) -> Path:
    """Copy this checkout's files into a directory, where a test may change them."""
    package.checkout(directory)
    return directory


def unpack(commit: str, checkout: Path) -> None:
    """Put a released version into a directory."""
    done = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=False)
    assert done.returncode == 0, f"this clone lacks the released commit {commit}: {done.stderr.decode()}"
    subprocess.run(["tar", "--extract", "--directory", checkout], input=done.stdout, check=True)


def extra(**variables) -> tuple[str, str]:
    """Return the arguments of ansible-playbook that set these extra variables."""
    return "-e", json.dumps(variables)


def as_host(client: str, directory: Path) -> list[str]:
    """The options of ansible-playbook that make a client of the lab a host of the inventory."""
    python = directory / f"{client}-python"
    python.write_text(f'#!/bin/sh\nexec ip netns exec {paths.client_netns(client)} /usr/bin/python3 "$@"\n')
    python.chmod(0o755)
    variables = {"ansible_connection": "local", "ansible_python_interpreter": str(python)}
    hosts = directory / f"{client}.json"
    hosts.write_text(json.dumps({"ungrouped": {"hosts": {client: variables}}}))
    return ["-i", str(hosts)]
