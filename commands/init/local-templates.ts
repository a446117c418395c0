/** Turns the templates for the simulation into those for `--target local`. */

import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';

const TIDB_VERSION = 'v8.5.5';

/** The only version on the runner, so no command has to name it. */
const INSTALL_STEPS = `      - uses: actions/cache/restore@v5
        id: servers
        with:
          path: ~/.tiup/components
          key: tiup-\${{ runner.os }}-\${{ runner.arch }}-\${{ env.TIDB_VERSION }}
      - name: install the servers
        if: steps.servers.outputs.cache-hit != 'true'
        run: |
          {
            curl --proto '=https' --tlsv1.2 -sSf https://tiup-mirrors.pingcap.com/install.sh | sh
            ~/.tiup/bin/tiup install "pd:$TIDB_VERSION" "tikv:$TIDB_VERSION" "tidb:$TIDB_VERSION"
          } 2>&1 | tee -a "$RUNNER_TEMP/output.txt"
      # Saved at once, because a night that fails would save nothing at its end.
      - uses: actions/cache/save@v5
        if: steps.servers.outputs.cache-hit != 'true' && env.TIDB_VERSION != 'nightly'
        with:
          path: ~/.tiup/components
          key: \${{ steps.servers.outputs.cache-primary-key }}
      - name: install the tool for clock skew
        run: sudo apt-get update && sudo apt-get install -y faketime
`;

type Edit = readonly [pattern: string | RegExp, replacement: string];

export function localWorkflow(template: string): string {
  return edited(template, [
    ['20 min of six-hour ledger runs', '20 min of the ledger, on real servers'],
    ['about 1,050 minutes, at most 1,922', 'at most 1,922 minutes'],
    ['      NIGHT: ', `      TIDB_VERSION: ${TIDB_VERSION}\n$&`],
    ['      - run: npm ci\n', `$&${INSTALL_STEPS}`],
    ['soak --seeds', 'soak --target local --seeds'],
    [
      'soak ledger --run-time 6h ',
      'soak ledger --target local --preset oom --run-time "$LEDGER_FOR"\n          ',
    ],
  ]);
}

export function localConfig(template: string): string {
  return edited(template, [
    [
      'Every uncommented line states its default',
      'Except for the target and the findings, every uncommented line states its default',
    ],
    [', in virtual time', ''],
    [
      /^target: sim .*/m,
      'target: local           # real PD, TiKV and TiDB; sim: the simulated cluster\n' +
        `expected-findings: [${KNOWN_DEFECTS}]  # these are shown, but do not fail a run`,
    ],
    [
      /^ {2}tidb-version: .*/m,
      `  # tidb-version: ${TIDB_VERSION}  # default: those on the PATH, or else TiUP's newest`,
    ],
  ]);
}

function edited(template: string, edits: readonly Edit[]): string {
  return edits.reduce((text, [pattern, replacement]) => {
    const changed = text.replace(pattern, replacement);
    if (changed === text) throw new Error(`the template lacks ${pattern}`);
    return changed;
  }, template);
}
