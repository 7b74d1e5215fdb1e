---
- name: Start | Stop keepalived if it currently manages the VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.keepalived
    tasks_from: retire
    rolespec_validate: false
  when: __pacemaker_state.services['cloudvip-vrrp'].installed

# A starting node waits 20 s for an existing DC (Pacemaker's coordinator), unless the CIB sets dc-deadtime. A new cluster has no DC to wait for.
- name: Start | Create an initial CIB with a short dc-deadtime, so that a new cluster elects its DC at once
  ansible.builtin.shell:
    cmd: >-
      file=$(mktemp) && trap 'rm "$file"' EXIT && cibadmin --empty >"$file"
      && CIB_file="$file" crm_attribute --name dc-deadtime --update 1s
      && install --owner=hacluster --group=haclient --mode=0600 "$file" /var/lib/pacemaker/cib/cib.xml
    creates: /var/lib/pacemaker/cib/cib.xml
  when: __pacemaker_plan.members | length == 0

- name: Start | Start Pacemaker, unless the node is out of service
  ansible.builtin.systemd_service:
    name: "{{ __pacemaker_unit }}"
    enabled: true
    state: started
  loop: "{{ __pacemaker_units }}"
  loop_control:
    loop_var: __pacemaker_unit
  when:
    - not __pacemaker_plan.is_out_of_service
    - not (ansible_check_mode and __pacemaker_installed is changed)

- name: Start | Start or stop corosync-qdevice on the newly started nodes
  ansible.builtin.include_tasks: quorum_daemon.yml
  when:
    - not __pacemaker_plan.is_out_of_service
    - __pacemaker_plan.needs_qdevice and __pacemaker_state.services['corosync'].state != 'active'
