---
# needrestart would restart the engines on all nodes at once after a library's update, and unattended-upgrades would by updating them.
- name: Configure | Keep automatic updates from restarting the engines
  cloudvip.ha.files:
    record: node
    files: "{{ __node_update_files }}"
  when: ansible_facts['pkg_mgr'] == 'apt'

- name: Configure | Start time synchronisation
  ansible.builtin.systemd_service:
    name: "{{ __node_time_service }}"
    enabled: true
    state: started
  when:
    - node_time_sync | bool
    - not (ansible_check_mode and __node_packages | default({}) is changed)
