---
# destroy.tf runs this playbook before Terraform deletes anything, and sets its variables.

- name: Refuse to destroy the nodes before the cluster's teardown
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Read the cluster's network security group
      cloudvip.ha.oci_network_security_group_info:
        region: "{{ region or omit }}"
        compartment_id: "{{ compartment_id }}"
        vcn_id: "{{ vcn_id }}"
        name: cloudvip-{{ cluster }}
      register: security

    - name: Read the private IPs of the subnets
      cloudvip.ha.oci_private_ip_info:
        region: "{{ region or omit }}"
        subnet_id: "{{ item }}"
      loop: "{{ subnet_ids }}"
      register: subnets

    - name: Fail while the network has objects that the cluster has created
      ansible.builtin.fail:
        msg: >-
          The cluster {{ cluster }} still has objects in the cloud, and their removal needs its nodes. Nothing was touched. First run:
          ansible-playbook playbooks/teardown.yml -i inventory/{{ cluster }} -e cloudvip_teardown={{ cluster }}
      vars:
        private_ips: "{{ subnets.results | map(attribute='private_ips') | combine | dict2items }}"
      when: security.network_security_groups is truthy or private_ips | selectattr('value.tags.cloudvip-cluster', 'defined') | list is truthy
