# SPDX-License-Identifier: GPL-3.0-or-later
"""An external election, such as Patroni's: the service that follows it, and what it says of this node."""
