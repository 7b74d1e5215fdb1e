---
# Alerts for Prometheus on what `cloudvip metrics` says; docs/notifications.md says how it gets there. Load this file with `rule_files`.
groups:
  - name: cloudvip
    rules:
      # A node that is gone counts as little as one that is in standby: its metrics end when it does. The alert is silent while all nodes are
      # ready except those in maintenance, which may be switched off for up to four hours.
      - alert: CloudvipNoSecondNode
        expr: >-
          sum by (vip_cluster) (cloudvip_takeover_ready) < 2
          unless (
            sum by (vip_cluster) (cloudvip_takeover_ready) > 0
          ) + (
            sum by (vip_cluster) (last_over_time(cloudvip_maintenance[4h])) > 0
          ) >= max by (vip_cluster) (cloudvip_cluster_nodes)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Cluster {{ $labels.vip_cluster }}: no second node could take the VIPs over"
          description: >-
            {{ $value }} of its nodes could serve the VIPs. If that one fails, nobody does. `cloudvip doctor` on the others says what is
            wrong and what to do.

      - alert: CloudvipMaintenanceForgotten
        expr: time() - cloudvip_maintenance_since_timestamp_seconds > 4 * 3600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has been in maintenance for {{ $value | humanizeDuration }}"
          description: >-
            It takes no VIP over. Its reason is "{{ $labels.reason }}". If the work is done: `cloudvip maintenance off` on the node.

      - alert: CloudvipStandby
        expr: cloudvip_standby == 1 unless on (job, instance) cloudvip_maintenance == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has been in standby for an hour"
          description: >-
            It takes no VIP over. If that was forgotten: `cloudvip maintenance off` on the node.

      # Nobody notices before a node is lost, and then the other one stops as well.
      - alert: CloudvipQuorumDeviceSilent
        expr: cloudvip_quorum_device == 0 unless on (job, instance) cloudvip_maintenance == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} gets no answer from the quorum device"
          description: >-
            If a node is lost meanwhile, all VIPs of cluster {{ $labels.vip_cluster }} stop. `cloudvip doctor` on the node says where to look.

      - alert: CloudvipVipPending
        expr: cloudvip_vip_pending == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} holds {{ $labels.vip }} ({{ $labels.address }}), which is pending: {{ $labels.cause }}"
          description: >-
            The other VIPs of group {{ $labels.group }} are not affected. `cloudvip doctor` on the node has the reason and the remedy.

      - alert: CloudvipGroupStuck
        expr: cloudvip_group_stuck == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot serve all of group {{ $labels.group }}, and does not give way"
          description: >-
            `cloudvip doctor` on the node names the defect, and says why the group stays. `cloudvip move` on the node moves it anyway.

      - alert: CloudvipGroupFlapping
        expr: cloudvip_group_flapping == 1 unless on (job, instance) cloudvip_maintenance == 1
        labels:
          severity: critical
        annotations:
          summary: "Group {{ $labels.group }} keeps failing on {{ $labels.instance }} right after its claim"
          description: >-
            `journalctl -t cloudvip` on the node names the check or the service.

      # The time of the claim counts until the first audit.
      - alert: CloudvipAuditTooOld
        expr: time() - (cloudvip_audit_timestamp_seconds or cloudvip_group_claimed_timestamp_seconds) > 600
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not audited group {{ $labels.group }} for {{ $value | humanizeDuration }}"
          description: >-
            Nobody would notice if the cloud delivered its VIPs elsewhere. `journalctl -t cloudvip` and `cloudvip audit` on the node say more.

      # The node renews its token when half of its life is over. Without one, the time of both is 0.
      - alert: CloudvipTokenTooOld
        expr: >-
          time() - cloudvip_token_issued_timestamp_seconds
          >= 0.75 * (cloudvip_token_expiry_timestamp_seconds - cloudvip_token_issued_timestamp_seconds)
          unless on (job, instance) cloudvip_maintenance == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot renew the token with which it moves VIPs"
          description: >-
            A takeover would have to get one first, which takes longer or fails. `cloudvip token refresh` on the node says why.

      # A holder whose check fails loses its group, and is a standby from then on.
      - alert: CloudvipStandbyCheckFails
        expr: >-
          (
            cloudvip_check_success == 0 and on (job, instance) max by (job, instance) (cloudvip_group_held) == 0
            or cloudvip_check_success == 0 and on (job, instance, group) cloudvip_group_held == 0
          )
          unless on (job, instance) cloudvip_maintenance == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} could not take over: check {{ $labels.check }} fails"
          description: >-
            `cloudvip check {{ $labels.check }}` on the node says why.

      - alert: CloudvipNotAllIsWell
        expr: cloudvip_defects > 0 unless on (job, instance) cloudvip_maintenance == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a defect that a failover or the next boot would bring out"
          description: >-
            `cloudvip doctor` on the node names it, and the remedy.

      - alert: CloudvipConnectionTableFull
        expr: cloudvip_connection_table_usage_ratio >= 0.9
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is about to drop new connections"
          description: >-
            Raise net.netfilter.nf_conntrack_max on all nodes.

      # All other alerts go by what the node wrote last.
      - alert: CloudvipMetricsTooOld
        expr: time() - node_textfile_mtime_seconds{file=~"(.*/)?cloudvip\\.prom"} > 300 unless on (job, instance) cloudvip_maintenance == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} no longer says how its VIPs are"
          description: >-
            `systemctl status cloudvip-metrics.timer cloudvip-metrics.service` on the node says why. Remove cloudvip.prom if it writes none any more.
