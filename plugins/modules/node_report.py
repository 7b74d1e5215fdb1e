#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: node_report
short_description: Collect a node's part of a bug report, without secrets (internal)
version_added: "0.4.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Runs commands and reads files. If one of them fails, the module returns the error and does not fail itself.
  - Masks the secrets of the node's hooks, health checks, fence devices and resources before anything leaves the node.
    The inventory may no longer have them.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  sources:
    description: The sources by name. Each has either the C(path) of a file, or a command's C(argv) and C(timeout) in
      seconds.
    type: dict
    required: true
  packages:
    description: The packages of which to return the version.
    type: list
    elements: str
    default: []
  public_words:
    description: Words that the report shows anyway, such as the names of nodes. They are not masked.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Read the addresses
  cloudvip.ha.node_report:
    sources:
      addresses: {argv: [ip, address], timeout: 10}
"""

RETURN = r"""
outputs:
  description: For each source C(rc), C(stdout) and C(stderr). C(missing) is true if there is no such file or program.
  returned: always
  type: dict
versions:
  description: The versions of the operating system, the kernel, Python, and the installed packages.
  returned: always
  type: dict
"""

import contextlib
import json
import os
import platform
import re
import signal
import subprocess
from typing import Any, Dict, Iterator, List, Mapping, Sequence, Set
from xml.etree import ElementTree

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._record.disk import local
from ..module_utils._secrets.masking import secrets_in
from ..module_utils._secrets.redaction import redact, redact_values
from ..module_utils._unexpected import run_module

Output = Dict[str, Any]

# Files that contain secrets, each with the variable whose masking rules find those secrets. The content of these files
# is never returned.
SECRET_FILES = {
    "/etc/cloudvip/check*.json": "cloudvip_checks",
    "/etc/cloudvip/command-secrets.json": "cloudvip_command_secrets",
    "/etc/cloudvip/fence-devices.json": "cloudvip_fence_device",
    "/etc/cloudvip/fencing.json": "fencing",
    "/etc/cloudvip/notify.json": "cloudvip_notify",
    "/run/cloudvip/token.json": "token",
}
_QUERY_SECONDS = 15
_LARGEST_FILE = 4 * 2**20


def failed(reason: str, missing: bool = False) -> Output:
    """Return the result for a file that could not be read, or a command that could not be run."""
    return {"rc": 1, "stdout": "", "stderr": reason, "missing": missing}


def read(path: str) -> Output:
    """Return a file's text, up to _LARGEST_FILE, in the form of a command's result."""
    try:
        with local(path).open(encoding="utf-8", errors="replace") as file:
            return {"rc": 0, "stdout": file.read(_LARGEST_FILE), "stderr": ""}
    except OSError as error:
        return failed(f"{path}: {error.strerror}", isinstance(error, FileNotFoundError))


def run(argv: Sequence[str], timeout: float) -> Output:
    """Return a command's exit status and output. After the timeout, kill the command and its children."""
    program = str(local(argv[0])) if os.path.isabs(argv[0]) else argv[0]
    # Under sudo, PATH may lack the sbin directories.
    environment = {**os.environ, "LC_ALL": "C.UTF-8", "PATH": os.environ.get("PATH", os.defpath) + ":/usr/sbin:/sbin"}
    try:
        process = subprocess.Popen(
            [program, *argv[1:]], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
            env=environment, start_new_session=True, encoding="utf-8", errors="replace",
        )  # fmt: skip
    except OSError as error:
        return failed(f"{argv[0]}: {error.strerror}", isinstance(error, FileNotFoundError))
    try:
        stdout, stderr = process.communicate(timeout=timeout)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        return failed(f"{argv[0]} did not finish within {timeout:g} s")
    return {"rc": process.returncode, "stdout": stdout, "stderr": stderr}


def resource_parameters(cib: str) -> Iterator[Dict[str, str]]:
    """Yield the parameters of each Pacemaker resource with a third-party agent, because they may be secret."""
    for resource in ElementTree.fromstring(cib).iter("primitive"):
        if resource.get("provider") != "cloudvip" and resource.get("type") != "fence_cloudvip":
            pairs = resource.iterfind("instance_attributes/nvpair")
            yield {pair.get("name", ""): pair.get("value", "") for pair in pairs}


def known_secrets() -> Set[str]:
    """Return the secrets in the node's cloudvip files and in Pacemaker's resource parameters."""
    found: Set[str] = set()
    for pattern, variable in SECRET_FILES.items():
        for file in local(pattern).parent.glob(os.path.basename(pattern)):
            with contextlib.suppress(OSError, ValueError):
                found.update(secrets_in(variable, json.loads(file.read_text(encoding="utf-8"))))
    with contextlib.suppress(ValueError, KeyError, TypeError, AttributeError):
        for test in json.loads(read("/etc/cloudvip/config.json")["stdout"])["site"]["tests"].values():
            found.update(secrets_in("cloudvip_services[0].test", test))
    with contextlib.suppress(ElementTree.ParseError):
        for parameters in resource_parameters(run(["cibadmin", "--query"], _QUERY_SECONDS)["stdout"]):
            found.update(secrets_in("cloudvip_services[0].options", parameters))
    return found


def without_secrets(output: Output, secrets: Set[str]) -> Output:
    """Return an output with its secrets masked. JSON stays valid."""
    try:
        stdout = json.dumps(redact_values(json.loads(output["stdout"]), secrets))
    except ValueError:
        stdout = redact(output["stdout"], secrets)
    return {**output, "stdout": stdout, "stderr": redact(output["stderr"], secrets)}


def versions(packages: List[str]) -> Mapping[str, str]:
    """Return the versions of the operating system, the kernel, Python, and each of `packages` that is installed."""
    release = re.search(r"(?m)^PRETTY_NAME=[\"']?([^\"'\n]*)", read("/etc/os-release")["stdout"])
    queries = (
        ["dpkg-query", "--show", "--showformat=${db:Status-Status} ${Package} ${Version}\n"],
        ["rpm", "--query", "--queryformat=installed %{NAME} %{VERSION}-%{RELEASE}\n"],
    )
    listed = "".join(run([*query, *packages], _QUERY_SECONDS)["stdout"] for query in queries if packages)
    return {
        "system": release.group(1) if release else "unknown",
        "kernel": f"{platform.release()} {platform.machine()}",
        "Python": platform.python_version(),
        **dict(re.findall(r"(?m)^installed (\S+) (\S+)$", listed)),
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "sources": {"type": "dict", "required": True},
            "packages": {"type": "list", "elements": "str", "default": []},
            "public_words": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    outputs = {
        name: read(source["path"]) if "path" in source else run(source["argv"], source["timeout"])
        for name, source in module.params["sources"].items()
    }
    secrets = known_secrets() - set(module.params["public_words"])
    module.exit_json(
        changed=False,
        outputs={name: without_secrets(output, secrets) for name, output in outputs.items()},
        versions=versions(module.params["packages"]),
    )


if __name__ == "__main__":
    run_module(main)
