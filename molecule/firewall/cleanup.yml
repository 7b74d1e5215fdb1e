---
- name: Begin with bare nodes and an empty cloud
  ansible.builtin.import_playbook: ../shared/reset.yml

- name: Build the model
  ansible.builtin.import_playbook: ../shared/model.yml

- name: Do what is done before the firewall
  hosts: cloudvip
  gather_facts: false
  any_errors_fatal: true
  become: true
  roles:
    - role: cloudvip.ha.node
      vars:
        node_model: "{{ hostvars[groups['cloudvip'] | first]['node_built_model'] }}"

# With the cloud's security rules open, any packet that is blocked was blocked by the node's firewall.
- name: Have the cloud refuse nothing
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Let everything in
      cloudvip.ha.oci_network_security_group:
        name: everything
        compartment_id: "{{ hostvars[groups['cloudvip'] | first]['ansible_facts']['cloudvip_vnic']['compartment_id'] }}"
        config_file_location: "{{ cloudvip_oci_config_file }}"
        endpoint: "{{ cloudvip_oci_endpoint }}"
        ca_bundle: "{{ cloudvip_oci_ca_bundle }}"
        rules:
          - {direction: ingress, protocol: all, peer: 0.0.0.0/0}
        vnic_ids: "{{ groups['cloudvip'] | map('extract', hostvars, ['ansible_facts', 'cloudvip_vnic', 'vnics', 0, 'vnic_id']) | list }}"
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
