# Soaks every night with new seeds: 1 h of short runs, then 3 h of six-hour ledger runs.
# It uses about 4.5 runner-hours a night (135 a month), and at most 6.
# The settings in harness.config.yaml apply, except those that each seed generates.
name: wavetank nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      seeds:
        description: seeds, such as 7 or 1..1000 (empty for new ones)
      for:
        description: wall time of the long ledger runs
        type: choice
        options: [10m, 1h, 3h]
        default: 3h

permissions:
  contents: read

# A new soak waits for the running one instead of cancelling it.
concurrency:
  group: ${{ github.workflow }}
  cancel-in-progress: false

jobs:
  soak:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    permissions:
      contents: read
      checks: write # to publish the JUnit results
    env:
      NIGHT: ${{ github.run_number }}
      # Each night has its own million seeds, more than it can finish.
      SEEDS: ${{ inputs.seeds || format('{0}000000..{0}999999', github.run_number) }}
      SHORT_FOR: 1h
      LEDGER_FOR: ${{ inputs.for || '3h' }}
      # From these files a soak tells new failures from known ones.
      HISTORY: |
        store/soak/*/soak.json
        store/soak/*/summary.*
        store/soak/*/report.html
        store/soak/*/runs
      HISTORY_KEY: wavetank-history-${{ github.run_id }}-${{ github.run_attempt }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      # Wavetank is not on npm: package.json names its tarball or its Git repository.
      - run: npm ci
      - uses: actions/cache/restore@v4
        with:
          path: ${{ env.HISTORY }}
          key: ${{ env.HISTORY_KEY }}
          restore-keys: wavetank-history-
      # A re-run replaces the result of its earlier attempt.
      - name: keep 14 days of history
        id: history
        run: |
          mkdir -p store/soak
          rm -rf "store/soak/short-$NIGHT" "store/soak/ledger-$NIGHT"
          find store/soak -mindepth 2 -maxdepth 2 -name soak.json -mtime +13 -printf '%h\0' |
            xargs -0 rm -rf
      # With --no, npx never downloads a package of this name.
      - name: short runs
        timeout-minutes: 90
        run: >-
          npx --no -- wavetank soak --seeds "$SEEDS" --for "$SHORT_FOR" --max-unknown 0.1%
          --out store --folder "store/soak/short-$NIGHT"
      # A seed is unknown if outages leave 15 virtual minutes without a verification.
      - name: long ledger runs
        if: ${{ !cancelled() && steps.history.outcome == 'success' }}
        timeout-minutes: 220
        run: >-
          npx --no -- wavetank soak ledger --run-time 6h --seeds "$SEEDS" --for "$LEDGER_FOR"
          --max-unknown 5% --out store --folder "store/soak/ledger-$NIGHT"
      - uses: actions/cache/save@v4
        if: ${{ !cancelled() }}
        with:
          path: ${{ env.HISTORY }}
          key: ${{ env.HISTORY_KEY }}
      - uses: actions/upload-artifact@v7
        id: upload
        if: always()
        with:
          name: wavetank
          path: store
          retention-days: 30
          overwrite: true
      - name: link the reports
        if: ${{ !cancelled() && steps.upload.outputs.artifact-url != '' }}
        env:
          URL: ${{ steps.upload.outputs.artifact-url }}
        run: >-
          echo "The reports are in the artifact [wavetank]($URL); start with \`index.html\`.
          To use their commands, run \`gh run download $GITHUB_RUN_ID --name wavetank --dir store\`
          in a checkout of this commit." >> "$GITHUB_STEP_SUMMARY"
      - uses: mikepenz/action-junit-report@v5
        if: ${{ !cancelled() }}
        with:
          check_name: wavetank seeds
          report_paths: store/soak/*-${{ github.run_number }}/junit.xml
          job_summary: false

  # Opens an issue, or comments on the one that is still open. A job that timed out is "cancelled".
  notify:
    needs: soak
    if: ${{ !cancelled() && needs.soak.result != 'success' }}
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      issues: write
    steps:
      - name: report the failure in an issue
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          TITLE: The nightly Wavetank soak failed
        run: |
          body="Failures and reports: $GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID"
          issue=$(gh issue list --search "\"$TITLE\" in:title" --json number --jq '.[0].number // empty')
          if [ -n "$issue" ]; then
            gh issue comment "$issue" --body "$body"
          else
            gh issue create --title "$TITLE" --body "$body"
          fi
