# SPDX-License-Identifier: GPL-3.0-or-later
"""Undo each thing that a cluster has been given, one at a time, and see whether its verdict still tells the truth."""
