---
# The first master of a group claims it. So that no VIP moves, the first master must be the node that serves the group already, or the
# preferred node if none does. Each node therefore first starts keepalived with just the groups that are to begin there. The other nodes
# join when these groups have a master, and do not replace it.
- name: First_masters | Ask whether keepalived runs
  ansible.builtin.command:
    argv: [systemctl, is-active, keepalived.service]
  register: __keepalived_active
  changed_when: false
  # 3: it does not run; 4: the unit does not exist yet
  failed_when: __keepalived_active.rc not in [0, 3, 4]
  check_mode: false

- name: First_masters | Ask which groups this node serves
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, status, --json]
  register: __keepalived_status
  changed_when: false
  when:
    - not ansible_check_mode
    - __keepalived_active.rc != 0

- name: First_masters | Work out the instances for the keepalived that is installed, and the groups that begin here
  ansible.builtin.import_tasks: plan.yml

- name: First_masters | Start keepalived where a group needs its first master
  when: __keepalived_plan.first_instances | length > 0 and not __keepalived_plan.drift.leaves_units
  vars:
    __keepalived_instances: "{{ __keepalived_plan.first_instances }}"
  block:
    - name: First_masters | Write the configuration of just these groups
      ansible.builtin.import_tasks: configure.yml

    # 60 s is longer than keepalived needs to become master.
    - name: First_masters | Keep the VIPs in place until keepalived is master
      ansible.builtin.command:
        argv: [/usr/sbin/cloudvip, handover, "60"]
      changed_when: true

    - name: First_masters | Start keepalived
      ansible.builtin.systemd_service:
        name: keepalived.service
        enabled: true
        state: started

    # Gives up after 45 s: a node whose checks fail never becomes master, and another node should then get the group.
    - name: First_masters | Wait until this node is master of these groups
      ansible.builtin.command:
        argv: [ip, -brief, -4, address, show, dev, lo]
      register: __keepalived_markers
      changed_when: false
      until: >-
        __keepalived_instances | map(attribute='marker') | difference(__keepalived_markers.stdout.split()) | length == 0
        or __keepalived_markers.attempts >= 45
      retries: 45
      delay: 1
