---
- name: Quorum server | Install and start corosync-qnetd
  delegate_to: "{{ __pacemaker_quorum_device }}"
  become: true
  # Run for one cluster at a time, because several clusters of a run may share the quorum server.
  throttle: 1
  when: inventory_hostname == __pacemaker_first_node
  block:
    - name: Quorum server | Gather facts about the server's distribution
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution, pkg_mgr]
      delegate_facts: true
      when: __pacemaker_qnetd_ca.content is not defined

    - name: Quorum server | Install the package corosync-qnetd
      ansible.builtin.package:
        name: corosync-qnetd
      module_defaults:
        ansible.builtin.apt:
          update_cache: true
          install_recommends: false
          lock_timeout: 300
        ansible.builtin.dnf:
          enablerepo: "{{ __pacemaker_usual_repositories }}"
          install_weak_deps: false
          lock_timeout: 300
      vars:
        __pacemaker_platform: "{{ hostvars[__pacemaker_quorum_device].ansible_facts }}"
      when: __pacemaker_qnetd_ca.content is not defined

    # Debian's package creates the CA itself, so this task changes nothing there.
    - name: Quorum server | Create the server's CA and keys
      ansible.builtin.command:
        argv: [corosync-qnetd-certutil, -i]
        creates: /etc/corosync/qnetd/nssdb/qnetd-cacert.crt

    - name: Quorum server | Start the service
      ansible.builtin.systemd_service:
        name: corosync-qnetd.service
        enabled: true
        state: started
      when: not ansible_check_mode or __pacemaker_qnetd_ca.content is defined

    - name: Quorum server | Read the server's CA certificate
      ansible.builtin.slurp:
        src: /etc/corosync/qnetd/nssdb/qnetd-cacert.crt
      register: __pacemaker_qnetd_ca
      when: not ansible_check_mode or __pacemaker_qnetd_ca.content is defined

- name: Quorum server | Install corosync-qdevice on the nodes
  ansible.builtin.package:
    name: corosync-qdevice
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

- name: Quorum server | Check that the nodes reach the server
  ansible.builtin.wait_for:
    host: "{{ pacemaker_quorum_address }}"
    port: 5403
    timeout: 10
    msg: >-
      {{ inventory_hostname }} cannot reach the quorum device '{{ __pacemaker_quorum_device }}' at {{ pacemaker_quorum_address }}, TCP port 5403.
      Open the port there and in the cloud's security group, or set pacemaker_quorum_address. The cluster was not changed.

- name: Quorum server | Create a key and a certificate request on each node
  ansible.builtin.shell:
    cmd: |
      set -eu
      mkdir -p -m 0770 /etc/corosync/qdevice/net
      cd /etc/corosync/qdevice/net
      rm -rf nssdb cloudvip-*
      base64 --decode >authority.crt
      corosync-qdevice-net-certutil -i -c authority.crt >&2
      corosync-qdevice-net-certutil -r -n {{ pacemaker_model.cluster }} >&2
      base64 --wrap=0 nssdb/qdevice-net-node.crq
    creates: "{{ __pacemaker_certificate_marker }}"
    stdin: "{{ hostvars[__pacemaker_first_node].__pacemaker_qnetd_ca.content | default('') }}"
  register: __pacemaker_request

# corosync-qnetd-certutil writes all certificates of a cluster to the same file, so the nodes take a lock while theirs is signed and read.
- name: Quorum server | Sign the nodes' certificate requests
  ansible.builtin.shell:
    cmd: |
      set -eu
      exec 9>/run/lock/cloudvip-qnetd
      flock 9
      request=$(mktemp)
      trap 'rm -f "$request"' EXIT
      base64 --decode >"$request"
      corosync-qnetd-certutil -s -c "$request" -n {{ pacemaker_model.cluster }} >&2
      base64 --wrap=0 /etc/corosync/qnetd/nssdb/cluster-{{ pacemaker_model.cluster }}.crt
    stdin: "{{ __pacemaker_request.stdout }}"
  delegate_to: "{{ __pacemaker_quorum_device }}"
  become: true
  register: __pacemaker_signed
  changed_when: true
  when:
    - __pacemaker_request is changed
    - not ansible_check_mode

# The import leaves a .p12 file with the private key and no password, so delete that file.
- name: Quorum server | Import the signed certificates on the nodes
  ansible.builtin.shell:
    cmd: |
      set -eu
      cd /etc/corosync/qdevice/net
      base64 --decode >node.crt
      corosync-qdevice-net-certutil -M -c node.crt
      rm -f nssdb/qdevice-net-node.p12
      touch {{ __pacemaker_certificate_marker }}
    creates: "{{ __pacemaker_certificate_marker }}"
    stdin: "{{ __pacemaker_signed.stdout | default('') }}"
  notify: Pacemaker | Restart the daemon of the quorum device
