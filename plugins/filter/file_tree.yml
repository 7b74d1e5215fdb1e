---
DOCUMENTATION:
  name: file_tree
  version_added: "0.1.0"
  short_description: Read all files of a directory
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The directory.
      type: path
      required: true
    to:
      description: The directory on the node for which the files are meant.
      type: path
      required: true
    comments:
      description:
        - Whether Python files keep their comments, their docstrings and the types of their functions.
        - Without them, a program takes less room on a node and starts sooner.
      type: bool
      default: true
      version_added: "0.2.0"
