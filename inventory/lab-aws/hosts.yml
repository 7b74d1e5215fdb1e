---
# Two nodes in one zone of AWS: `lab up --cloud aws`.
cloudvip:
  children:
    web:
      hosts:
        n1: {ansible_host: 10.10.1.11}
        n2: {ansible_host: 10.10.1.12}
