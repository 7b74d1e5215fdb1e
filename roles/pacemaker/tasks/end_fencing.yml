---
# A run is about to take the permission and the credential away. Pacemaker would then wait for ever for a dead node to be fenced.
- name: End fencing | Look whether Pacemaker fences, and has no resource such as a disk that needs it
  ansible.builtin.command:
    argv:
      - cibadmin
      - --query
      - --xpath=/cib/configuration[not(.//primitive[@class!='stonith'][not(@provider='cloudvip')])]/crm_config//nvpair[@name='stonith-enabled'][@value='true']
  register: __pacemaker_fences
  changed_when: false
  # 2: cibadmin is not installed. 102: Pacemaker does not run. 105: nothing matches.
  failed_when: __pacemaker_fences.rc not in [0, 2, 102, 105]
  check_mode: false
  when: inventory_hostname == __pacemaker_first_node

- name: End fencing | Let Pacemaker fail over without fencing
  ansible.builtin.command:
    argv: [crm_attribute, --type=crm_config, --name=stonith-enabled, --update=false]
  changed_when: true
  when: __pacemaker_fences.rc | default(1) == 0
