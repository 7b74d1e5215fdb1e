# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out by experiment which rules a node's firewall lacks, and where they belong.

The role `firewall` runs before the agent is installed, so its modules bring this package with them. Each experiment
sends packets through one base chain of the owner's, in a private copy. trial.py is the entry.
"""
