---
- name: Create the probe job's control file
  ansible.builtin.tempfile:
    prefix: cloudvip-drill-
  register: drill_file
  changed_when: false
  delegate_to: "{{ drill_prober }}"
  vars:
    ansible_become: "{{ drill_become[drill_prober] }}"
  run_once: true

# The job sends only a few pings until its control file confirms that the holder has received them. In the probing host's network, the same addresses
# may belong to other machines.
- name: Start the probe job that pings the VIPs
  cloudvip.ha.probe:
    addresses: "{{ drill_planned.pinged | list }}"
    token: "{{ drill_planned.token }}"
    file: "{{ drill_file.path }}"
  async: "{{ 1200 + drill_holder.service_seconds }}"
  poll: 0
  register: drill_probing
  changed_when: false
  delegate_to: "{{ drill_prober }}"
  vars:
    ansible_become: "{{ drill_become[drill_prober] }}"
  run_once: true

- name: Capture the pings on the holder to confirm that they arrive
  cloudvip.ha.probe:
    addresses: "{{ drill_planned.pinged | list }}"
    token: "{{ drill_planned.token }}"
    listen: true
  register: drill_captured
  delegate_to: "{{ drill_planned.holder }}"
  become: true
  run_once: true
