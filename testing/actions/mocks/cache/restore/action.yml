name: restore a cache
description: Mocks actions/cache/restore. It takes the last entry with the prefix.
inputs:
  restore-keys: { description: a prefix of the names of entries }
runs:
  using: composite
  steps:
    - shell: bash
      env:
        PREFIX: ${{ inputs.restore-keys }}
      run: |
        shopt -s nullglob
        entries=("$SERVICES/cache/$PREFIX"*)
        ((${#entries[@]} == 0)) || tar --extract --file "${entries[-1]}"
