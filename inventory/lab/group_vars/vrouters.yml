---
cloudvip_engine: pacemaker
cloudvip_cloud: oci
# The lab's network loses no packets. Across real availability domains, keep the default.
cloudvip_profile: fast
cloudvip_vips:
  - {name: transit, address: 172.20.136.140, prefix: 28}
  - {name: pod1, address: 10.0.0.4, prefix: 28}
  - {name: pod2, address: 10.0.0.36, prefix: 28}
