# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook report writes one file without secrets, whatever state the nodes and the inventory are in."""

import base64
import json
import re
import shlex
import stat

import pytest

from lab.cloud.testing import running
from tests.integration.playing import play
from tests.integration.roles.oci.cluster import Cluster
from tests.unit.interpreter import ROOT, interpreter
from tests.unit.plugins.plugin_utils._reports.test_verdict import node

pytestmark = pytest.mark.ansible
# Nothing listens on this port.
DEAD = {"ansible_host": "127.0.0.1", "ansible_port": 1}
VIP, OCID = "10.20.30.50", "ocid1.privateip.oc1.iad.abuwcljrxyz"
FAILED_CALL = "UpdatePrivateIp: 429 TooManyRequests (request-id 6f0f4c0e-4c1b-4d55-9c35-0b1c1b1f2a77)"
# Each secret has its own prefix, so that masking one of them does not mask the others.
IN_INVENTORY = {
    "ansible_become_password": "sudo-canary",
    "pacemaker_pcs_password": "pcs-canary",
    "cloudvip_notify": [{"url": "https://hooks.example.com/services/hook-canary"}],
    "cloudvip_checks": [{"name": "db", "type": "script", "command": "/usr/bin/ask -p check-canary"}],
    "cloudvip_fence_device": {"agent": "fence_ipmilan", "options": {"ip": "10.20.31.9", "password": "ipmi-canary"}},
    "cloudvip_services": [{"name": "db", "agent": "ocf:heartbeat:pgsql", "options": {"dsn": "option-canary"}}],
    "cloudvip_command_node_id": 51000001,
    "cloudvip_slack": "unknown-canary",
}
# Secrets that only the nodes have: the inventory no longer lists them, or another run got them on its command line.
ON_NODE = {
    "etc/cloudvip/notify.json": {"hooks": [{"kind": "url", "target": "https://example.com/old-hook-canary"}]},
    "etc/cloudvip/check-nginx.service.json": {"command": "/usr/bin/ask old-check-canary"},
    "etc/cloudvip/fence-devices.json": {"b": {"agent": "fence_ipmilan", "options": {"password": "old-ipmi-canary"}}},
    "etc/cloudvip/fencing.json": {"id": "fencing", "secret": "nova-canary"},
    "run/cloudvip/token.json": {"token": "session-canary"},
}
CIB = """<cib><primitive provider="heartbeat"><instance_attributes>
<nvpair name="login" value="cib-canary"/></instance_attributes></primitive></cib>"""
LEAKED = re.findall(r"[a-z-]+-canary", json.dumps([{**IN_INVENTORY, "cloudvip_slack": ""}, ON_NODE, CIB]))
LEAKED.append(base64.b64encode(b"admin:ipmi-canary").decode())


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


def script(answers):
    """Return a program that prints the answer whose pattern matches its arguments."""
    cases = "".join(f"{pattern}) echo {shlex.quote(text)};;\n" for pattern, text in answers.items())
    return f'#!/bin/sh\ncase "$*" in\n{cases}esac\n'


def bare_node(root):
    for program in ("journalctl", "systemctl", "ip", "crm_mon", "cibadmin", "dpkg-query", "rpm"):
        write(root / "bin" / program, script({}))
    write(root / "python", f'#!/bin/sh\nCLOUDVIP_ROOT={root} PATH={root}/bin:$PATH exec {interpreter()} "$@"\n')
    return {"ansible_connection": "local", "ansible_become": False}


def running_node(root, holds):
    variables = bare_node(root)
    moved = [{"at": 0, "event": "moved", "group": "main", "reason": "a planned move"}] if holds else []
    agent = {
        "--version": "cloudvip 0.3.0",
        "status*json": json.dumps(node(holds=holds)).replace("192.0.2.50", VIP),
        "history*": json.dumps(moved),
        "doctor*": f"ok      holder of {VIP}: a",
    }
    write(root / "usr/sbin/cloudvip", script(agent))
    write(root / "bin/journalctl", script({"*": f"{FAILED_CALL}\na program printed {' '.join(LEAKED)}"}))
    write(root / "bin/cibadmin", script({"*": CIB}))
    write(root / "bin/dpkg-query", script({"*": "installed pacemaker 2.1.5.1\nnot-installed keepalived "}))
    write(root / "etc/keepalived/keepalived.conf", "auth_pass vrrp-canary")
    groups = {"main": {"vips": [{"address": VIP, "private_ip_id": OCID, "id": "72000001"}]}}
    write(root / "etc/cloudvip/config.json", json.dumps({"groups": groups, "nodes": {"51000002": "b", "a": "a"}}))
    for path, content in ON_NODE.items():
        write(root / path, json.dumps(content))
    return variables


def instance(root, facts):
    """Return a bare node whose fake interpreter returns these facts for the module vnic_facts."""
    variables = bare_node(root)
    (root / "python").rename(root / "real")
    answer = shlex.quote(json.dumps({"ansible_facts": {"cloudvip_vnic": facts}}))
    lines = [f"cat > {root}/module", f"grep -q modules.vnic_facts {root}/module || exec {root}/real < {root}/module"]
    write(root / "python", "\n".join(["#!/bin/sh", *lines, f"echo {answer}"]))
    return variables


def report(folder, inventory, *arguments, **variables):
    """Return the playbook's output, and the sections of the report by their titles."""
    file = folder / "report.txt"
    python = f"{folder}/{{{{ inventory_hostname }}}}/python"
    given = {"report_file": str(file), "ansible_python_interpreter": python, **variables}
    played = play(folder, ROOT / "playbooks/report.yml", inventory, *arguments, **given)
    assert (played.returncode, played.changes) == (0, 0), played.output
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    parts = re.split(r"\n===== (.*) =====\n", file.read_text())
    return played.output, dict(zip(parts[1::2], map(str.strip, parts[2::2]), strict=True))


def clusters(variables, **hosts):
    children = {name: {"hosts": nodes} for name, nodes in hosts.items()}
    common = {"cloudvip_cloud": "none", "cloudvip_vips": [{"name": "shop", "address": f"{VIP}/24"}]}
    return {"all": {"vars": {**common, **variables}}, "cloudvip": {"children": children}}


@pytest.fixture(scope="module")
def mixed(tmp_path_factory):
    """The output and the report for two clusters: a running one, and one with a bare node and a dead node."""
    folder = tmp_path_factory.mktemp("report")
    web = {"a": running_node(folder / "a", holds=True), "b": running_node(folder / "b", holds=False)}
    return report(folder, clusters(IN_INVENTORY, web=web, new={"c": bare_node(folder / "c"), "d": DEAD}), "-vvv")


def test_the_report_has_the_state_of_a_cluster_that_runs(mixed):
    _, sections = mixed

    for line in ("collection: 0.", "ansible-core: 2.", "oci: 2.", "agent: cloudvip 0.3.0", "pacemaker: 2.1.5.1"):
        assert line in sections["Versions"]
    assert sections["Cluster web: verdict"].endswith("All is well: each node would take over.")
    assert sections["Cluster web: failed calls"] == f"a: {FAILED_CALL}\nb: {FAILED_CALL}"
    assert "main moved to a" in sections["Cluster web: history"]
    assert "site.yml would refuse it" in sections["Cluster web: inventory"]
    assert FAILED_CALL in sections["Node b: journal of the agent"]
    assert sections["Node b: protections"].startswith("SELinux: ")


def test_the_bug_report_lists_what_it_could_not_collect_and_why(mixed):
    output, sections = mixed
    agent, config, dead = sections["Not collected"].splitlines()

    assert re.fullmatch(".*doctor.* of c: /usr/sbin/cloudvip: No such file or directory", agent)
    assert config.startswith("/etc/cloudvip/config.json of c: ")
    assert sections["Not collected"].endswith("Connection refused"), dead
    assert "Node c: interfaces" in sections
    assert "Not collected" in output


def test_no_secret_is_in_the_report_or_in_the_verbose_output(mixed):
    output, sections = mixed

    assert sections["Node a: journal of the agent"].endswith(f"a program printed{' …' * len(LEAKED)}")
    assert re.findall(r"\S*canary", json.dumps(sections) + output) == []


def test_an_ip_address_has_the_same_pseudonym_throughout_the_bug_report(mixed):
    _, sections = mixed
    titles = ("Cluster web: verdict", "Cluster new: inventory", "Node a: doctor", "Node b: doctor")

    assert [title for title in titles if "net1.50" not in sections[title]] == []
    assert re.findall(rf"10\.20\.|{OCID}|5100000|7200000", json.dumps(sections)) == []


def test_a_bug_report_is_written_despite_dead_nodes_and_undefined_variables(tmp_path):
    write(tmp_path / "sudo", f"#!/bin/sh\ntouch {tmp_path}/sudo-ran\nexit 1\n")
    write(tmp_path / "report.txt", "an earlier file that everybody may read")
    locked = {"ansible_become_password": "{{ in_a_locked_vault }}"}
    inventory = clusters({"cloudvip_checks": "{{ missing }}"}, web={"a": {**DEAD, **locked}, "b": DEAD})
    sudo = {"ansible_become": True, "ansible_become_exe": str(tmp_path / "sudo")}

    _, sections = report(tmp_path, inventory, "--check", report_keep_addresses="yes", **sudo)

    assert re.search(r"everything of a: .*undefined(.|\n)*everything of b: .*refused", sections["Not collected"])
    assert re.match("site.yml would refuse it: .*'missing' is undefined", sections["Cluster web: inventory"])
    assert VIP in sections["Cluster web: inventory"]
    assert not (tmp_path / "sudo-ran").exists()


@pytest.mark.slow
def test_the_bug_report_examines_the_cloud_before_any_installation_and_survives_a_cloud_error(tmp_path, topology, keys):
    with running(topology, keys, tls=True) as cloud:
        nodes = {name: instance(tmp_path / name, Cluster(cloud, topology).facts(name)) for name in ("vr1", "vr2")}
        variables = {
            "cloudvip_cloud": "oci",
            "cloudvip_vips": [{"name": "shop", "address": "10.0.0.9/28"}],
            "cloudvip_checks": IN_INVENTORY["cloudvip_checks"],
            "cloudvip_oci_metadata_url": "http://127.0.0.1:1",
            "cloudvip_oci_config_file": str(cloud.sdk_config_file),
            "cloudvip_oci_endpoint": cloud.url,
            "cloudvip_oci_ca_bundle": str(cloud.pki.ca_file),
        }
        inventory = clusters(variables, web=nodes)

        output, examined = report(tmp_path, inventory, "-vvv")
        _, failed = report(tmp_path, inventory, oci_timeout="soon")

    assert "in the cloud: a run would add the private IP" in examined["Cluster web: verdict"], examined["Not collected"]
    assert "canary" not in output
    assert re.match("the cloud of cluster web: .*soon", failed["Not collected"]), failed["Not collected"]


@pytest.mark.parametrize("group", ["servers", "cloudvip"])
def test_the_bug_report_of_an_inventory_without_a_cluster_says_that_the_inventory_is_unusable(tmp_path, group):
    _, sections = report(tmp_path, {group: {"hosts": {"a": DEAD}}})

    assert sections["Inventory"].startswith("The inventory cannot be used")


@pytest.mark.parametrize(
    ("path", "message"),
    [("no/such", "No such file or directory. Name another file with -e report_file"), ("link", "of a regular file")],
)
def test_an_unwritable_report_file_fails_the_run_with_a_remedy(tmp_path, path, message):
    (tmp_path / "link").symlink_to(tmp_path / "target")

    played = play(tmp_path, ROOT / "playbooks/report.yml", "localhost,", report_file=str(tmp_path / path))

    assert played.returncode == 2
    assert message in played.output
