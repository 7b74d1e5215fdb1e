# SPDX-License-Identifier: GPL-3.0-or-later
"""The error messages of the AWS modules when the login has expired, is refused or is throttled."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import aws_instance_policy_info

from lab.topology import REGION
from tests.unit.aws import INSTANCES

RENEW = "The controller's AWS login has expired. Renew it with `aws sso login`"
EXPIRED = {"Version": 1, "AccessKeyId": "A", "SecretAccessKey": "B", "Expiration": "2020-01-01T00:00:00Z"}
SSO = {"sso_start_url": "https://sso.invalid", "sso_region": REGION, "sso_account_id": "1", "sso_role_name": "admin"}


@pytest.fixture
def read(run, account, monkeypatch):
    # Without credentials, boto3 would ask this machine's metadata service.
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    options = {**account.login, "timeout": 0, "name": "web", "instances": INSTANCES}
    return lambda **login: run(aws_instance_policy_info.main, **{**options, **login})["msg"]


@pytest.mark.parametrize(
    ("status", "code", "remedy"),
    [
        (400, "RequestExpired", RENEW),
        (400, "ExpiredToken", RENEW),
        (403, "ExpiredToken", RENEW),
        (403, "InvalidClientTokenId", "Log in as for the AWS CLI"),
        (401, "AuthFailure", "check the controller's clock"),
        (503, "RequestLimitExceeded", "raise aws_timeout"),
        (400, "Throttling", "raise aws_timeout"),
    ],
)
def test_each_login_or_throttling_error_has_its_own_remedy(read, account, status, code, remedy):
    account.fault(effect="status", service="api", status=status, code=code)

    message = read()

    assert code in message
    assert remedy in message
    assert "must be allowed" not in message


@pytest.mark.parametrize(
    "profile", [SSO, {"credential_process": f"echo '{json.dumps(EXPIRED)}'"}], ids=["SSO", "credential_process"]
)
def test_a_login_that_boto3_cannot_refresh_has_a_remedy(read, account, tmp_path, profile):
    settings = {"region": REGION, "endpoint_url": account.endpoint, **profile}
    config = tmp_path / "config"
    config.write_text("[profile old]\n" + "".join(f"{key} = {value}\n" for key, value in settings.items()))

    assert RENEW in read(profile="old", config_file=str(config))
