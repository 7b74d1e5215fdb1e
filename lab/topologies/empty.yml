---
# A tenancy without a network, for Terraform. Its VCN has to be within `cidrs`. The lab's host acts as a host on the
# internet: it only reaches public addresses, and only if the security lists permit it.
name: empty
cidrs: [10.20.0.0/16]
subnets: {}
nodes: {}
clients: {}
