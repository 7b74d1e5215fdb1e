---
- name: Begin with bare nodes and an empty cloud
  ansible.builtin.import_playbook: ../shared/reset.yml

- name: Give the nodes what somebody else has set up
  hosts: cloudvip
  gather_facts: false
  become: true
  tasks:
    - name: A repository that is not there any more, and package lists of the day before yesterday
      ansible.builtin.shell:
        cmd: >-
          echo 'deb file:/gone gone main' >/etc/apt/sources.list.d/gone.list
          && find /var/lib/apt -maxdepth 2 -exec touch --date='2 days ago' {} +
        removes: /var/lib/apt

    # Otherwise a node inherits the settings of the lab's host, which may forward. The file name is the one that hardening guides use.
    - name: Kernel settings of a host that is no router
      ansible.builtin.copy:
        dest: /etc/sysctl.d/60-netipv4_sysctl.conf
        content: |
          net.ipv4.ip_forward = 0
          net.ipv4.conf.all.rp_filter = 1
          net.ipv4.conf.all.send_redirects = 1
        mode: "0644"

    - name: Apply them
      ansible.builtin.command:
        argv: [sysctl, --load=/etc/sysctl.d/60-netipv4_sysctl.conf]
      changed_when: true
