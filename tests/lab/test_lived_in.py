# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster lives and goes in a tenancy where others live too: it deletes all that it has made, and nothing else.

The tests are one story in each cloud, but any of them can be chosen with `-k`.
"""

import contextlib
import json
import re
import shutil
import sys
from pathlib import Path

import pytest
import yaml

from lab.aws.account import VPC
from tests.lab import colleagues
from tests.lab.conftest import ROOT, Asker, wait_until
from tests.lab.inventories import extra

pytestmark = pytest.mark.thorough

COLLEAGUES = {"aws": colleagues.Aws, "oci": colleagues.Oci, "openstack": colleagues.OpenStack}
WWW, SHOP, BLOG, GATEWAY, NEW_GATEWAY, MAIL, NEIGHBOUR, NAMESAKE = (f"10.10.1.{n}" for n in range(50, 58))
KEPT, OLD, NEW, GATEWAYS, NEIGHBOURS = (f"172.16.{n}.0/24" for n in range(5))
SITE, VIPS, TEARDOWN = "site.yml", "playbooks/vips.yml", "playbooks/teardown.yml"
# What a cloud changes by itself, and whether an instance runs.
VOLATILE = {"etag", "revision_number", "updated_at", "time_updated", "lifecycle_state", "State"}


def lasting(found):
    """An object without what is volatile, and with its lists in order."""
    if isinstance(found, dict):
        return {key: lasting(value) for key, value in sorted(found.items()) if key not in VOLATILE}
    return sorted(map(lasting, found), key=str) if isinstance(found, list) else found


def answer(address):
    """The node that serves an address."""
    with contextlib.closing(Asker("client")) as asker:
        return wait_until(f"an answer from {address}", lambda: asker.ask(address))


class Tenancy:
    """A cloud with a neighbour's cluster and a colleague's addresses, and the inventory of the cluster `web`."""

    def __init__(self, lab, cloud, directory):
        self.lab, self.cloud, self.directory, self.colleague = lab, cloud, directory, COLLEAGUES[cloud](lab)
        (directory / "group_vars").mkdir()
        shutil.copy(ROOT / "inventory" / self.colleague.inventory / "group_vars/all.yml", directory / "group_vars")
        self.nodes = [1, 2, 3]
        self.vips = {
            "www": {"address": WWW, "public_ip": True, "display_name": colleagues.PUBLIC_NAME, "preferred_node": "n1"},
            "shop": {"address": SHOP, "public_ip": True, **self.routes(KEPT, OLD)},
            "blog": {"address": BLOG, "public_ip": True},
            "gateway": {"address": GATEWAY, **self.routes(GATEWAYS)},
            "mail": {"address": MAIL},
        }
        neighbour = {"shop": {"address": NEIGHBOUR, "public_ip": True, **self.routes(NEIGHBOURS)}}
        self.run(SITE, cluster="web-eu", nodes=[4, 5], vips=neighbour)
        self.brought = self.colleague.bring(MAIL)
        self.at_first = self.snapshot()
        self.first_run = self.run(SITE)
        self.public = {private: public for public, private in self.colleague.public().items()}

    def routes(self, *destinations):
        table = self.colleague.table
        return {"routes": [{"route_table_id": table, "destination": each} for each in destinations]} if table else {}

    def snapshot(self):
        return {json.dumps(lasting(each), default=str) for each in self.colleague.objects()}

    def play(self, playbook, *, cluster="web", nodes=None, vips=None, **variables):
        lines = [{"name": name, "prefix": 24, **vip} for name, vip in (vips or self.vips).items()]
        group = {
            "hosts": {f"n{n}": {"ansible_host": f"10.10.1.1{n}"} for n in nodes or self.nodes},
            "vars": {"cloudvip_cloud": self.cloud, "cloudvip_engine": "keepalived", "cloudvip_vips": lines},
        }
        hosts = self.directory / "hosts.yml"
        hosts.write_text(yaml.safe_dump({"cloudvip": {"children": {cluster: group}, "vars": self.colleague.variables}}))
        play = self.lab.play(str(hosts), *extra(cloudvip_teardown=cluster, **variables), playbook=playbook)
        sys.stdout.write(f"\n{playbook} {cluster}{play.output.rpartition('PLAY RECAP')[2]}")
        return play

    def run(self, playbook, **changes):
        play = self.play(playbook, **changes)
        assert play.returncode == 0, play.story
        return play.output


@pytest.fixture(scope="module")
def tenancy(lab, request, tmp_path_factory):
    lab.down()
    lab.run("up", "--cloud", request.param, "--topology", str(Path(__file__).with_name("lived_in.yml")))
    yield Tenancy(lab, request.param, tmp_path_factory.mktemp(request.param))
    lab.down()


def on(*clouds):
    # pytest groups the tests by the place of their cloud in this list, so each list is a beginning of COLLEAGUES.
    return pytest.mark.parametrize("tenancy", clouds, indirect=True)


@pytest.fixture(scope="module")
def edited(tenancy):
    """The output of a run in which a VIP is renamed, one has another address, and a route is edited."""
    vips = tenancy.vips
    vips["store"] = vips.pop("shop") | tenancy.routes(KEPT, NEW)
    vips["gateway"]["address"] = NEW_GATEWAY
    return tenancy.run(VIPS)


@pytest.fixture(scope="module")
def torn_down(tenancy):
    """The output of the teardown, from whose inventory the line of a VIP was deleted."""
    del tenancy.vips["gateway"]
    return tenancy.run(TEARDOWN)


@on(*COLLEAGUES)
def test_the_first_run_shows_the_public_addresses_and_says_which_are_new(tenancy):
    assert f"VIP www {WWW} has the public address {tenancy.brought}" in tenancy.first_run
    assert f"VIP shop {SHOP} has the new public address {tenancy.public[SHOP]}" in tenancy.first_run


@on("aws", "oci")
@pytest.mark.usefixtures("edited")
def test_a_route_goes_with_its_line(tenancy):
    assert tenancy.colleague.routes() == {KEPT, NEW, GATEWAYS, NEIGHBOURS}


@on(*COLLEAGUES)
def test_a_renamed_vip_keeps_its_public_address_even_if_its_private_one_is_lost(tenancy, edited):
    tenancy.colleague.lose(SHOP)

    repair = tenancy.run(VIPS)

    assert tenancy.colleague.public() == {public: private for private, public in tenancy.public.items()}
    for output in (edited, repair):
        assert f"VIP store {SHOP} has the public address {tenancy.public[SHOP]}" in output
    assert answer(SHOP)


@on(*COLLEAGUES)
def test_the_line_that_is_offered_for_an_old_address_deletes_it(tenancy, edited):
    (line,) = {*re.findall(r"- \{name: .*state: absent\}", edited)}
    (pasted,) = yaml.safe_load(line)
    assert pasted["name"] not in tenancy.vips

    tenancy.run(VIPS, vips={**tenancy.vips, pasted["name"]: pasted})

    assert GATEWAY not in str(tenancy.snapshot())
    assert answer(NEW_GATEWAY)


@on(*COLLEAGUES)
def test_a_public_address_that_serves_somebody_else_outlasts_its_vip(tenancy):
    lent = tenancy.public[BLOG]
    tenancy.colleague.lend(lent)
    tenancy.vips["blog"]["state"] = "absent"

    output = tenancy.run(VIPS)

    del tenancy.vips["blog"]
    assert tenancy.colleague.public().get(lent) == colleagues.CLIENT
    tenancy.colleague.release(lent)
    assert lent in output


@on(*COLLEAGUES)
def test_a_stopped_member_leaves_only_when_a_person_says_so(tenancy):
    tenancy.lab.run("power", "off", "n3")
    tenancy.nodes.remove(3)
    before = tenancy.snapshot()

    unasked = tenancy.play(SITE)
    after = tenancy.snapshot()
    tenancy.run(SITE, cloudvip_former_nodes="n3")

    assert after == before
    assert unasked.returncode != 0
    assert "cloudvip_former_nodes=n3" in unasked.output
    assert not any(unasked.changed.values())
    assert tenancy.snapshot() != before


@on(*COLLEAGUES)
@pytest.mark.parametrize("playbook", [SITE, VIPS, TEARDOWN])
def test_a_namesake_is_refused(tenancy, playbook):
    before = tenancy.snapshot()

    play = tenancy.play(playbook, nodes=[6, 7], vips={"www": {"address": NAMESAKE}})

    assert tenancy.snapshot() == before
    assert play.returncode != 0
    assert not any(play.changed.values())
    # Nodes that were never set up need the whole playbook in any case.
    assert ("Run site.yml" if playbook == VIPS else "same name") in play.output
    assert answer(WWW) == "n1"


@on(*COLLEAGUES)
def test_teardown_gives_back_what_was_brought_and_names_it(tenancy, torn_down):
    assert tenancy.colleague.public().get(tenancy.brought, "deleted") is None
    assert MAIL in str(tenancy.snapshot())
    assert tenancy.brought in torn_down
    assert MAIL in torn_down


@on(*COLLEAGUES)
@pytest.mark.usefixtures("torn_down")
def test_after_teardown_the_tenancy_is_as_it_was(tenancy):
    assert tenancy.snapshot() == tenancy.at_first


@on("aws")
@pytest.mark.usefixtures("torn_down")
def test_teardown_leaves_a_profile_that_only_has_our_name(tenancy):
    name = f"cloudvip-web-{VPC}"
    tenancy.colleague.iam.create_instance_profile(InstanceProfileName=name)
    before = tenancy.snapshot()

    output = tenancy.run(TEARDOWN)

    assert tenancy.snapshot() == before
    assert name in output


@on(*COLLEAGUES)
@pytest.mark.usefixtures("torn_down")
def test_the_neighbour_then_survives_a_power_cut(tenancy):
    (standby,) = {"n4", "n5"} - {holder := answer(NEIGHBOUR)}

    tenancy.lab.control.nemesis("kill", holder)

    assert answer(NEIGHBOUR) == standby
    assert tenancy.colleague.public()[tenancy.public[NEIGHBOUR]] == NEIGHBOUR
