# Wavetank's own nightly tests, about 25 runner-hours. For a project, `wavetank init` writes a
# smaller workflow (examples/nightly.yml).
name: nightly soak

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      seeds:
        description: seeds of the soak, such as 7 or 1..1000 (empty for new ones)
      for:
        description: wall time per shard
        type: choice
        options: [10m, 1h, 2h, 4h, 5h]
        default: 4h

permissions:
  contents: read

# A new soak waits for the running one instead of cancelling it.
concurrency:
  group: ${{ github.workflow }}
  cancel-in-progress: false

env:
  # Any failed seed or harness error still fails the workflow.
  MAX_UNKNOWN: 0.1%
  NIGHT: ${{ github.run_number }}

jobs:
  soak:
    runs-on: ubuntu-latest
    timeout-minutes: 330
    strategy:
      # A failure in one shard must not cancel the others.
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: soak
        env:
          # Each night has its own million seeds, more than the shards can finish.
          SEEDS: ${{ inputs.seeds || format('{0}000000..{0}999999', github.run_number) }}
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
          NAME: shard-${{ matrix.shard }}
          TIME: ${{ inputs.for || '4h' }}
        run: >-
          npx wavetank soak --no-config --seeds "$SEEDS" --shard "$SHARD"
          --for "$TIME" --check-determinism --max-unknown "$MAX_UNKNOWN"
          --folder "store/soak/$NAME"
      # The results log, the summary, and the runs that did not pass.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: store/soak
          retention-days: 7
          overwrite: true

  # The command of TiDB issue 32624, whose bug needs hours of table growth, on the current version.
  ledger:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        # One table grows from nothing. The others start near or beyond the quota.
        include:
          - { run: 1, age: 0s }
          - { run: 2, age: 2h }
          - { run: 3, age: 4h }
          - { run: 4, age: 12h }
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: six hours of the ledger
        env:
          SEED: ${{ github.run_number }}000${{ matrix.run }}
          AGE: ${{ matrix.age }}
        run: >-
          npx wavetank run ledger -run-time=6h -tikv-replicas=4 --seed "$SEED" --ledger-age "$AGE"
          -nemesis=random_kill,kill_tikv_1node_5min,shuffle-leader-scheduler,shuffle-region-scheduler,random-merge-scheduler,subcritical_skews
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ledger-${{ matrix.run }}
          path: store/ledger
          retention-days: 7
          overwrite: true

  # Each release line, as TiUP installs it.
  releases:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
        version: [v5.4.3, v6.5.12, v7.1.6, v7.5.7, v8.1.2, v8.5.5, nightly]
    env:
      VERSION: ${{ matrix.version }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: install the servers
        shell: bash
        run: |
          curl --proto '=https' --tlsv1.2 -sSf https://tiup-mirrors.pingcap.com/install.sh | sh
          ~/.tiup/bin/tiup install "pd:$VERSION" "tikv:$VERSION" "tidb:$VERSION"
      # The checks of a broken cluster may wait for an hour.
      - timeout-minutes: 85
        run: >-
          npx wavetank run ledger --target local --tidb-version "$VERSION" --run-time 10m
          --seed "$NIGHT" --expected-findings known-tidb-defects
      - if: ${{ !cancelled() }}
        timeout-minutes: 85
        run: npx wavetank reproduce 32624 --target local --tidb-version "$VERSION"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: release-${{ matrix.version }}-${{ matrix.os }}
          path: |
            store
            !store/**/server-data
          retention-days: 7
          overwrite: true

  # Proof that the checks still fire: this job fails unless the affected version panics.
  reproduce:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npx wavetank reproduce 32624 --quick
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reproduce
          path: store
          retention-days: 7
          overwrite: true

  # The guides with their commands at full length; npm run test:system shortens them.
  guides:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: sudo apt-get update && sudo apt-get install -y mariadb-server psmisc
      - run: npm run test:system -- tools/manual/guides
        env:
          FULL_GUIDES: 1

  # The drivers, ORMs and frameworks of docs/3-reference/drivers.md.
  libraries:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        node: [20, 26]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci
      - run: npm run test:libraries

  # An application's test under Jest and node:test.
  runners:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24, 26]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci
      - run: npm run test:runners

  # The evidence of every seeded defect that has a recipe.
  evidence:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run test:evidence

  result:
    needs: [soak, ledger]
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 30
    outputs:
      body: ${{ steps.summary.outputs.body }}
    permissions:
      contents: read
      checks: write # to publish the JUnit results
    env:
      # What the index needs of earlier nights. A failed run is only in the artifact of its night.
      HISTORY: |
        store/soak/*/soak.json
        store/soak/*/summary.*
      HISTORY_KEY: soak-history-${{ github.run_id }}-${{ github.run_attempt }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # Each artifact contains its own folder, so the layout is the same for one shard or many.
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
          merge-multiple: true
      # The merge lists these runs in the index.
      - uses: actions/download-artifact@v8
        with:
          pattern: ledger-*
          path: store/ledger
          merge-multiple: true
      - uses: actions/cache/restore@v5
        with:
          path: ${{ env.HISTORY }}
          key: ${{ env.HISTORY_KEY }}
          restore-keys: soak-history-
      # A re-run replaces the result of its earlier attempt.
      - name: keep 14 days of history
        id: history
        run: npx wavetank report --prune 14d
      - name: merge
        id: night
        run: >-
          npx wavetank soak merge shards/* --max-unknown "$MAX_UNKNOWN" --night
          --folder "store/soak/night-$NIGHT"
      - uses: actions/cache/save@v5
        if: ${{ !cancelled() && steps.history.outcome == 'success' }}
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
      - uses: mikepenz/action-junit-report@v6
        if: ${{ !cancelled() }}
        with:
          check_name: nightly seeds
          report_paths: |
            store/soak/night-${{ github.run_number }}/junit.xml
            store/ledger/*/junit.xml
          job_summary: false
      - name: summarise the night
        id: summary
        if: always() && steps.history.outcome != 'skipped'
        env:
          WAVETANK_STEPS: ${{ toJSON(steps) }}
        run: npx wavetank report --night

  # Opens an issue, or comments on the one that is still open. A job that timed out is "cancelled".
  notify:
    needs: [soak, ledger, releases, reproduce, guides, libraries, runners, evidence, result]
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      issues: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      TITLE: The nightly soak failed
      HAS_FAILED: ${{ contains(needs.*.result, 'failure') || contains(needs.*.result, 'cancelled') }}
      BODY: |
        ${{ (contains(needs.*.result, 'failure') || contains(needs.*.result, 'cancelled')) && 'A job failed' || 'This night passed' }}: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}

        The result of the soak's shards:

        ${{ needs.result.outputs.body || 'They were not merged.' }}
    steps:
      - name: find the open issue
        id: open
        run: >-
          gh issue list --search "\"$TITLE\" in:title" --json number
          --jq '"issue=\(.[0].number // "")"' >> "$GITHUB_OUTPUT"
      - if: steps.open.outputs.issue == '' && env.HAS_FAILED == 'true'
        run: gh issue create --title "$TITLE" --body "$BODY"
      - if: steps.open.outputs.issue != ''
        env:
          ISSUE: ${{ steps.open.outputs.issue }}
        run: gh issue comment "$ISSUE" --body "$BODY"
