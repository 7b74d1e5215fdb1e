---
bugfixes:
  - A run deletes ``cloudvip.prom`` from the former directory when ``cloudvip_metrics_directory`` is changed or removed, also if an earlier release
    has left it there. node_exporter exported its stale values for ever.
