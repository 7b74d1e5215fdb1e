# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The record that each node keeps of what the roles have changed on it.

`store` reads and writes it, `marks` recognises what a release without a record has written, and `removal` undoes it.
"""
