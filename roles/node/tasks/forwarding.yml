---
- name: Forwarding | Load the nf_conntrack kernel module on routers
  ansible.builtin.command:
    argv: [modprobe, nf_conntrack]
    creates: /proc/sys/net/netfilter/nf_conntrack_tcp_be_liberal
  register: __node_conntrack
  # Only connection sync requires the module. Other routers need its sysctl only for a stateful firewall, which cannot exist without the module.
  failed_when: __node_conntrack.rc != 0 and node_model.get('sync_connections') is true
  when: node_model.router

# Only `prune` loads this table, and no boot restores it.
- name: Forwarding | Delete the table that has kept the interfaces of a former router apart
  ansible.builtin.shell:
    cmd: "! nft list table ip cloudvip_apart 2>/dev/null || nft delete table ip cloudvip_apart"
  register: __node_apart
  changed_when: __node_apart.stdout is truthy
  when: node_model.router

- name: Forwarding | Record the current sysctl values for teardown
  cloudvip.ha.record:
    role: node
    settings: "{{ __node_kernel_names }}"

- name: Forwarding | Read the node's existing sysctl file, to keep its settings until the switch
  ansible.builtin.command:
    argv: [grep, "^net[.]", "{{ __node_kernel_file.dest }}"]
    removes: "{{ __node_kernel_file.dest }}"
  register: __node_saved_settings
  changed_when: false
  failed_when: __node_saved_settings.rc > 1
  when: node_keep_settings | bool and not (ansible_check_mode or __node_is_pruning | default(false))

- name: Forwarding | Write the sysctl file and the modules-load.d file
  cloudvip.ha.templates:
    record: node
    files:
      - "{{ __node_kernel_file | combine({'vars': {'kept': __node_kept_settings}}) }}"
      # Do not delete the modules-load.d file while sysctls of the previous configuration are kept, because they may need nf_conntrack.
      - "{{ __node_modules_file | combine({'when': node_model.router or __node_kept_settings is falsy}) }}"

# Compare with the running kernel, because an earlier run may have written the file and failed before loading it. `--ignore` skips missing interfaces,
# which get their settings when they appear.
- name: Forwarding | Read the current sysctl values
  ansible.builtin.command:
    argv: "{{ ['sysctl', '--ignore'] + __node_kernel_names }}"
  register: __node_present_settings
  changed_when: false
  check_mode: false
  when: __node_kernel_names is truthy and not (ansible_check_mode and __node_installed | default({}) is changed)

- name: Forwarding | Load the sysctls if the current values differ
  ansible.builtin.command:
    argv: [sysctl, --ignore, --load=-]
    stdin: "{{ __node_kernel_settings | join('\n') }}"
    # With `removes`, check mode reports this command as a change instead of skipping it.
    removes: /proc/sys/net
  changed_when: true
  when: __node_present_settings.stdout_lines | default([]) | difference(__node_kernel_settings) | length > 0
