---
# The next run restores an allowed address pair that was removed outside of Ansible, and keeps one that was added.
- name: Change the address pairs of a node
  hosts: cloudvip[0]
  gather_facts: false
  module_defaults:
    group/cloudvip.ha.openstack:
      cloud: "{{ cloudvip_openstack_cloud }}"
      config_file: "{{ cloudvip_openstack_config_file }}"
  tasks:
    - name: Learn which server the node is
      cloudvip.ha.vnic_facts:
        cloud: openstack
      become: true

    - name: Take a VIP from its port, and give it another address
      cloudvip.ha.openstack_address_pair:
        pairs:
          - {address: "{{ cloudvip_vips[0].address }}", ports: "{{ side_effect_ports }}", state: absent}
          - {address: 192.0.2.1, ports: "{{ side_effect_ports }}"}
      delegate_to: localhost
      register: side_effect_changed
      failed_when: side_effect_changed is failed or side_effect_changed is not changed
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        side_effect_ports:
          - instance_id: "{{ ansible_facts.cloudvip_vnic.instance_id }}"
            address: "{{ ansible_facts.cloudvip_vnic.vnics[0].private_ip }}"

- name: Apply the role once more
  ansible.builtin.import_playbook: ../shared/converge.yml
