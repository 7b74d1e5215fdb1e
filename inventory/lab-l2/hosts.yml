---
# Two nodes of a plain network: `lab up --cloud none`. bmc_address is that of the management controller, for docs/fencing.md.
cloudvip:
  children:
    lan:
      hosts:
        n1: {ansible_host: 10.20.1.11, bmc_address: 198.18.1.1}
        n2: {ansible_host: 10.20.1.12, bmc_address: 198.18.1.2}
