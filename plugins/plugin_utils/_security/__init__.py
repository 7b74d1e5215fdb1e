# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Judge the security rules of a cloud: which connections the nodes' interfaces admit, and which rule would help."""
