---
- name: Firewalld | Check whether its start would block SSH
  ansible.builtin.include_tasks: main_firewalld_ssh.yml
  when: __firewall_states | last != 'active'

# A removal leaves firewalld running, because the node may have come to rely on it.
- name: Firewalld | Note its state
  cloudvip.ha.record:
    role: firewall
    lasting_units: [firewalld.service]
    watched: "{{ __firewall_zones if firewall_model.router else {} }}"
  vars:
    __firewall_zones: {/etc/firewalld/zones: the interfaces of the VIPs stay in the default zone}

# Installing the package starts firewalld. With the policies there already, it never blocks the cluster's nodes.
- name: Firewalld | Write the policies
  cloudvip.ha.files:
    record: firewall
    files: "{{ __firewall_policy_files }}"
  register: __firewall_files

# With `auto`, firewalld runs already, and its package and service stay as they are.
- name: Firewalld | Install and start it
  when:
    - firewall_provider == 'firewalld'
    - not __firewall_has_firewalld
  block:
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

- name: Firewalld | Check the configuration
  ansible.builtin.command:
    argv: [firewall-offline-cmd, --check-config]
  changed_when: false
  when:
    - __firewall_files is changed
    - not (ansible_check_mode and __firewall_package is changed)
