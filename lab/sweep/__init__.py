# SPDX-License-Identifier: GPL-3.0-or-later
"""Undo each item of a cluster's configuration, one at a time, and check that the cluster's verdict stays true."""
