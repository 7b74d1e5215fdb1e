---
# A fresh image has no package lists, but apt judges their age by the date of the empty directory.
# Check mode needs the lists too, to know which packages exist.
- name: Install | Fetch package lists
  ansible.builtin.apt:
    update_cache: true
    lock_timeout: 300
  check_mode: false
  changed_when: false
  when:
    - ansible_facts['pkg_mgr'] == 'apt'
    - not __node_plan.drift.has_package_lists

- name: Install | Install the base packages
  ansible.builtin.package:
    name: "{{ __node_packages }}"
  module_defaults:
    ansible.builtin.apt:
      update_cache: true
      update_cache_retries: 2
      cache_valid_time: "{{ __node_package_lists_age }}"
      install_recommends: false
      lock_timeout: 300
    ansible.builtin.dnf:
      install_weak_deps: false
      lock_timeout: 300
  register: __node_installed
  failed_when: __node_installed is failed and 'Failed to update apt cache' not in __node_installed.msg | default('')

# A repository that does not answer must not stop the run if the node has all packages or can still get them.
- name: Install | Install the base packages with the old lists
  ansible.builtin.apt:
    name: "{{ __node_packages }}"
    install_recommends: false
    lock_timeout: 300
  when: "'Failed to update apt cache' in __node_installed.msg | default('')"

- name: Install | Start time synchronisation
  ansible.builtin.systemd_service:
    name: "{{ __node_unit }}"
    enabled: true
    state: started
  loop: "{{ __node_units }}"
  loop_control:
    loop_var: __node_unit
  when: not (ansible_check_mode and __node_installed is changed)
