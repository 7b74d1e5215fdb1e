# SPDX-License-Identifier: GPL-3.0-or-later
"""Wrong values for the inputs of the roles. tests/unit/roles/test_wrong_inputs.py checks that no input lacks one."""

# Nothing listens on this port.
CLOSED = "127.0.0.1:9"
# The input, its value, and a part of the failed run's message. None: the value does no harm, and the run may succeed.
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
    ("vip_agent_metrics_directory", "/proc/metrics", None),
    ("vip_agent_notify", [{"url": 5}], None),
    ("pacemaker_properties", {"symmetric-cluster": False}, "would stop"),
    ("pacemaker_properties", {"stonith-enabled": True}, ""),
    ("pacemaker_resource_defaults", {"is-managed": False}, "no node would take over"),
    ("pacemaker_resource_defaults", {"target-role": "Stopped"}, "would stop"),
    ("pacemaker_totem", {"token": 1000}, "set pacemaker_token"),
    ("pacemaker_fencing", "oci", ""),
    ("pacemaker_absent_nodes", ["n2"], "expected nodes that are down"),
    ("pacemaker_model", {"groups": []}, ""),
    ("pacemaker_pcs_password", ["a"], None),
    ("keepalived_absent_nodes", ["n2"], None),
    ("keepalived_model", {"groups": []}, ""),
]
# The preflight refuses these.
REFUSED = [
    ("vip_agent_missing_permissions", {"a": 1}, "a list"),
    ("pacemaker_nodes", ["n1"], "the nodes of the cluster"),
    ("keepalived_startup_delay", -1, "seconds"),
    ("keepalived_preempt_delay", 5000, "seconds"),
    ("keepalived_nodes", ["n1"], "the nodes of the cluster"),
]
# A run succeeds with all of these at once.
HARMLESS = {
    "vip_agent_oci_notification_endpoint": f"https://{CLOSED}",
    "vip_agent_absent_nodes": ["n2"],
    "vip_agent_fencing_credential": {"id": "x"},
    "pacemaker_leaving_node": "n1",
    "pacemaker_revisions": {"main": "wrong"},
    "pacemaker_quorum_address": "127.0.0.1",
}
# These inputs matter only with `cloudvip_cloud: command`.
WRONG_WITH_SCRIPT = [
    ("vip_agent_command", "/nonexistent/move-address", "/nonexistent/move-address"),
    ("vip_agent_command_secrets", ["a"], "the script cannot be run"),
]
