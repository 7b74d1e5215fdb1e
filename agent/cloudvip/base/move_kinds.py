# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of moves that the health service makes."""

RECOVERY = "recovery"
GIVING_WAY = "giving way"
FAILBACK = "failback"
