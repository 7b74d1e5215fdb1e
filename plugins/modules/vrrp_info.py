#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: vrrp_info
short_description: Find out on which other hosts a VRRP daemon runs
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Sends an empty VRRP packet to each host. A host without a VRRP daemon, such as keepalived, replies with the ICMP
    error "protocol unreachable". A daemon ignores the packet.
  - A host counts as up if it accepts or refuses a connection to TCP port 22.
  - If a firewall drops the packet or the ICMP error, a host that is up counts as running a daemon.
  - Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  addresses:
    description: The IPv4 addresses of the hosts.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Ask whether keepalived still runs on a host
  cloudvip.ha.vrrp_info:
    addresses: [192.0.2.13]
  register: vrrp
"""

RETURN = r"""
running:
  description: The addresses of the hosts on which a VRRP daemon runs.
  returned: success
  type: list
  elements: str
  sample: [192.0.2.13]
"""

import socket
from typing import List, Sequence

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._unexpected import run_module

_VRRP = 112
# Linux's socket option IP_RECVERR, which reports all ICMP errors. Python does not define it.
_IP_RECVERR = 11
# The kernel reports an error of a raw socket only if the packet has at least this many bytes.
_SHORTEST = 8


def is_up(address: str) -> bool:
    """Return whether a host is up: it accepts or refuses a TCP connection to port 22."""
    try:
        socket.create_connection((address, 22), timeout=3).close()
    except ConnectionRefusedError:
        return True
    except OSError:
        return False
    return True


def accepts_vrrp(address: str) -> bool:
    """Return whether a host accepts VRRP packets, instead of replying with an ICMP error."""
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, _VRRP) as probe:
        probe.setsockopt(socket.IPPROTO_IP, _IP_RECVERR, 1)
        probe.settimeout(0.5)
        try:
            probe.connect((address, 0))
            # Send several times, because a packet may be lost.
            for _attempt in range(3):
                probe.send(bytes(_SHORTEST))
                try:
                    probe.recv(1)
                # Before Python 3.10, socket.timeout is not the same as TimeoutError.
                except socket.timeout:
                    continue
                # The host sent a VRRP advertisement, so it is a master.
                return True
        except OSError:
            return False
    return True


def running(addresses: Sequence[str]) -> List[str]:
    """Return the addresses of the hosts on which a VRRP daemon runs."""
    return [address for address in addresses if is_up(address) and accepts_vrrp(address)]


def main() -> None:
    module = AnsibleModule(
        argument_spec={"addresses": {"type": "list", "elements": "str", "required": True}}, supports_check_mode=True
    )
    module.exit_json(changed=False, running=running(module.params["addresses"]))


if __name__ == "__main__":
    run_module(main)
