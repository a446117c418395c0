name: save a cache
description: Mocks actions/cache/save.
inputs:
  path: { description: patterns of files }
  key: { description: the name of the entry }
runs:
  using: composite
  steps:
    - shell: bash
      env:
        PATTERNS: ${{ inputs.path }}
        KEY: ${{ inputs.key }}
      # As on GitHub, an entry is never replaced.
      run: |
        shopt -s nullglob
        [ -e "$SERVICES/cache/$KEY" ] || tar --create --file "$SERVICES/cache/$KEY" $PATTERNS
