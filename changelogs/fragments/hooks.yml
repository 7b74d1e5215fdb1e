---
minor_changes:
  - With Pacemaker, hooks get the events ``left``, ``fenced`` and ``returned``, also by default. A planned reboot is ``left``, no longer ``lost``.
  - "``cloudvip notify --test`` sends a test message to each hook, and ``cloudvip doctor`` warns of hooks that fail and of events that wait."
  - A hook whose program a node could not run is refused before anything changes.
  - Messages and the history call the time of a claim by its name, not an outage. Events have it as ``claim_seconds``, and still as ``outage_seconds``.
  - A run ends with what it has changed in the words of the inventory, and a drill with its result.
bugfixes:
  - A hook can send mail through Postfix.
  - An inventory with its ending in capitals, with a code fence or with numbers as host names is refused with the cause.
  - A first run no longer warns of ``remote_tmp``.
security_fixes:
  - The journal no longer has the arguments of a hook's command.
  - The history follows no link in the directory of Pacemaker's alerts, and deletes only alerts there.
