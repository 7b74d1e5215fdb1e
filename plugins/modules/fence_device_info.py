#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: fence_device_info
short_description: Query fence devices for the power state of their nodes (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - This module is internal to the collection, and may change in any release.
  - Runs each agent with the action C(status), and gives it the options on its standard input.
  - Skips the query if these devices and their agents are already installed on the node. C(cloudvip doctor) monitors
    those, and a device that has broken since must not block every other change.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  devices:
    description: The result of P(cloudvip.ha.fence_devices#filter), as JSON.
    type: str
    required: true
  nodes:
    description: The nodes whose fence devices to query.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Ask for the power of the other node
  cloudvip.ha.fence_device_info:
    devices: "{{ cloudvip_nodes | cloudvip.ha.fence_devices(hostvars) | to_json }}"
    nodes: [n2]
"""

RETURN = r"""
answers:
  description:
    - For each node, C(power) is V(on), V(off), V(unknown), or empty if the device was not queried.
    - C(missing) is the agent's path if it is not installed. C(unknown) lists the device's options that the agent does
      not support, and C(options) then lists the supported ones. C(output) is the agent's output without secrets.
  returned: success
  type: dict
"""

import json
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Dict, Mapping, Optional, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._record.disk import content, local
from ..module_utils._unexpected import run_module

DEVICES_FILE = "/etc/cloudvip/fence-devices.json"
_SECONDS = 30
# Run fence agents in a minimal environment, as Pacemaker does: without proxy variables, for example. Most agents are
# Python programs, so suppress the warnings that would precede their output.
_ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C", "PYTHONWARNINGS": "ignore"}


def run(agent: str, options: Mapping[str, str]) -> Tuple[Optional[int], str]:
    """Run a fence agent with the options on its stdin. Return its exit status (None after a timeout) and output."""
    lines = "".join(f"{name}={value}\n" for name, value in options.items())
    try:
        done = subprocess.run(
            [agent], input=lines, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=_ENVIRONMENT, check=False,
            timeout=_SECONDS, encoding="utf-8", errors="replace",
        )  # fmt: skip
    except subprocess.TimeoutExpired:
        return None, f"no answer within {_SECONDS} s"
    return done.returncode, done.stdout


def program(device: Mapping[str, Any]) -> str:
    """Return the path of a device's fence agent. Pacemaker looks for fence agents only in /usr/sbin."""
    return str(local(f"/usr/sbin/{device['agent']}"))


def is_off_by_default(name: str, metadata: str) -> bool:
    """Return whether a fence agent's option is a flag that defaults to off. Mirrors the agent's `fence_flags.py`."""
    content = re.search(f'<parameter name="{re.escape(name)}".*?<content ([^>]*)', metadata, re.DOTALL)
    if not content:
        return name in ("ssl_insecure", "missing_as_off")
    return 'type="boolean"' in content[1] and not re.search('default="(1|yes|on|true)"', content[1], re.IGNORECASE)


def query(device: Mapping[str, Any]) -> Dict[str, Any]:
    """Check a fence device's agent and options, query its power status, and return its entry in `answers`."""
    agent = program(device)
    answer: Dict[str, Any] = {"missing": "", "options": [], "unknown": [], "power": "", "output": ""}
    if not os.access(agent, os.X_OK):
        return {**answer, "missing": agent}
    metadata = run(agent, {"action": "metadata"})[1].replace("-", "_")
    names = re.findall(r'<parameter name="([^"]+)"', metadata)
    # A fence agent ignores an unknown option and logs its value, which may be a password. So do not run the agent.
    unknown = [name for name in device["options"] if names and name.replace("-", "_") not in names]
    if unknown:
        return {**answer, "options": names, "unknown": unknown}
    left_out = [name for name in device.get("switched_off", ()) if is_off_by_default(name.replace("-", "_"), metadata)]
    options = {name: value for name, value in device["options"].items() if name not in left_out}
    status, output = run(agent, {**options, "action": "status"})
    if status == 0:
        power = "on"
    elif status == 2 and "status: off" in output.lower():
        power = "off"
    else:
        power = "unknown"
    for secret in device["secrets"]:
        output = output.replace(secret, "…")
    return {**answer, "power": power, "output": " ".join(output.split())[-500:]}


def is_installed(devices: Mapping[str, Any]) -> bool:
    """Return whether the node's fence-devices.json already contains exactly these devices."""
    try:
        return bool(json.loads(content(local(DEVICES_FILE)).decode()) == devices)
    except ValueError:
        return False


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "devices": {"type": "str", "required": True, "no_log": True},
            "nodes": {"type": "list", "elements": "str", "required": True},
        },
        supports_check_mode=True,
    )
    devices = json.loads(module.params["devices"])
    nodes = module.params["nodes"]
    try:
        if is_installed(devices):
            nodes = [node for node in nodes if not os.access(program(devices[node]), os.X_OK)]
        with ThreadPoolExecutor(max_workers=16) as pool:
            answers = dict(zip(nodes, pool.map(query, (devices[node] for node in nodes))))
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}")
    module.exit_json(changed=False, answers=answers)


if __name__ == "__main__":
    run_module(main)
