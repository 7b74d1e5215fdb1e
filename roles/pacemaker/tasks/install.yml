---
- name: Install | Install the packages
  ansible.builtin.package:
    name: "{{ __pacemaker_packages }}"
  module_defaults:
    ansible.builtin.apt:
      install_recommends: false
      lock_timeout: 300
      # Do not start the services before they are configured.
      policy_rc_d: 101
    ansible.builtin.dnf:
      enablerepo: "{{ __pacemaker_repositories }}"
      install_weak_deps: false
      lock_timeout: 300
  register: __pacemaker_installed

# pcsd opens a port that only a system user's password protects. The role stops it only right after the installation, so operators can enable it
# later.
- name: Install | Stop and disable pcsd
  ansible.builtin.systemd_service:
    name: pcsd.service
    enabled: false
    state: stopped
  when:
    - pacemaker_shell == 'pcs'
    - __pacemaker_pcs_password | length == 0
    - __pacemaker_installed is changed
    - not ansible_check_mode

- name: Install | Warn that fencing is off
  ansible.builtin.debug:
    msg: >-
      Fencing is off (stonith-enabled=false), as cloudvip_fencing is 'none': a node that does not answer is not switched off. So a service of
      cloudvip_services may run twice. Switch fencing on for one that must not, such as a database.
  when:
    - pacemaker_model.services | default([]) is truthy
    - pacemaker_fencing == 'none'
    - inventory_hostname == __pacemaker_first_node
    - __pacemaker_installed is changed
