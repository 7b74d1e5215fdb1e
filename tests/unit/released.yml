---
# What released versions print and store, which monitoring, scripts and later versions read.
# The keys of the --json output; [] stands for each entry of a list, * for each VIP group.
# Keys that need an engine or a router's kernel are compared on real nodes, by tests/lab/upgrades.
answers:
  cloudvip status --json:
    [clock_skew_seconds, failing_checks, groups, 'groups.*', 'groups.*.audit', 'groups.*.claimed',
     'groups.*.claimed_revision', 'groups.*.revision', 'groups.*.vips', 'groups.*.vips[].address',
     'groups.*.vips[].claimed', 'groups.*.vips[].claimed_at', 'groups.*.vips[].claimed_seconds_ago',
     'groups.*.vips[].cloud', 'groups.*.vips[].cloud_vnic_id', 'groups.*.vips[].detail',
     'groups.*.vips[].interface', 'groups.*.vips[].link', 'groups.*.vips[].local',
     'groups.*.vips[].name', 'groups.*.vips[].pending', 'groups.*.vips[].wanted', instance_id,
     interfaces_problem, token_age_seconds, token_seconds_left, engine, engine_problem,
     would_take_over, obstacles, quorum, quorum_problem, 'groups.*.services',
     'groups.*.vips[].cloud_node', 'groups.*.vips[].rival', agents, 'groups.*.lingering',
     hearing_remedy, master_of, program_version, quorum_survives_loss, reasons, 'reasons[].text',
     'reasons[].remedy', 'reasons[].temporary', 'reasons[].kind', unheard, warnings, fencing, defects,
     missing, 'groups.*.vips[].gone', 'groups.*.vips[].missing', generation, generation.number,
     generation.digest, maintenance, 'reasons[].groups', 'groups.*.failback',
     has_failed_before, untested, failed_services, 'groups.*.failed_services']
  cloudvip doctor --json:
    ['[].level', '[].subject', '[].text', '[].remedy', '[].temporary', '[].operation',
     '[].permissions', '[].kind', '[].groups']
  cloudvip history --json:
    ['[].at', '[].claim_seconds', '[].event', '[].group', '[].id', '[].node', '[].outage_seconds',
     '[].reason', '[].vips']
  cloudvip check --json --file {checks}: [failing, serves]
metrics:
  [cloudvip_audit_success, cloudvip_audit_timestamp_seconds, cloudvip_build_info,
   cloudvip_check_success, cloudvip_claim_duration_seconds, cloudvip_group_claimed_timestamp_seconds,
   cloudvip_group_held, cloudvip_quorum, cloudvip_quorum_device, cloudvip_standby,
   cloudvip_takeover_ready, cloudvip_vip_held, cloudvip_connections_known,
   cloudvip_connections_synchronized, cloudvip_group_lingering, cloudvip_connection_table_usage_ratio,
   cloudvip_defects, cloudvip_group_pending_vips, cloudvip_out_of_date, cloudvip_maintenance,
   cloudvip_maintenance_since_timestamp_seconds, cloudvip_cluster_nodes, cloudvip_group_stuck,
   cloudvip_group_flapping]
# The metrics that exist only in a cloud whose API needs a token.
token_metrics: [cloudvip_token_issued_timestamp_seconds, cloudvip_token_expiry_timestamp_seconds]
# Users route and silence alerts by these names.
alerts:
  [CloudvipGroupFlapping,
   CloudvipNoSecondNode, CloudvipStandby, CloudvipQuorumDeviceSilent, CloudvipVipPending,
   CloudvipAuditTooOld, CloudvipTokenTooOld, CloudvipStandbyCheckFails, CloudvipNotAllIsWell,
   CloudvipConnectionTableFull, CloudvipMetricsTooOld, CloudvipMaintenanceForgotten,
   CloudvipGroupStuck]
# tests/integration/terraform opens the state of 41aa3d85.
terraform:
  variable:
    [compartment_id, ssh_sources, ssh_public_key_file, pods, name, region, availability_domain, shape,
     ocpus, fault_domains]
  output: [next]
files:
  /etc/cloudvip/config.json:
    version: 1
    cloud: oci
    oci:
      tenancy_id: ocid1.tenancy.oc1..aaaa
      instance_id: ocid1.instance.oc1.iad.aaaa
      endpoint: https://iaas.us-ashburn-1.oraclecloud.com
      federation_endpoint: https://auth.us-ashburn-1.oraclecloud.com/v1/x509
      ca_bundle: null
      metadata_url: http://169.254.169.254/opc/v2
    interfaces: []
    groups:
      main:
        revision: 7b31e5e61453
        vips:
          - &vip
            name: pod1
            address: 10.0.0.4
            prefix: 28
            interface: ens5
            mac: "02:00:17:00:00:0a"
            vnic_id: ocid1.vnic.oc1.iad.aaaa
            private_ip_id: ocid1.privateip.oc1.iad.aaaa
            subnet_id: ocid1.subnet.oc1.iad.aaaa
    vrrp: {main: 77}
  /run/cloudvip/claimed-main.json:
    revision: 7b31e5e61453
    complete: true
    vips: [*vip]
    pending: {}
    since: {10.0.0.4: 1797757846.9}
  /etc/cloudvip/checks.json:
    checks:
      - {name: ssh, type: tcp, interval: 2, timeout: 1, fall: 2, rise: 2, port: 22, host: 127.0.0.1}
# The file /var/lib/cloudvip/history.json of a node of 766c948.
history:
  events:
    - {event: lost, at: 1797757845.0, lost: n1, reason: the cluster does not hear it any more, node: n2,
       id: n2-1797757845000-lost-n1}
    - {event: moved, at: 1797757846.9, group: main, vips: 1, outage_seconds: 0.104, node: n2,
       reason: "the cluster started it here, and has lost n1", id: n2-1797757846900-moved-main}
