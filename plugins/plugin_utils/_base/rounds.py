# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Time the rounds of a wait for several nodes.

An action cannot see the result of another node in mid-task, so a playbook asks the nodes in rounds. Ansible needs the
number of rounds in advance. The pauses grow, so that even a long wait has few.
"""

from __future__ import annotations


def pause(waited: float, shortest: float) -> float:
    """Return the seconds until the next round."""
    return max(shortest, waited / 8)


def rounds(limit: float, shortest: float) -> list[int]:
    """Return the numbers of the rounds after the first. The last one begins when `limit` seconds have passed."""
    waited, numbers = 0.0, list[int]()
    while waited < limit:
        waited += pause(waited, shortest)
        numbers.append(len(numbers) + 2)
    return numbers
