---
# A starting node waits 20 s for an existing DC (Pacemaker's coordinator), unless the CIB sets dc-deadtime. A new cluster has no DC to wait for.
# A joining node needs a property too: Pacemaker 2.1.5 does not read the cluster's properties if they arrive in an empty CIB (pcmk__alert_in_patchset in its
# alerts.c). With the default load-threshold, a busy node runs one action at a time, and would start the VIPs only after the fencing.
- name: First_cib | Create an initial CIB, so that a new cluster elects its DC at once and a new node reads the cluster's properties
  ansible.builtin.shell:
    cmd: >-
      file=$(mktemp) && trap 'rm "$file"' EXIT && cibadmin --empty >"$file"
      && CIB_file="$file" crm_attribute --name dc-deadtime --update {{ '20s' if __pacemaker_plan.members else '1s' }}
      && install --owner=hacluster --group=haclient --mode=0600 "$file" /var/lib/pacemaker/cib/cib.xml
    creates: /var/lib/pacemaker/cib/cib.xml
