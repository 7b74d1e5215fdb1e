---
- name: Install | Record the state of keepalived.service, and which files will change
  cloudvip.ha.record:
    role: keepalived
    units: "{{ __keepalived_units }}"
    pending_files: "{{ __keepalived_plan.drift.pending_files }}"

- name: Install | Install keepalived
  ansible.builtin.package:
    name: "{{ __keepalived_packages }}"
  module_defaults:
    ansible.builtin.apt:
      install_recommends: false
      lock_timeout: 300
      # Do not start the service before it is configured.
      policy_rc_d: 101
    ansible.builtin.dnf:
      install_weak_deps: false
      lock_timeout: 300
  register: __keepalived_installed

# Back up after installing the package, which may ship its own keepalived.conf.
- name: Install | Back up the files that the role will replace, for teardown
  cloudvip.ha.record:
    role: keepalived
    files:
      - /etc/keepalived/keepalived.conf
      - /etc/keepalived/keepalived.conf.dist

- name: Install | Create the user that runs the health checks
  ansible.builtin.import_tasks: check_user.yml

# A keepalived that is in use was refused. This file is an example of the package, or belongs to a keepalived that its owner has disabled.
- name: Install | Copy a keepalived.conf that this role has not written to keepalived.conf.dist
  ansible.builtin.copy:
    src: /etc/keepalived/keepalived.conf
    dest: /etc/keepalived/keepalived.conf.dist
    remote_src: true
    # Do not lose an existing keepalived.conf.dist.
    backup: true
    owner: root
    group: root
    # The original keepalived.conf may contain a password.
    mode: "0600"
  when: __keepalived_owner.is_foreign
