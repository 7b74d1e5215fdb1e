---
oci_cli_state: present

# Where to get the wheels instead of pip's configured index: another index, or a directory on the controller.
oci_cli_index_url: ""
oci_cli_wheel_dir: ""
oci_cli_secure_logging: "{{ cloudvip_secure_logging | default(true) }}"

# The interpreter for the wheels, CPython 3.9 to 3.13. Oracle Linux 8 and 9 install their RPM instead, unless this variable or a wheel source is set.
oci_cli_python: /usr/bin/python3

# API endpoints for this node ("" for the region's default), and the CA bundle to trust ("" for the system's).
oci_cli_endpoint: ""
oci_cli_federation_endpoint: ""
oci_cli_ca_bundle: ""
oci_cli_metadata_url: "{{ cloudvip_oci_metadata_url | default('http://169.254.169.254/opc/v2') }}"

# The role tests the CLI by listing the private IPs of this VNIC. "" skips the test.
oci_cli_vnic_id: "{{ ansible_facts['cloudvip_vnic'].vnics[0].vnic_id if ansible_facts['cloudvip_vnic'] is defined else '' }}"
