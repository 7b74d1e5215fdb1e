# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The access rules of the application credential with which the nodes fence each other."""

import json

# These access rules match only a call's method and path, so they apply to every server of the project. The network
# rules are needed because Nova, to show a server, queries Neutron for its ports and security groups with the caller's
# token.
RULES = (
    {"service": "compute", "method": "GET", "path": "/**/servers/*"},
    {"service": "compute", "method": "POST", "path": "/**/servers/*/action"},
    {"service": "network", "method": "GET", "path": "/**/ports"},
    {"service": "network", "method": "GET", "path": "/**/security-groups"},
)
CREATE = (
    "To create it, run: openstack application credential create cloudvip-fencing --role member "
    f"--access-rules '{json.dumps(RULES)}'. Then write its ID and its secret into clouds.yaml, as docs/fencing.md shows"
)
