# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out what the kernel does with a connection, by sending its packets through a private copy of the node's network.

The copy is a network namespace of a thread, and ends with it. Nothing here changes the node. trial.py is the entry.
"""
