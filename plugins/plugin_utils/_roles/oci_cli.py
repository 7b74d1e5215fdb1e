# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan how the role `oci_cli` installs Oracle's CLI, and run the preflight checks for that."""

from __future__ import annotations

import base64
import hashlib
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Literal

from .._base.action import Action
from .._base.problems import RefusalError

_DEFAULT_PYTHON = "/usr/bin/python3"
# The marker in a CLI defaults file that shows that this role has written the file.
_MARK = b"oci_cli of cloudvip"
# A Python script that prints the node's interpreter version, CPU architecture, and free MiB in /opt.
PROBE_SCRIPT = """\
import os, sys
disk = os.statvfs("/opt")
print(sys.implementation.name, "%d.%d" % sys.version_info[:2])
print(os.uname().machine)
print(disk.f_bavail * disk.f_frsize >> 20)
"""

# The inputs of the role `oci_cli` without their prefix, and its constants from `vars/main.yml`.
Options = Mapping[str, Any]


def input_problems(given: Options) -> list[str]:
    """Return errors if the wheel directory is missing, or if both a directory and an index are set."""
    problems = []
    directory = given["wheel_dir"]
    if directory and not Path(directory).expanduser().is_dir():
        problems.append(f"oci_cli_wheel_dir = '{directory}': expected a directory on the controller")
    if directory and given["has_index"]:
        problems.append("oci_cli_index_url, oci_cli_wheel_dir: expected one of them at the most")
    return problems


def installation(given: Options) -> dict[str, Any]:
    """Return the installation plan: the `provider` (package or wheels), the program's path, and pip's command."""
    # Prefer the distribution's package, unless the user has set a source or an interpreter for the wheels.
    wants_wheels = given["wheel_dir"] or given["has_index"] or given["python"] != _DEFAULT_PYTHON
    provider = "package" if given["package"] and not wants_wheels else "wheels"
    (version,) = re.findall(r"^oci-cli==(\S+)", given["wheels"], re.MULTILINE)
    # Each list of wheels gets its own directory, so an update never changes a CLI that may be running.
    release = f"{version}-{hashlib.sha256(given['wheels'].encode()).hexdigest()[:12]}"
    directory = f"{given['home']}/{release}"
    # The CLI reads these settings only from the environment.
    environment = {"OCI_METADATA_BASE_URL": given["metadata_url"]}
    if given["federation_endpoint"]:
        environment["OCI_CLI_FEDERATION_ENDPOINT"] = given["federation_endpoint"]
    return {
        "provider": provider,
        "program": "/usr/bin/oci" if provider == "package" else given["link"],
        "version": version,
        "release": release,
        "install_command": [
            # pip runs at the lowest priority, because the node may serve VIPs.
            "nice",
            "--adjustment=19",
            f"{directory}/bin/python",
            "-m",
            "pip",
            "install",
            "--require-hashes",
            "--no-deps",
            "--only-binary=:all:",
            "--no-cache-dir",
            "--disable-pip-version-check",
            "--no-input",
            "--requirement=/dev/stdin",
            *(("--no-index", f"--find-links={directory}/wheels") if given["wheel_dir"] else ()),
        ],
        "environment": environment,
    }


def defaults_problems(given: Options, content: bytes) -> list[str]:
    """Return an error if root's CLI defaults file was not written by this role, so that it is not overwritten."""
    return [] if _MARK in content else [f"{given['defaults']}: expected none, or the one of this role; move it away"]


def node_problems(given: Options, link: Mapping[str, Any], answer: str) -> list[str]:
    """Return the reasons why the wheels cannot be installed on a node.

    :param link: the result of the module `stat` for the path of the command `oci`
    :param answer: the output of the script `PROBE_SCRIPT`
    """
    python, machine, free = answer.splitlines()
    problems = []
    if link["exists"] and not link["islnk"]:
        problems.append(f"{given['link']}: expected nothing, or a link; this role did not create it, move it away")
    if python not in given["pythons"]:
        problems.append(f"oci_cli_python = '{given['python']}': expected {', '.join(given['pythons'])}; it is {python}")
    if machine not in given["machines"]:
        problems.append(f"processor {machine}: expected {' or '.join(given['machines'])}")
    if int(free) < given["megabytes"]:
        problems.append(f"/opt: expected {given['megabytes']} MiB of free space; there are {free}")
    return problems


def plan_oci_cli(
    task: Action, *, state: Literal["present", "absent"], has_index: bool, megabytes: int, options: dict[str, Any]
) -> dict[str, Any]:
    """Return the `installation`, and whether its virtual environment is `outdated`. Raises RefusalError.

    :param has_index: whether `oci_cli_index_url` is set. The URL is not passed, because it may contain a password
    """
    given = {**options, "has_index": has_index, "megabytes": megabytes}
    plan = installation(given)
    problems = input_problems(given)
    outdated = False
    if state == "present" and _stat(task, given["defaults"])["exists"]:
        content = task.module_or_refuse("ansible.builtin.slurp", {"src": given["defaults"]})["content"]
        problems += defaults_problems(given, base64.b64decode(content))
    if state == "present" and plan["provider"] == "wheels":
        link = _stat(task, given["link"])
        is_linked = link.get("lnk_target") == f"{given['home']}/{plan['release']}/bin/oci"
        # An upgrade of the distribution's Python can leave the environment without its interpreter or packages.
        outdated = not is_linked or task.command([given["link"], "--version"])["rc"] != 0
        if outdated:
            problems += _probe_node(task, given, link)
    if problems:
        raise RefusalError("\n".join(problems))
    return {**plan, "outdated": outdated}


def _stat(task: Action, path: str) -> dict[str, Any]:
    options = {"path": path, "get_checksum": False, "get_mime": False, "get_attributes": False}
    return dict(task.module_or_refuse("ansible.builtin.stat", options)["stat"])


def _probe_node(task: Action, given: Options, link: Mapping[str, Any]) -> list[str]:
    answer = task.command([given["python"], "-ISc", PROBE_SCRIPT])
    if answer["rc"] != 0:
        return [f"oci_cli_python = '{given['python']}': expected an interpreter that runs: {answer['stderr']}"]
    return node_problems(given, link, answer["stdout"])
