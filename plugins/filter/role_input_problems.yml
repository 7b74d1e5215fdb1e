---
DOCUMENTATION:
  name: role_input_problems
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: List inputs of roles that have a wrong value
  description:
    - Kept for compatibility; the roles do not use it.
    - A role refuses a wrong input only when its turn comes, when other roles have changed the nodes. This finds it before.
    - Looks at the variables of each node, and at those of the task that calls it, such as the C(vars) of its play.
    - Leaves out values that depend on what the run only finds out later.
  positional: _input, hostvars, roles
  options:
    _input:
      description: The cluster's nodes by inventory name.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of each node, such as Ansible's C(hostvars).
      type: dict
      required: true
    roles:
      description: The roles of this collection that the cluster needs, without the name of the collection.
      type: list
      elements: str
      required: true
EXAMPLES: |
  - name: Refuse wrong inputs before anything is changed
    ansible.builtin.assert:
      that: problems | length == 0
      fail_msg: "{{ problems | join('; ') }}"
    vars:
      problems: "{{ cloudvip_nodes | cloudvip.ha.role_input_problems(hostvars, ['firewall', 'pacemaker']) }}"
RETURN:
  _value:
    description: The problems.
    type: list
    elements: str
