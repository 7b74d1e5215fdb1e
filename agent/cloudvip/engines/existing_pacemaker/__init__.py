# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine `existing_pacemaker`, in which cloudvip is only a resource agent of the user's own cluster."""
