---
major_changes:
  - A planned move of a VIP group without services has no gap. The old holder goes on answering for 30 seconds, with both engines.
    C(cloudvip_linger=false) switches that off. Outside of Oracle Cloud, the playbook sets C(arp_ignore) and C(arp_announce) for it.
minor_changes:
  - The playbook C(move) and the command C(cloudvip move) move a group to another node, and wait until it has arrived.
  - A holder that reboots or shuts down moves its groups away before its servers stop.
  - update - A node without new packages and without a reason to reboot keeps its groups.
  - drill - A move takes only the chosen group along, also with keepalived.
  - The engines are among the last programs that the kernel kills when memory runs out.
  - C(cloudvip doctor) warns on a holder for which Oracle has scheduled a reboot.
  - lab - The effect C(slow_turn) lets the packets of a VIP turn some time after the API has answered.
bugfixes:
  - In a plain network with some hundred VIPs, a standby missed the holder's answers, and a claim took seconds to announce them.
