# SPDX-License-Identifier: GPL-3.0-or-later
"""Output of a real Pacemaker cluster's tools, as XML files."""
