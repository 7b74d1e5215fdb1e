# SPDX-License-Identifier: GPL-3.0-or-later
"""`lab campaign`: inject random faults into a cluster, and check that it recovers.

The module `rounds` injects one fault at a time into any cluster. `history` generates overlapping faults for a two-node
cluster that the campaign builds itself.
"""
