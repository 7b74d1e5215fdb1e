---
- name: Work on the controller, once for the cluster
  when: inventory_hostname == __openstack_present_nodes | first
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.openstack: "{{ __openstack_connection }}"
  block:
    # A task of its own keeps the secret out of the plan, which reports its problems.
    - name: Read the fencing credential for the nodes
      cloudvip.ha.openstack_credential_info:
        cloud: "{{ openstack_fencing_cloud }}"
        servers: "{{ openstack_model.instances }}"
        require_access_rules: "{{ openstack_access_rules | bool }}"
      no_log: "{{ openstack_secure_logging | bool }}"
      register: __openstack_credential
      failed_when: __openstack_credential.msg is defined and __openstack_credential.problems is undefined
      when: openstack_model.fencing | default('none') == 'openstack'

    - name: Compare the cluster with the cloud, and refuse what the cloud would not allow
      cloudvip.ha.openstack_plan:
        step: main
        model: "{{ openstack_model }}"
        nodes: "{{ openstack_nodes }}"
        cluster: "{{ openstack_cluster }}"
        security: "{{ openstack_security | bool }}"
        security_group: "{{ openstack_security_group }}"
        external_network: "{{ openstack_external_network | default(omit, true) }}"
        credential_problems: "{{ __openstack_credential.problems | default([]) }}"
      register: __openstack_planned

    - name: Refuse a VIP that two clusters have
      cloudvip.ha.shared_addresses:
        plan: __openstack_planned
        objects: vips
      run_once: true

    - name: Warn of distributed routers
      ansible.builtin.debug:
        msg: "{{ __openstack_planned.notices }}"
      when: __openstack_planned.notices | length > 0

    - name: Create what the cloud lacks
      ansible.builtin.include_tasks: converge.yml
      when: __openstack_planned.requests | length > 0

    - name: Store the ports and the completed model
      ansible.builtin.set_fact:
        openstack_ports: "{{ (__openstack_completed if 'vips' in __openstack_planned.requests else __openstack_planned).vips }}"
        openstack_completed_model: "{{ (__openstack_completed if 'vips' in __openstack_planned.requests else __openstack_planned).completed_model }}"

    - name: Store the fencing credential
      ansible.builtin.set_fact:
        openstack_fencing_credential: "{{ __openstack_credential.credential }}"
      no_log: "{{ openstack_secure_logging | bool }}"
      when: __openstack_credential is not skipped
