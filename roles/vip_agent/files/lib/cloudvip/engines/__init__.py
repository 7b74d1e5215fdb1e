# SPDX-License-Identifier: GPL-3.0-or-later
"""What elects the holder of a group. Each engine is a package, and a row in registry.py."""
