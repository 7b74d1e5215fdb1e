---
# The program is one file, which is replaced in one step: a monitor that starts meanwhile runs either the old version or the new
# one. It contains bytecode, so that the first takeover of a standby need not compile it.
- name: Install | Write the program, its entry points and units
  cloudvip.ha.files:
    record: vip_agent
    programs:
      - path: "{{ __vip_agent_archive }}"
        python: "{{ vip_agent_python }}"
        sources: >-
          {{ (role_path ~ '/files/lib/cloudvip') | cloudvip.ha.file_tree('cloudvip')
             | items2dict(key_name='path', value_name='content') }}
    files: "{{ __vip_agent_files + __vip_agent_more_files }}"
    exact: [/usr/lib/cloudvip]
    absent: "{{ __vip_agent_unwanted_files }}"
  # Without a loop, Ansible's main process keeps the sources once for each node, and starts every later task more slowly.
  loop: [/usr/lib/cloudvip/cloudvip.zip]
  loop_control:
    loop_var: __vip_agent_archive
  register: __vip_agent_program
  notify:
    - Vip_agent | Create the runtime directory
    - Vip_agent | Reload systemd
    - Vip_agent | Reload the consumer

# Reload the consumer before the new configuration is written: it asks who is master, and keepalived still uses the old configuration.
- name: Install | Reload what has changed
  ansible.builtin.meta: flush_handlers
