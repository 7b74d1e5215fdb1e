# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's emergency command works with Oracle's CLI, the role's defaults and the nodes' own policy."""

import os
import re
import subprocess

import jinja2
import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.permissions import statements

from lab.cloud.names import COMPARTMENT_ID
from lab.cloud.testing import running
from tests.unit.interpreter import ROOT, interpreter
from tests.unit.lab.cloud.test_api import VIP, vnic

pytestmark = pytest.mark.slow


def test_the_manuals_emergency_command_moves_a_vip_with_only_the_instance_principal(keys, topology, tmp_path):
    (line,) = re.findall(r"(?m)^ +(oci network .*)", (ROOT / "docs/emergencies.md").read_text())
    with running(topology, keys, tls=True) as lab:
        group = lab.call(lab.cloud.iam.create_dynamic_group, "g", f"instance.id = '{topology.instance('vr1').id}'", "d")
        lab.call(lab.cloud.iam.create_policy, COMPARTMENT_ID, "p", "d", statements(group.id, COMPARTMENT_ID, ["move"]))
        vip = lab.do(lab.cloud.create_private_ip(subnet_id=topology.subnet("transit").id, address=VIP))
        lab.do(lab.cloud.update_private_ip(vip.id, {"vnic_id": vnic(lab, "vr2")}))
        template = (ROOT / "templates/oci_cli/oci_cli_rc.j2").read_text().partition("\n")[2]
        settings = {"oci_cli_endpoint": lab.url, "__oci_cli_ca_bundle": lab.pki.ca_file}
        (tmp_path / ".oci").mkdir()
        (tmp_path / ".oci/oci_cli_rc").write_text(jinja2.Template(template).render(settings))
        environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(tmp_path),
            "OCI_METADATA_BASE_URL": lab.metadata_url("vr1"),
            "OCI_CLI_FEDERATION_ENDPOINT": lab.federation_endpoint,
            "REQUESTS_CA_BUNDLE": str(lab.pki.ca_file),
        }
        argv = [{"VNIC": vnic(lab, "vr1"), "10.0.0.4": VIP}.get(word, word) for word in line.split()]
        script = f"import sys\nsys.argv = {argv}\nfrom oci_cli.cli import cli\ncli()\n"

        done = subprocess.run(
            [interpreter()], input=script, env=environment, capture_output=True, text=True, check=False, timeout=60
        )

        assert done.returncode == 0, done.stderr
        assert lab.cloud.private_ips[vip.id].vnic_id == vnic(lab, "vr1")
