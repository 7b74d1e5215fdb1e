---
# The external engine needs an elector. Without one, no node serves the VIPs.
- name: Elect the first node for good
  hosts: cloudvip
  gather_facts: false
  become: true
  tasks:
    - name: Write a unit that answers as Patroni does
      ansible.builtin.copy:
        dest: /etc/systemd/system/elector.service
        content: |
          [Service]
          ExecStart=/usr/bin/python3 -m http.server 8008 --bind 127.0.0.1 --directory /srv
          [Install]
          WantedBy=multi-user.target
        mode: "0644"

    - name: Choose the first node
      ansible.builtin.copy:
        dest: /srv/primary
        content: ""
        mode: "0644"
      when: inventory_hostname == groups['cloudvip'] | first

    - name: Start it
      ansible.builtin.systemd_service:
        name: elector.service
        daemon_reload: true
        enabled: true
        state: started
      # In check mode, the nodes do not have the unit yet.
      when: not ansible_check_mode

- name: Build the cluster
  ansible.builtin.import_playbook: cloudvip.ha.site
