# SPDX-License-Identifier: GPL-3.0-or-later
"""The engines, which elect the holder of a VIP group. Each engine is a package with an entry in registry.py."""
