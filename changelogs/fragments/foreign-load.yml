---
bugfixes:
  - >-
    The agent's services no longer read all routing tables after each change of a route, and no longer react to the links of
    containers and guests. On a router with a full BGP table, this took seconds and hundreds of megabytes, and delayed failovers.
