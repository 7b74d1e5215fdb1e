---
# needrestart would restart the engines on all nodes at once after a library's update, and unattended-upgrades would by updating them.
- name: Configure | Keep automatic updates from restarting the engines
  cloudvip.ha.files:
    files:
      - path: /etc/needrestart/conf.d/cloudvip.conf
        content: "{{ lookup('ansible.builtin.template', 'needrestart.conf.j2') }}"
      - path: /etc/apt/apt.conf.d/52cloudvip-updates
        content: "{{ lookup('ansible.builtin.template', 'apt.conf.j2') }}"
  when: ansible_facts['pkg_mgr'] == 'apt'

- name: Configure | Start time synchronisation
  ansible.builtin.systemd_service:
    name: "{{ __node_time_service }}"
    enabled: true
    state: started
  when:
    - node_time_sync | bool
    - __node_time_service not in node_found.started
    - not (ansible_check_mode and __node_packages | default({}) is changed)
