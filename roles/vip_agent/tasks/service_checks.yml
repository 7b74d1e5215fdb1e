---
# A wrong check would restart a healthy service and move its VIPs. So no node gets a check until the engine has seen it pass on the holder.
- name: Service_checks | Let the engine try new checks where their services run
  cloudvip.ha.check_trial:
    stage: by_engine
    model: "{{ vip_agent_model }}"
  register: __vip_agent_offered

- name: Service_checks | Refuse those that fail
  cloudvip.ha.call:
    function: review_service_checks
    model: "{{ vip_agent_model }}"
    registered: __vip_agent_offered
  register: __vip_agent_accepted

- name: Service_checks | Put the checks of services into force
  cloudvip.ha.files:
    record: vip_agent
    files: "{{ __vip_agent_accepted.files }}"
