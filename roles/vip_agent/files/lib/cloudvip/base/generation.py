# SPDX-License-Identifier: GPL-3.0-or-later
"""Generation numbers, which the playbook gives to each configuration so that nodes can detect a stale one."""

import hashlib
from typing import Any, NamedTuple

from cloudvip.base.config import Config


class Generation(NamedTuple):
    """One version of the cluster's configuration.

    number: increases with each change; 0 if the configuration is from a release without generations.
    digest: a hash of all settings that affect serving.
    vips: a hash of the groups' revisions, the only thing that can be compared with a release without generations.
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
        # An upgrade from a release without generations assigns number 1, even if nothing has changed.
        return other.number > 1 or (other.number == 1 and other.vips != self.vips)


def generation_of(config: Config) -> Generation:
    """Return the generation of a node's configuration. Raises ConfigError."""
    revisions = sorted((name, group.revision) for name, group in config.groups.items())
    vips = hashlib.sha256(repr(revisions).encode("utf-8")).hexdigest()[:12]
    if "generation" not in config.file.names():
        return Generation(vips=vips)
    written = config.file.object("generation")
    return Generation(written.number("number", 1, 2**53), written.text("digest", bool, "a text"), vips)


def decode_generation(data: Any) -> Generation:
    """Build a Generation from decoded JSON. Raises KeyError, TypeError, ValueError and OverflowError."""
    return Generation(int(data["number"]), str(data["digest"]), str(data["vips"]))
