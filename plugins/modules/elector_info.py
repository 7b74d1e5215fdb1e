#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: elector_info
short_description: Refuse an elector that is not on the node itself (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - This module is internal to the collection, and may change in any release.
  - Resolves the host on the node, and fails unless all its addresses are the node's own. It does not connect
    to the elector, which need not run yet.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  host:
    description: The host in the URL of C(cloudvip_elector). Not the whole URL, which may have a secret that gets
      logged.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Refuse an elector that is not on the node itself
  cloudvip.ha.elector_info:
    host: localhost
"""

RETURN = r"""
addresses:
  description: The IP addresses to which the host resolves on the node.
  returned: success
  type: list
  elements: str
  sample: [127.0.0.1]
"""

import ipaddress
import json
import socket
from typing import List

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._network import host as _host
from ..module_utils._unexpected import run_module

_REFUSAL = (
    "cloudvip_elector names {host}: expected the node itself, but {why}. Each node asks whether it leads, so they must "
    "not share one elector. Write http://127.0.0.1:8008/primary (/leader in a Patroni standby cluster), or give each "
    "node a cloudvip_elector with its own address. Nothing was touched."
)


def foreign(addresses: List[str]) -> List[str]:
    """Return the addresses that are not this node's own.

    :raises NodeError: when the interfaces cannot be read
    """
    parsed = [ipaddress.ip_address(address) for address in addresses]
    others = [address for address in parsed if not (address.is_loopback or address.is_unspecified)]
    if not others:
        return []
    # Read the interfaces instead of testing bind(), which accepts any address if ip_nonlocal_bind is set, as it often
    # is on hosts with VIPs.
    try:
        links = json.loads(_host.run_program(["ip", "-json", "address", "show"]))
    except ValueError as error:
        raise _host.NodeError(f"the output of ip is not understood: {error!r}") from error
    own = {entry.get("local") for link in links for entry in link.get("addr_info", [])}
    return [str(address) for address in others if str(address) not in own]


def main() -> None:
    module = AnsibleModule(argument_spec={"host": {"type": "str", "required": True}}, supports_check_mode=True)
    host = module.params["host"]
    try:
        found = socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)
        addresses = sorted({str(entry[4][0]).partition("%")[0] for entry in found})
        others = foreign(addresses)
    except _host.NodeError as error:
        module.fail_json(msg=str(error))
    except (OSError, UnicodeError) as error:
        module.fail_json(msg=_REFUSAL.format(host=host, why=f"this node cannot resolve the name ({error})"))
    else:
        if others:
            module.fail_json(msg=_REFUSAL.format(host=host, why=f"this node does not have {' or '.join(others)}"))
        module.exit_json(changed=False, addresses=addresses)


if __name__ == "__main__":
    run_module(main)
