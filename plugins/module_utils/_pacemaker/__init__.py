# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Read and edit the configuration of Pacemaker and corosync. This runs on the nodes: Python 3.6, standard library.

`cib` and `cib_groups` edit the CIB, `cib_simulation` compares two CIBs with crm_simulate, `unfenced` finds the lost
nodes that await fencing, and `totem` lists the options of corosync that a user may set.
"""
