# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state file by which modules and the controller detect maintenance without running the node's agent."""

# Only the command `cloudvip maintenance` writes and deletes this file.
MAINTENANCE_FILE = "/var/lib/cloudvip/maintenance.json"
