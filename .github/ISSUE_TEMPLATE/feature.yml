name: Feature request
description: Something that Lanekeeper should read, find, or write.
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: What are you trying to do?
      description: Name the product and its version, and how you manage today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: What would help?
