# SPDX-License-Identifier: GPL-3.0-or-later
"""`lab campaign`: single faults on any cluster (`rounds`), or overlapping ones on a pair of its own (`history`)."""
