# SPDX-License-Identifier: GPL-3.0-or-later
"""An emulated region of AWS: as much of EC2, IAM and the metadata service as a cluster uses."""
