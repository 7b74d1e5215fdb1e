---
- name: Refuse a keepalived of somebody else
  cloudvip.ha.keepalived_owner:
    conf: /etc/keepalived/keepalived.conf
    consumer: /etc/systemd/system/cloudvip-vrrp.service
    refuse: foreign
  register: __keepalived_owner
  become: true

- name: Work out the node's configuration
  ansible.builtin.import_tasks: plan.yml

- name: Permit keepalived to run the consumer and the checks
  ansible.builtin.import_tasks: selinux.yml

- name: Compare the node with what the role declares
  cloudvip.ha.drift:
    role: keepalived
    packages: "{{ __keepalived_packages }}"
    files: "{{ [__keepalived_conf] + __keepalived_files }}"
    users: ["{{ __keepalived_user }}"]
    units: "{{ [__keepalived_consumer] + __keepalived_units }}"
    # The role stops them if they are ours.
    stopped_units: [pacemaker.service, corosync.service]
  register: __keepalived_drift

- name: Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

# All nodes take part, because the first master of a group is chosen among all.
- name: Install, configure and start keepalived, if a node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __keepalived_present_nodes | map('extract', hostvars, ['__keepalived_drift', 'found']) is any

- name: Let the holders apply changes of their groups
  ansible.builtin.import_tasks: apply.yml
