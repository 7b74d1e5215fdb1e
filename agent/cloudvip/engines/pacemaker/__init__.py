# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine `pacemaker`: the resource agents, the fence agent, and the cluster's status, moves and maintenance."""
