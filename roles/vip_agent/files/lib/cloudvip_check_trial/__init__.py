# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial of new health checks, which the playbook brings along for one task. It is never installed on a node.

A new node has no program yet and an old one has another version. So the modules of `cloudvip` that this imports are
brought along too.
"""
