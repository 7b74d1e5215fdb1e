---
# The cluster has released them.
- name: Absent | Work on the controller, once for the cluster
  when: inventory_hostname == __aws_first_node
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.aws: "{{ __aws_connection }}"
  block:
    - name: Absent | Delete what the inventory does not want any more
      ansible.builtin.include_tasks: converge.yml
      vars:
        __aws_kinds: "{{ __aws_planned.leftovers }}"
        __aws_purge: true
      when: __aws_planned.leftovers | length > 0

    - name: Absent | List VIPs that are not in the inventory
      ansible.builtin.debug:
        msg: >-
          Still in the cloud, and not in cloudvip_vips: {{ __aws_planned.unlisted | join(', ') }}.
          To delete them, put these lines there for one run.
      when: __aws_planned.unlisted | length > 0
