name: nightly soak

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      for:
        description: wall time per shard
        default: 4h

permissions:
  contents: read

# A new soak waits for the running one instead of cancelling it.
concurrency:
  group: ${{ github.workflow }}
  cancel-in-progress: false

env:
  # Any failed seed or harness error still fails the workflow.
  MAX_INCONCLUSIVE: 0.1%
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
      # Each night has its own million seeds, more than the shards can finish.
      - name: soak
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
          NAME: shard-${{ matrix.shard }}
          TIME: ${{ inputs.for || '4h' }}
        run: >-
          npx wavetank soak --seeds "${NIGHT}000000..${NIGHT}999999" --shard "$SHARD"
          --for "$TIME" --check-determinism --max-inconclusive "$MAX_INCONCLUSIVE"
          --folder "store/soak/$NAME"
      # The results log, the summary, and the runs that did not pass.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: store/soak
          retention-days: 7
          overwrite: true
      - name: name the artifact
        if: always()
        env:
          NAME: shard-${{ matrix.shard }}
        run: >-
          echo "The reports of this shard are in the artifact \`$NAME\`.
          The job \`result\` merges all shards." >> "$GITHUB_STEP_SUMMARY"

  # The drivers and ORMs of docs/libraries.md. A project that copies this file can delete the job.
  libraries:
    runs-on: ubuntu-latest
    timeout-minutes: 60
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
      - run: npm run test:libraries --if-present

  # The evidence of every seeded defect that has a recipe. A project can delete this job, too.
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
      - run: npm run test:evidence --if-present

  result:
    needs: soak
    if: always()
    runs-on: ubuntu-latest
    env:
      # What the index needs of earlier nights. Results logs and JUnit files are too large to keep.
      HISTORY: |
        store/soak/*/soak.json
        store/soak/*/summary.*
        store/soak/*/runs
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
      - uses: actions/cache/restore@v4
        with:
          path: ${{ env.HISTORY }}
          key: ${{ env.HISTORY_KEY }}
          restore-keys: soak-history-
      # A re-run replaces the result of its earlier attempt.
      - name: keep 14 days of history
        run: |
          mkdir -p store/soak
          rm -rf "store/soak/night-$NIGHT"
          find store/soak -mindepth 2 -maxdepth 2 -name soak.json -mtime +13 -printf '%h\0' |
            xargs -0 rm -rf
      - name: merge
        run: >-
          npx wavetank soak merge shards/* --max-inconclusive "$MAX_INCONCLUSIVE"
          --folder "store/soak/night-$NIGHT"
      - uses: actions/cache/save@v4
        if: always()
        with:
          path: ${{ env.HISTORY }}
          key: ${{ env.HISTORY_KEY }}
      - uses: actions/upload-artifact@v7
        id: upload
        if: always()
        with:
          name: soak
          path: store
          retention-days: 30
          overwrite: true
      - name: name the artifact
        if: always() && steps.upload.outputs.artifact-url != ''
        env:
          URL: ${{ steps.upload.outputs.artifact-url }}
        run: >-
          echo "The reports are in the artifact [soak]($URL); start with \`index.html\`.
          To use their commands, run \`gh run download $GITHUB_RUN_ID --name soak --dir store\`
          in a checkout of this commit." >> "$GITHUB_STEP_SUMMARY"
