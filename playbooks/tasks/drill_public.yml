---
- name: Ask the cloud for the public addresses
  ansible.builtin.import_tasks: examine_cloud.yml

- name: Plan the drill with these
  cloudvip.ha.call:
    function: plan_public_drill
    plan: "{{ drill_planned }}"
    public: "{{ hostvars[cloudvip_nodes | first].verdict_cloud.public | default({}) }}"
  register: drill_planned
  run_once: true

- name: Begin again if a VIP has a public address
  when: drill_planned.unpinged is defined
  block:
    - name: Stop the prober of the private addresses
      ansible.builtin.file:
        path: "{{ drill_file.path }}"
        state: absent
      changed_when: false
      delegate_to: "{{ drill_prober }}"
      vars:
        ansible_become: "{{ drill_become[drill_prober] }}"
      run_once: true

    - name: Ping the public addresses
      ansible.builtin.include_tasks: drill_ping.yml
