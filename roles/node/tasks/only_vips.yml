---
- name: Only VIPs | Refuse changes other than VIPs, which need site.yml
  ansible.builtin.fail:
    msg: |-
      Not only VIPs have changed in cluster '{{ node_cluster }}'. Run site.yml, which does everything. Nothing was touched.
      {% for change in __node_review.site_changes %}
      - {{ change }}
      {% endfor %}
  when:
    - inventory_hostname == __node_first_node
    - __node_review.site_changes | length > 0
