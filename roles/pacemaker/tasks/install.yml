---
- name: Install | Install the packages
  ansible.builtin.package:
    name: "{{ __pacemaker_packages + [pacemaker_shell] }}"
  module_defaults:
    ansible.builtin.apt:
      install_recommends: false
      lock_timeout: 300
      # Do not start the services before they are configured.
      policy_rc_d: 101
    ansible.builtin.dnf:
      enablerepo: "{{ __pacemaker_repositories }}"
      install_weak_deps: false
      lock_timeout: 300
  register: __pacemaker_installed

# pcsd opens a port that only a system user's password protects. Whoever needs it can enable it later: the role stops it only after an installation.
- name: Install | Stop the daemon of pcs
  ansible.builtin.systemd_service:
    name: pcsd.service
    enabled: false
    state: stopped
  when:
    - pacemaker_shell == 'pcs'
    - __pacemaker_pcs_password | length == 0
    - __pacemaker_installed is changed
    - not ansible_check_mode

- name: Install | Say that fencing is off
  ansible.builtin.debug:
    msg: >-
      Fencing is off (stonith-enabled=false), as cloudvip_fencing is 'none': a node that does not answer is not switched off. That is sound for
      VIPs. It is not for anything that must not run twice, such as a disk or a database.
  when:
    - pacemaker_fencing == 'none'
    - inventory_hostname == __pacemaker_present_nodes | first
    - __pacemaker_installed is changed

- name: Install | Stop keepalived if it is in charge
  ansible.builtin.include_role:
    name: cloudvip.ha.keepalived
    tasks_from: retire
    rolespec_validate: false
  when: __pacemaker_state.services['cloudvip-vrrp'].installed

# A starting node looks for a coordinator for 20 s, unless the CIB sets another time. A new cluster has no coordinator to find.
- name: Install | Let a new cluster elect its coordinator at once
  ansible.builtin.shell:
    cmd: >-
      file=$(mktemp) && trap 'rm "$file"' EXIT && cibadmin --empty >"$file"
      && CIB_file="$file" crm_attribute --name dc-deadtime --update 1s
      && install --owner=hacluster --group=haclient --mode=0600 "$file" /var/lib/pacemaker/cib/cib.xml
    creates: /var/lib/pacemaker/cib/cib.xml
  when: __pacemaker_members | length == 0

# systemd starts corosync first, because Pacemaker's unit requires it.
- name: Install | Start Pacemaker
  ansible.builtin.systemd_service:
    name: pacemaker.service
    enabled: true
    state: started
  when: not (ansible_check_mode and __pacemaker_installed is changed)

- name: Install | Let the nodes of a new cluster ask the quorum device
  ansible.builtin.include_tasks: quorum_daemon.yml
  when: __pacemaker_asks_device and __pacemaker_state.services['corosync'].state != 'active'
