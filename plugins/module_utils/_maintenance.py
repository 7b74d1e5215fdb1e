# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How modules and the controller recognise a node in maintenance without running its program."""

# Only `cloudvip maintenance` writes and deletes it.
MAINTENANCE_FILE = "/var/lib/cloudvip/maintenance.json"
