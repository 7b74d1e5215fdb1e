---
DOCUMENTATION:
  name: keepalived_instances
  version_added: "0.1.0"
  short_description: List the VRRP instances of a node
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
