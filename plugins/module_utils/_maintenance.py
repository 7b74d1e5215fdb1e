# SPDX-License-Identifier: GPL-3.0-or-later
"""The state file by which modules and the controller detect maintenance without running the node's agent."""

# Only the command `cloudvip maintenance` writes and deletes this file.
MAINTENANCE_FILE = "/var/lib/cloudvip/maintenance.json"
