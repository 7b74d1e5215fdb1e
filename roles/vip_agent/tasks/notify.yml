---
- name: Notify | Record the user cloudvip-notify for teardown
  cloudvip.ha.record:
    role: vip_agent
    users: "{{ __vip_agent_users }}"
  register: __vip_agent_recorded

# Hooks run unprivileged. Operators can grant this user the permissions that their commands need.
- name: Notify | Create the user that runs the hooks
  ansible.builtin.user:
    name: cloudvip-notify
    comment: Tells others which VIPs have moved
    system: true
    create_home: false
    home: /var/lib/cloudvip-notify
    shell: /usr/sbin/nologin
  when: __vip_agent_recorded.missing_users | length > 0

# With an empty list of hooks, the notifier discards its queued events.
- name: Notify | Write the notification hooks to notify.json
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_notify_files }}"
  # The URL of a web hook is often a secret, because it is all that a sender needs.
  no_log: "{{ vip_agent_secure_logging | bool }}"
  notify: Vip_agent | Restart the notifier
