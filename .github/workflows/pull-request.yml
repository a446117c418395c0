name: pull request

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

# A newer push supersedes the run in progress.
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      # The oldest supported Node version, and the maintained release lines.
      matrix:
        node: ['20.19', '22', '24', '26']
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      # .ci/run installs the other programs that the system tests need.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
          init-shell: none
      - run: echo "$RUNNER_TEMP/bin" >> "$GITHUB_PATH"
      # The workflows of `init` are tested in a network namespace, which needs a user namespace.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run

  # The first tier, the portable tests of child processes, and the command itself.
  desktop:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        system: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npm test
      - run: npm run test:system -- applications/command/service commands/run/parallel
      - run: npx wavetank run ledger --run-time 1m --seed 1

  alpine:
    runs-on: ubuntu-latest
    container: node:24-alpine
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - run: npm ci
      - run: npm test
      - run: npx wavetank run ledger --run-time 1m --seed 1

  # pnpm starts a command through a shell script, from a linked folder.
  pnpm:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci --ignore-scripts
      - run: npm pack --pack-destination "$RUNNER_TEMP"
      - run: npm install --global pnpm@10
      - name: the ledger and the wallet in a new project
        working-directory: ${{ runner.temp }}
        run: |
          mkdir project && cd project
          echo '{ "type": "module" }' > package.json
          pnpm add ../wavetank-*.tgz mysql2
          pnpm exec wavetank run ledger --run-time 1m --seed 1
          cp node_modules/wavetank/examples/wallet/* .
          cp pay-once.ts pay.ts
          pnpm exec wavetank run ./wallet.mjs --run-time 10s --seed 1
