---
minor_changes:
  - file_tree filter - the option ``comments`` leaves the comments, docstrings and types of Python files out.
