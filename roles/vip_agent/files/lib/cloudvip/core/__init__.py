# SPDX-License-Identifier: GPL-3.0-or-later
"""What is the same in every cloud and with every engine: the mover, audits, health checks and fencing."""
