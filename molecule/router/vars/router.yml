---
cloudvip_engine: keepalived
cloudvip_sync_connections: true
cloudvip_vips:
  - name: web
    address: 10.10.1.50/24
    snat: true
    networks:
      - {name: customer1, destination: 172.16.1.0/24, via: 10.10.1.100}
