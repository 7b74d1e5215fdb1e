# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's lowest layer: model, state files, interfaces, processes and HTTP. It depends on no cloud or engine."""
