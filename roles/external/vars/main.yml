---
__external_unit:
  path: /etc/systemd/system/cloudvip-elector.service
  content: "{{ lookup('cloudvip.ha.template', 'cloudvip-elector.service.j2') }}"
