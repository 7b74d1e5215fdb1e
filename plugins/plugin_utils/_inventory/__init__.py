# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the clusters of an inventory, and validate the inventory as a whole."""
