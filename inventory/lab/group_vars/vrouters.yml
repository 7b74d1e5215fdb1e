---
cloudvip_engine: pacemaker
cloudvip_cloud: oci
cloudvip_forwarding: routed
# The lab's network loses no packets. Across real availability domains, keep the default.
cloudvip_profile: fast
# The rules that the lab's route tables have for each VIP. A teardown deletes only those that the inventory lists.
lab_routes:
  transit: &transit
    - {route_table_id: ocid1.routetable.oc99.lab.64876105c182f43d904bc39d5e50e5f2, destination: 10.0.0.0/28}
    - {route_table_id: ocid1.routetable.oc99.lab.64876105c182f43d904bc39d5e50e5f2, destination: 10.0.0.32/28}
    - {route_table_id: ocid1.routetable.oc99.lab.64876105c182f43d904bc39d5e50e5f2, destination: 10.0.0.64/28}
  pod1: &pod1
    - {route_table_id: ocid1.routetable.oc99.lab.4ca6c700e25435eaab8ae4f864300641, destination: 10.0.0.32/28}
    - {route_table_id: ocid1.routetable.oc99.lab.4ca6c700e25435eaab8ae4f864300641, destination: 172.20.136.16/28}
  pod2: &pod2
    - {route_table_id: ocid1.routetable.oc99.lab.f59e8c20f80dcc72c0e4360fe90394f0, destination: 10.0.0.0/28}
    - {route_table_id: ocid1.routetable.oc99.lab.f59e8c20f80dcc72c0e4360fe90394f0, destination: 172.20.136.16/28}
cloudvip_vips:
  - {name: transit, address: 172.20.136.140, prefix: 28, routes: *transit}
  - {name: pod1, address: 10.0.0.4, prefix: 28, routes: *pod1}
  - {name: pod2, address: 10.0.0.36, prefix: 28, routes: *pod2}
