# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find out a node's interfaces, addresses and identity. This runs on the nodes: Python 3.6, standard library only.

`host` reads the node itself. `instance_metadata`, `openstack_server` and `l2` build the fact ``cloudvip_vnic`` from
that. `managers` reads the network managers' configuration, from which `boot_addresses` finds the static addresses and
`persistence` those that a reboot would lose. `neighbours`, which the agent shares, probes for an address's owner.
"""
