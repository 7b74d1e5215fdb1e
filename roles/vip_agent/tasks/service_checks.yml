---
# A wrong check would restart a healthy service and move its VIPs. So a check is enabled only after the engine has seen it pass on the holder.
- name: Service_checks | Have the engine test new service checks on the nodes that run the services
  cloudvip.ha.check_trial:
    stage: by_engine
    model: "{{ vip_agent_model }}"
  register: __vip_agent_engine_trial

- name: Service_checks | Enable the new service checks, unless one has failed
  cloudvip.ha.agent:
    step: enable_service_checks
    model: "{{ vip_agent_model }}"
    registered: __vip_agent_engine_trial
