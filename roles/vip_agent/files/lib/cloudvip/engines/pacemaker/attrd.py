# SPDX-License-Identifier: GPL-3.0-or-later
"""Pacemaker's transient node attributes."""

from cloudvip.base import process


def attribute(name: str, *arguments: str) -> str:
    """Run attrd_updater for an attribute, and return its output. Raises ProcessError."""
    return process.run(["attrd_updater", "--name", name, *arguments], timeout=5.0).decode("utf-8", "replace")
