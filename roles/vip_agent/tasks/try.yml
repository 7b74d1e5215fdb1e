---
# A check that cannot pass would make every node release its VIPs, and a check that passes only on the holder would leave no standby. So every node
# tests the checks before the role configures them, as the user that will run them later.
- name: Try | Run the health checks
  cloudvip.ha.check_trial:
    stage: before
    model: "{{ vip_agent_model }}"
  register: __vip_agent_check_trial

- name: Try | Refuse health checks that fail on a holder or on all standbys
  cloudvip.ha.agent:
    step: review_checks
    model: "{{ vip_agent_model }}"
    node: "{{ vip_agent_node }}"
    registered: __vip_agent_check_trial
  register: __vip_agent_reviewed

- name: Try | Report checks that fail on a node without VIPs
  ansible.builtin.debug:
    msg: "{{ __vip_agent_reviewed.notes | join('\n') }}"
  when: __vip_agent_reviewed.notes | length > 0
