# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of docs/terraform.md, with OpenTofu and Oracle's provider. The last test removes the tests' cluster."""

import json
import re

import pytest

from tests.integration.collection import package
from tests.lab.manual.story import commands, public_address, reader_of
from tests.lab.support.lab import ROOT, wait_until

PAGE = (ROOT / "docs/terraform.md").read_text(encoding="utf-8")
TOFU, PLAY = "tofu -chdir=terraform/oci", "ansible-playbook -i inventory/first"
POD = "10.20.1.50"
# A stub of Oracle's daemon ocid: it copies the configuration that it finds at its start, and then sleeps.
OCID = """
mkdir /etc/oci-utils.conf.d
printf '[Service]\nExecStartPre=sh -c "cat /etc/oci-utils.conf.d/* > /run/ocid.read; true"\nExecStart=sleep 1d\n
[Install]\nWantedBy=multi-user.target\n' > /etc/systemd/system/ocid.service
systemctl enable --now ocid
"""
STARTED = "systemctl show --property InvocationID sshd"
VISIBLE = """python3 -c 'import {}
base = dnf.Base(); base.conf.read(); base.init_plugins(); base.read_all_repos(); base.configure_plugins()
print(*(package.name for package in base.fill_sack().query().available()))'"""


def section(heading):
    return commands("terraform.md", heading)


def set_variable(clone, name, value):
    """Set a variable of Terraform, or unset it with None."""
    file = clone / "terraform/oci/terraform.tfvars"
    others = re.sub(rf"(?m)^{name} = .*\n", "", file.read_text() if file.exists() else "")
    file.write_text(others if value is None else f"{others}{name} = {json.dumps(value)}\n")


def holders(lab):
    return set(lab.holders().values())


@pytest.fixture(scope="module")
def clone(tmp_path_factory):
    directory = tmp_path_factory.mktemp("clone")
    package.checkout(directory)
    return directory


@pytest.fixture(scope="module")
def reader(lab, clone):
    return reader_of(lab, clone, section("Prepare").partition("\n")[0])


@pytest.fixture(scope="module")
def first_run(reader, lab):
    """The output of the commands that build and drill the cluster."""
    assert lab.run("ids").stdout == ""
    machines, playbook, rest = section("Build the cluster").partition("ansible-playbook")
    reader(machines)
    lab.sh("first1", OCID)
    lab.sh("first2", "sed -i 's/^.ol9_addons.$/[ol9_addons-x86_64]/' /etc/yum.repos.d/*")
    return reader(playbook + rest)


@pytest.fixture
def _cluster(first_run, lab):
    """The cluster as the drill leaves it, with first2 as the holder."""
    assert "All is well" in first_run
    if holders(lab) != {"first2"}:
        wait_until("a standby", lambda: "a takeover would work" in lab.sh("first2", "cloudvip doctor", check=False), 90)
        lab.sh("first1", "cloudvip move")


@pytest.fixture
def _pod(_cluster, reader, lab, clone):
    if POD not in lab.holders():
        set_variable(clone, "pods", None)
        reader(section("Add a POD"))
    assert (lab.holders()[POD], holders(lab)) == ("first2", {"first2"})


def test_the_manuals_commands_build_a_cluster_in_an_empty_tenancy_and_its_drill_passes(first_run, lab, clone):
    assert public_address(first_run) in (clone / "drill.html").read_text()
    assert first_run.count("WARNING") == 1
    assert "All nodes of cluster first are in FAULT-DOMAIN-2" in first_run
    assert "enabled = false" in lab.sh("first1", "cat /run/ocid.read")
    assert "ol9_addons-x86_64" in lab.sh("first2", "dnf repolist --enabled")


@pytest.mark.usefixtures("_cluster")
def test_dnf_automatic_excludes_the_engines_packages_and_manual_dnf_does_not(lab):
    by_hand, automatic = (set(lab.sh("first1", VISIBLE.format(name)).split()) for name in ("dnf", "dnf.automatic.main"))

    assert {"pacemaker", "corosync", "keepalived"} <= by_hand - automatic
    assert "openssl" in automatic


@pytest.mark.usefixtures("_cluster")
@pytest.mark.soak
def test_a_teardown_refused_for_a_wrong_cluster_name_prints_no_ansible_warning(reader):
    assert "WARNING" not in reader(f"{PLAY} playbooks/teardown.yml -e cloudvip_teardown=other", status=2)


@pytest.mark.usefixtures("_cluster")
@pytest.mark.soak
def test_terraform_plans_no_change_to_the_users_own_addresses_and_route_table_after_a_failover(reader, lab, clone):
    here = {"compartment_id": "${var.compartment_id}"}
    tagged = {"lifetime": "RESERVED", "freeform_tags": {"team": "web"}}
    own = {
        "oci_core_private_ip": {**tagged, "subnet_id": "${oci_core_subnet.nodes.id}", "ip_address": "10.20.0.60"},
        "oci_core_public_ip": {**here, **tagged, "display_name": "first-own"},
        "oci_core_route_table": {**here, "vcn_id": "${oci_core_vcn.this.id}"},
    }
    for kind, resource in own.items():
        ignored = re.search(rf"^\| `{kind}`.*\| `(.*)` \|$", PAGE, re.MULTILINE)[1].split(", ")
        own[kind] = {"own": {"display_name": "mine", **resource, "lifecycle": {"ignore_changes": ignored}}}
    file = clone / "terraform/oci/own.tf.json"
    file.write_text(json.dumps({"resource": own}))
    reader(f"{TOFU} apply")
    route = {
        "route_table_id": re.search(r"mine +(ocid1.route\S+)", reader("lab ids"))[1],
        "destination": "192.0.2.0/24",
    }
    vip = {"name": "own", "address": "10.20.0.60/24", "public_ip": True, "routes": [route]}
    reader(f"{PLAY} site.yml -e '{json.dumps({'cloudvip_vips': [vip]})}'")

    lab.run("power", "cut", "first2")
    wait_until("a takeover", lambda: holders(lab) == {"first1"})
    lab.run("power", "on", "first2")

    assert "No changes." in reader(f"{TOFU} plan")
    file.write_text(re.sub(r'"ignore_changes": \[.*?\]', "", file.read_text()))
    assert "3 to change" in reader(f"{TOFU} plan")

    reader(f"{PLAY} site.yml -e '{json.dumps({'cloudvip_vips': [{**vip, 'state': 'absent'}]})}'")
    file.unlink()
    assert "3 destroyed" in reader(f"{TOFU} apply")


@pytest.mark.usefixtures("_cluster")
def test_a_vip_is_added_and_the_standby_gets_another_shape_and_fault_domain(reader, lab, clone):
    before = {node: lab.sh(node, STARTED) for node in ("first1", "first2")}

    added = reader(section("Add a VIP"))
    set_variable(clone, "shape", ["VM.Standard.A2.Flex", "VM.Standard.A1.Flex"])
    set_variable(clone, "fault_domains", [1, 2])
    changed = reader(section("Change the nodes"))

    assert lab.holders() == {"10.20.0.50": "first2", "10.20.0.51": "first2"}
    assert public_address(added) in (clone / "drill.html").read_text()
    assert [node for node, started in before.items() if lab.sh(node, STARTED) != started] == ["first1"]
    assert "All nodes of cluster" not in changed


@pytest.mark.usefixtures("_pod")
def test_terraform_plans_no_change_after_a_new_pod_and_a_power_cut(reader, lab):
    output = reader(section("Cut the power"))

    assert holders(lab) == {"first1"}
    assert "No changes." in output
    assert not re.search("changed=[1-9]", output), output


@pytest.mark.usefixtures("_pod")
def test_a_destroy_before_the_teardown_is_refused_and_deletes_nothing(reader, lab):
    before = lab.run("ids").stdout, lab.holders()

    assert "The cluster first still has objects in the cloud" in reader(f"{TOFU} destroy", status=1)

    assert (lab.run("ids").stdout, lab.holders()) == before


@pytest.mark.usefixtures("_pod")
def test_a_pod_is_removed_with_its_subnet(reader, lab, clone):
    rest = {address: holder for address, holder in lab.holders().items() if address != POD}
    set_variable(clone, "pods", 0)

    reader(section("Remove a POD"))

    assert lab.holders() == rest
    assert "pod" not in lab.run("ids").stdout


@pytest.mark.usefixtures("_pod")
@pytest.mark.soak
def test_the_manuals_commands_recreate_terminated_nodes_for_the_teardown(reader, lab):
    reader(f"rm inventory/first/.known_hosts; {TOFU} destroy -target oci_core_instance.node")
    assert lab.control.status().nodes == ()

    reader(section("If the instances are gone"))

    assert len(lab.control.status().nodes) == 2


@pytest.mark.usefixtures("first_run")
def test_the_manuals_removal_commands_leave_the_tenancy_empty(reader, lab):
    output = reader(section("Remove it all"))

    assert "cloud: remove the private IP 10.20.0.50" in output
    assert lab.run("ids").stdout == ""
    assert lab.control.status().nodes == ()
