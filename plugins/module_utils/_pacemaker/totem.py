# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The options of corosync's section `totem` that `pacemaker_totem` may set, each with its range or its words.

The sources are corosync.conf(5), and `totem_volatile_config_read` in exec/totemconfig.c for what a reload applies.
This runs on the nodes too: Python 3.6 and the standard library only.
"""

from typing import Dict, Tuple, Union

Allowed = Union[range, Tuple[str, ...]]

SWITCH = ("yes", "no")
# Milliseconds. corosync refuses a timer below 30.
_TIMER = range(30, 360_001)
# corosync reads 0 as "the default".
_COUNT = range(1, 2**31)

RELOADED: Dict[str, Allowed] = {
    **dict.fromkeys(("token_retransmit", "join", "merge", "downcheck", "max_network_delay"), _TIMER),
    **dict.fromkeys(("token_retransmits_before_loss_const", "fail_recv_const", "seqno_unchanged_const"), _COUNT),
    **dict.fromkeys(("window_size", "max_messages", "miss_count_const", "knet_pmtud_interval"), _COUNT),
    **dict.fromkeys(("block_unlisted_ips", "cancel_token_hold_on_retransmit"), SWITCH),
    "hold": range(14, 360_001),
    "send_join": range(360_001),
    "token_warning": range(101),
    "knet_mtu": range(65_536),
    "knet_compression_model": ("none", "zlib", "lz4", "lz4hc", "lzo2", "lzma", "bzip2", "zstd"),
    "knet_compression_threshold": range(2**31),
    "knet_compression_level": range(1000),
}
READ_AT_START: Dict[str, Allowed] = {
    "netmtu": range(576, 65_537),
    "ip_dscp": range(64),
    "ip_version": ("ipv4", "ipv4-6", "ipv6-4"),
    "link_mode": ("passive", "active", "rr"),
    "crypto_model": ("nss", "openssl"),
}
OPTIONS = {**RELOADED, **READ_AT_START}
