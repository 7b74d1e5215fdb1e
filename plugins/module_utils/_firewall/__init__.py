# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Open a node's firewall. This runs on the nodes: Python 3.6 and the standard library only.

`trial` finds out where rules are needed, and `untried` keeps those that are there if no copy can be made. `iptables`,
`ufw` and `nftables` edit their texts, and the files `firewalld*` are for the module firewalld_policies.
"""
