---
- name: Notify | Note the user that runs the hooks
  cloudvip.ha.record:
    role: vip_agent
    users: "{{ __vip_agent_users }}"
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
  when: __vip_agent_noted.missing_users | length > 0

# An empty list discards queued events.
- name: Notify | Write the hooks for notifications
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_notify_files }}"
  # The address of a web hook is often all that its sender needs.
  no_log: "{{ vip_agent_secure_logging | bool }}"
  notify: Vip_agent | Restart the notifier
