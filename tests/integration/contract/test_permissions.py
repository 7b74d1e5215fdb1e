# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's documented permissions are sufficient for each use case, and each of them is necessary."""

import random
import re
from collections.abc import Callable
from dataclasses import replace
from fnmatch import fnmatchcase
from typing import NamedTuple

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError

from lab import permissions
from lab.cloud.names import FURTHER_COMPARTMENT_ID, FURTHER_DOMAIN, USER_ID
from tests.integration.contract.oci import APP
from tests.integration.contract.tenancy import MACHINES, Site

TABLES = {"oci": permissions.OCI, "aws": permissions.AWS, "openstack": permissions.OPENSTACK}
# Removing one permission costs a run and a teardown, so the permissions are split among this many tests.
PARTS = 10


def grant(cloud, granted, directory):
    """Give the controller exactly these permissions."""
    if cloud.name == "oci":
        cloud.cloud.iam.granted = granted
    elif cloud.name == "aws":
        cloud.now.granted = granted
    else:
        keys = ("service", "method", "path")
        cloud.restrict([dict(zip(keys, permissions.access_rule(each), strict=True)) for each in granted], directory)


def small(cloud, *, iam=False, security=False, **vip):
    """Return a pair with one VIP, which uses none of the features that need more permissions."""
    vips = [{"name": "app", "address": cloud.address(50), **vip}]
    settings = {"security": security} if cloud.name == "openstack" else {"security": security, "iam": iam}
    return Site(cloud, "web", {"n1": MACHINES[0], "n2": MACHINES[1]}, vips, settings)


def life(site, *changes):
    """Build a cluster, run again after each change, and tear the cluster down."""
    site.run()
    for change in changes:
        change()
        site.run()
    assert site.lacks() == []
    site.teardown()


def plain(cloud):
    life(small(cloud))


def with_iam(cloud):
    life(small(cloud, iam=True))


def with_security_group(cloud):
    site = small(cloud, security=True)
    life(site, lambda: site.variables.update(engine="pacemaker"))


def with_public_ip(cloud):
    site = small(cloud, public_ip=True)
    life(site)


def with_brought_profile(cloud):
    cloud.give_role("servers", *MACHINES[:2])
    with_iam(cloud)


def with_routes(cloud):
    brought, made = (cloud.route(f"172.16.{number}.0/24") for number in (1, 2))
    where = {"RouteTableId": brought["route_table_id"], "DestinationCidrBlock": brought["destination"]}
    cloud.do("CreateRoute", **where, NetworkInterfaceId=cloud.fact(MACHINES[1])["vnics"][0]["vnic_id"])
    life(small(cloud, routes=[brought, made]))


def with_pod(cloud):
    site = small(cloud)
    cloud.further(site)
    life(site)


def with_lost_node(cloud):
    site = small(cloud)
    site.nodes["n3"] = MACHINES[2]
    life(site, lambda: cloud.terminate(site.nodes.pop("n3")))


def with_subnet_elsewhere(cloud):
    cloud.cloud.subnets[APP] = replace(cloud.cloud.subnets[APP], compartment_id=FURTHER_COMPARTMENT_ID)
    with_iam(cloud)


def with_defined_tags(cloud):
    life(small(cloud, defined_tags={"operations": {"team": "web"}}))


def with_other_domain(cloud):
    site = small(cloud, iam=True)
    site.settings["domain"] = FURTHER_DOMAIN
    life(site)


def with_brought_policy(cloud):
    site, full = small(cloud, iam=True), Site.full(cloud)
    cloud.bring(full)
    site.settings |= {key: full.settings[key] for key in ("dynamic_group", "policy")}
    life(site)


class Scenario(NamedTuple):
    """A function that needs the permissions of its own case, of the case `always`, and of the cases in `also`."""

    play: Callable
    also: tuple[str, ...] = ()


SCENARIOS = {
    ("oci", "always"): Scenario(plain),
    ("oci", "iam"): Scenario(with_iam),
    ("oci", "pods"): Scenario(with_pod),
    ("oci", "other instances"): Scenario(with_lost_node),
    ("oci", "network compartment"): Scenario(with_subnet_elsewhere, ("iam",)),
    ("oci", "defined tags"): Scenario(with_defined_tags),
    ("oci", "domain"): Scenario(with_other_domain, ("iam",)),
    ("oci", "other policies"): Scenario(with_brought_policy, ("iam",)),
    ("aws", "always"): Scenario(plain),
    ("aws", "security group"): Scenario(with_security_group),
    ("aws", "iam"): Scenario(with_brought_profile),
    ("aws", "instance profile"): Scenario(with_iam, ("iam",)),
    ("aws", "routes"): Scenario(with_routes),
    ("aws", "public ip"): Scenario(with_public_ip),
    ("openstack", "always"): Scenario(plain),
    ("openstack", "security group"): Scenario(with_security_group),
    ("openstack", "public ip"): Scenario(with_public_ip),
}
WITHOUT_SCENARIO = {
    ("oci", "home region"): "module_utils/_oci/test_identity.py has the tenancy with two regions",
    ("oci", "terraform"): "Terraform makes these calls and words their errors; tests/lab/manual applies it",
    ("aws", "optional"): "the other scenarios pass without these",
}
REMOVALS = [(name, case, each) for name, case in SCENARIOS for each in TABLES[name][case].permissions]


def picked(cases, mark):
    """Return parameters. CI runs one case of each emulated cloud, drawn by a fixed seed; the rest get `mark`."""
    picks = [random.Random(name).choice([case for case in cases if case[0] == name]) for name in ("oci", "aws")]
    return [pytest.param(*case, marks=() if case in picks else mark) for case in cases]


def needed(name, case):
    return permissions.everything({each: TABLES[name][each] for each in ("always", case, *SCENARIOS[name, case].also)})


def is_named(cloud, permission, message):
    if cloud.name == "oci":
        return f"`{permission.partition(' in ')[0]}`" in message
    if cloud.name == "aws":
        return any(fnmatchcase(action, permission) for action in re.findall(r"\w+:\w+", message))
    return f"`{permission}`" in message


def test_every_use_case_in_the_manuals_permission_tables_has_a_test_scenario_or_an_exemption():
    assert {(name, case) for name, table in TABLES.items() for case in table} == {*SCENARIOS, *WITHOUT_SCENARIO}


@pytest.mark.parametrize(("cloud", "case"), picked(SCENARIOS, pytest.mark.slow), indirect=["cloud"])
def test_the_cloud_permissions_that_the_manual_lists_for_each_use_case_are_sufficient(cloud, case, tmp_path):
    grant(cloud, needed(cloud.name, case), tmp_path)

    SCENARIOS[cloud.name, case].play(cloud)


@pytest.mark.parametrize(("cloud", "case", "permission"), picked(REMOVALS, pytest.mark.soak), indirect=["cloud"])
def test_the_refusal_names_the_missing_permission(cloud, case, permission, tmp_path):
    grant(cloud, tuple(each for each in needed(cloud.name, case) if each != permission), tmp_path)

    with pytest.raises(RefusalError) as refusal:
        SCENARIOS[cloud.name, case].play(cloud)

    assert is_named(cloud, permission, str(refusal.value)), str(refusal.value)


@pytest.mark.parametrize("cloud", ["oci"], indirect=True)
def test_a_run_reports_a_former_node_whose_instance_it_may_not_read(cloud, tmp_path):
    grant(cloud, needed("oci", "iam"), tmp_path)
    site = small(cloud, iam=True)
    site.nodes["n3"] = MACHINES[2]
    site.run()

    site.former = ["n3"]
    del site.nodes["n3"]
    assert "`read instances`" in site.run().said

    # n1 has the VIP. Once n1 is a former node that cannot be read, the VIP seems to belong to another owner.
    site.former = ["n1"]
    del site.nodes["n1"]
    site.nodes["n4"] = MACHINES[3]
    with pytest.raises(RefusalError, match="`read instances`"):
        site.run()


@pytest.mark.soak
@pytest.mark.parametrize("part", range(PARTS))
@pytest.mark.parametrize("cloud", ["oci"], indirect=True)
def test_a_run_that_lacks_one_iam_permission_is_refused_with_the_name_of_that_permission(cloud, monkeypatch, part):
    """The manual allows policies narrower than whole verbs. A first run records which permissions are in use."""
    iam, restore, used, unnamed = cloud.cloud.iam, cloud.lab.remember(), set(), {}
    permitted, statements = iam.permitted, iam.granted

    def record(caller, permission, *target):
        used.update([permission] if caller == USER_ID else [])
        return permitted(caller, permission, *target)

    def play():
        site = Site.full(cloud)
        site.run()
        site.teardown()

    before = cloud.snapshot()
    with monkeypatch.context() as patch:
        patch.setattr(iam, "permitted", record)
        play()
    assert used
    for permission in sorted(used)[part::PARTS]:
        restore()
        cloud.memory.clear()
        iam.granted = tuple(f"{each} where request.permission != '{permission}'" for each in statements)
        try:
            play()
        except RefusalError as refusal:
            if not re.search(rf"\b{permission}\b", str(refusal)):
                unnamed[permission] = str(refusal)
        else:
            if cloud.snapshot() != before:
                unnamed[permission] = "the teardown passed, and left objects"
    assert unnamed == {}
