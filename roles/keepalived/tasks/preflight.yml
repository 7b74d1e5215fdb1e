---
- name: Preflight | Read the present configurations, and refuse those of somebody else
  ansible.builtin.import_tasks: inspect.yml

- name: Preflight | Refuse to remove lines that a person has added
  ansible.builtin.assert:
    that: __keepalived_own_lines | length == 0
    fail_msg: |-
      /etc/keepalived/keepalived.conf has lines that are not from this playbook, and that it would remove. Nothing was touched.
      - {{ __keepalived_listed }}
      Move lines of a vrrp_instance to /etc/keepalived/conf.d/NAME-OF-THE-INSTANCE/own.conf, and blocks to
      /etc/keepalived/conf.d/own.conf. They stay there, and keepalived reads them from this run on.
    quiet: true
  vars:
    # Not in the text above, where YAML leaves the backslash as it is.
    __keepalived_listed: "{{ __keepalived_own_lines | join('\n- ') }}"
  when: inventory_hostname == __keepalived_present_nodes | first
