#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: ec2_facts
short_description: Read the identity and the network interfaces of a node in AWS
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Queries the instance metadata service (IMDSv2), and returns the fact that M(cloudvip.ha.vnic_facts) describes.
  - In that fact, C(tenancy_id) is the account, C(compartment_id) the VPC, and C(vnic_id) the ID of a network interface.
  - Each interface also has C(address_files), the network files that configure each further address of its subnet.
    If C(nm-cloud-setup) is enabled, that name stands among them for each address that the interface has now.
extends_documentation_fragment: [cloudvip.ha.attributes.info, cloudvip.ha.attributes.facts]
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

from ipaddress import IPv4Address, IPv4Network
from pathlib import Path
from typing import Any, Callable, Dict

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._network import host as _host
from ..module_utils._network import instance_metadata, managers
from ..module_utils._unexpected import run_module

_MACS = "network/interfaces/macs/"


def gather(get: Callable[[str], str], host: _host.Host, root: Path = Path("/")) -> Dict[str, Any]:
    """Return the ``cloudvip_vnic`` fact. `get` reads a path below meta-data/ from the instance metadata service."""
    # An IPv6-only or EFA-only interface has no IPv4 address, and cannot carry a VIP.
    macs = [mac.rstrip("/") for mac in get(_MACS).split()]
    macs = [mac for mac in macs if "local-ipv4s" in get(f"{_MACS}{mac}/").split()]
    primary = get("mac")
    if primary not in macs:
        raise instance_metadata.MetadataError(
            f"metadata service: {_MACS}{primary}/ has no local-ipv4s: expected an IPv4 address on the primary interface"
        )
    # Device numbers start at 0 on each network card, so they alone do not identify the primary interface.
    macs.sort(key=lambda mac: (mac != primary, int(get(f"{_MACS}{mac}/device-number"))))
    interfaces = []
    for mac in macs:
        subnet = IPv4Network(get(f"{_MACS}{mac}/subnet-ipv4-cidr-block"))
        interfaces.append(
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
    fact = instance_metadata.facts(instance, interfaces, get(f"{_MACS}{macs[0]}/owner-id"), host)
    files = managers.address_files(root)
    # nm-cloud-setup writes no file.
    if any(root.glob("etc/systemd/system/*.wants/nm-cloud-setup.*")):
        for address in {IPv4Address(each) for addresses in host.addresses.values() for each in addresses}:
            files.setdefault(address, []).append("nm-cloud-setup")
    for interface in fact["vnics"]:
        up = host.addresses.get(interface["interface"], ())
        interface["address_files"] = {
            # cloudvip may already have masked the file of amazon-ec2-net-utils under /run. So that file counts only
            # if the address is on the interface now.
            str(address): [path for path in paths if path.startswith("/etc/") or str(address) in up]
            for address, paths in files.items()
            if address in IPv4Network(interface["subnet_cidr"]) and str(address) != interface["private_ip"]
        }
    return fact


def main() -> None:
    options = {"metadata_url": {"type": "str", "default": "http://169.254.169.254/latest"}}
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)
    url = module.params["metadata_url"]
    try:
        token = instance_metadata.MetadataClient(url, headers={"X-aws-ec2-metadata-token-ttl-seconds": "300"}).get(
            "api/token", "PUT"
        )
        service = instance_metadata.MetadataClient(url, headers={"X-aws-ec2-metadata-token": token})
        fact = gather(lambda path: service.get(f"meta-data/{path}").strip(), _host.read_host())
    except (instance_metadata.MetadataError, _host.NodeError) as error:
        module.fail_json(msg=str(error))
    except (ValueError, IndexError) as error:
        module.fail_json(msg=f"metadata service: the answer is not understood: {error}")
    else:
        module.exit_json(changed=False, ansible_facts={"cloudvip_vnic": fact})


if __name__ == "__main__":
    run_module(main)
