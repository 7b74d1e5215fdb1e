# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The controller's steps of a playbook run: input validation, lock, preflight, drift detection, plan and verdict."""
