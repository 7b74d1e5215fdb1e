---
bugfixes:
  - A node whose elector is silent releases its VIPs as soon as another node has them. Both used to answer for up to 30 s.
  - The primary keeps its VIPs while a paused Patroni is stopped, and while an overloaded one needs up to 8 s for each answer.
