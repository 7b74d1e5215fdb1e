---
bugfixes:
  - >-
    A holder with a failed VIP could keep its group for good, if the standby had a second defect: an old failure of a service, a
    stopped or busy health service, a closed port, or a missed change. Only fresh facts now rule a peer out. See "When a broken
    holder leaves" in ``docs/moves.md``.
  - If the cloud refused all standbys, only the last one went on trying. The nodes now take turns until one of them serves.
  - With a full ``/run``, a keepalived master could not step down, and no standby could claim. The agent now keeps the files that do
    not fit in ``/dev/shm/cloudvip``.
  - If the former holder's clock was ahead and the cloud's API was down, the holder gave its working group away.
  - If each call of the API took more than 8 s, nothing was served. After an attempt without an answer, a call may now take 20 s.
  - With Pacemaker, the last living node restarted its services if it lost a link and ``crm_node`` timed out.
  - A group moved when a deleted VIP lost its link.
  - One refused move could send two ``stayed`` notifications.
  - An empty state file made a keepalived master report that no VRRP advert arrives.
