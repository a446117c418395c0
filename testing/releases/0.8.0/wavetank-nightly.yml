# Soaks every night with new seeds: 10 min of short runs, then 20 min of six-hour ledger runs.
# It fits GitHub's free plan for private repositories, 2,000 minutes a month and 500 MB of
# artifacts: it takes about 1,050 minutes, at most 1,922, and keeps 7 artifacts of up to 60 MB.
# In a public repository, GitHub disables the schedule after 60 days without activity.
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
        options: [20m, 1h, 3h]
        default: 20m

permissions:
  contents: read

# A new soak waits for the running one instead of cancelling it.
concurrency:
  group: ${{ github.workflow }}
  cancel-in-progress: false

# With this, a pipeline fails if any of its commands does.
defaults:
  run:
    shell: bash

jobs:
  soak:
    runs-on: ubuntu-latest
    # Each soak may shrink its failures for 10 more minutes. A manual run has the higher limits.
    timeout-minutes: ${{ inputs.for && 220 || 60 }}
    outputs:
      overview: ${{ steps.summary.outputs.overview }}
    permissions:
      contents: read
      checks: write # to publish the JUnit results
    env:
      NIGHT: ${{ github.run_number }}
      # Each soak of each night has its own seeds, more than it can finish.
      SEEDS: ${{ inputs.seeds || format('{0}000000..{0}899999', github.run_number) }}
      LEDGER_SEEDS: ${{ inputs.seeds || format('{0}900000..{0}999999', github.run_number) }}
      SHORT_FOR: 10m
      LEDGER_FOR: ${{ inputs.for || '20m' }}
      ARTIFACT_MB: 60
      # From these files a soak tells new failures from known ones. A failed run is stored once, in
      # the artifact of its night.
      HISTORY: |
        store/soak/*/soak.json
        store/soak/*/summary.*
      HISTORY_KEY: wavetank-history-${{ github.run_id }}-${{ github.run_attempt }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      # Wavetank is not on npm: package.json names its tarball or its Git repository.
      - run: npm ci
      - uses: actions/cache/restore@v5
        with:
          path: ${{ env.HISTORY }}
          key: ${{ env.HISTORY_KEY }}
          restore-keys: wavetank-history-
      # A re-run replaces the result of its earlier attempt.
      - name: keep 14 days of history
        id: history
        run: |
          mkdir -p store/soak
          rm -rf store/soak/*-"$NIGHT"
          find store/soak -mindepth 2 -maxdepth 2 -name soak.json -mtime +13 -printf '%h\0' |
            xargs -0 rm -rf
      # The soaks' summaries are held back, so that the night's overview comes first.
      # With --no, npx never downloads a package of this name.
      - name: short runs
        timeout-minutes: 23
        run: >-
          GITHUB_STEP_SUMMARY="$RUNNER_TEMP/soaks.md"
          npx --no -- wavetank soak --seeds "$SEEDS" --for "$SHORT_FOR" --max-unknown 0.1%
          --out store --folder "store/soak/short-$NIGHT"
          2>&1 | tee -a "$RUNNER_TEMP/output.txt"
      # New seeds hide most changes of a figure. For the trend, this run is the same every night.
      - name: reference run
        if: ${{ !cancelled() && steps.history.outcome == 'success' }}
        timeout-minutes: 3
        run: >-
          npx --no -- wavetank soak ledger --run-time 2h --seeds 2 --scale 1/256 --interval 2m
          --nemesis short_kill_tikv_1node,short_kill_pd_leader --quota-probe off --no-shrink
          --out store --folder "store/soak/reference-$NIGHT"
          2>&1 | tee -a "$RUNNER_TEMP/output.txt"
      # A seed is unknown if outages leave 15 minutes without a verification.
      - name: long ledger runs
        if: ${{ !cancelled() && steps.history.outcome == 'success' }}
        timeout-minutes: ${{ inputs.for && 193 || 33 }}
        run: >-
          GITHUB_STEP_SUMMARY="$RUNNER_TEMP/soaks.md"
          npx --no -- wavetank soak ledger --run-time 6h --seeds "$LEDGER_SEEDS" --for "$LEDGER_FOR"
          --max-unknown 5% --out store --folder "store/soak/ledger-$NIGHT"
          2>&1 | tee -a "$RUNNER_TEMP/output.txt"
      - uses: actions/cache/save@v5
        if: ${{ !cancelled() }}
        with:
          path: ${{ env.HISTORY }}
          key: ${{ env.HISTORY_KEY }}
      - name: summarise the night
        id: summary
        if: always()
        run: |
          overview="$RUNNER_TEMP/overview.txt"
          touch "$overview" "$RUNNER_TEMP/soaks.md" "$RUNNER_TEMP/output.txt"
          # Without a soak of its own, this night would report the one before.
          began() { [ -s "store/soak/$1-$NIGHT/ledger.ndjson" ]; }
          if began short || began ledger; then
            npx --no --loglevel=silent -- wavetank report --out store --no-open 2> "$overview" || true
          fi
          # A soak that could not start has no results, and its output says why.
          if ! began short || ! began ledger; then
            echo 'A soak did not start.' >> "$overview"
            awk '/^(wavetank|Error|curl): / && !seen[$0]++' "$RUNNER_TEMP/output.txt" | tail -n 30 >> "$overview"
          fi
          { sed 's/^/    /' "$overview"; echo; cat "$RUNNER_TEMP/soaks.md"; } >> "$GITHUB_STEP_SUMMARY"
          { echo 'overview<<END'; cat "$overview"; echo END; } >> "$GITHUB_OUTPUT"
      # The largest runs go first, and those that a summary links last. Their commands remain.
      - name: limit the size of the artifact
        if: always()
        run: |
          fits() { [ "$(du -sm store | cut -f1)" -le "$ARTIFACT_MB" ]; }
          if [ ! -d store ] || fits; then exit 0; fi
          runs=$(du -s store/soak/*/runs/* | sort -rn | cut -f2 || true)
          for run in $runs; do fits || grep -qF "$run/" store/soak/*/summary.txt || rm -r "$run"; done
          for run in $runs; do fits || rm -rf "$run"; done
          for page in store/soak/*-"$NIGHT" store; do npx --no -- wavetank report "$page" --no-open; done
          echo "Runs beyond $ARTIFACT_MB MB were left out; \`replay <seed>\` prints their commands." >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        id: upload
        if: always()
        with:
          name: wavetank
          path: store
          retention-days: 7
          overwrite: true
      - name: link the reports
        if: ${{ !cancelled() && steps.upload.outputs.artifact-url != '' }}
        env:
          URL: ${{ steps.upload.outputs.artifact-url }}
        run: >-
          echo "The reports are in the artifact [wavetank]($URL); start with \`index.html\`.
          To use their commands, run \`gh run download $GITHUB_RUN_ID --name wavetank --dir store\`
          in a checkout of this commit." >> "$GITHUB_STEP_SUMMARY"
      - uses: mikepenz/action-junit-report@v6
        if: ${{ !cancelled() }}
        with:
          check_name: wavetank seeds
          report_paths: store/soak/*-${{ github.run_number }}/junit.xml
          job_summary: false

  # Opens an issue, or comments on the one that is still open. A job that timed out is "cancelled".
  notify:
    needs: soak
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 2
    permissions:
      issues: write
    steps:
      - name: report the night in an issue
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          TITLE: The nightly Wavetank soak failed
          OVERVIEW: ${{ needs.soak.outputs.overview }}
          RESULT: ${{ needs.soak.result }}
        run: |
          # The first line is like "✗ invalid: lost data in seed 7; causes: 2 new, 1 known".
          harm=$(sed -n '1s/^[^:]*: \([a-z0-9 ;]* in seed [0-9]*\).*/\1: /p' <<< "$OVERVIEW")
          counts=$(sed -n '1s/.*\(: [0-9,]* new, [0-9,]* known\)$/\1/p' <<< "$OVERVIEW")
          link="Reports: $GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID"
          # Indented, the overview is a code block, in which nothing is markup or a mention.
          body=$(awk '{ print "    " $0 }' <<< "$OVERVIEW"; echo; echo "$link")
          issue=$(gh issue list --search "\"$TITLE\" in:title" --json number --jq '.[0].number // empty')
          if [ "$RESULT" = success ]; then
            # A rare failure is not fixed by one night without it, so the issue stays open.
            if [ -z "$issue" ]; then exit 0; fi
            gh issue edit "$issue" --title "$TITLE: passed last night"
            gh issue comment "$issue" --body "$(printf 'This night passed.\n\n%s' "$body")"
          elif [ -n "$issue" ]; then
            gh issue edit "$issue" --title "${harm^}$TITLE$counts"
            gh issue comment "$issue" --body "$body"
          else
            gh issue create --title "${harm^}$TITLE$counts" --body "$body"
          fi
