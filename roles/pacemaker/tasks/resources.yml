---
- name: Resources | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Resources | Write the cluster properties and VIP groups to the CIB in one transaction
  cloudvip.ha.pacemaker_cluster:
    step: resources
    model: "{{ pacemaker_model }}"
  register: __pacemaker_applied
  when: inventory_hostname == __pacemaker_first_node

# Each node caches the removed nodes, and would add them to the CIB again when it becomes the DC. A busy node may miss the command, so retry.
- name: Resources | Purge removed nodes from the node cache of every member
  ansible.builtin.shell:
    cmd: |
      for node in {{ __pacemaker_departed | join(' ') }}; do
        crm_node --force --remove="$node" || exit
        case $(crm_node --list) in *" $node "*) exit 1 ;; esac
      done
  vars:
    __pacemaker_departed: "{{ hostvars[__pacemaker_first_node].__pacemaker_applied.departed | default([]) }}"
  register: __pacemaker_purged
  changed_when: true
  until: __pacemaker_purged.rc == 0
  retries: 10
  delay: 1
  when:
    - __pacemaker_departed | length > 0
    - not ansible_check_mode
