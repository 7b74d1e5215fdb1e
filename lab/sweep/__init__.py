# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove a cluster's files, routes and other configuration one at a time, and check that its status stays truthful."""
