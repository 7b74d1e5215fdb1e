---
bugfixes:
  - In Oracle Cloud, runs work in tenancies whose listing of dynamic groups has no matching rules, as with identity domains.
  - In Oracle Cloud, a field that a listing lacks is read from the object itself. If it is still missing and a step needs it,
    the run names the call and the field. Missing tags no longer turn the cluster's objects into brought ones.
  - In Oracle Cloud, a teardown deletes an assigned VIP although its detach answers 404.
  - In Oracle Cloud, the errors for throttling, service limits and quotas say what to do.
  - With ``cloudvip_oci_iam`` set to false, a run prints the IAM statements only when the nodes may lack them.
