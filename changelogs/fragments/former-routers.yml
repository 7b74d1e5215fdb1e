---
bugfixes:
  - "``cloudvip_forwarding: none`` switched forwarding off on a former router that had forwarded before cloudvip. It now stays on."
