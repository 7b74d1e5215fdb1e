---
cloudvip_profile: fast
cloudvip_sync_connections: true
cloudvip_vips:
  - name: transit
    address: 172.20.136.140/28
    routes:
      - {route_table_id: "{{ route_tables.vendor }}", destination: 172.16.0.0/22}
  - name: pod1
    address: 10.0.0.4/28
    snat: true
    isolated: true
    networks:
      - {name: customer1, destination: 172.16.1.0/24}
      - {name: customer2, destination: 172.16.2.0/24}
    routes:
      - {route_table_id: "{{ route_tables.customer1 }}", destination: 172.16.0.0/12}
      - {route_table_id: "{{ route_tables.customer2 }}", destination: 172.16.0.0/12}
  - name: pod2
    address: 10.0.0.36/28
    snat: true
    isolated: true
    networks:
      - {name: customer3, destination: 172.16.3.0/24}
    routes:
      - {route_table_id: "{{ route_tables.customer3 }}", destination: 172.16.0.0/12}

# In a real cloud, Terraform makes these tables.
route_tables:
  vendor: ocid1.routetable.oc99.lab.b8409b4e20df740beed88f58e630a5d6
  customer1: ocid1.routetable.oc99.lab.7741ad6c0afa4f46f8362d8aaf10a32b
  customer2: ocid1.routetable.oc99.lab.3d58d4c37495dc25f9b0271e960e3ff8
  customer3: ocid1.routetable.oc99.lab.01791b294a92c167df8fcd48c68e4922
  customer4: ocid1.routetable.oc99.lab.46d5656953f7662555ad3d3388fc30dc
