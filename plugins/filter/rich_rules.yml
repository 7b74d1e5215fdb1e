---
DOCUMENTATION:
  name: rich_rules
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Read the rules of a firewalld policy
  description:
    - Kept for compatibility; the roles do not use it.
    - The file of a policy has its rules in XML. Returns them in firewalld's rich language, in the form that
      C(firewall-cmd --list-rich-rules) prints.
  positional: _input
  options:
    _input:
      description: The text of the file.
      type: str
      required: true
EXAMPLES: |
  - name: Show the rules
    ansible.builtin.debug:
      msg: "{{ lookup('ansible.builtin.file', 'policy.xml') | cloudvip.ha.rich_rules }}"
RETURN:
  _value:
    description: The rules.
    type: list
    elements: str
    sample: ['rule family="ipv4" source address="192.0.2.12" protocol value="vrrp" accept']
