# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench`: compare cloudvip with other tools and with its earlier releases, side by side in the lab."""
