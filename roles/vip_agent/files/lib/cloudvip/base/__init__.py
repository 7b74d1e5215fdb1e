# SPDX-License-Identifier: GPL-3.0-or-later
"""What all other packages build on. It knows no cloud and no engine."""
