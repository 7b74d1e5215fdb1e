# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node tells people and monitoring. Nothing here moves a VIP."""
