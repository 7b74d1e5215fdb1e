# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate the parts of the manual that are derived from tables in the code. `reference.py` writes them."""

from __future__ import annotations

import importlib
import json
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


def source(module: str) -> Any:
    """Import a module from the checkout, regardless of the working directory."""
    sys.path += [str(path) for path in (ROOT, ROOT / "collections") if str(path) not in sys.path]
    return importlib.import_module(module)


def filled(page: Path, parts: Mapping[str, Iterable[str]]) -> str:
    """Return a page's text, with the lines of each part inserted between its begin and end comments."""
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


def oracle(page: Path) -> str:
    """Return the page about Oracle Cloud. Exits if a feature's policy differs from what its API calls need."""
    oci = "ansible_collections.cloudvip.ha.plugins.module_utils._oci"
    needs = source(f"{oci}.errors").PERMISSIONS
    policy = source(f"{oci}.permissions")
    parts = {}
    for feature, resources in policy.FEATURES.items():
        granted = {permission for each in resources.values() for permission in each}
        needed = set(re.findall(r"\w+_\w+", " ".join(needs[call] for call in OPERATIONS.get(feature, ()))))
        if granted != needed:
            sys.exit(f"the policy for {feature} grants {sorted(granted)}, but its calls need {sorted(needed)}")
        statements = policy.statements("GROUP", "COMPARTMENT", {feature})
        parts[f"the statements for {feature}"] = [f"    {statement}" for statement in statements]
    return filled(page, {**parts, **_controller_in_oci()})


def _cases(cases: Iterable[Any], head: str) -> list[str]:
    rows = ((case.when, ", ".join(f"`{each}`" for each in case.permissions)) for case in cases)
    return table(("when", head), rows)


def _controller_in_oci() -> dict[str, list[str]]:
    cases = dict(source("lab.permissions").OCI)

    def statements(*names: str) -> list[str]:
        return [f"    allow group OPERATORS to {each}" for name in names for each in cases.pop(name).permissions]

    return {
        "the controller's statements": statements("always", "iam"),
        "Terraform's statements": statements("terraform"),
        "the controller's further statements": _cases(cases.values(), "`allow group OPERATORS to`"),
    }


def _controller_in_openstack() -> dict[str, list[str]]:
    known = source("lab.permissions")
    rules = (
        json.dumps(dict(zip(("service", "method", "path"), known.access_rule(each), strict=True)))
        for each in known.everything(known.OPENSTACK)
    )
    command = "    openstack application credential create cloudvip --role member --access-rules '[\n      "
    optional = (case for name, case in known.OPENSTACK.items() if name != "always")
    return {
        "the controller's credential": [command + ",\n      ".join(rules) + "]'"],
        "the optional access rules": _cases(optional, "rules"),
    }


def openstack(page: Path) -> str:
    """The page about OpenStack, with the controller's access rules."""
    return filled(page, _controller_in_openstack())


def aws(page: Path) -> str:
    """The page about AWS, with the controller's permissions."""
    return filled(page, {"the controller's actions": _cases(source("lab.permissions").AWS.values(), "actions")})


def aws_policy(_file: Path) -> str:
    """An IAM policy with all permissions of the controller."""
    known = source("lab.permissions")
    statement = {"Effect": "Allow", "Action": sorted(known.everything(known.AWS)), "Resource": "*"}
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]}, indent=2) + "\n"


def pages() -> dict[Path, str]:
    """Return the generated content of each page, by path."""
    writers = {"oracle.md": oracle, "openstack.md": openstack, "aws.md": aws, "aws-controller.json": aws_policy}
    return {ROOT / "docs" / name: write(ROOT / "docs" / name) for name, write in writers.items()}
