---
# No policy_rc_d here, so that D-Bus reloads and learns of polkit. Otherwise firewalld, which asks polkit while it starts, would hang
# for minutes with no rule loaded.
- name: Firewalld | Install the package
  ansible.builtin.package:
    name: firewalld
  module_defaults:
    ansible.builtin.apt:
      install_recommends: false
      lock_timeout: 300
    ansible.builtin.dnf:
      install_weak_deps: false
      lock_timeout: 300
  register: __firewall_package

- name: Firewalld | Start the service
  ansible.builtin.systemd_service:
    name: firewalld.service
    enabled: true
    state: started
  register: __firewall_service
  when: not (ansible_check_mode and __firewall_package is changed)
