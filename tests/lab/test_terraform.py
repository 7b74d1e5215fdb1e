# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of docs/terraform.md work as they stand, with OpenTofu and Oracle's provider."""

import json
import re
import subprocess

import pytest

from tests.collection import package
from tests.lab.conftest import ENVIRONMENT, ROOT, wait_until

pytestmark = pytest.mark.thorough

PAGE = (ROOT / "docs/terraform.md").read_text(encoding="utf-8")
TOFU, PLAY = "tofu -chdir=terraform/oci", "ansible-playbook -i inventory/first"
# Stands in for Oracle's daemon: it copies the configuration that it finds at its start, and then only stays active.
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


def commands(heading):
    return PAGE.split(f"# {heading}\n")[1].partition("```sh\n")[2].partition("```")[0]


def set_variable(clone, name, value):
    file = clone / "terraform/oci/terraform.tfvars"
    others = re.sub(rf"(?m)^{name} = .*\n", "", file.read_text() if file.exists() else "")
    file.write_text(f"{others}{name} = {json.dumps(value)}\n")


def public_address(said):
    return re.search(r"VIP service 10.20.0.50 has the (?:new )?public address ([\d.]+)\.", said)[1]


@pytest.fixture(scope="module")
def clone(tmp_path_factory):
    directory = tmp_path_factory.mktemp("clone")
    package.checkout(directory)
    return directory


@pytest.fixture(scope="module")
def reader(lab, clone):
    """Runs commands in the shell of somebody who has prepared the lab, and who answers yes."""
    start, _, exports = commands("Prepare").partition("\n")
    lab.down()
    lab.run(*start.split()[1:])
    environment = {**ENVIRONMENT, "ANSIBLE_CONFIG": str(clone / "ansible.cfg"), "TF_CLI_ARGS": "-no-color"}
    environment |= dict.fromkeys(("TF_CLI_ARGS_apply", "TF_CLI_ARGS_destroy"), "-auto-approve")

    def run(lines, status=0):
        done = subprocess.run(
            ["sh", "-ec", f"exec 2>&1\n{exports}\ncd {clone}\n{lines}"],
            cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
        )  # fmt: skip
        assert done.returncode == status, done.stdout[-5000:]
        return done.stdout

    yield run
    lab.down()


def test_an_empty_tenancy_gets_a_cluster_whose_public_address_is_drilled(reader, lab, clone):
    assert lab.run("ids").stdout == ""
    machines, playbook, rest = commands("Build the cluster").partition("ansible-playbook")
    reader(machines)
    lab.sh("first1", OCID)
    lab.sh("first2", "sed -i 's/^.ol9_addons.$/[ol9_addons-x86_64]/' /etc/yum.repos.d/*")

    said = reader(playbook + rest)

    assert public_address(said) in (clone / "drill.html").read_text()
    assert said.count("WARNING") == 1
    assert "All nodes of cluster first are in FAULT-DOMAIN-2" in said
    assert "enabled = false" in lab.sh("first1", "cat /run/ocid.read")
    assert "ol9_addons-x86_64" in lab.sh("first2", "dnf repolist --enabled")


@pytest.mark.usefixtures("reader")
def test_only_automatic_updates_leave_the_engine_out(lab):
    by_hand, automatic = (set(lab.sh("first1", VISIBLE.format(name)).split()) for name in ("dnf", "dnf.automatic.main"))

    assert {"pacemaker", "corosync", "keepalived"} <= by_hand - automatic
    assert "openssl" in automatic


def test_a_vip_in_group_vars_is_added_to_the_generated_one(reader, lab, clone):
    said = reader(commands("Add a VIP"))

    assert lab.holders() == {"10.20.0.50": "first2", "10.20.0.51": "first2"}
    assert public_address(said) in (clone / "drill.html").read_text()


def test_the_standby_gets_another_shape_and_fault_domain_while_the_holder_serves(reader, lab, clone):
    before = {node: lab.sh(node, STARTED) for node in ("first1", "first2")}
    set_variable(clone, "shape", ["VM.Standard.A2.Flex", "VM.Standard.A1.Flex"])
    set_variable(clone, "fault_domains", [1, 2])

    said = reader(commands("Change the nodes"))

    assert [node for node, started in before.items() if lab.sh(node, STARTED) != started] == ["first1"]
    assert set(lab.holders().values()) == {"first2"}
    assert "All nodes of cluster" not in said


def test_a_pod_and_a_power_cut_leave_nothing_to_plan(reader, lab):
    reader(commands("Add a POD"))
    assert lab.holders() == dict.fromkeys(("10.20.0.50", "10.20.0.51", "10.20.1.50"), "first2")

    said = reader(commands("Cut the power"))

    assert set(lab.holders().values()) == {"first1"}
    assert "No changes." in said
    assert not re.search("changed=[1-9]", said)


def test_a_pod_is_removed_with_its_subnet(reader, lab, clone):
    set_variable(clone, "pods", 0)

    reader(commands("Remove a POD"))

    assert lab.holders() == {"10.20.0.50": "first1", "10.20.0.51": "first1"}
    assert "pod" not in lab.run("ids").stdout


def test_a_failover_with_addresses_and_a_table_of_the_users_own_leaves_nothing_to_plan(reader, lab, clone):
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
    vips = [{"name": "shop", "address": "10.20.0.51/24"}]
    vips.append({"name": "own", "address": "10.20.0.60/24", "public_ip": True, "routes": [route]})
    (clone / "inventory/first/group_vars/first.yml").write_text(json.dumps({"cloudvip_vips": vips}))
    reader(f"{PLAY} site.yml")

    lab.run("power", "cut", "first1")
    wait_until("a takeover", lambda: set(lab.holders().values()) == {"first2"})
    lab.run("power", "on", "first1")

    assert "No changes." in reader(f"{TOFU} plan")
    file.write_text(re.sub(r'"ignore_changes": \[.*?\]', "", file.read_text()))
    assert "3 to change" in reader(f"{TOFU} plan")


def test_a_refused_teardown_only_says_why(reader):
    assert "WARNING" not in reader(f"{PLAY} playbooks/teardown.yml -e cloudvip_teardown=other", status=2)


def test_the_tenancy_is_empty_at_the_end(reader, lab):
    said = reader(commands("Remove it all"))

    assert "cloud: remove the private IP 10.20.0.50" in said
    assert lab.run("ids").stdout == ""
    assert lab.control.status().nodes == ()


def test_the_tenancy_is_emptied_also_if_destroy_came_first(reader, lab, clone):
    (clone / "terraform/oci/own.tf.json").unlink(missing_ok=True)
    (clone / "terraform/oci/terraform.tfvars").write_text("pods = 1\navailability_domain = [1, 2]\n")
    assert "WARNING" not in reader(commands("Build the cluster").partition("ansible-playbook playbooks/drill")[0])
    assert "409-Conflict" in reader(f"TF_VAR_disable_auto_retries=true {TOFU} destroy", status=1)
    assert lab.control.status().nodes == ()

    said = reader(commands("If `destroy` came first") + commands("Remove it all"))

    assert "cloud: remove the private IP 10.20.1.50" in said
    assert lab.run("ids").stdout == ""
