# SPDX-License-Identifier: GPL-3.0-or-later
"""Free text loses its secrets, and keeps what explains a failure."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._redaction import redact
from ansible_collections.cloudvip.ha.plugins.plugin_utils._secret_values import secret_values
from hypothesis import given
from hypothesis import strategies as st


@pytest.mark.parametrize(
    "text",
    [
        "POST https://hooks.example.com/services/CANARY failed",
        "https://hooks.example.com?key=CANARY",
        "http://user:CANARY@proxy.example.com:3128",
        "{'password': 'two CANARY words', 'user': 'fence'}",
        '{"application_credential_secret": "CANARY"}',
        "fence_ipmilan --password=CANARY",
        "X-Auth-Token: CANARY",
        "{'Authorization': 'Signature keyId=\"CANARY\"'}",
        "-----BEGIN RSA PRIVATE KEY-----\nCANARY\n-----END RSA PRIVATE KEY-----",
        "-----BEGIN PRIVATE KEY-----\nCANARY",
        "ST$eyJhbGci.CANARY.c2ln",
    ],
)
def test_the_usual_forms_of_secrets_are_masked(text):
    assert "CANARY" not in redact(text)


def test_an_ordinary_message_stays():
    text = "KeyError: 'PrivateIpAddress' (in plugins/module_utils/_oci/token.py:73, _token) at https://example.com"

    assert redact(text, ["", " ", "Key"]) == text


@given(st.text(max_size=8))
def test_a_known_secret_is_masked_however_an_exception_quotes_it(suffix):
    secret = f"CANARY{suffix}"

    assert "CANARY" not in redact(f"{secret} {secret!r} {json.dumps(secret)}", [secret])


def test_the_secrets_of_an_inventory_are_found_whole_and_in_parts():
    variables = {
        "ansible_become_pass": 20261229,
        "pacemaker_pcs_password": "for-pcs",
        "cloudvip_fence_device": {"agent": "fence_ipmilan", "password": "for-ipmi"},
        "cloudvip_notify": [{"url": "https://hooks.example.com/T000/for-hook"}],
        "cloudvip_checks": [{"name": "database", "command": "/usr/bin/check --login for-check"}],
        "cloudvip_vips": [{"name": "shop", "address": "10.0.0.4/24"}],
    }
    harmless = "fence_ipmilan hooks.example.com database /usr/bin/check shop"

    masked = redact(f"20261229 for-pcs for-ipmi for-hook for-check {harmless}", secret_values(variables))

    assert masked == f"… … … … … {harmless}"
