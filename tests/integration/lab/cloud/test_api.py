# SPDX-License-Identifier: GPL-3.0-or-later
"""Oracle's unmodified CLI works against the emulated API, with TLS and an instance principal."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest

from lab.cloud.names import COMPARTMENT_ID
from lab.cloud.testing import running
from lab.topology import Topology
from tests.unit.interpreter import interpreter
from tests.unit.lab.cloud.test_api import MOVE, VIP, vnic


@pytest.mark.slow
def test_the_oci_cli_moves_a_private_ip_over_tls_as_an_instance_principal(
    keys: Path, topology: Topology, tmp_path: Path
) -> None:
    with running(topology, keys, tls=True) as lab:
        env = {
            "PATH": os.environ["PATH"],
            "HOME": str(tmp_path),
            "REQUESTS_CA_BUNDLE": str(lab.pki.ca_file),
            "OCI_METADATA_BASE_URL": lab.metadata_url("vr1"),
            "OCI_CLI_AUTH": "instance_principal",
            "OCI_CLI_ENDPOINT": lab.url,
            "OCI_CLI_FEDERATION_ENDPOINT": lab.federation_endpoint,
        }

        def cli(*arguments: str) -> subprocess.CompletedProcess[str]:
            argv = ["oci", "--no-retry", *arguments]
            script = f"import sys\nsys.argv = {argv}\nfrom oci_cli.cli import cli\ncli()\n"
            return subprocess.run(
                [interpreter()], input=script, env=env, capture_output=True, text=True, check=False, timeout=60
            )

        assert json.loads(cli("os", "ns", "get").stdout)["data"] == "labns"
        group = lab.call(lab.cloud.iam.create_dynamic_group, "g", f"instance.id = '{topology.instance('vr1').id}'", "d")
        subjects = f"allow dynamic-group id {group.id} to"
        lab.call(lab.cloud.iam.create_policy, COMPARTMENT_ID, "p", "d", [f"{subjects} {g}" for g in MOVE])
        vip = lab.do(lab.cloud.create_private_ip(subnet_id=topology.subnet("transit").id, address=VIP))
        lab.do(lab.cloud.update_private_ip(vip.id, {"vnic_id": vnic(lab, "vr2")}))
        assign = ("network", "vnic", "assign-private-ip", "--vnic-id", vnic(lab, "vr1"), "--ip-address", VIP)
        kept = cli(*assign)
        assert kept.returncode == 1
        assert "is already assigned to a different VNIC" in kept.stderr
        moved = cli(*assign, "--unassign-if-already-assigned")
        assert moved.returncode == 0, moved.stderr
        data = json.loads(moved.stdout)["data"]
        assert (data["id"], data["vnic-id"]) == (vip.id, vnic(lab, "vr1"))
        refused = cli("network", "vnic", "unassign-private-ip", "--vnic-id", vnic(lab, "vr1"), "--ip-address", VIP)
        assert refused.returncode == 1
        assert "NotAuthorizedOrNotFound" in refused.stderr
        assert vip.id in lab.cloud.private_ips
