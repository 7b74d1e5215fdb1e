# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Parse the output of ``systemctl show``. This runs on the nodes: Python 3.6 and the standard library only."""

from typing import Dict, List, Tuple


def assignments(shown: str) -> List[List[Tuple[str, str]]]:
    """Return each unit's properties as pairs of name and value. A name may recur, as `ExecStart` does for each command.

    The units are in the order of the command's arguments. An empty output gives one unit without properties.
    """
    units = []
    for paragraph in shown.strip().split("\n\n"):
        lines = (line.partition("=") for line in paragraph.splitlines())
        units.append([(name, value) for name, equals, value in lines if equals])
    return units


def properties(shown: str) -> List[Dict[str, str]]:
    """Return each unit's properties by name, in the order of `assignments`. Of a recurring name, the last counts."""
    return [dict(unit) for unit in assignments(shown)]
