# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation that the OpenStack modules share."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  cloud:
    description:
      - The name of the cloud in C(clouds.yaml).
      - Without it, E(OS_CLOUD) is used, or the variables E(OS_AUTH_URL) and so on that an openrc file sets.
    type: str
  config_file:
    description:
      - The file C(clouds.yaml).
      - Without it, E(OS_CLIENT_CONFIG_FILE) is used, or the first C(clouds.yaml) in the current directory,
        C(~/.config/openstack) and C(/etc/openstack), as for every OpenStack tool.
    type: path
  region_name:
    description: The region. By default, that of the cloud's entry in C(clouds.yaml), or E(OS_REGION_NAME).
    type: str
  timeout:
    description:
      - For how many seconds to retry a call that fails temporarily.
      - That is HTTP 429, 502, 503, 504, or no answer at all. A single call waits for C(api_timeout) of the cloud's
        entry, by default 30 seconds.
    type: int
    default: 60
attributes:
  action_group:
    description: C(module_defaults) of C(group/cloudvip.ha.openstack) apply to all modules of the group.
    support: full
    membership: [cloudvip.ha.openstack]
requirements:
  - python >= 3.10
  - openstacksdk >= 4.2.0
"""

    # The option `ports`. Each module adds its own description, and `required` or `default`.
    PORTS = r"""
options:
  ports:
    type: list
    elements: dict
    suboptions:
      instance_id:
        description: The UUID of the server. If it is empty, the port is found by the address alone.
        type: str
      address:
        description: One of the server's own addresses in the network.
        type: str
        required: true
      mac_address:
        description:
          - The MAC address of the server in the network.
          - Only needed if the address alone fits several ports, as where networks have the same range.
        type: str
"""
