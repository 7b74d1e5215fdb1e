# SPDX-License-Identifier: GPL-3.0-or-later
"""The registry of cloud drivers. Each cloud is a subpackage that defines `CLOUD` (see driver.py), listed in CLOUDS."""

from cloudvip.clouds import aws, command, l2, oci, openstack

# Keyed by the value of "cloud" in the node's configuration.
CLOUDS = {
    "oci": oci.CLOUD,
    "openstack": openstack.CLOUD,
    "aws": aws.CLOUD,
    "command": command.CLOUD,
    "none": l2.CLOUD,
}
