# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan and apply a cluster's cloud objects from the controller, through the modules of each cloud."""
