# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Plan the trial of a node's new program and configuration, and read its result."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from pathlib import PurePosixPath
from typing import Any

# In memory and for root alone, because the candidate has the credential for fencing.
DIRECTORY = "/run/cloudvip/trial"
ARCHIVE = f"{DIRECTORY}/cloudvip.zip"
CONFIG_IN_FORCE = "/etc/cloudvip/config.json"
# What the first line of a script can name.
INTERPRETER = re.compile(r"/\S{1,120}")
_ARCHIVE_IN_FORCE = "/usr/lib/cloudvip/cloudvip.zip"
_AUTHORITY_IN_FORCE = "/etc/cloudvip/fencing-ca.pem"


def candidate(files: Iterable[Mapping[str, Any]], has_program: bool = True) -> list[dict[str, str]]:
    """Return the files as they are put beside those in force: in one directory, and naming only each other.

    :param has_program: whether a new program is among them; else they use the one in force
    """
    replaced = [_AUTHORITY_IN_FORCE, *([_ARCHIVE_IN_FORCE] if has_program else [])]
    staged = []
    for file in files:
        content = str(file["content"])
        for path in replaced:
            content = content.replace(f'"{path}"', f'"{_beside(path)}"')
        staged.append({"path": _beside(file["path"]), "content": content, "mode": "0600"})
    return staged


def _beside(path: str) -> str:
    return f"{DIRECTORY}/{PurePosixPath(path).name}"


def broken(reason: str) -> dict[str, Any]:
    """Return the failure of a program that does not even start."""
    remedy = "check vip_agent_python, and whether this version of cloudvip was changed or copied only in part"
    text = reason.strip()
    return {
        "subject": "program",
        "text": text,
        "remedy": remedy,
        "temporary": False,
        "operation": "",
        "permissions": [],
    }


def failures(answer: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return what `cloudvip trial` has found. Anything but a clear answer is a failure."""
    try:
        found = json.loads(answer["stdout"])
    except ValueError:
        found = None
    if isinstance(found, list) and answer["rc"] == (1 if found else 0):
        return found
    said = answer["stderr"].strip().splitlines()
    return [broken(said[-1] if said else f"it ended with status {answer['rc']} and gave no answer")]
