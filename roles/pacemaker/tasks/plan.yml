---
- name: Plan | Gather the facts of the platform
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Plan | Read the state of the cluster on the nodes
  cloudvip.ha.pacemaker_info:
    corosync: /etc/corosync
    cib: /var/lib/pacemaker/cib/cib.xml
  register: __pacemaker_state
  become: true

- name: Plan | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Plan | Refuse changes that would harm the cluster, and services that cannot run here
  cloudvip.ha.pacemaker_plan:
    purpose: "{{ __pacemaker_purpose }}"
    model: "{{ pacemaker_model }}"
    nodes: "{{ __pacemaker_present_nodes }}"
    registered: __pacemaker_state
    mark: "{{ __pacemaker_mark }}"
    leaving: "{{ pacemaker_leaving_node | default('') }}"
    shells: "{{ __pacemaker_shells_of | cloudvip.ha.for_platform(ansible_facts) }}"
    agent_packages: "{{ __pacemaker_agent_packages_of | cloudvip.ha.for_platform(ansible_facts) }}"
  register: __pacemaker_plan
  become: true

- name: Plan | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)
