# SPDX-License-Identifier: GPL-3.0-or-later
"""Create and delete the agent's location constraints. Each one expires, in case its node dies before deleting it."""

import time
from xml.etree import ElementTree

from cloudvip.base import process

_SECONDS = 10.0


def cibadmin(*arguments: str) -> bytes:
    """Run cibadmin on the CIB's constraints. Raises ProcessError."""
    return process.run(["cibadmin", *arguments, "--scope", "constraints"], timeout=_SECONDS)


def put(name: str, resource: str, node: str, score: str, until: float) -> None:
    """Create or update a location constraint that expires at the Unix time `until`. Raises ProcessError."""
    end = time.strftime("%Y-%m-%d %H:%M:%SZ", time.gmtime(until))
    location = ElementTree.Element("rsc_location", id=name, rsc=resource)
    rule = ElementTree.SubElement(location, "rule", id=name + ".rule", score=score)
    ElementTree.SubElement(rule, "expression", id=name + ".node", attribute="#uname", operation="eq", value=node)
    ElementTree.SubElement(rule, "date_expression", id=name + ".end", operation="lt", end=end)
    cibadmin("--modify", "--allow-create", "--xml-text", ElementTree.tostring(location, "unicode"))


def delete(name: str) -> None:
    """Delete a constraint, if it exists. Raises ProcessError."""
    cibadmin("--delete", "--xml-text", f'<rsc_location id="{name}"/>')
