---
DOCUMENTATION:
  name: cloud_record
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: Look up the record of a cloud (internal)
  description:
    - Internal to the collection. It may change in any release.
    - Playbooks and roles read a cloud's properties from its record, so that none of them compares the name of a cloud.
  positional: _input
  options:
    _input:
      description: The value of C(cloudvip_cloud), as written in the inventory. Empty for the default.
      type: raw
      required: true
EXAMPLES: |
  - name: Show the role of the cloud
    ansible.builtin.debug:
      msg: "{{ (cloudvip_cloud | cloudvip.ha.cloud_record).role }}"
RETURN:
  _value:
    description: The C(name), and the string, boolean and list fields of the cloud's record.
    type: dict
