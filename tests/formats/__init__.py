# SPDX-License-Identifier: GPL-3.0-or-later
"""What each release has stored, as its own code has written it against the emulated clouds. Never edit these files.

routers: the files of a holder in Oracle Cloud, after a claim, a release and a claim.
pair: config.json in a plain network, with services. health: a message of a holder that lacks a link.
record: a group's record, with a value in each field.
oci, aws: the names and tags of a cluster's objects. A release has only the sections of its features.
"""

import json
from pathlib import Path


def stored(section):
    """Return a section of each release that has it, oldest first."""
    releases = {file.stem: json.loads(file.read_text()) for file in sorted(Path(__file__).parent.glob("*.json"))}
    return {name: each[section] for name, each in releases.items() if section in each}


def distinct(section):
    """Like stored(), but without the releases that have changed nothing in the section."""
    found = {}
    for name, each in stored(section).items():
        if each not in found.values():
            found[name] = each
    return found
