---
cloudvip_engine: pacemaker
cloudvip_cloud: oci
cloudvip_forwarding: routed
cloudvip_profile: balanced
cloudvip_vips:
  - {name: a1, address: 10.20.1.101, prefix: 24}
  - {name: a2, address: 10.20.1.102, prefix: 24}
  - {name: a3, address: 10.20.1.103, prefix: 24}
  - {name: a4, address: 10.20.1.104, prefix: 24}
  - {name: a5, address: 10.20.1.105, prefix: 24}
  - {name: a6, address: 10.20.1.106, prefix: 24}
  - {name: a7, address: 10.20.1.107, prefix: 24}
  - {name: a8, address: 10.20.1.108, prefix: 24}
  - {name: a9, address: 10.20.1.109, prefix: 24}
  - {name: a10, address: 10.20.1.110, prefix: 24}
  - {name: a11, address: 10.20.1.111, prefix: 24}
  - {name: b1, address: 10.20.2.101, prefix: 24}
  - {name: b2, address: 10.20.2.102, prefix: 24}
  - {name: b3, address: 10.20.2.103, prefix: 24}
  - {name: b4, address: 10.20.2.104, prefix: 24}
  - {name: b5, address: 10.20.2.105, prefix: 24}
  - {name: b6, address: 10.20.2.106, prefix: 24}
  - {name: b7, address: 10.20.2.107, prefix: 24}
  - {name: b8, address: 10.20.2.108, prefix: 24}
  - {name: b9, address: 10.20.2.109, prefix: 24}
  - {name: b10, address: 10.20.2.110, prefix: 24}
  - {name: b11, address: 10.20.2.111, prefix: 24}
  - {name: c1, address: 10.20.3.101, prefix: 24}
  - {name: c2, address: 10.20.3.102, prefix: 24}
  - {name: c3, address: 10.20.3.103, prefix: 24}
  - {name: c4, address: 10.20.3.104, prefix: 24}
  - {name: c5, address: 10.20.3.105, prefix: 24}
  - {name: c6, address: 10.20.3.106, prefix: 24}
  - {name: c7, address: 10.20.3.107, prefix: 24}
  - {name: c8, address: 10.20.3.108, prefix: 24}
  - {name: c9, address: 10.20.3.109, prefix: 24}
  - {name: c10, address: 10.20.3.110, prefix: 24}
