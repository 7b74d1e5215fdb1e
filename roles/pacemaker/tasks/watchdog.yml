---
- name: Watchdog | Have the node end the maintenance mode if this run does not finish
  cloudvip.ha.watchdog:
    unit: pacemaker.service
    script: "{{ lookup('ansible.builtin.file', 'resume.sh') }}"
    arguments: "{{ __pacemaker_watched_nodes }}"
