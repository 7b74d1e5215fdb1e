#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The module `ec2_facts`."""

DOCUMENTATION = r"""
module: ec2_facts
short_description: Read the identity and the network interfaces of a node in AWS
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Asks version 2 of the instance metadata service, and returns the fact that M(cloudvip.ha.vnic_facts) describes.
  - There, C(tenancy_id) is the account, C(compartment_id) the VPC, and C(vnic_id) the ID of a network interface.
extends_documentation_fragment: cloudvip.ha.attributes.info
attributes:
  facts:
    description: Returns facts of the host.
    support: full
options:
  metadata_url:
    description: Base address of the metadata service.
    type: str
    default: http://169.254.169.254/latest
"""

EXAMPLES = r"""
- name: Learn the node's network interfaces
  cloudvip.ha.ec2_facts:
"""

RETURN = r"""
ansible_facts:
  description: The fact C(cloudvip_vnic).
  returned: success
  type: dict
"""

from ipaddress import IPv4Network
from typing import Any, Callable, Dict

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import _host, _vnics

_MACS = "network/interfaces/macs/"


def gather(get: Callable[[str], str], host: _host.Host) -> Dict[str, Any]:
    """Return the fact, from a function that reads a path below meta-data/."""
    macs = sorted(
        (mac.rstrip("/") for mac in get(_MACS).split()), key=lambda mac: int(get(f"{_MACS}{mac}/device-number"))
    )
    vnics = []
    for mac in macs:
        subnet = IPv4Network(get(f"{_MACS}{mac}/subnet-ipv4-cidr-block"))
        vnics.append(
            {
                "vnicId": get(f"{_MACS}{mac}/interface-id"),
                "macAddr": mac,
                "privateIp": get(f"{_MACS}{mac}/local-ipv4s").split()[0],
                "subnetCidrBlock": str(subnet),
                "virtualRouterIp": str(subnet[1]),
            }
        )
    instance = {
        "id": get("instance-id"),
        "compartmentId": get(f"{_MACS}{macs[0]}/vpc-id"),
        "regionInfo": {"regionIdentifier": get("placement/region"), "realmDomainComponent": get("services/domain")},
        "availabilityDomain": get("placement/availability-zone"),
    }
    return _vnics.facts(instance, vnics, get(f"{_MACS}{macs[0]}/owner-id"), host)


def main() -> None:
    """Run the module."""
    options = {"metadata_url": {"type": "str", "default": "http://169.254.169.254/latest"}}
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)
    url = module.params["metadata_url"]
    try:
        token = _vnics.Metadata(url, headers={"X-aws-ec2-metadata-token-ttl-seconds": "300"}).get("api/token", "PUT")
        service = _vnics.Metadata(url, headers={"X-aws-ec2-metadata-token": token})
        fact = gather(lambda path: service.get(f"meta-data/{path}").strip(), _host.read_host())
    except (_vnics.MetadataError, _host.NodeError) as error:
        module.fail_json(msg=str(error))
    except (ValueError, IndexError) as error:
        module.fail_json(msg=f"metadata service: the answer is not understood: {error}")
    else:
        module.exit_json(changed=False, ansible_facts={"cloudvip_vnic": fact})


if __name__ == "__main__":
    main()
