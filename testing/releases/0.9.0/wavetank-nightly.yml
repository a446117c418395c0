# Soaks the simulated cluster every night: 10 min of short runs, then 20 min of six-hour ledgers.
# This tests Wavetank's model and your configuration, not a TiDB build.
# It fits GitHub's free plan for private repositories, 2,000 minutes a month and 500 MB of
# artifacts: it takes about 1,050 minutes, at most 1,922, and keeps 7 artifacts of up to 60 MB.
# In a public repository, GitHub disables the schedule after 60 days without activity.
# The settings in harness.config.yaml apply, except those that each seed generates.
name: wavetank nightly
on:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
    inputs:
      seeds:
        description: seeds, such as 7 or 1..1000 (empty for new ones)
      for:
        description: wall time of the long ledger runs
        type: choice
        options:
          - 20m
          - 1h
          - 3h
        default: 20m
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
    timeout-minutes: ${{ inputs.for && 220 || 60 }}
    outputs:
      title: ${{ steps.summary.outputs.title }}
      body: ${{ steps.summary.outputs.body }}
    permissions:
      contents: read
      checks: write
    env:
      NIGHT: ${{ github.run_number }}
      SEEDS: ${{ inputs.seeds || format('{0}000000..{0}899999', github.run_number) }}
      LEDGER_SEEDS: ${{ inputs.seeds || format('{0}900000..{0}999999', github.run_number) }}
      SHORT_FOR: 10m
      LEDGER_FOR: ${{ inputs.for || '20m' }}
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
          node-version: 24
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
      - name: short runs
        id: short
        timeout-minutes: 23
        run: >-
          npx --no -- wavetank soak --seeds "$SEEDS" --for "$SHORT_FOR" --max-unknown 0.1% --night
          --out store --folder "store/soak/short-$NIGHT"
      # New seeds hide most changes of a figure. For the trend, this run is the same every night.
      - name: reference run
        id: reference
        if: ${{ !cancelled() && steps.short.outcome != 'skipped' }}
        timeout-minutes: 3
        run: >-
          npx --no -- wavetank soak ledger --run-time 2h --seeds 2 --scale 1/256 --interval 2m
          --nemesis short_kill_tikv_1node,short_kill_pd_leader --quota-probe off --no-shrink --night
          --out store --folder "store/soak/reference-$NIGHT"
      # A seed is unknown if outages leave 15 minutes without a verification.
      - name: long ledger runs
        id: ledger
        if: ${{ !cancelled() && steps.short.outcome != 'skipped' }}
        timeout-minutes: ${{ inputs.for && 193 || 33 }}
        run: >-
          npx --no -- wavetank soak ledger --run-time 6h --seeds "$LEDGER_SEEDS" --for "$LEDGER_FOR"
          --max-unknown 5% --night --out store --folder "store/soak/ledger-$NIGHT"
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
          report_paths: store/soak/*-${{ github.run_number }}/junit.xml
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
      - name: find the open issue
        id: open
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
