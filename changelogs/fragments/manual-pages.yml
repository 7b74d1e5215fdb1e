---
minor_changes:
  - >-
    The manual has fewer pages. ``automatic-actions.md`` is now part of ``moves.md``, ``checks.md`` of ``services.md``,
    ``monitoring.md`` of ``notifications.md``, ``ownership.md`` of ``permissions.md``, and ``retry-policy.md`` of ``agent.md``.
    ``architecture.md`` has a glossary, and ``support.md`` has all steps for old releases.
