# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the agent (the program `cloudvip`) and its configuration, which the role `vip_agent` installs on a node."""
