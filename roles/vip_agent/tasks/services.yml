---
# A removal does not start them again: they may need their VIPs, or must not run twice.
- name: Services | Note their state
  cloudvip.ha.record:
    role: vip_agent
    lasting_units: "{{ __vip_agent_plan.services.following | map(attribute='unit') | list }}"

# Nobody can tell from outside what a script checks. So the nodes show that they pass the checks without the services that they will lose.
- name: Services | Try the health checks without new services
  when:
    - __vip_agent_plan.has_checks
    - not ansible_check_mode
  block:
    - name: Services | Stop new ones on trial on nodes without their VIPs
      cloudvip.ha.check_trial:
        stage: without_services
        model: "{{ vip_agent_model }}"
      register: __vip_agent_stopped

    - name: Services | Start them again and refuse if a check needs them
      cloudvip.ha.call:
        function: review_checks_without_services
        model: "{{ vip_agent_model }}"
        registered: __vip_agent_stopped

# The cluster would find a service on two nodes, and stop it on both. Where its VIPs are, it goes on, and the cluster takes it over as it runs.
# Where the VIPs of a new group are is only known to `cloudvip adopt`, so the task leaves it a note. The drop-in says that this has been done.
- name: Services | Stop new ones on nodes without their VIPs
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

- name: Services | Leave it to the cluster to start them
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_service_files }}"
  notify: Vip_agent | Reload systemd

- name: Services | Reload systemd if a file has changed
  ansible.builtin.meta: flush_handlers
