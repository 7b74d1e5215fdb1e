# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The extra work of the role `oci`: PODs and IAM."""
