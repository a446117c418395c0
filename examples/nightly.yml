# Runs the scenarios of harness.config.yaml every night, on Wavetank's model of TiDB, not a build.
# If you give the scenarios more time, raise both values of timeout-minutes.
# GitHub runs a schedule only on the default branch. It is off in a new fork, and in a public
# repository after 60 days without activity.
name: wavetank nightly
on:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
    inputs:
      seeds:
        description: seeds, such as 1..1000 (empty for new ones)
      for:
        description: wall time of the soak, such as 2h (empty for that of the scenarios)
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}
  cancel-in-progress: false
defaults:
  run:
    shell: bash
jobs:
  soak:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.for && 360 || 50 }}
    outputs:
      title: ${{ steps.summary.outputs.title }}
      body: ${{ steps.summary.outputs.body }}
    permissions:
      contents: read
      checks: write
    env:
      NIGHT: ${{ github.run_number }}
      HISTORY: |
        store/soak/*/soak.json
        store/soak/*/summary.*
      HISTORY_KEY: wavetank-history-${{ github.run_id }}-${{ github.run_attempt }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      # Wavetank is not on npm: package.json names its tarball or its Git repository.
      - id: install-packages
        run: npm ci
      - uses: actions/cache/restore@v5
        with:
          path: ${{ env.HISTORY }}
          key: ${{ env.HISTORY_KEY }}
          restore-keys: wavetank-history-
      # A re-run also deletes the result of its earlier attempt.
      - name: keep 14 days of history
        id: history
        run: >-
          npx --no -- wavetank report --prune 14d --out store
      # On a laptop or in another CI, "wavetank soak" runs the same night.
      - name: soak
        id: soak
        timeout-minutes: ${{ inputs.for && 358 || 48 }}
        env:
          SEEDS: ${{ inputs.seeds || format('{0}000000..', github.run_number) }}
          SOAK_FOR: ${{ inputs.for }}
        run: >-
          npx --no -- wavetank soak --seeds "$SEEDS" ${SOAK_FOR:+"--for=$SOAK_FOR"} --night --out
          store --folder store/soak/night-"$NIGHT"
      - name: limit the size of the artifact
        id: limit-artifact
        if: always() && steps.history.outcome != 'skipped'
        run: >-
          npx --no -- wavetank report --max-size 60MB --out store
      - uses: actions/upload-artifact@v7
        id: upload
        if: always()
        with:
          name: wavetank
          path: store
          retention-days: 7
          overwrite: true
      - uses: mikepenz/action-junit-report@v6
        id: publish-junit
        if: ${{ !cancelled() }}
        with:
          check_name: wavetank seeds
          report_paths: store/soak/night-${{ github.run_number }}/junit.xml
          job_summary: false
      - name: summarise the night
        id: summary
        if: always() && steps.history.outcome != 'skipped'
        env:
          WAVETANK_STEPS: ${{ toJSON(steps) }}
        run: >-
          npx --no -- wavetank report --night --out store
      # Without the restored history, this would replace it with an empty one.
      - uses: actions/cache/save@v5
        if: ${{ !cancelled() && steps.history.outcome == 'success' }}
        with:
          path: ${{ env.HISTORY }}
          key: ${{ env.HISTORY_KEY }}
  notify:
    # A job of its own, so that the code under test never gets the permission to write issues.
    needs: soak
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 2
    permissions:
      issues: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      TITLE: ${{ needs.soak.outputs.title || 'The nightly Wavetank soak failed' }}
      BODY: |
        ${{ needs.soak.outputs.body || 'The job ended before it could write a summary.' }}

        Details and reports: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}
    steps:
      # This fails in a repository without issues, which must not fail a healthy night.
      - name: find the open issue
        id: open
        continue-on-error: ${{ needs.soak.result == 'success' }}
        run: >-
          gh issue list --search '"nightly Wavetank soak failed" in:title' --json number --jq
          '"issue=\(.[0].number // "")"' >> "$GITHUB_OUTPUT"
      - name: open an issue
        if: steps.open.outputs.issue == '' && needs.soak.result != 'success'
        run: >-
          gh issue create --title "$TITLE" --body "$BODY"
      # One night without a rare failure does not show a fix, so the issue stays open.
      - name: comment on the issue
        if: steps.open.outputs.issue != ''
        env:
          ISSUE: ${{ steps.open.outputs.issue }}
        run: gh issue comment "$ISSUE" --body "$BODY"
      - name: update its title
        if: steps.open.outputs.issue != ''
        env:
          ISSUE: ${{ steps.open.outputs.issue }}
        run: gh issue edit "$ISSUE" --title "$TITLE"
