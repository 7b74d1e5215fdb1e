#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: vnic_facts
short_description: Read a node's identity and network interfaces
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - In Oracle Cloud, queries version 2 of the instance metadata service for the node's identity and VNICs.
  - In OpenStack, reads the server's identity from the metadata service, the config drive or the firmware.
  - Finds the Linux interface of each VNIC by its MAC address, never by an index or a name.
  - Reports whether the interface of each VNIC has its address now, and whether the role P(cloudvip.ha.vip_agent#role)
    configures it.
  - Needs Python, iproute2 and systemd on the node, and root once the role has written its configuration there.
extends_documentation_fragment: [cloudvip.ha.attributes.info, cloudvip.ha.attributes.facts]
options:
  cloud:
    description:
      - The cloud in which the node runs.
      - With V(oci), the module asks the metadata service of Oracle Cloud.
      - With V(none), for a plain network, it returns the interfaces that have an address, and first the one with the
        default route. They have no OCIDs, so RV(ansible_facts.cloudvip_vnic.vnics[].vnic_id) is the MAC address.
      - With V(openstack), it returns the same interfaces, and the ids of the server and its project. It asks the
        metadata service first. If that does not answer, it reads the config drive, mounted or not, and then the
        firmware. Only root may read these two. If the server remains unknown, the module warns and returns empty ids.
    type: str
    choices: [oci, openstack, none]
    default: oci
  metadata_url:
    description:
      - Base address of the metadata service.
      - By default C(http://169.254.169.254/opc/v2), or C(http://169.254.169.254/openstack/latest) in OpenStack.
    type: str
  timeout:
    description: Time that one attempt may take, in seconds. By default 5, or 3 in OpenStack.
    type: float
  retries:
    description: Attempts after the first one, one second apart. By default 3, or none in OpenStack.
    type: int
"""

EXAMPLES = r"""
- name: Learn the node's VNICs
  cloudvip.ha.vnic_facts:

- name: Learn which OpenStack server the node is, and its interfaces
  cloudvip.ha.vnic_facts:
    cloud: openstack
  become: true
"""

RETURN = r"""
ansible_facts:
  description: The facts.
  returned: success
  type: complex
  contains:
    cloudvip_vnic:
      description: The node in the cloud.
      returned: success
      type: dict
      contains:
        instance_id:
          description: OCID of the instance, or UUID of the OpenStack server; a MAC address in a plain network.
          type: str
        tenancy_id:
          description: OCID of the tenancy, or id of the OpenStack project.
          type: str
        compartment_id:
          description: OCID of the instance's compartment.
          type: str
        region:
          description: Identifier of the region.
          type: str
          sample: eu-frankfurt-1
        realm_domain:
          description: Second part of the names of the region's API endpoints.
          type: str
          sample: oraclecloud.com
        availability_domain:
          description: Name of the availability domain.
          type: str
        fault_domain:
          description: Name of the fault domain.
          returned: in Oracle Cloud
          type: str
          version_added: "0.3.0"
        network_managers:
          description: NetworkManager and systemd-networkd, if they run on the node.
          type: list
          elements: str
          sample: [systemd-networkd]
        boot_addresses:
          description: The further static addresses that the interfaces get at boot, each with its place in the
            network configuration.
          returned: if there are any
          type: dict
        applied_model:
          description: The cluster's model that the last run has applied to the node, as JSON and without secrets. Empty
            on a new node.
          type: str
          version_added: "0.10.0"
        site:
          description: The settings of the cluster that the site playbook has applied to the node. Empty on a new node.
          type: dict
        vips:
          description: The addresses of the VIPs in the node's configuration, wherever they are now.
          type: list
          elements: str
          version_added: "0.2.0"
        claims:
          description: The VIP groups that the node serves, each with C(group), C(addresses) and C(virtual_router_id).
          returned: if there are any
          type: list
          elements: dict
          version_added: "0.7.0"
        vnics:
          description: The VNICs, the primary one first.
          type: list
          elements: dict
          contains:
            vnic_id:
              description: OCID of the VNIC.
              type: str
            mac:
              description: MAC address in lower case.
              type: str
            private_ip:
              description: Primary private address. In a plain network, it is an IPv6 address if there is no other.
              type: str
            subnet_cidr:
              description: The subnet of the VNIC.
              type: str
            ipv6_subnet_cidr:
              description: The IPv6 network of the subnet, null where it has none.
              type: str
            further_cidrs:
              description: The subnet's other IPv4 and IPv6 blocks.
              returned: in Oracle Cloud, if there are any
              type: list
              elements: str
              sample: [198.51.100.0/24]
              version_added: "0.9.0"
            answers_for_others:
              description: Whether neighbours may send ARP requests to this interface for an address on another one,
                such as C(lo).
              returned: in a plain network, if true
              type: bool
              version_added: "0.2.0"
            other_addresses:
              description: The interface's own addresses in further subnets.
              returned: in a plain network, if there are any
              type: list
              elements: str
              sample: [198.51.100.11/24]
              version_added: "0.2.0"
            routed_networks:
              description: The networks around the address of a further interface that has only a /32.
              returned: in a plain network, if there are any
              type: list
              elements: str
              sample: [10.0.0.0/16]
            virtual_router_ip:
              description: The subnet's gateway.
              type: str
            ipv6_virtual_router_ip:
              description: The subnet's gateway for IPv6, null where it has none.
              type: str
            interface:
              description: Linux interface with this MAC address, null where there is none.
              type: str
            addressed:
              description:
                - Whether the primary private address is on the interface now.
                - An address from a generated or temporary profile of NetworkManager does not count, unless the
                  interface already carries a VIP, a further address or the default route.
              type: bool
            needs_ocid:
              description: Whether Oracle's C(ocid) seems to have configured the address. Such an address does not count
                for C(addressed) either.
              returned: if true
              type: bool
              version_added: "0.3.0"
            transient:
              version_added: 0.6.0
              description: Whether the primary private address is in no network manager's configuration, and was added
                after the boot or by Oracle's oci-utils.
              returned: if true, and cloudvip does not configure the interface
              type: bool
            transient_routes:
              version_added: 0.6.0
              description: The destinations of the routes that C(ip route add) has led through a C(transient) interface.
              returned: if there are any
              type: list
              elements: str
            has_profile:
              version_added: 0.6.0
              description: Whether NetworkManager has activated a profile on a C(transient) interface.
              returned: if true
              type: bool
            further_addresses:
              version_added: 0.6.0
              description: The other IPv4 addresses that are neither VIPs nor in a network manager's configuration.
              returned: if there are any
              type: list
              elements: str
            mtu:
              version_added: 0.6.0
              description: The MTU of a C(transient) interface, or the one that cloudvip configures unless a VIP
                has C(mtu).
              returned: for these interfaces
              type: int
            network_file:
              description: The file with which systemd-networkd configures the interface, or null.
              type: str
              sample: /run/systemd/network/10-netplan-ens3.network
            permanent:
              description: Whether this is the interface's original MAC address, the only one that NetworkManager knows.
              type: bool
            owned:
              description:
                - Whether cloudvip configures the interface, by C(/etc/cloudvip/config.json) of the node.
                - Also true if it did, and its rule for the primary private address still exists.
              type: bool
            table:
              description:
                - The routing table for the replies of the VIPs on the interface, or null.
                - If cloudvip configures the interface, its primary private address uses this table too.
              type: int
              sample: 7000
            way_out:
              description: Whether the interface has the default route, or the node has no default route.
              type: bool
"""

from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._network import boot_addresses, instance_metadata, l2, openstack_server
from ..module_utils._network import host as _host
from ..module_utils._unexpected import run_module

# The defaults for each cloud's metadata service: URL, timeout in seconds, retries and HTTP headers. OpenStack gets no
# retries, because many of its networks have no such service, and the node has other sources there.
SERVICES = {
    "oci": ("http://169.254.169.254/opc/v2", 5.0, 3, instance_metadata.HEADERS),
    "openstack": ("http://169.254.169.254/openstack/latest", 3.0, 0, {}),
}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "cloud": {"type": "str", "choices": ["oci", "openstack", "none"], "default": "oci"},
            "metadata_url": {"type": "str"},
            "timeout": {"type": "float"},
            "retries": {"type": "int"},
        },
        supports_check_mode=True,
    )
    cloud = module.params["cloud"]
    try:
        host = _host.read_host()
        if cloud == "none":
            fact = l2.gather(host)
        elif cloud == "openstack":
            fact = l2.gather(host, has_ports=True)
            server = openstack_server.identify(_metadata(module.params))
            fact.update(instance_id=server.instance_id, tenancy_id=server.project_id)
            if server.problems:
                module.warn(
                    f"It is unknown which OpenStack server this node is: {'; '.join(server.problems)}. "
                    "Its ports can only be found by their addresses."
                )
        else:
            fact = instance_metadata.gather(_metadata(module.params), host)
        own = {each["interface"]: each["private_ip"] for each in fact["vnics"]}
        static = boot_addresses.read(host, own, _host.run_program)
    except (instance_metadata.MetadataError, _host.NodeError) as error:
        module.fail_json(msg=str(error))
    else:
        further = {address: place for address, place in static.items() if address not in own.values()}
        if further:
            fact["boot_addresses"] = further
        module.exit_json(changed=False, ansible_facts={"cloudvip_vnic": fact})


def _metadata(params: Mapping[str, Any]) -> instance_metadata.MetadataClient:
    """Return a client of the cloud's metadata service. The module's options override the cloud's defaults."""
    url, timeout, retries, headers = SERVICES[params["cloud"]]
    return instance_metadata.MetadataClient(
        params["metadata_url"] or url,
        timeout if params["timeout"] is None else params["timeout"],
        retries if params["retries"] is None else params["retries"],
        headers=headers,
    )


if __name__ == "__main__":
    run_module(main)
