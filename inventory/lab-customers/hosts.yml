---
# Routers for customers: `lab up --topology customers`.
cloudvip:
  children:
    vrouters:
      hosts:
        vr1: {ansible_host: 172.20.136.131}
        vr2: {ansible_host: 172.20.136.132}
        vr3: {ansible_host: 172.20.136.133}
