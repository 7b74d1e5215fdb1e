---
- name: Running | Learn the interfaces
  cloudvip.ha.node_identity:
    cloud: "{{ node_cloud }}"
    absent: false
  failed_when: false
  ignore_unreachable: true
  become: true
  when: inventory_hostname not in node_absent_nodes

- name: Running | Build the model of what the nodes have been given
  cloudvip.ha.running_model:
    cluster: "{{ node_cluster }}"
    nodes: "{{ node_nodes }}"
    vips: "{{ node_vips }}"
  register: node_running
  when: inventory_hostname == __node_first_node
