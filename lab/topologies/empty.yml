---
# A tenancy without a network, for Terraform. Its VCN has to be within these addresses. This machine is in the internet:
# it reaches only public addresses, and only as far as the security lists permit.
name: empty
cidrs: [10.20.0.0/16]
subnets: {}
nodes: {}
clients: {}
