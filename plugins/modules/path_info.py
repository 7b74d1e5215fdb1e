#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: path_info
short_description: Find out how a node reaches the controller, its name servers and the cloud's API (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Covers only IPv4. Resolves O(api_hosts) through DNS, and sends no other packets.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  api_hosts:
    description: The names or addresses of the cloud's services.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Find out what a new route must not change
  cloudvip.ha.path_info:
    api_hosts: [iaas.eu-frankfurt-1.oraclecloud.com]
"""

RETURN = r"""
paths:
  description: For each destination, its C(address), a description (C(what)), and the C(interface) and gateway (C(via))
    of its route.
  returned: success
  type: list
  elements: dict
"""

import contextlib
import json
import os
import re
import socket
from typing import Dict, Iterator, List, Sequence, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._network.host import NodeError, run_program
from ..module_utils._unexpected import run_module

_IPV4 = r"(\d+\.\d+\.\d+\.\d+)"


def _read(path: str) -> str:
    with contextlib.suppress(OSError), open(path, encoding="utf-8", errors="replace") as file:
        return file.read()
    return ""


def ssh_clients(pid: int) -> List[str]:
    """Return the client address of a process's SSH session. sudo clears SSH_CONNECTION, so search the parents too."""
    found = re.findall(r"SSH_CONNECTION=" + _IPV4, _read(f"/proc/{pid}/environ"))
    parent = re.search(r"^PPid:\s+([1-9]\d*)", _read(f"/proc/{pid}/status"), re.MULTILINE)
    return found or (ssh_clients(int(parent.group(1))) if parent else [])


def needed(api_hosts: Sequence[str]) -> Iterator[Tuple[str, str]]:
    """Yield (address, description) for the SSH client, the name servers and the cloud's API hosts."""
    for address in ssh_clients(os.getpid()):
        yield address, "where this run's SSH comes from"
    # The second file lists the upstream name servers of systemd-resolved.
    servers = _read("/etc/resolv.conf") + _read("/run/systemd/resolve/resolv.conf")
    for address in re.findall(r"^nameserver\s+" + _IPV4, servers, re.MULTILINE):
        yield address, "a name server"
    for host in api_hosts:
        with contextlib.suppress(OSError, UnicodeError):
            for address in socket.gethostbyname_ex(host)[2]:
                yield address, f"the cloud's service {host}"


def paths(api_hosts: Sequence[str]) -> Iterator[Dict[str, str]]:
    """Yield the current route to each address from `needed`, unless it has none. Raises NodeError."""
    for address, description in dict(needed(api_hosts)).items():
        with contextlib.suppress(ValueError, LookupError):
            (route,) = json.loads(run_program(["ip", "-json", "-4", "route", "get", address]))
            yield {"address": address, "what": description, "interface": route["dev"], "via": route.get("gateway", "")}


def main() -> None:
    specification = {"api_hosts": {"type": "list", "elements": "str", "default": []}}
    module = AnsibleModule(argument_spec=specification, supports_check_mode=True)
    try:
        module.exit_json(changed=False, paths=list(paths(module.params["api_hosts"])))
    except NodeError as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    run_module(main)
