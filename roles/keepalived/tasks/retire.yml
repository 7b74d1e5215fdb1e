---
- name: Retire | Check whether this role has set keepalived up
  ansible.builtin.stat:
    path: /etc/systemd/system/cloudvip-vrrp.service
  register: __keepalived_consumer_file

- name: Retire | Stop keepalived if it currently manages the VIPs
  ansible.builtin.include_tasks: stop.yml
  when: __keepalived_consumer_file.stat.exists
