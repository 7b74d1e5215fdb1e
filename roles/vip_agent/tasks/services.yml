---
# Teardown does not start these services again, because they may need their VIPs, or must not run on two nodes.
- name: Services | Record the state of the services before the cluster takes control of them
  cloudvip.ha.record:
    role: vip_agent
    report_only_units: "{{ __vip_agent_plan.services.following | map(attribute='unit') | list }}"

# A script check may depend on a service that will now run only on the holder. So test that the standbys pass the checks without these services.
- name: Services | Test that the standbys pass the health checks without the new services
  when:
    - __vip_agent_plan.has_checks
    - not ansible_check_mode
  block:
    - name: Services | Stop new services on the standbys, and run the health checks
      cloudvip.ha.check_trial:
        stage: without_services
        model: "{{ vip_agent_model }}"
      register: __vip_agent_stopped

    - name: Services | If a health check needs a stopped service, start the services again and refuse the change
      cloudvip.ha.agent:
        step: review_checks_without_services
        model: "{{ vip_agent_model }}"
        registered: __vip_agent_stopped

# If the cluster found a service running on two nodes, it would stop both. So stop it on the standbys; on the holder it keeps running and is adopted.
# Only `cloudvip adopt` knows the holder of a new group, so this task leaves a marker file for it. A service that has its drop-in has been handled by
# an earlier run.
- name: Services | Stop new services on the nodes that do not hold their VIP group
  ansible.builtin.shell:
    cmd: |
      mkdir -p /run/cloudvip/units && cd /run/cloudvip || exit
      if test -e "claimed-$GROUP.json"; then touch "units/$UNIT"
      elif test -n "$NEW_GROUP"; then printf 'until adoption' > "units/$UNIT"
      else systemctl stop "$UNIT"
      fi
  environment:
    GROUP: "{{ __vip_agent_service.group }}"
    NEW_GROUP: "{{ '' if __vip_agent_service.group in vip_agent_vnic.site.groups | default({}) else 'yes' }}"
    UNIT: "{{ __vip_agent_service.unit }}"
  changed_when: true
  loop: "{{ __vip_agent_plan.services.following }}"
  loop_control:
    loop_var: __vip_agent_service
    label: "{{ __vip_agent_service.unit }}"
  when:
    - not ansible_check_mode
    - __vip_agent_service.drop_in in __vip_agent_plan.drift.missing

- name: Services | Write the drop-ins that let only the cluster start the services
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_service_files }}"
  notify: Vip_agent | Reload systemd

- name: Services | Reload systemd if a file has changed
  ansible.builtin.meta: flush_handlers
