# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Compute the back-off for playbooks that poll several nodes in rounds.

An action cannot see another node's result during a task, so a playbook loops over the polling tasks. Ansible needs the
length of a loop in advance. The pauses grow, so that even a long wait needs few rounds.
"""

from __future__ import annotations


def pause(waited: float, shortest: float) -> float:
    """Return the seconds to sleep before the next polling round: an eighth of the time waited, at least `shortest`."""
    return max(shortest, waited / 8)


def rounds(limit: float, shortest: float) -> list[int]:
    """Return the loop items [2, 3, ...] for as many further polling rounds as are needed to wait `limit` seconds."""
    waited = 0.0
    numbers: list[int] = []
    while waited < limit:
        waited += pause(waited, shortest)
        numbers.append(len(numbers) + 2)
    return numbers
