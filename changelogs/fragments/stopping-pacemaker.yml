---
bugfixes:
  - >-
    With fencing, a teardown or a change of the engine could hang for half an hour, because Pacemaker's coordinator tried to fence a holder that
    had stopped first. Pacemaker now stops in the cluster's maintenance mode, and the run that starts it again ends that mode.
