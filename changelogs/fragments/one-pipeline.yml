---
minor_changes:
  - site.yml - takes a short path if only the VIPs of a cluster differ.
  - vips.yml - is now ``site.yml`` with a refusal in front. It refuses the same changes as before, but also proves that a takeover
    would work before it switches the engine, repairs drift, and applies the variables of single roles.
  - vip_agent role - the new entry point ``config`` tries and writes ``config.json`` alone.
