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
      cloudvip.ha.check_review:
        stage: without_services
        model: "{{ vip_agent_model }}"
        registered: __vip_agent_stopped

- name: Services | Leave it to the cluster to start them
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_service_files }}"
  register: __vip_agent_services_written
  notify: Vip_agent | Reload systemd

- name: Services | Reload systemd if a file has changed
  ansible.builtin.meta: flush_handlers

# The cluster would find a service on two nodes, and stop it on both. Where its VIPs are, it goes on, and the cluster takes it over as it runs.
- name: Services | Stop new ones on nodes without their VIPs
  ansible.builtin.shell:
    cmd: >-
      if test -e "$CLAIM"; then mkdir -p /run/cloudvip/units && touch "/run/cloudvip/units/$UNIT"; else systemctl stop "$UNIT"; fi
  environment:
    CLAIM: /run/cloudvip/claimed-{{ __vip_agent_service.group }}.json
    UNIT: "{{ __vip_agent_service.unit }}"
  changed_when: true
  loop: "{{ __vip_agent_plan.services.following }}"
  loop_control:
    loop_var: __vip_agent_service
    label: "{{ __vip_agent_service.unit }}"
  when:
    - not ansible_check_mode
    - __vip_agent_service.drop_in in __vip_agent_services_written.files
