# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Collect, anonymize and write the bug report file of playbooks/report.yml."""
