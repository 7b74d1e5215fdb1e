---
- name: Install | Check whether conntrackd is already installed
  ansible.builtin.stat:
    path: /usr/sbin/conntrackd
  register: __router_conntrackd_stat

- name: Install | Install the packages
  ansible.builtin.package:
    name: "{{ __router_packages }}"
  module_defaults:
    ansible.builtin.apt:
      install_recommends: false
      lock_timeout: 300
      # Do not start the services: Debian's nftables.service would flush all rules on the node.
      policy_rc_d: 101
    ansible.builtin.dnf:
      install_weak_deps: false
      lock_timeout: 300

# On Debian, the packaged conntrackd.service would log every connection to a file after the next boot.
- name: Install | Disable conntrackd.service if this run has just installed it
  ansible.builtin.systemd_service:
    name: conntrackd.service
    enabled: false
  when: __router_syncs_connections and not __router_conntrackd_stat.stat.exists and not ansible_check_mode
