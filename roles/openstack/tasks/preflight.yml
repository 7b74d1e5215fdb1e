---
# These tasks run in check mode and only plan. Later tasks skip what needs no change. A plan that something prevents has `problems`, which
# the last task reports together.
- name: Preflight | Plan the ports that reserve the addresses
  cloudvip.ha.openstack_vip:
    cluster: "{{ openstack_cluster }}"
    vips: "{{ __openstack_all.vips }}"
  check_mode: true
  diff: false
  changed_when: false
  register: __openstack_planned
  failed_when: __openstack_planned.msg is defined and __openstack_planned.problems is undefined

# Without the removals, which a run makes last: a port needs room for the new pairs beside all old ones.
- name: Preflight | Plan the allowed address pairs
  cloudvip.ha.openstack_address_pair:
    pairs: "{{ __openstack_present.pairs }}"
  check_mode: true
  diff: false
  changed_when: false
  register: __openstack_pairs_planned
  failed_when: __openstack_pairs_planned.msg is defined and __openstack_pairs_planned.problems is undefined

- name: Preflight | Plan the removal of allowed address pairs
  cloudvip.ha.openstack_address_pair:
    pairs: "{{ __openstack_absent.pairs }}"
  check_mode: true
  diff: false
  changed_when: false
  register: __openstack_removal_planned
  failed_when: __openstack_removal_planned.msg is defined and __openstack_removal_planned.problems is undefined
  when: __openstack_absent.pairs | length > 0

- name: Preflight | Plan the security group
  cloudvip.ha.openstack_security_group:
    name: "{{ openstack_security_group }}"
    cluster: "{{ openstack_cluster }}"
    rules: "{{ __openstack_all.rules }}"
    # Keep the rules of the previous engine, which still runs.
    purge_rules: false
    ports: "{{ __openstack_all.members }}"
  check_mode: true
  diff: false
  changed_when: false
  register: __openstack_security_planned
  failed_when: __openstack_security_planned.msg is defined and __openstack_security_planned.problems is undefined
  when: openstack_security | bool

- name: Preflight | Plan the floating IPs
  cloudvip.ha.openstack_floating_ip:
    cluster: "{{ openstack_cluster }}"
    network: "{{ openstack_external_network | default(omit, true) }}"
    ports: "{{ __openstack_all.members }}"
    floating_ips: "{{ __openstack_floating_ips }}"
  check_mode: true
  diff: false
  changed_when: false
  register: __openstack_floating_ips_planned
  failed_when: __openstack_floating_ips_planned.msg is defined and __openstack_floating_ips_planned.problems is undefined
  when:
    - __openstack_planned.vips is defined
    - __openstack_floating_ips | length > 0
  vars:
    __openstack_floating_ips: >-
      {{ (openstack_model | cloudvip.ha.openstack_requests(__openstack_vnics, 'present', ports=__openstack_planned.vips)).floating_ips }}

- name: Preflight | Read the credential with which the nodes switch each other off
  cloudvip.ha.openstack_credential_info:
    cloud: "{{ openstack_fencing_cloud }}"
    servers: "{{ openstack_model.instances }}"
    require_access_rules: "{{ openstack_access_rules | bool }}"
  no_log: "{{ openstack_secure_logging | bool }}"
  register: __openstack_credential
  failed_when: __openstack_credential.msg is defined and __openstack_credential.problems is undefined
  when: openstack_model.fencing | default('none') == 'openstack'

- name: Preflight | Refuse a VIP that two clusters would take from each other
  ansible.builtin.fail:
    msg: "{{ __openstack_shared | join('\n') }}"
  # Once for all clusters: the filter compares the variables of every host.
  run_once: true
  when: __openstack_shared | length > 0
  vars:
    __openstack_shared: "{{ ansible_play_hosts_all | cloudvip.ha.openstack_shared_addresses(hostvars) }}"

- name: Preflight | Refuse what the cloud would not allow
  ansible.builtin.fail:
    msg: "{{ __openstack_problems | join('\n') }}"
  when: __openstack_problems | length > 0
  vars:
    __openstack_plans:
      - "{{ __openstack_planned }}"
      - "{{ __openstack_pairs_planned }}"
      - "{{ __openstack_removal_planned }}"
      - "{{ __openstack_security_planned }}"
      - "{{ __openstack_floating_ips_planned }}"
      - "{{ __openstack_credential }}"
    __openstack_problems: "{{ __openstack_plans | map(attribute='problems', default=[]) | flatten | unique }}"

- name: Preflight | Warn of distributed routers
  ansible.builtin.debug:
    msg: "{{ __openstack_pairs_planned.notices }}"
  when: __openstack_pairs_planned.notices | length > 0
