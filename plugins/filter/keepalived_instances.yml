---
DOCUMENTATION:
  name: keepalived_instances
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the VRRP instances of a node
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the values for C(keepalived.conf) on one node, with an instance for each VIP group.
    - The group's preferred node has the highest priority, and the others follow in their order. The priorities are far apart, because a
      node with a higher one also takes over sooner.
  positional: _input, node, advert_int, down_timer_adverts, preempt_delay, known
  options:
    _input:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    node:
      description: The node's name in the model.
      type: str
      required: true
    advert_int:
      description: Time between two adverts of a master, in seconds.
      type: float
      required: true
    down_timer_adverts:
      description:
        - After how many missing adverts the other nodes replace a master.
        - If a node's keepalived lacks this setting, the number is always three. The filter then increases the time between adverts, so that
          a silent master is replaced after the same time.
      type: int
      required: true
    preempt_delay:
      description: Seconds after which a node takes a group back from one with a lower priority. Null for never.
      type: int
    known:
      description:
        - For each node the keywords that its keepalived knows, see M(cloudvip.ha.keepalived_features).
        - C(down_timer_adverts) is used if all nodes know it.
      type: list
      elements: list
      default: []
EXAMPLES: |
  - name: Show the instances of this node
    ansible.builtin.debug:
      msg: "{{ cloudvip_model | cloudvip.ha.keepalived_instances(node='vr1', advert_int=0.1, down_timer_adverts=5) }}"
RETURN:
  _value:
    description:
      - The instances, in the order of the model's groups.
      - Each has the keys C(name), C(interface), C(tracked), C(virtual_router_id), C(priority), C(advert_int),
        C(down_timer_adverts), C(preempt_delay), C(source), C(peers), C(marker) and C(definitions).
      - C(definitions) maps each interface to the variable that C(keepalived.conf) uses for it. The variable's name contains the interface's
        IP or MAC address, by which C(cloudvip vrrp --interfaces) finds the interface after a boot has renamed it.
    type: list
    elements: dict
