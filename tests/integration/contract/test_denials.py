# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller may be denied any call. A run then says so, and goes on if only the verdict needs the answer."""

import contextlib
import io
import re

import botocore.client
import keystoneauth1.session
import oci
import pytest
import requests
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.links import SecurityView
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.servers import unread

from tests.integration.contract.tenancy import Site
from tests.integration.contract.test_ownership import each_cloud


def _oci(*_, operation_name=None, **__):
    return operation_name


def _deny_oci(_name):
    raise oci.exceptions.ServiceError(404, "NotAuthorizedOrNotFound", {}, "denied")


def _deny_aws(name):
    error = {
        "Error": {"Code": "UnauthorizedOperation", "Message": "denied"},
        "ResponseMetadata": {"HTTPStatusCode": 403},
    }
    raise botocore.exceptions.ClientError(error, name)


def _openstack(_session, url, method, **_):
    return f"{method} {re.sub(r'[0-9a-f-]{32,}|(?<=/tags/).*', 'ID', url.partition('?')[0])}" * ("//" not in url)


def _deny_openstack(_name):
    response = requests.Response()
    response.status_code, response.raw = 403, io.BytesIO(b'{"NeutronError": {"message": "denied"}}')
    response.url, response.headers["content-type"] = "/", "application/json"
    return response


# The SDK's method through which all calls go, a function that names a call, and one that denies it.
SDKS = {
    "oci": (oci.base_client.BaseClient, "call_api", _oci, _deny_oci),
    "aws": (botocore.client.BaseClient, "_make_api_call", lambda _client, name, _parameters: name, _deny_aws),
    "openstack": (keystoneauth1.session.Session, "request", _openstack, _deny_openstack),
}


@contextlib.contextmanager
def denying(cloud, denied=""):
    """Deny one call, and yield the names of all calls."""
    owner, method, name_of, deny = SDKS[cloud.name]
    real, seen = getattr(owner, method), set()

    def call(*arguments, **options):
        name = name_of(*arguments, **options)
        seen.update(filter(None, [name]))
        return deny(name) if name and name == denied else real(*arguments, **options)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(owner, method, call)
        yield seen


def crashes(cloud, play, clean_up=lambda: None):
    """Deny each call of `play` in turn, and return the refusals that report a bug."""
    with denying(cloud) as calls:
        play()
    assert len(calls) > 3
    found = {}
    for name in sorted(calls):
        try:
            with denying(cloud, name):
                play()
        except RefusalError as refusal:
            found.update({name: str(refusal)} if "Unexpected" in str(refusal) else {})
        clean_up()
    return found


@each_cloud
@pytest.mark.slow
def test_an_examination_survives_the_denial_of_each_call(cloud):
    site = Site.full(cloud)
    site.run()

    assert crashes(cloud, site.lacks) == {}


@each_cloud
@pytest.mark.soak
def test_a_first_run_and_a_teardown_survive_the_denial_of_each_call(cloud):
    site = Site.full(cloud)

    assert (
        crashes(cloud, lambda: (site.run(claims=False), site.teardown()), lambda: (site.run(), site.teardown())) == {}
    )


@pytest.mark.parametrize("cloud", ["oci"], indirect=True)
def test_a_security_list_of_another_team_is_untested_and_fails_no_run(cloud):
    site = Site.full(cloud)

    with denying(cloud, "get_security_list"):
        site.run()
        examined = site.step("examine", site.model())

    findings = list(unread(SecurityView.of(examined["security"])))
    assert (examined["lacks"], {"SECURITY_LIST_READ" in each.remedy for each in findings}) == ([], {True})
