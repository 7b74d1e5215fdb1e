#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/templates.py, which has the code.

DOCUMENTATION = r"""
module: templates
short_description: Render a list of templates, and write the files on the node (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - The module C(files) writes them in one call.
  - Internal to the collection.
options:
  files:
    description: 'A role''s list of files, each with its template C(src) and its C(dest). C(wanted:
      false) deletes one.'
    type: list
    elements: dict
    required: true
  record:
    description: The role under which the node's record lists the files.
    type: str
    required: true
  program:
    description: 'A Python program: the C(path) of its archive, its C(python), and the directory
      of its C(sources). Everything else in the archive''s directory is deleted, unless it is
      among C(files).'
    type: dict
"""

EXAMPLES = r"""
- name: Write the unit of the elector service
  cloudvip.ha.templates:
    record: external
    files: '{{ __external_files }}'
"""
