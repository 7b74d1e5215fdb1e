---
bugfixes:
  - In Oracle Cloud and AWS, calls that kept failing occupied all 32 threads of a claim, so that the other VIPs waited up to 15 s
    for their first attempt. A failed call now queues behind the others.
  - If the cloud's API hung, a claim could log "Bad file descriptor" as a bug in cloudvip.
  - A VIP for which a slow API had left no time was reported as refused, without a reason. It now counts as not answered.
