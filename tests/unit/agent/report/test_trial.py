# SPDX-License-Identifier: GPL-3.0-or-later
"""A new program or configuration is tested before it takes effect. Permanent failures are not waited out."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import trial as _trial
from cloudvip.base.findings import Level
from cloudvip.report.doctor import doctor
from cloudvip.report.trial import configuration

from tests.unit.agent.emulated import holders


def test_trying_out_a_valid_configuration_passes_and_moves_no_vip(node):
    assert configuration(node.mover) == []
    assert holders(node.lab) == {None}


@pytest.mark.parametrize(
    ("wrong", "said"),
    [
        ({"ca_bundle": None}, "CERTIFICATE_VERIFY_FAILED"),
        ({"ca_bundle": "/etc/no-such-authority.pem"}, "/etc/no-such-authority.pem cannot be read"),
        ({"endpoint": "iaas"}, "expected"),
        ({"instance_id": "ocid1.instance.oc1..other"}, "the configuration is that of"),
    ],
)
def test_trying_out_a_configuration_with_a_wrong_setting_gives_a_permanent_failure(node, wrong, said):
    node.configure(**wrong)

    lasting = [finding.text for finding in configuration(node.mover) if not finding.temporary]

    assert said in " ".join(lasting)


def test_doctor_does_not_wait_after_a_certificate_error(node):
    node.configure(ca_bundle=None)
    began = node.clock.monotonic()

    failures = [finding for finding in doctor(node.mover, wait=300) if finding.level is Level.FAILURE]

    assert "CERTIFICATE_VERIFY_FAILED" in failures[0].text
    assert node.clock.monotonic() - began < 3


def test_a_missing_openssl_is_a_permanent_failure(node, monkeypatch):
    monkeypatch.setattr("cloudvip.base.process._ENVIRONMENT", {"PATH": "/nowhere"})
    monkeypatch.setenv("PATH", "/nowhere")

    assert [f.temporary for f in configuration(node.mover) if "openssl cannot be run" in f.text] == [False]


@pytest.mark.parametrize(
    ("wrong", "said"),
    [({"private_ip_id": "ocid1.privateip.oc1..gone"}, "its object is"), ({"mac": "02:00:00:00:00:99"}, "no interface")],
)
def test_trying_out_a_configuration_finds_a_wrong_ocid_or_mac_address_of_any_vip(node, wrong, said):
    node.configure({"main": {"revision": "r1", "vips": [node.vips[0], {**node.vips[1], **wrong}]}})

    assert said in " ".join(finding.text for finding in configuration(node.mover))


@pytest.mark.parametrize(("rc", "stdout"), [(0, ""), (1, "[]"), (0, "{}"), (139, "")])
def test_a_test_run_of_the_new_agent_fails_on_unexpected_output_or_exit_status(rc, stdout):
    assert _trial.failures({"rc": rc, "stdout": stdout, "stderr": ""}) != []
