# SPDX-License-Identifier: GPL-3.0-or-later
"""The role `openstack`, against real Keystone and Neutron.

The nodes have no machines: the role works on the controller only.
"""

import json
import re

import pytest

from lab.openstack.instances import launch
from tests.integration.contract import openstack
from tests.integration.contract.tenancy import Site
from tests.integration.contract.test_ownership import assert_refused
from tests.integration.playing import play
from tests.unit.interpreter import OPENSTACK_SDK, ROOT

pytestmark = [pytest.mark.slow, pytest.mark.root, pytest.mark.ansible]
SHOP, BLOG = "192.0.2.50", "192.0.2.51"
COROSYNC, VRRP = "17", "112"
FENCING = {"engine": "pacemaker", "fencing": "openstack"}


@pytest.fixture
def site(request):
    """A pair with the VIP `shop`, which is not built yet."""
    for cloud in openstack.tenancy(request):
        cloud.memory = {}
        yield Site(cloud, "web", {"n1": "m1", "n2": "m2"}, [{"name": "shop", "address": f"{SHOP}/24"}])


def role(*entries):
    return [{"include_role": {"name": "cloudvip.ha.openstack", "tasks_from": entry}} for entry in entries]


def played(site, folder, tasks, *arguments, **variables):
    """Play tasks on all nodes, with the variables that the site playbook sets."""
    settings = {
        **{f"cloudvip_{name}": value for name, value in site.variables.items()},
        "cloudvip_cloud": "openstack",
        "cloudvip_vips": site.vips,
        "cloudvip_model": site.model(),
        "cloudvip_cluster": site.name,
        "cloudvip_nodes": list(site.nodes),
        "cloudvip_openstack_config_file": site.cloud.connection["config_file"],
        "cloudvip_openstack_cloud": "controller",
        **variables,
    }
    hosts = {node: {"ansible_host": "192.0.2.1", "test_vnic": fact} for node, fact in site.facts.items()}
    # The inventory's user is not root, and no task on the controller may use sudo.
    become = {"ansible_become": True, "ansible_become_user": "nobody", "ansible_become_exe": "/nonexistent"}
    inventory = {"all": {"vars": become, "children": {site.name: {"hosts": hosts, "vars": settings}}}}
    fact = {"set_fact": {"cloudvip_vnic": "{{ test_vnic }}", "cacheable": True}}
    playbook = [{"hosts": "all", "gather_facts": False, "become": True, "tasks": [fact, *tasks]}]
    return play(folder, playbook, inventory, *arguments, sdk=OPENSTACK_SDK)


def add_distributed_router(cloud):
    admin, project = cloud.plane.connect("admin").network, cloud.machines["m1"].project_id
    router = admin.create_router(is_distributed=True, project_id=project)
    admin.add_interface_to_router(router, port=cloud.reserve("192.0.2.2")["id"])
    return router


def protocols(cloud):
    """The protocols of the rules in the cluster's security group."""
    (group,) = cloud.call("GET", "security-groups?name=cloudvip-web")
    return {rule["protocol"] for rule in group["security_group_rules"]}


def test_the_role_builds_examines_and_removes_a_cluster_without_printing_the_fencing_secret(site, hypervisor, tmp_path):
    cloud, second = site.cloud, site.cloud.machines["m2"].id
    hypervisor.reset({node: fact["instance_id"] for node, fact in site.facts.items()})
    site.vips.append({"name": "blog", "address": f"{BLOG}/24", "public_ip": True})
    site.variables |= {**FENCING, "fencing_cloud": "power", "fencing_scope": "project"}
    warning, before = f"has the distributed router {add_distributed_router(cloud).id}", cloud.snapshot()
    stored = {"assert": {"that": "openstack_fencing_credential.secret | length == 5"}, "run_once": True}

    made = played(site, tmp_path, [*role("main", "references", "absent"), stored], "-vvv", "--diff")
    assert (made.good, made.changes) == (True, 2), made.output
    assert (site.lacks(), protocols(cloud)) == ([], {COROSYNC})
    assert warning in made.output.partition("Warn of distributed routers")[2]
    # The secret itself is only the word `power`.
    assert not re.search(r"""secret\\?["']: \\?["']power""", made.output)

    cloud.change(second, allowed_address_pairs=[{"ip_address": BLOG}])
    report = [{"include_tasks": str(ROOT / "playbooks/tasks/report_failures.yml")}]
    said = played(site, tmp_path, report, vip_agent_failures=[], __cloudvip_cloud={"role": "openstack"}).output
    assert ("fatal: [n1]" in said, "fatal: [n2]" in said, warning in said) == (False, True, True), said
    assert f"{SHOP}: Neutron drops what this node sends from it: its port {second} has no" in said
    assert f"{BLOG}: Neutron drops" not in said

    site.vips, site.variables = [{**vip, "state": "absent"} for vip in site.vips], {"engine": "pacemaker"}
    removed = played(site, tmp_path, role("members", "removable", "remove"))
    assert (removed.good, removed.changes) == (True, 1), removed.output
    assert cloud.snapshot() == before


def test_all_problems_are_reported_before_anything_is_created(site, tmp_path):
    launch(site.cloud.plane, site.cloud.lan, SHOP)
    site.variables |= {**FENCING, "fencing_cloud": "member"}

    refused = played(site, tmp_path, role("main"))

    assert (refused.good, refused.changes) == (False, 0), refused.output
    assert f"cloudvip_vips (shop).address = '{SHOP}': expected an address that nothing uses" in refused.output
    assert "The cloud 'member' of clouds.yaml: the credential has no access rules" in refused.output


def test_a_vip_that_replaces_another_needs_a_free_address_pair_beside_the_old_one(site):
    full = [{"ip_address": address} for address in (*(f"10.9.0.{number}" for number in range(9)), BLOG)]
    site.cloud.change(site.cloud.machines["m1"].id, allowed_address_pairs=full)
    site.vips.append({"name": "blog", "address": f"{BLOG}/24", "state": "absent"})

    assert_refused(site.cloud, site.run, f"expected room for {SHOP}", "max_allowed_address_pair")


def test_the_manuals_application_credential_suffices_to_replace_a_vip_and_switch_the_engine(site, tmp_path):
    (rules,) = re.findall(r"--access-rules '(.+?)'", (ROOT / "docs/openstack.md").read_text(), re.DOTALL)
    site.cloud.restrict(json.loads(rules), tmp_path)
    site.variables["engine"] = "pacemaker"
    site.run()
    site.variables["engine"] = "keepalived"
    site.vips = [{**site.vip("shop"), "state": "absent"}, {"name": "blog", "address": f"{BLOG}/24"}]

    site.step("main", site.model())
    assert protocols(site.cloud) == {COROSYNC, VRRP}

    site.run()
    assert (protocols(site.cloud), list(site.cloud.served(site))) == ({VRRP}, [BLOG])


def test_on_a_provider_network_the_refusal_prints_the_commands_for_the_operator(site):
    cloud, operator = site.cloud, site.cloud.plane.connect("admin").network
    network = operator.create_network(name="provider", is_shared=True)
    operator.create_subnet(network_id=network.id, ip_version=4, cidr="192.0.2.0/24", is_dhcp_enabled=False)
    cloud.machines = {f"m{number}": launch(cloud.plane, network, f"192.0.2.2{number}") for number in (1, 2)}
    ports, project = [port.id for port in cloud.machines.values()], cloud.machines["m1"].project_id
    commands = [f"openstack port set --allowed-address ip-address={SHOP} {port}" for port in ports]

    assert_refused(cloud, site.run, f"openstack port create --project {project} --network {network.id} ", *commands)

    address = [{"ip_address": SHOP}]
    operator.create_port(project_id=project, network_id=network.id, fixed_ips=address, security_group_ids=[])
    for port in ports:
        operator.update_port(port, allowed_address_pairs=address)
    site.run()
    assert list(cloud.served(site)) == [SHOP]
