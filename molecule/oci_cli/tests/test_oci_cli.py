# SPDX-License-Identifier: GPL-3.0-or-later
"""Oracle's CLI is available to root, authenticates as the instance, and only root can change it."""

from __future__ import annotations

import json
import re

from testinfra.host import Host

from lab.control import Status
from lab.topology import API_ADDRESS

# The CLI does not know the lab's region, and reads this endpoint only from the environment.
ENVIRONMENT = f"OCI_CLI_FEDERATION_ENDPOINT=https://{API_ADDRESS}/v1/x509"
# The message of the placeholder that the package of el8-shaped and el9-shaped has instead of the CLI.
STAND_IN = "not the CLI, but what has its name and its place"


def test_root_can_run_the_cli(host: Host) -> None:
    assert re.fullmatch(r"\d+\.\d+\.\d+", host.check_output("su - root -c %s", "oci --version"))


def test_only_root_can_change_the_cli(host: Host) -> None:
    program = host.check_output("readlink -f %s", host.check_output("su - root -c %s", "command -v oci"))
    whole = "/opt/cloudvip-oci-cli" if program.startswith("/opt/") else program
    assert host.check_output(r"find %s ! -type l \( ! -user root -o -perm /022 \)", whole) == ""


def test_the_cli_authenticates_as_the_instance(host: Host, cloud: Status, name: str) -> None:
    primary = cloud.node(name).vnics[0]
    command = f"{ENVIRONMENT} oci --no-retry network private-ip list --vnic-id {primary.vnic_id}"
    listed = host.run("su - root -c %s", command)
    assert STAND_IN in listed.stderr or primary.address in [p["ip-address"] for p in json.loads(listed.stdout)["data"]]
