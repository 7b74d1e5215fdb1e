---
DOCUMENTATION:
  name: restore_default_collection
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.9.0"
  short_description: Keep the collection's roles from replacing those of an importing playbook (internal)
  description:
    - This filter is internal to the collection's playbooks.
    - C(import_playbook) makes the imported playbook's collection the default for the rest of the run. A role or module of the user's with a
      short name, such as C(firewall) or C(keepalived), would then be replaced by the one of this collection.
    - The filter restores the default of the playbook on the command line. Use it in the file name of an C(import_tasks), which Ansible
      evaluates before it loads the following plays.
  options:
    _input:
      description: The name of a file of tasks.
      type: str
      required: true
EXAMPLES: |
  - name: Import tasks
    ansible.builtin.import_tasks: "{{ 'cluster_facts.yml' | cloudvip.ha.restore_default_collection }}"
RETURN:
  _value:
    description: The input.
    type: str
