# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the manual that follow from tables in the code. `reference.py` writes them."""

from __future__ import annotations

import importlib
import re
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent

# The calls that the nodes make for each feature of their policy.
OPERATIONS = {
    "move": ("ListPrivateIps", "GetPrivateIp", "UpdatePrivateIp", "GetVnic"),
    "ipv6": ("ListIpv6s", "GetIpv6", "UpdateIpv6"),
    "notify": ("PublishMessage",),
    "fence": ("GetInstance", "InstanceAction"),
}
# The calls that the controller makes only in certain cases.
OCCASIONAL = (
    ("the region is not the tenancy's home region", "ListRegionSubscriptions"),
    ("a group is in another identity domain than `Default`", "ListDomains"),
    ("`oci_policy_info` is asked what is missing, or the policy is somebody else's", "GetCompartment"),
    ("another instance has the address of a VIP, or is or was a node of a cluster of this name", "ListVnicAttachments"),
    ("the same", "GetInstance"),
)


def source(module: str) -> Any:
    """A module of the checkout, wherever the program was started."""
    sys.path += [str(path) for path in (ROOT, ROOT / "collections") if str(path) not in sys.path]
    return importlib.import_module(module)


def filled(page: Path, parts: Mapping[str, Iterable[str]]) -> str:
    """A page with the lines of each part between the two comments that name it."""
    content = page.read_text(encoding="utf-8")
    for name, lines in parts.items():
        begin, end = (f"<!-- {edge} of {name}, which `make reference` writes -->\n" for edge in ("begin", "end"))
        before, _, rest = content.partition(begin)
        _, found, after = rest.partition(end)
        if not found:
            sys.exit(f"{page.relative_to(ROOT)}: expected the lines\n{begin}{end}")
        content = "".join([before, begin, "\n", *(f"{line}\n" for line in lines), "\n", end, after])
    return content


def table(head: tuple[str, ...], rows: Iterable[Iterable[str]]) -> list[str]:
    lines = [f"| {' | '.join(row)} |" for row in (head, *rows)]
    return [lines[0], "|" + "---|" * len(head), *lines[1:]]


def permissions(page: Path) -> str:
    """The page about permissions. Ends the program if a feature's policy is not what its calls need."""
    oci = "ansible_collections.cloudvip.ha.plugins.module_utils._oci"
    needs, policy = source(f"{oci}.errors").PERMISSIONS, source(f"{oci}.permissions")
    parts = {}
    for feature, resources in policy.FEATURES.items():
        granted = {permission for each in resources.values() for permission in each}
        needed = set(re.findall(r"\w+_\w+", " ".join(needs[call] for call in OPERATIONS.get(feature, ()))))
        if granted != needed:
            sys.exit(f"the policy for {feature} grants {sorted(granted)}, but its calls need {sorted(needed)}")
        statements = policy.statements("GROUP", "COMPARTMENT", {feature})
        parts[f"the statements for {feature}"] = [f"    {statement}" for statement in statements]
    parts["the calls of the nodes"] = table(
        ("feature", "operation", "permissions"),
        ((f"`{feature}`", call, needs[call]) for feature, calls in OPERATIONS.items() for call in calls),
    )
    parts["the calls of the controller"] = table(
        ("when", "operation", "permissions"), ((when, call, needs[call]) for when, call in OCCASIONAL)
    )
    return filled(page, parts)


def support(page: Path) -> str:
    """The page about releases, with a row for each that `matrix.py` runs. A row keeps the result that it has."""
    rows = re.findall(r"^\| ([\d.]+) \| ([\d.]+) \| ([\d.]+) \| (.+) \|$", page.read_text(encoding="utf-8"), re.M)
    results = {row[:3]: row[3] for row in rows}
    releases = table(
        ("ansible-core", "its Python", "oldest Python of nodes", "tests"),
        ((*release, results.get(release, "not run")) for release in source("tools.matrix").RELEASES),
    )
    return filled(page, {"the releases": releases})


def pages() -> dict[Path, str]:
    """The text that each page is to have."""
    writers = {ROOT / "docs" / "permissions.md": permissions, ROOT / "docs" / "support.md": support}
    return {page: write(page) for page, write in writers.items()}
