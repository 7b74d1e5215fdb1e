---
bugfixes:
  - >-
    vips.yml - refused every new POD with "Not only VIPs have changed", and with ``cloudvip_cloud: command`` a new VIP near the provider's rate
    limit. It now refuses only the settings that need ``site.yml``, and names each by its variable.
