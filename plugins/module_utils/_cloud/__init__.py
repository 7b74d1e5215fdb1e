# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Controller code shared by all clouds: applying a plan, the ownership rule, and planning security groups."""
