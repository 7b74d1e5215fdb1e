# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the operations on a running cluster: move, maintenance, update, drill and removal."""
