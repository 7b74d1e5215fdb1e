# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Turn the nodes' status, doctor and history output into the controller's verdicts, tables and summaries."""
