# SPDX-License-Identifier: GPL-3.0-or-later
"""The health service, which publishes this node's fitness, and hands groups over where the engine would not."""
