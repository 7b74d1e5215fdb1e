# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The record: each node's list of the changes that the roles have made, from which a teardown undoes them.

`store` reads and writes the record, `marks` recognises our files that the record lacks, and `removal` undoes
the recorded changes.
"""
