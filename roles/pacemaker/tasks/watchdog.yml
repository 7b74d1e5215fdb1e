---
- name: Watchdog | Have the node end the maintenance mode if this run does not finish
  cloudvip.ha.call:
    function: arm_watchdog
    runs: [systemctl stop, systemd-run --quiet]
    unit: pacemaker.service
    script: "{{ lookup('ansible.builtin.file', 'resume.sh') }}"
    arguments: "{{ __pacemaker_watched_nodes }}"
