# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's template for a CSV file gives lists of networks with every supported ansible-core."""

import json
import subprocess

import pytest
import yaml

from tests.lab.manual.story import blocks
from tests.unit.interpreter import ENVIRONMENT, ROOT, interpreter

pytestmark = pytest.mark.ansible

RECIPE = "recipes.md", "Read the customers from a CSV file"


@pytest.mark.parametrize("line_end", ["\n", "\r\n"], ids=["Unix", "spreadsheet"])
def test_the_csv_file_gives_the_customers_of_the_labs_inventory(tmp_path, line_end):
    (tmp_path / "hosts").write_text("router ansible_connection=local\n")
    variables = tmp_path / "group_vars"
    variables.mkdir()
    (variables / "customers.csv").write_bytes(blocks(*RECIPE, language="text")[0].replace("\n", line_end).encode())
    (variables / "all.yml").write_text(blocks(*RECIPE, language="yaml")[0])
    command = ["ansible", "router", "-i", str(tmp_path), "-m", "debug", "-a", "var=customers.pod1"]

    done = subprocess.run(
        [interpreter()],
        input=f"from ansible.cli.adhoc import main\n\nmain({command})\n",
        env=ENVIRONMENT,
        cwd="/",
        capture_output=True,
        text=True,
        check=True,
    )

    routers = yaml.safe_load((ROOT / "inventory/lab-customers/group_vars/vrouters.yml").read_text())
    shown = json.loads(done.stdout.partition("=>")[2])
    assert shown["customers.pod1"] == routers["cloudvip_vips"][1]["networks"]
