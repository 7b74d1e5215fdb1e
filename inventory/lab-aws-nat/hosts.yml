---
# A NAT pair in two zones of AWS: `lab up --cloud aws --topology nat`.
cloudvip:
  children:
    nat:
      hosts:
        n1: {ansible_host: 10.40.1.11}
        n2: {ansible_host: 10.40.2.12}
