---
# A node has one keepalived, and the role writes all of its configuration.
- name: Foreign | Ask whether a keepalived of somebody else is at work
  cloudvip.ha.keepalived_info:
    conf: /etc/keepalived/keepalived.conf
    consumer: /etc/systemd/system/cloudvip-vrrp.service
  register: __keepalived_found
  become: true

- name: Foreign | Refuse to replace it
  ansible.builtin.fail:
    msg: |-
      cloudvip_engine = 'keepalived': expected nodes without a keepalived of somebody else, but one {{ __keepalived_found.work }} here. It serves:
      {% for served in __keepalived_found.serves or ['nothing that /etc/keepalived/keepalived.conf names'] %}
        {{ served }}
      {% endfor %}
      The run would replace its configuration. Nothing was touched.
      - To keep it, set cloudvip_engine: pacemaker, which leaves keepalived alone.
      - To serve its addresses as VIPs, see docs/operations.md, 'Take over VIPs that are served already'.
      - If nothing needs it any more, run on each node: systemctl disable --now keepalived
  when: __keepalived_found.work | length > 0
