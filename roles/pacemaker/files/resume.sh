#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on a node after a playbook that has paused Pacemaker is gone, again and again until it succeeds.
# The arguments are the nodes on which a playbook stops or has stopped Pacemaker.
cibadmin --query --xpath "//crm_config//nvpair[@id='cloudvip-paused'][@value='YES']" >/dev/null
found=$?
# Only 105, "no such object", says that the mode is off or is not ours.
case $found in 0) ;; 105) exit 0 ;; *) exit "$found" ;; esac
status=$(crm_mon --one-shot --output-as=xml) || exit
for node; do
  # A node that the run has stopped may still have a disk mounted, and nobody would fence it. A node that has died is expected up.
  if echo "$status" | grep -F "<node name=\"$node\" " | grep -Eq 'shutdown="true"|expected_up="false"'; then
    echo "the playbook has ended after it stopped Pacemaker on $node: stopping it here too"
    systemctl disable pacemaker.service
    exec systemctl stop --no-block pacemaker.service
  fi
done
echo 'the playbook has ended, and left the cluster in maintenance mode: ending that mode'
crm_attribute --name maintenance-mode --id cloudvip-paused --delete
