---
- name: Install | Look for conntrackd
  ansible.builtin.stat:
    path: /usr/sbin/conntrackd
  register: __router_had

- name: Install | Install the packages
  ansible.builtin.package:
    name: "{{ __router_packages }}"
  module_defaults:
    ansible.builtin.apt:
      install_recommends: false
      lock_timeout: 300
      # Debian's nftables.service would delete all rules of the node.
      policy_rc_d: 101
    ansible.builtin.dnf:
      install_weak_deps: false
      lock_timeout: 300

# On Debian, it would log every connection to a file from the next boot on.
- name: Install | Disable the service that the package of conntrackd has just brought
  ansible.builtin.systemd_service:
    name: conntrackd.service
    enabled: false
  when: __router_shares and not __router_had.stat.exists and not ansible_check_mode
