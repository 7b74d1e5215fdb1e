# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Stage a new agent and configuration for a trial run beside the installed ones, and parse the trial's result."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from pathlib import PurePosixPath
from typing import Any

from .._clouds.command import SCRIPT, SECRETS

# The staging directory is in memory and readable only by root, because the files include the fencing credential.
DIRECTORY = "/run/cloudvip/trial"
ARCHIVE = f"{DIRECTORY}/cloudvip.zip"
ACTIVE_CONFIG = "/etc/cloudvip/config.json"
# A valid interpreter path for a shebang line: absolute, short, and without spaces.
INTERPRETER = re.compile(r"/\S{1,120}")
_ACTIVE_ARCHIVE = "/usr/lib/cloudvip/cloudvip.zip"
_ACTIVE_CA_FILE = "/etc/cloudvip/fencing-ca.pem"


def candidate(files: Iterable[Mapping[str, Any]], has_program: bool = True) -> list[dict[str, str]]:
    """Return the files for the staging directory, with references to installed files redirected to that directory.

    :param has_program: whether a new archive of the agent is staged too; otherwise the installed one is used
    """
    replaced = [_ACTIVE_CA_FILE, SCRIPT, SECRETS, *([_ACTIVE_ARCHIVE] if has_program else [])]
    staged = []
    for file in files:
        content = str(file["content"])
        for path in replaced:
            content = content.replace(f'"{path}"', f'"{_staged_path(path)}"')
        staged.append({"path": _staged_path(file["path"]), "content": content, "mode": "0600"})
    return staged


def _staged_path(path: str) -> str:
    return f"{DIRECTORY}/{PurePosixPath(path).name}"


def startup_failure(reason: str) -> dict[str, Any]:
    """Return a failure in the format of `cloudvip trial`, for an agent that cannot even start."""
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
    """Return the failures that `cloudvip trial` printed. Unparsable output or a wrong exit status is a failure too."""
    try:
        found = json.loads(answer["stdout"])
    except ValueError:
        found = None
    if isinstance(found, list) and answer["rc"] == (1 if found else 0):
        return found
    stderr = answer["stderr"].strip().splitlines()
    return [startup_failure(stderr[-1] if stderr else f"it ended with status {answer['rc']} and gave no answer")]
