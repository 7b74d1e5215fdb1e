---
cloudvip_engine: pacemaker
cloudvip_cloud: openstack
cloudvip_openstack_cloud: controller
cloudvip_openstack_config_file: /var/lib/cloudvip-lab/openstack/clouds.yaml
cloudvip_profile: fast
cloudvip_vips:
  - {name: web, address: 10.30.1.50, prefix: 24}
  - {name: db, address: 10.30.1.51, prefix: 24}
