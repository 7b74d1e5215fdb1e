# SPDX-License-Identifier: GPL-3.0-or-later
"""An emulation of Hetzner Cloud's floating IPs, for the CLI `hcloud`."""
