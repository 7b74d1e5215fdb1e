# SPDX-License-Identifier: GPL-3.0-or-later
"""Help texts and options that `cloudvip check` shares with the main argument parser."""

import argparse

from cloudvip.base.config import CHECKS_FILE

EXIT = """exit status:
  0  all is well, or done
  1  there is a problem, or the command failed; the reason is printed
     status and doctor: this node would not take over. `status --json` says that in would_take_over, and ends with 0
     explain: the connection does not pass, or that is not known
  2  wrong usage
  3  audit: the cloud could not be asked, so nothing is known to be wrong
     move and maintenance: the work goes on in the background
  4  move, maintenance and link-drill: the command was refused, and nothing was changed

The cluster decides where a group is. `claim` and `release` bypass it, for when it cannot decide or is down.
"""
NO_CONFIG = "cloudvip: the playbook writes the configuration; run it\n"


CHECK = "run this node's health checks; only root runs them as the cluster does, and reads those with arguments"


def check_options() -> argparse.ArgumentParser:
    options = argparse.ArgumentParser(add_help=False)
    options.add_argument("name", metavar="NAME", nargs="?")
    text = "for keepalived: also pass if there is no such check any more"
    options.add_argument("--optional", action="store_true", help=text)
    text = "try the checks of this file, in the form of checks.json, instead of those in effect"
    options.add_argument("--file", default=CHECKS_FILE, help=text)
    text = "print JSON: which checks fail and why, and for root, the groups that this node serves"
    options.add_argument("--json", action="store_true", help=text)
    return options
