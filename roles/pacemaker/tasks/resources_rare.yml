---
# Each has its own memory, and whichever coordinates the cluster one day would add them again. A busy one may not hear the first word.
- name: Resources_rare | Have all nodes forget those that have left
  ansible.builtin.shell:
    cmd: |
      for node in {{ __pacemaker_departed | join(' ') }}; do
        crm_node --force --remove="$node" || exit
        case $(crm_node --list) in *" $node "*) exit 1 ;; esac
      done
  register: __pacemaker_forgotten
  changed_when: true
  until: __pacemaker_forgotten.rc == 0
  retries: 10
  delay: 1
  when:
    - __pacemaker_departed | length > 0
    - not ansible_check_mode

- name: Resources_rare | Continue to wait
  ansible.builtin.include_tasks: resources_again.yml
  when: __pacemaker_applied.awaited | default([]) | length > 0
