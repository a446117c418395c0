name: nothing
description: Mocks an action whose work the test machine does not need.
runs:
  using: composite
  steps:
    - shell: bash
      run: 'true'
