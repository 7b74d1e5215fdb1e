---
release_summary: >-
  A release of fixes. Run ``site.yml`` to upgrade, and load the new ``alerts.yml``. **Check the security rules that you have added
  on the advice of 0.7.0**, because some were far too wide. **Routers should be upgraded**: in 0.7.0, one detached POD or lost
  link could stop all VIPs of its group. Now each VIP is served or pending by itself.
