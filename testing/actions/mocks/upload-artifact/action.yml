name: upload an artifact
description: Mocks actions/upload-artifact, for one folder.
runs:
  using: composite
  steps:
    - shell: bash
      env:
        FOLDER: ${{ inputs.path }}
      run: cp -r "$FOLDER" "$SERVICES/artifacts/$GITHUB_RUN_ID"
inputs:
  path: { description: the folder }
outputs:
  artifact-url:
    description: its address
    value: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}/artifacts/1
