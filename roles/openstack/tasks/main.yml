---
# This is a separate task so that the planning task never sees the secret, and can report problems with it without `no_log`.
- name: Read the fencing credential for the nodes
  cloudvip.ha.openstack_credential_info:
    cloud: "{{ openstack_fencing_cloud }}"
    config_file: "{{ openstack_config_file | default(omit, true) }}"
    region_name: "{{ openstack_region | default(omit, true) }}"
    timeout: "{{ openstack_timeout }}"
    servers: "{{ openstack_model.instances }}"
    require_access_rules: "{{ openstack_access_rules | bool }}"
    only_named_servers: "{{ openstack_fencing_scope | trim | lower != 'project' }}"
  no_log: "{{ openstack_secure_logging | bool }}"
  register: __openstack_credential
  # With `no_log`, a failure here would show no reason, so the next task reports it.
  failed_when: false
  when:
    - inventory_hostname == __openstack_present_nodes | first
    - openstack_model.fencing | default('none') == 'openstack'
  delegate_to: localhost
  vars:
    # Set the variable, because an `ansible_become` in the inventory would override the keyword `become`.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Fail if the fencing credential could not be read
  ansible.builtin.fail:
    msg: "{{ __openstack_credential.msg }}"
  when: __openstack_credential.msg is defined and __openstack_credential.problems is undefined

- name: Plan the cloud changes, and refuse changes that the cloud would reject
  cloudvip.ha.openstack_objects:
    step: plan
    model: "{{ openstack_model }}"
    nodes: "{{ openstack_nodes }}"
    former: "{{ openstack_former_nodes }}"
    connection: "{{ __openstack_connection }}"
    settings: "{{ __openstack_all_settings }}"
  register: __openstack_result
  when: inventory_hostname == __openstack_present_nodes | first
  delegate_to: localhost
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Refuse a VIP address that two clusters of this run both use
  cloudvip.ha.preflight:
    step: shared_addresses
    plan: __openstack_result
    objects: vips
  run_once: true

- name: Warn of distributed routers
  ansible.builtin.debug:
    msg: "{{ __openstack_result.found.notices }}"
  when: __openstack_result.found.notices | default([]) | length > 0

- name: Create the missing cloud objects
  cloudvip.ha.openstack_objects:
    step: create
    model: "{{ openstack_model }}"
    nodes: "{{ openstack_nodes }}"
    former: "{{ openstack_former_nodes }}"
    connection: "{{ __openstack_connection }}"
    settings: "{{ __openstack_all_settings }}"
    earlier: "{{ __openstack_result | default({}) }}"
  register: __openstack_result
  when: inventory_hostname == __openstack_present_nodes | first
  delegate_to: localhost
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Store the VIPs' Neutron ports, and the model with the cloud's IDs
  ansible.builtin.set_fact:
    openstack_ports: "{{ __openstack_result.vips }}"
    openstack_completed_model: "{{ __openstack_result.completed_model }}"
  when: __openstack_result is not skipped

- name: Store the fencing credential
  ansible.builtin.set_fact:
    openstack_fencing_credential: "{{ __openstack_credential.credential }}"
  no_log: "{{ openstack_secure_logging | bool }}"
  when: __openstack_credential is not skipped
