# SPDX-License-Identifier: GPL-3.0-or-later
"""The runner behind `make test`, `make test-more` and `make test-all`."""
