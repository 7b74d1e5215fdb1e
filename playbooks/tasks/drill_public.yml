---
- name: Replan the drill with the public addresses
  cloudvip.ha.drill:
    step: plan_public
    plan: "{{ drill_planned }}"
    public: "{{ hostvars[cloudvip_nodes | first]['__verdict_cloud'].public | default({}) }}"
  register: drill_planned
  run_once: true

- name: Restart the probe job if a VIP has a public address
  when: drill_planned.unpinged is defined
  block:
    - name: Stop the probe job that pings the private addresses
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
