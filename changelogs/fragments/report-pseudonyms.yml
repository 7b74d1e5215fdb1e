---
bugfixes:
  - In a bug report, an AWS ID at the start of a line of a JSON string gets the same pseudonym as elsewhere.
