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
    ("vip_agent_metrics", "perhaps", "true or false"),
    ("vip_agent_metrics_directory", "/proc/metrics", None),
    ("vip_agent_notify", [{"url": 5}], None),
    ("vip_agent_fencing_credential", {"id": "x"}, None),
    ("vip_agent_secure_logging", "perhaps", "true or false"),
    ("vip_agent_prove_timeout", "soon", "whole number"),
    ("vip_agent_verify_timeout", "soon", "whole number"),
    ("vip_agent_examine_cluster", "perhaps", "true or false"),
    ("vip_agent_missing_permissions", {"a": 1}, "a list"),
    ("pacemaker_token", 3, "milliseconds"),
    ("pacemaker_consensus", 1, "milliseconds"),
    ("pacemaker_dc_deadtime", 20000, "seconds"),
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
    ("pacemaker_profile", "quick", "fast or balanced"),
    ("pacemaker_quorum_address", "127.0.0.1", None),
    ("pacemaker_shell", "bash", "pcs or crmsh"),
    ("pacemaker_pcs_password", ["a"], None),
    ("pacemaker_wait_timeout", "soon", "whole number"),
    ("pacemaker_secure_logging", "perhaps", "true or false"),
    ("keepalived_advert_int", 100, "seconds"),
    ("keepalived_down_timer_adverts", 1, "adverts"),
    ("keepalived_startup_delay", -1, "seconds"),
    ("keepalived_preempt_delay", 5000, "seconds"),
    ("keepalived_nodes", ["n1"], "the nodes of the cluster"),
    ("keepalived_absent_nodes", ["n2"], None),
    ("keepalived_model", {"groups": []}, ""),
    ("keepalived_profile", "quick", "fast or balanced"),
]
BROKEN = ("program", "import only_in_newer_pythons\n", "only_in_newer_pythons")
# The role vip_agent does the same with either engine. With each, the broken program comes last.
CASES = [
    pytest.param(engine, name, value, said, id=f"{engine}-{name}")
    for engine in ENGINES
    for name, value, said in (*WRONG, BROKEN)
    if name == "program" or name.startswith("keepalived") == (engine == "keepalived")
]


def survives_a_power_cut(scene):
    holder = scene.holder
    scene.hit("kill", holder)
    scene.wait_for_takeover(holder)
    wait_until("an answer from every target", scene.answers)


def test_every_input_has_a_wrong_value():
    roles = ("vip_agent", *ENGINES)
    inputs = {name for role in roles for name in yaml.safe_load((ROOT / f"roles/{role}/defaults/main.yml").read_text())}

    assert inputs == {name for name, _, _ in WRONG}


def change(lab, engine, *arguments, checkout=ROOT):
    """Run the playbook on the pair, and insist that no client notices and that it could still fail over."""
    with Scene(lab) as scene:
        play = lab.play(INVENTORY, *ENGINES[engine], *arguments, checkout=checkout)
        assert (scene.lost(), scene.moves()) == ({}, []), play.output[-4000:]
        # The runs that report no change have one power cut together, at the end.
        if any(play.changed.values()):
            survives_a_power_cut(scene)
    if any(play.changed.values()):
        lab.converge(INVENTORY, *ENGINES[engine])
    return play


@pytest.mark.parametrize(("engine", "name", "value", "said"), CASES)
def test_a_wrong_input_does_no_harm(lab, engine, name, value, said, tmp_path):
    lab.cluster("pair", INVENTORY, engine)

    if name == "program":
        checkout = copy_of_checkout(tmp_path)
        with (checkout / "roles/vip_agent/files/lib/cloudvip/base/netdev.py").open("a") as source:
            source.write(value)
        play = change(lab, engine, checkout=checkout)
        with Scene(lab) as scene:
            survives_a_power_cut(scene)
    else:
        play = change(lab, engine, *extra(**{"vip_agent_prove_timeout": 0, name: value}))

    if said is not None:
        assert play.returncode != 0
        assert said in " ".join(play.output.split()), play.output[-4000:]
