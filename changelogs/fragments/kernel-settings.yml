---
bugfixes:
  - >-
    ``rp_filter = 1`` in ``/etc/sysctl.conf`` could drop a VIP's packets after ``sysctl -p`` or a start of tuned. Each VIP's interface now has its
    own loose filter, and ``cloudvip doctor`` names the line that overrides one of cloudvip's kernel settings, also before it takes effect.
