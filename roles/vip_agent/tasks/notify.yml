---
- name: Notify | Note the user that runs the hooks
  cloudvip.ha.record:
    role: vip_agent
    users: [cloudvip-notify]
  register: __vip_agent_noted

# Hooks need no privileges. People can give this user what their commands need.
- name: Notify | Create the user that runs the hooks
  ansible.builtin.user:
    name: cloudvip-notify
    comment: Tells others which VIPs have moved
    system: true
    create_home: false
    home: /var/lib/cloudvip-notify
    shell: /usr/sbin/nologin
  when:
    - vip_agent_model.notify | default([]) | length > 0
    - __vip_agent_noted.missing_users | length > 0

# Without hooks it says so, and what was still to be told is dropped.
- name: Notify | Write the hooks for notifications
  cloudvip.ha.files:
    record: vip_agent
    files: "{{ [__vip_agent_notify_file] }}"
  # The address of a web hook is often all that its sender needs.
  no_log: "{{ vip_agent_secure_logging | bool }}"
  notify: Vip_agent | Restart the notifier
