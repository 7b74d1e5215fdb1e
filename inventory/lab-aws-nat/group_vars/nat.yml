---
cloudvip_cloud: aws
cloudvip_engine: keepalived
cloudvip_sync_connections: true
cloudvip_vips:
  - name: nat
    address: 10.99.0.10/32
    public_ip: true
    snat: true
    routes:
      - {route_table_id: rtb-0ba2f0030d1bbdaf7, destination: 0.0.0.0/0}
