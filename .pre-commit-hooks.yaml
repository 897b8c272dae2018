# For https://pre-commit.com, which installs the command from this repository. Which files belong together shows in a whole
# repository only, so that is what is linted.
- id: lanekeeper
  name: lanekeeper lint
  description: Finds what in agent configs could make two gossip pools one.
  entry: lanekeeper lint .
  language: node
  pass_filenames: false
  always_run: true
