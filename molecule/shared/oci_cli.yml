---
# The role ends with an API call that needs the cluster's policy, so the role `oci` runs first.
- name: Build the model
  ansible.builtin.import_playbook: model.yml

- name: Create what the cloud lacks
  hosts: cloudvip
  gather_facts: false
  any_errors_fatal: true
  roles:
    - role: cloudvip.ha.oci

- name: Install Oracle's CLI
  hosts: cloudvip
  gather_facts: true
  gather_subset: ["!all", "!min", distribution, pkg_mgr]
  become: true
  vars:
    # Oracle Linux 8 and 9 install the CLI from a package, unless wheels are configured.
    from_package: "{{ ansible_facts.distribution == 'OracleLinux' and ansible_facts.distribution_major_version in ['8', '9'] }}"
    # On these images, the package has a placeholder instead of the real CLI.
    stand_in: "{{ lookup('ansible.builtin.env', 'CLOUDVIP_RELEASE') in ['el8-shaped', 'el9-shaped'] }}"
  roles:
    - role: cloudvip.ha.oci_cli
      vars:
        oci_cli_wheel_dir: "{{ '' if from_package else lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/wheels' }}"
        oci_cli_endpoint: "{{ cloudvip_oci_endpoint }}"
        oci_cli_federation_endpoint: "{{ cloudvip_oci_endpoint }}/v1/x509"
        oci_cli_vnic_id: "{{ '' if stand_in else ansible_facts.cloudvip_vnic.vnics[0].vnic_id }}"
