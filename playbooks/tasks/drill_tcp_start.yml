---
# Start one endpoint of the drill's TCP test connections on `tcp_host`: the client if `tcp_count` is set, otherwise the server.
- name: Create the TCP endpoint's control file on {{ tcp_host }}
  ansible.builtin.tempfile:
    prefix: cloudvip-drill-
  register: tcp_file
  changed_when: false
  delegate_to: "{{ tcp_host }}"
  vars:
    ansible_become: "{{ drill_become[tcp_host] }}"
  run_once: true

- name: Start the TCP test endpoint on {{ tcp_host }}
  cloudvip.ha.tcp_probe:
    address: "{{ drill_planned.connections.address }}"
    port: "{{ drill_port }}"
    count: "{{ tcp_count | default(omit) }}"
    file: "{{ tcp_file.path }}"
  async: "{{ 1200 + drill_holder.service_seconds }}"
  poll: 0
  register: tcp_job
  changed_when: false
  delegate_to: "{{ tcp_host }}"
  vars:
    ansible_become: "{{ drill_become[tcp_host] }}"
  run_once: true

- name: Record the TCP endpoint, so that the drill can stop it later
  ansible.builtin.set_fact:
    drill_ends: "{{ [{'host': tcp_host, 'file': tcp_file.path, 'job': tcp_job.ansible_job_id}] + drill_ends | default([]) }}"
  run_once: true

- name: Wait until the TCP endpoint is ready or has failed
  ansible.builtin.wait_for:
    path: "{{ tcp_file.path }}"
    search_regex: (open|failed)
    timeout: 120
  register: tcp_ready
  delegate_to: "{{ tcp_host }}"
  vars:
    ansible_become: "{{ drill_become[tcp_host] }}"
  run_once: true

- name: Fail with the TCP endpoint's error, before any VIP has moved
  ansible.builtin.async_status:
    jid: "{{ tcp_job.ansible_job_id }}"
  register: tcp_failure
  until: tcp_failure is finished
  delay: 1
  when: tcp_ready.match_groups == ['failed']
  delegate_to: "{{ tcp_host }}"
  vars:
    ansible_become: "{{ drill_become[tcp_host] }}"
  run_once: true
