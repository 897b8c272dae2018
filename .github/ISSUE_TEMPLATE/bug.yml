name: Bug or wrong answer
description: Lanekeeper failed, missed a problem, or reported one that isn't there.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        Remove gossip keys and tokens from whatever you paste. `lanekeeper redact` replaces the names and
        addresses in a recording. If Lanekeeper itself printed a secret, report that privately, as SECURITY.md says.
  - type: textarea
    id: steps
    attributes:
      label: What did you run?
      description: The command, and the smallest member list, log, or configuration that shows the problem.
    validations:
      required: true
  - type: textarea
    id: result
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: >-
        `lanekeeper --version`, or "Lanekeeper: Copy Diagnostics" in VS Code, and the version of Consul, Nomad,
        or whatever runs the pool.
    validations:
      required: true
