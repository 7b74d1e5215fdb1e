# SPDX-License-Identifier: GPL-3.0-or-later
"""Pacemaker: its resource agents, its fence agent, and what it says of the cluster."""
