---
# Three pairs of topology_services.yml. The benchmark adds Pacemaker's own resources to the pair `control`.
cloudvip:
  vars:
    cloudvip_cloud: none
  children:
    pacemaker:
      hosts:
        n1: {ansible_host: 10.20.1.11}
        n2: {ansible_host: 10.20.1.12}
      vars:
        cloudvip_vips: [{name: app, address: 10.20.1.51/24}]
        cloudvip_services: &services
          - {name: app, unit: app, check: {type: http, url: "http://127.0.0.1:8088/"}}
    keepalived:
      hosts:
        n3: {ansible_host: 10.20.1.13}
        n4: {ansible_host: 10.20.1.14}
      vars:
        cloudvip_engine: keepalived
        cloudvip_vips: [{name: app, address: 10.20.1.52/24}]
        cloudvip_services: *services
    control:
      hosts:
        n5: {ansible_host: 10.20.1.15}
        n6: {ansible_host: 10.20.1.16}
      vars:
        cloudvip_vips: [{name: unused, address: 10.20.1.60/24}]
