# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Code shared by the OpenStack modules: the API client, errors, and a record and a planner for each kind of object."""
