# SPDX-License-Identifier: GPL-3.0-or-later
"""Try new health checks before they take effect. The playbook ships this package for one task and never installs it.

A new node has no agent yet, and an existing node may have another version. So the playbook also ships the `cloudvip`
modules that this package imports.
"""
