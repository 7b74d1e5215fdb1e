---
- name: Firewalld | Check whether its start would block SSH
  ansible.builtin.include_tasks: ssh.yml
  when: not __firewall_plan.firewalld_runs

# A removal leaves firewalld running, because the node may have come to rely on it.
- name: Firewalld | Note its state
  cloudvip.ha.record:
    role: firewall
    lasting_units: "{{ __firewall_units }}"
    watched: "{{ __firewall_zones if firewall_model.router else {} }}"
  vars:
    __firewall_zones: {/etc/firewalld/zones: the interfaces of the VIPs stay in the default zone}

# Installing the package starts firewalld. With the policies there already, it never blocks the cluster's nodes.
- name: Firewalld | Write the policies
  cloudvip.ha.templates:
    record: firewall
    files: "{{ __firewall_files }}"
  register: __firewall_written

# No policy_rc_d here, so that D-Bus reloads and learns of polkit. Otherwise firewalld, which asks polkit while it starts, would hang
# for minutes with no rule loaded.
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

- name: Firewalld | Name the zones of a router, which only a running firewalld knows
  when: firewall_model.router and not ansible_check_mode
  block:
    - name: Firewalld | Ask for the zones
      ansible.builtin.include_tasks: plan.yml

    - name: Firewalld | Write the policies with the zones
      cloudvip.ha.templates:
        record: firewall
        files: "{{ __firewall_files }}"

- name: Firewalld | Check the configuration
  ansible.builtin.command:
    argv: [firewall-offline-cmd, --check-config]
  changed_when: false
  when:
    - __firewall_written is changed
    - not (ansible_check_mode and __firewall_installed is changed)
