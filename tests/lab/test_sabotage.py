# SPDX-License-Identifier: GPL-3.0-or-later
"""On a healthy pair, one input after the other is wrong. No run costs a packet, and the pair still fails over."""

import pytest
import yaml

from tests.lab.conftest import ENGINES, ROOT, wait_until
from tests.lab.inventories import copy_of_checkout, extra
from tests.lab.scene import Scene

pytestmark = pytest.mark.thorough
INVENTORY = "inventory/lab-pair"
# Nothing listens there.
CLOSED = "127.0.0.1:9"
# The run fails, and says this; None if the value does no harm, and the run may end either way.
WRONG = [
    ("vip_agent_python", "/usr/bin/python2", "No such file"),
    ("vip_agent_python", "python3", "absolute path"),
    ("vip_agent_oci_ca_bundle", "/etc/ssl/certs/ISRG_Root_X1.pem", "CERTIFICATE_VERIFY_FAILED"),
    ("vip_agent_oci_endpoint", f"https://{CLOSED}", "Connection refused"),
    ("vip_agent_oci_federation_endpoint", f"https://{CLOSED}/v1/x509", "Connection refused"),
    ("vip_agent_oci_metadata_url", f"http://{CLOSED}/opc/v2", "Connection refused"),
    ("vip_agent_node", "n1", "Nothing was switched"),
    ("vip_agent_model", {"groups": []}, ""),
    ("vip_agent_vnic", {"vnics": []}, ""),
    ("vip_agent_private_ips", {"10.10.1.50": {"id": "ocid1.privateip.oc1..x", "subnet_id": "ocid1.subnet.oc1..x"}}, ""),
    ("vip_agent_oci_notification_endpoint", f"https://{CLOSED}", None),
    ("vip_agent_absent_nodes", ["n2"], None),
    ("vip_agent_metrics_directory", "/proc/metrics", None),
    ("vip_agent_notify", [{"url": 5}], None),
    ("vip_agent_fencing_credential", {"id": "x"}, None),
    ("vip_agent_missing_permissions", {"a": 1}, "a list"),
    ("pacemaker_properties", {"symmetric-cluster": False}, "would stop"),
    ("pacemaker_properties", {"stonith-enabled": True}, ""),
    ("pacemaker_resource_defaults", {"is-managed": False}, "no node would take over"),
    ("pacemaker_resource_defaults", {"target-role": "Stopped"}, "would stop"),
    ("pacemaker_fencing", "oci", ""),
    ("pacemaker_nodes", ["n1"], "the nodes of the cluster"),
    ("pacemaker_absent_nodes", ["n2"], None),
    ("pacemaker_leaving_node", "n1", None),
    ("pacemaker_model", {"groups": []}, ""),
    ("pacemaker_revisions", {"main": "wrong"}, None),
    ("pacemaker_quorum_address", "127.0.0.1", None),
    ("pacemaker_pcs_password", ["a"], None),
    ("keepalived_startup_delay", -1, "seconds"),
    ("keepalived_preempt_delay", 5000, "seconds"),
    ("keepalived_nodes", ["n1"], "the nodes of the cluster"),
    ("keepalived_absent_nodes", ["n2"], None),
    ("keepalived_model", {"groups": []}, ""),
]


def test_every_input_whose_type_does_not_limit_it_has_a_wrong_value():
    """tests/unit/plugins/plugin_utils/_inventory/test_role_inputs.py tests the refusal of types, choices and ranges."""
    unlimited = set()
    for role in ("vip_agent", *ENGINES):
        specs = yaml.safe_load((ROOT / f"roles/{role}/meta/argument_specs.yml").read_text())["argument_specs"]
        options = {name: option for spec in specs.values() for name, option in spec.get("options", {}).items()}
        for name in yaml.safe_load((ROOT / f"roles/{role}/defaults/main.yml").read_text()):
            if options[name]["type"] not in ("bool", "int", "float") and "choices" not in options[name]:
                unlimited.add(name)

    assert unlimited - {name for name, _, _ in WRONG} == set()


def sabotage(lab, engine, *arguments, checkout=ROOT, cut_the_power=False):
    """Run the playbook on the pair, and assert that no client notices, and that a changed pair still fails over."""
    lab.cluster("pair", INVENTORY, engine)
    standing, lab.standing = lab.standing, ""
    with Scene(lab) as scene:
        play = lab.play(INVENTORY, *ENGINES[engine], *arguments, checkout=checkout)
        assert (scene.lost(), scene.moves()) == ({}, []), play.story
        if cut_the_power or any(play.changed.values()):
            holder = scene.holder
            scene.hit("kill", holder)
            scene.wait_for_takeover(holder)
            wait_until("an answer from every target", scene.answers)
        else:
            lab.standing = standing
    return play


@pytest.mark.rotate("name", "value", "said", keep=2)
@pytest.mark.parametrize(("name", "value", "said"), WRONG, ids=[name for name, _, _ in WRONG])
def test_a_wrong_input_does_no_harm(lab, name, value, said):
    # The role vip_agent does the same with either engine.
    engine = "keepalived" if name.startswith("keepalived") else "pacemaker"

    play = sabotage(lab, engine, *extra(**{"vip_agent_prove_timeout": 0, name: value}))

    if said is not None:
        assert play.returncode != 0
        assert said in " ".join(play.output.split()), play.story


def test_a_program_that_does_not_load_is_not_installed(lab, tmp_path):
    checkout = copy_of_checkout(tmp_path)
    with (checkout / "roles/vip_agent/files/lib/cloudvip/base/netdev.py").open("a") as source:
        source.write("import only_in_newer_pythons\n")

    play = sabotage(lab, "pacemaker", checkout=checkout, cut_the_power=True)

    assert play.returncode != 0
    assert "only_in_newer_pythons" in play.output, play.story
