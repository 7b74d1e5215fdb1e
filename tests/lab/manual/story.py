# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of the manual work as written: the tutorial, Terraform, Patroni and the file shares."""

from tests.lab.support.lab import ROOT


def commands(page, heading):
    """Return the first block of commands below a heading."""
    section = (ROOT / "docs" / page).read_text(encoding="utf-8").split(f"# {heading}\n")[1]
    return section.partition("```sh\n")[2].partition("```")[0]


def follow_example(cluster, page, name):
    """Run an example's commands, except for its first one: the lab is up already."""
    first, _, rest = commands(page, f"Example: {name}").partition("\n")
    assert cluster.recipe.up.startswith(first.removeprefix("lab up "))
    cluster.spoil()
    cluster.lab.shell(rest)
