---
- name: Firewalld | Check whether starting firewalld would block SSH
  ansible.builtin.include_tasks: ssh.yml
  when: not __firewall_plan.firewalld_runs

# Teardown leaves firewalld running, because the node may rely on it by then.
- name: Firewalld | Record the state of firewalld before changing it
  cloudvip.ha.record:
    role: firewall
    report_only_units: "{{ __firewall_units }}"
    watched: "{{ __firewall_zones if firewall_model.router else {} }}"
  vars:
    __firewall_zones: {/etc/firewalld/zones: the interfaces of the VIPs stay in the default zone}

# Installing the package starts firewalld. Write the policies first, so that it never blocks the cluster's traffic.
- name: Firewalld | Write the policies
  cloudvip.ha.templates:
    record: firewall
    files: "{{ __firewall_files }}"
  register: __firewall_written

# Do not set policy_rc_d here: the installation has to reload D-Bus so that it finds polkit. Otherwise firewalld, which calls polkit at start, would
# hang for minutes with no rules loaded.
- name: Firewalld | Install the package
  ansible.builtin.package:
    name: "{{ __firewall_packages }}"
  module_defaults:
    ansible.builtin.apt:
      install_recommends: false
      lock_timeout: 300
    ansible.builtin.dnf:
      install_weak_deps: false
      lock_timeout: 300
  register: __firewall_installed
  when: __firewall_packages | length > 0

- name: Firewalld | Start the service
  ansible.builtin.systemd_service:
    name: "{{ __firewall_unit }}"
    enabled: true
    state: started
  loop: "{{ __firewall_units }}"
  loop_control:
    loop_var: __firewall_unit
  when: not (ansible_check_mode and __firewall_installed is changed)

# zones.yml replaces __firewall_plan. Ansible evaluates the condition of an include once, but that of a block for each task.
- name: Firewalld | Add the zones to the policies, now that firewalld is running and can report them
  ansible.builtin.include_tasks: zones.yml
  when: not __firewall_plan.firewalld_runs and not ansible_check_mode

- name: Firewalld | Check the configuration
  ansible.builtin.command:
    argv: [firewall-offline-cmd, --check-config]
  changed_when: false
  when:
    - __firewall_written is changed
    - not (ansible_check_mode and __firewall_installed is changed)
