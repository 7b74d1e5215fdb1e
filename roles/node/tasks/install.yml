---
# A fresh image has no package lists, but `cache_valid_time` would take the date of the empty directory for their age. Check mode needs the lists too,
# to know which packages exist.
- name: Install | Fetch apt's package lists if the node has none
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

# An unreachable repository must not stop the run if the packages are installed already or are still available.
- name: Install | Install the base packages from the cached lists if apt's update has failed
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
