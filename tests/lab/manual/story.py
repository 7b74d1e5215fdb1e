# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of the manual work as written: the tutorial, the examples with real programs, and the recipes."""

import re
import textwrap

from tests.lab.support.lab import ROOT


def blocks(page, heading, language="sh"):
    """Return the code blocks of a language from a heading on, also those in the steps of a list."""
    section = (ROOT / "docs" / page).read_text(encoding="utf-8").split(f"# {heading}\n")[1]
    return [textwrap.dedent(block) for block in re.findall(rf"(?s)```{language}\n(.*?) *```", section)]


def commands(page, heading):
    """Return the first block of commands below a heading."""
    return blocks(page, heading)[0]


def reader_of(lab, clone, up):
    """Start a lab, and return a function that runs commands as a reader of docs/terraform.md would, in a clone.

    That is after the page's "Prepare", and with automatic approval.
    """
    exports = commands("terraform.md", "Prepare").partition("\n")[2]
    lab.up(*up.split()[2:])
    environment = {"ANSIBLE_CONFIG": str(clone / "ansible.cfg"), "TF_CLI_ARGS": "-no-color"}
    environment |= dict.fromkeys(("TF_CLI_ARGS_apply", "TF_CLI_ARGS_destroy"), "-auto-approve")

    def run(lines, status=0):
        return lab.shell(f"{exports}\ncd {clone}\n{lines}", status, **environment)

    return run


def public_address(output):
    return re.search(r"VIP service 10.20.0.50 has the (?:new )?public address ([\d.]+)\.", output)[1]


def follow_example(cluster, page, name):
    """Run an example's commands, except for its first one: the lab is up already."""
    first, _, rest = commands(page, f"Example: {name}").partition("\n")
    assert cluster.recipe.up.startswith(first.removeprefix("lab up "))
    cluster.spoil()
    cluster.lab.shell(rest)
