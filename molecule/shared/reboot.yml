---
# Reboots the nodes, so that the next verify step shows that the role's configuration persists.
- name: Reboot the nodes
  hosts: cloudvip
  gather_facts: false
  become: true
  serial: 1
  tasks:
    - name: Reboot
      ansible.builtin.reboot:
        # A container has the boot id of the machine it runs on.
        boot_time_command: systemctl --no-pager show --property=UserspaceTimestamp --value
        reboot_timeout: 120
