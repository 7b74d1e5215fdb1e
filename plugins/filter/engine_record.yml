---
DOCUMENTATION:
  name: engine_record
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: Look up the record of an engine (internal)
  description:
    - Internal to the collection. It may change in any release.
    - Playbooks and roles ask the record, so that none of them compares the name of an engine.
  positional: _input
  options:
    _input:
      description: The value of C(cloudvip_engine), as a person has written it. Empty for the default.
      type: raw
      required: true
EXAMPLES: |
  - name: Show the units of the engine
    ansible.builtin.debug:
      msg: "{{ (cloudvip_engine | cloudvip.ha.engine_record).units }}"
RETURN:
  _value:
    description: The C(name), and the texts, switches and lists of C(plugins/plugin_utils/_engines/record.py).
    type: dict
