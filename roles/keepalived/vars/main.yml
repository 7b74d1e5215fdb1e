---
# The nodes that the run has.
__keepalived_present_nodes: "{{ keepalived_nodes | reject('in', keepalived_absent_nodes) | list }}"

# advert_int in seconds.
__keepalived_profiles:
  # For one availability domain or a lab, where the network loses no packets.
  fast: {advert_int: 0.1, down_timer_adverts: 5}
  # Tolerates the short pauses that virtual machines have every day.
  balanced: {advert_int: 0.1, down_timer_adverts: 12}
  # Tolerates most interruptions by maintenance between availability domains.
  tolerant: {advert_int: 1, down_timer_adverts: 20}

# For how many seconds the consumer keeps its VIPs in place during a reload of keepalived.
__keepalived_handover: "{{ (10 + keepalived_advert_int | float * keepalived_down_timer_adverts | int) | int }}"

# Keywords that some releases of keepalived do not know.
__keepalived_keywords: [down_timer_adverts]

# The keywords that each node's keepalived knows. In check mode, nodes without keepalived are left out.
__keepalived_known_keywords: >-
  {{ __keepalived_present_nodes | map('extract', hostvars) | map(attribute='__keepalived_features')
     | rejectattr('version', 'none') | map(attribute='keywords') }}

__keepalived_plan: >-
  {{ keepalived_model | cloudvip.ha.keepalived_instances(
       node=inventory_hostname,
       advert_int=keepalived_advert_int,
       down_timer_adverts=keepalived_down_timer_adverts,
       preempt_delay=keepalived_preempt_delay,
       known=__keepalived_known_keywords,
     ) }}

# The nodes on which keepalived does not run, and the groups that begin on this node according to their `cloudvip status`.
__keepalived_stopped: >-
  {{ __keepalived_present_nodes | map('extract', hostvars) | rejectattr('__keepalived_status.stdout', 'undefined') | map(attribute='inventory_hostname') }}
__keepalived_first_groups: >-
  {{ keepalived_model | cloudvip.ha.keepalived_first_groups(
       node=inventory_hostname,
       statuses=dict(__keepalived_stopped
                     | zip(__keepalived_stopped | map('extract', hostvars, ['__keepalived_status', 'stdout']) | map('from_json'))),
     ) }}

# Lines that a person has added to keepalived.conf: those that the template cannot have produced.
__keepalived_own_lines: >-
  {{ dict(__keepalived_present_nodes | zip(__keepalived_present_nodes | map('extract', hostvars, ['__keepalived_conf', 'stdout'])))
     | cloudvip.ha.keepalived_own_lines(lookup('ansible.builtin.file', role_path ~ '/templates/keepalived.conf' ~ '.j2')) }}
# A keepalived.conf with this line was written by this role. Never change it.
__keepalived_mark: vrrp_script cloudvip_consumer {
# Whether the node has a keepalived.conf of somebody else.
__keepalived_foreign: "{{ __keepalived_conf.stdout | trim | length > 0 and __keepalived_mark not in __keepalived_conf.stdout_lines }}"

# One file in each directory for people's own lines, because keepalived complains about an include that matches nothing.
__keepalived_own_files: >-
  {{ ['/etc/keepalived/conf.d/'] | product([''] + (keepalived_model.groups | map(attribute='name') | product(['/']) | map('join') | list))
     | map('join') | product(['cloudvip.conf']) | map('join') | list }}
__keepalived_own_text: "{{ lookup('cloudvip.ha.template', 'own.conf.j2') }}"

# One task writes all files: a template task for each would cost a second per run.
__keepalived_units:
  - path: /etc/systemd/system/cloudvip-vrrp.service
    content: "{{ lookup('cloudvip.ha.template', 'cloudvip-vrrp.service.j2') }}"
  - path: /etc/systemd/system/keepalived.service.d/cloudvip.conf
    content: "{{ lookup('cloudvip.ha.template', 'cloudvip.conf.j2') }}"
__keepalived_files: >-
  {{ __keepalived_units
     + (dict(__keepalived_own_files | product([__keepalived_own_text])) | dict2items(key_name='path', value_name='content')) }}
