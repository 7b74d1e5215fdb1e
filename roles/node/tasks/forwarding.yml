---
- name: Forwarding | Load the kernel's module for connection tracking on routers
  ansible.builtin.command:
    argv: [modprobe, nf_conntrack]
    creates: /proc/sys/net/netfilter/nf_conntrack_tcp_be_liberal
  register: __node_conntrack
  # Other routers need only its setting for firewalls, and a kernel without it has no such firewall.
  failed_when: __node_conntrack.rc != 0 and node_model.get('sync_connections') is true
  when: node_model.router

- name: Forwarding | Note the kernel's present settings
  cloudvip.ha.record:
    role: node
    settings: "{{ __node_kernel_names }}"

- name: Forwarding | Read the settings with which the node would boot now
  ansible.builtin.command:
    argv: [grep, "^net[.]", "{{ __node_kernel_file.dest }}"]
    removes: "{{ __node_kernel_file.dest }}"
  register: __node_saved_settings
  changed_when: false
  failed_when: __node_saved_settings.rc > 1
  when: node_keep_settings | bool and not (ansible_check_mode or __node_is_pruning | default(false))

- name: Forwarding | Write the kernel settings
  cloudvip.ha.templates:
    record: node
    files:
      - "{{ __node_kernel_file | combine({'vars': {'kept': __node_kept_settings}}) }}"
      # Kept settings may need the module.
      - "{{ __node_modules_file | combine({'when': node_model.router or __node_kept_settings is falsy}) }}"

# An earlier run may have written the file and failed before loading it, so ask the kernel. sysctl skips interfaces that do not exist; these
# get their settings when they appear.
- name: Forwarding | Read the kernel's present settings
  ansible.builtin.command:
    argv: "{{ ['sysctl', '--ignore'] + __node_kernel_names }}"
  register: __node_present_settings
  changed_when: false
  check_mode: false
  when: not (ansible_check_mode and __node_installed | default({}) is changed)

- name: Forwarding | Load the settings if they differ
  ansible.builtin.command:
    argv: [sysctl, --ignore, --load=-]
    stdin: "{{ __node_kernel_settings | join('\n') }}"
    # Lets check mode report the change.
    removes: /proc/sys/net
  changed_when: true
  when: __node_present_settings.stdout_lines | default([]) | difference(__node_kernel_settings) | length > 0
