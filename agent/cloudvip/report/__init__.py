# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports for people and monitoring: status, doctor, metrics, history and notifications. They move nothing."""
