---
DOCUMENTATION:
  name: for_platform
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: Choose the entry of a table for a platform (internal)
  description:
    - Internal to the collection. It may change in any release.
    - Looks for the distribution with its major version, the distribution, the family with that version, the family, and C(default).
  positional: _input, facts
  options:
    _input:
      description: The table, with keys such as C(Rocky 8), C(Ubuntu), C(RedHat) and C(default).
      type: dict
      required: true
    facts:
      description: The facts of the host, with those of its distribution.
      type: dict
      required: true
EXAMPLES: |
  - name: Show the name of a package
    ansible.builtin.debug:
      msg: "{{ {'default': 'iproute2', 'RedHat': 'iproute'} | cloudvip.ha.for_platform(ansible_facts) }}"
RETURN:
  _value:
    description: The entry.
    type: raw
