# SPDX-License-Identifier: GPL-3.0-or-later
"""Redaction masks secrets in free text, and keeps the details that explain a failure."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._secrets.redaction import redact
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.secret_values import secret_values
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
        "fence_ipmilan --password CANARY",
        "    auth_pass CANARY",
        '<nvpair id="db-1" name="monitor_passwd" value="CANARY"/>',
        r'problem="it said {\"secret\": \"CANARY\"}"',
        "MYSQL_PWD=CANARY community=CANARY ansible_become_pass: CANARY",
        "gAAAAABCANARY",
        "IQoJb3JpZ2lu" * 20 + "CANARY",
        "https://example.com/status/CANARY",
    ],
)
def test_the_usual_forms_of_secrets_are_masked(text):
    assert "CANARY" not in redact(text)


def test_an_ordinary_message_is_not_redacted():
    text = "KeyError: 'PrivateIpAddress' (in plugins/module_utils/_oci/token.py:73, _token) at https://example.com"

    assert redact(text, ["", " ", "Key"]) == text


@pytest.mark.parametrize(
    "text",
    [
        "token: 4 min old, 16 min left",
        "    token: 3000\n    token_coefficient: 0",
        "failure token: cannot be renewed",
        "400 ExpiredToken: The security token is expired",
        "Missing sudo password:\nn2 does not answer",
        "GET http://169.254.169.254/opc/v2/instance/: 404",
        "http://127.0.0.1:8008/primary: status 503",
        "ansible_ssh_private_key_file: /root/key",
    ],
)
def test_diagnostic_text_that_mentions_tokens_passwords_or_urls_is_not_redacted(text):
    assert redact(text) == text


def test_a_known_secret_is_masked_when_it_is_cut_short_or_part_of_a_url():
    assert redact("said 0123456789abcd... and p%40ss%20word", ["0123456789abcdefgh", "p@ss word"]) == "said …... and …"


@given(st.text(max_size=8))
def test_a_known_secret_is_masked_however_an_exception_quotes_it(suffix):
    secret = f"CANARY{suffix}"

    assert "CANARY" not in redact(f"{secret} {secret!r} {json.dumps(secret)}", [secret])


def test_passwords_webhook_paths_and_command_arguments_from_the_inventory_are_masked():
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


def test_secrets_in_service_options_webhook_host_names_and_vault_variables_are_masked():
    variables = {
        "cloudvip_services": [
            {"name": "db", "agent": "ocf:heartbeat:pgsql", "options": {"dsn": "user=ha;key=for-option"}},
            {"name": "web", "unit": "nginx", "check": {"type": "script", "command": "/bin/ask -pfor-service"}},
        ],
        "cloudvip_notify": "[{url: 'https://eo1a2b3c4d5e6f.example.com'}, {url: 'https://example.com/mytopic'}]",
        "vault_database": "for-vault",
    }

    assert redact("for-option for-service eo1a2b3c4d5e6f mytopic for-vault", secret_values(variables)) == "… … … … …"


def test_ordinary_values_next_to_a_secret_in_the_inventory_are_not_redacted():
    variables = {
        "cloudvip_fence_device": {"options": {"ip": "10.0.0.9", "plug": "n1", "lanplus": 1, "password": "x9y8"}},
        "cloudvip_notify": [
            {"url": "https://example.com/services/T0/x7"},
            {"command": "/bin/say --verbose /etc/hosts"},
        ],
        "sshd_password_authentication": "no",
        "signing_private_key": "-----BEGIN PRIVATE KEY-----\nMIIEvQIBADAN\n-----END PRIVATE KEY-----",
    }
    text = "n1 at 10.0.0.9 has 1 of its services and no PRIVATE_IP_UPDATE; see /etc/hosts, or use --verbose"

    assert redact(f"x9y8 MIIEvQIBADAN {text}", secret_values(variables)) == f"… … {text}"
