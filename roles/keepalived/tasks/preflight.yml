---
- name: Preflight | Refuse to replace an unmanaged keepalived setup, or lines added to keepalived.conf by hand
  cloudvip.ha.keepalived_instances:
    step: preflight
  register: __keepalived_owner
  become: true

- name: Preflight | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)
