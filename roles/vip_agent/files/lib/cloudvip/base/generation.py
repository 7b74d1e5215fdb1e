# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of a cluster's configurations. The playbook numbers them."""

import hashlib
from typing import Any, NamedTuple

from cloudvip.base.config import Config


class Generation(NamedTuple):
    """One version of the configuration.

    number: rises with each change; 0 if a release without generations has written the configuration.
    digest: a fingerprint of all that matters for serving. vips: a fingerprint of the groups' revisions, which is all
    that can be compared with such a release.
    """

    number: int = 0
    digest: str = ""
    vips: str = ""

    def lacks(self, other: "Generation") -> bool:
        """Whether a node with this generation has missed a change that a node with the other one has.

        It has not if the change was reverted. After two parts of a cluster were changed separately, both lack one.
        """
        if self.number:
            return other.number >= self.number and other.digest != self.digest
        # An upgrade gives an unchanged cluster the number 1.
        return other.number > 1 or (other.number == 1 and other.vips != self.vips)


def generation_of(config: Config) -> Generation:
    """The generation of a node's configuration. Raises ConfigError."""
    revisions = sorted((name, group.revision) for name, group in config.groups.items())
    vips = hashlib.sha256(repr(revisions).encode("utf-8")).hexdigest()[:12]
    if "generation" not in config.file.names():
        return Generation(vips=vips)
    written = config.file.object("generation")
    return Generation(written.number("number", 1, 2**53), written.text("digest", bool, "a text"), vips)


def decode_generation(data: Any) -> Generation:
    """The generation in decoded JSON. Raises KeyError, TypeError, ValueError and OverflowError."""
    return Generation(int(data["number"]), str(data["digest"]), str(data["vips"]))
