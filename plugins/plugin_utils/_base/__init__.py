# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Types, settings, errors and the base class of actions, which all other packages use."""
