---
# A wrong check would restart a healthy service and move its VIPs. So a check is enabled only after the engine has seen it pass on the holder.
- name: Service_checks | Have the engine test new service checks on the nodes that run the services
  cloudvip.ha.check_trial:
    stage: by_engine
    model: "{{ vip_agent_model }}"
  register: __vip_agent_engine_trial

- name: Service_checks | Refuse new service checks that fail
  cloudvip.ha.call:
    function: review_service_checks
    model: "{{ vip_agent_model }}"
    registered: __vip_agent_engine_trial
  register: __vip_agent_accepted

- name: Service_checks | Enable the service checks that have passed
  cloudvip.ha.files:
    record: vip_agent
    files: "{{ __vip_agent_accepted.files }}"
