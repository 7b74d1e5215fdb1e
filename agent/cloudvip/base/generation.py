# SPDX-License-Identifier: GPL-3.0-or-later
"""Generation numbers, which the playbook gives to each configuration so that nodes can detect a stale one."""

import hashlib
from typing import Any, NamedTuple

from cloudvip.base.config import Config


class Generation(NamedTuple):
    """One version of the cluster's configuration.

    number: increases with each change; 0 if the configuration has none.
    digest: a hash of all settings that affect serving.
    vips: a hash of the groups' revisions, which is compared instead if there is no number.
    """

    number: int = 0
    digest: str = ""
    vips: str = ""

    def has_missed(self, other: "Generation") -> bool:
        """Return whether a node with this generation has missed a change that a node with `other` has.

        A change that was reverted does not count. If two parts of a cluster were changed separately, each lacks the
        other's change.
        """
        if self.number:
            return other.number >= self.number and other.digest != self.digest
        from cloudvip.base import migrations

        return migrations.has_missed(self.vips, other.number, other.vips)

    def is_older_than(self, other: "Generation") -> bool:
        """Return whether this generation has missed a change of `other`, and not the other way round too."""
        return self.has_missed(other) and self.number < other.number


def generation_of(config: Config) -> Generation:
    """Return the generation of a node's configuration. Raises ConfigError."""
    revisions = sorted((name, group.revision) for name, group in config.groups.items())
    vips = hashlib.sha256(repr(revisions).encode("utf-8")).hexdigest()[:12]
    written = config.file.object("generation")
    number = written.number("number", 0, 2**53)
    return Generation(number, written.text("digest", bool, "a text") if number else "", vips)


def decode_generation(data: Any) -> Generation:
    """Build a Generation from decoded JSON. Raises KeyError, TypeError, ValueError and OverflowError."""
    return Generation(int(data["number"]), str(data["digest"]), str(data["vips"]))
