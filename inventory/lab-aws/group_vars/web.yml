---
cloudvip_cloud: aws
cloudvip_profile: fast
cloudvip_vips:
  - {name: web, address: 10.10.1.50/24}
