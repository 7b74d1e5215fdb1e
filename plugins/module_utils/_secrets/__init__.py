# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Keep secrets out of messages, logs and facts. This runs on the nodes too: Python 3.6, standard library only.

`redaction` masks free text, `masking` the value of an inventory variable, and `sealed` hides the commands of checks.
"""
