/** Turns the templates for the simulation into those for `--target local`. */

import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';
import { AUDITED_SEED_LIMITS } from '../../runner/settings/servers-target.ts';

const TIDB_VERSION = 'v8.5.5';

/** From v1.2 on, its module cannot be built without the rest of its repository. */
const WATCHMAKER_VERSION = 'v1.0.3';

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
      # Clock skew needs watchmaker, which Chaos Mesh publishes only in its Go module.
      - uses: actions/cache/restore@v5
        id: watchmaker
        with:
          path: ~/watchmaker
          key: watchmaker-\${{ runner.os }}-\${{ runner.arch }}-${WATCHMAKER_VERSION}
      - name: install watchmaker
        if: steps.watchmaker.outputs.cache-hit != 'true'
        run: |
          module=$(go mod download -json github.com/chaos-mesh/chaos-mesh@${WATCHMAKER_VERSION} | jq -r .Dir)
          go build -C "$module" -o ~/watchmaker/watchmaker ./cmd/watchmaker
      - uses: actions/cache/save@v5
        if: steps.watchmaker.outputs.cache-hit != 'true'
        with:
          path: ~/watchmaker
          key: \${{ steps.watchmaker.outputs.cache-primary-key }}
      - name: let watchmaker attach to the servers
        run: |
          sudo setcap cap_sys_ptrace+ep ~/watchmaker/watchmaker
          echo ~/watchmaker >> "$GITHUB_PATH"
`;

/** The `--for` of the template's soaks: the short one, and the ledger's by default and at most. */
const SOAK_MINUTES = { short: 10, ledger: 20, longestLedger: 180 };
/** For a soak to start, and to write its report. */
const AROUND_SEEDS_MINUTES = 3;
/** For the job's other steps, such as the installation of the servers and of watchmaker. */
const OTHER_STEPS_MINUTES = 10;

/** A seed may begin just before the soak's time is up. It still gets its workload and checks. */
function stepMinutes(soakMinutes: number): number {
  const { leastSeedMs, checksMs, graceMs } = AUDITED_SEED_LIMITS;
  const lastSeedMinutes = Math.ceil((leastSeedMs + checksMs + graceMs) / 60_000);
  return soakMinutes + lastSeedMinutes + AROUND_SEEDS_MINUTES;
}

function jobMinutes(ledgerMinutes: number): number {
  return stepMinutes(SOAK_MINUTES.short) + stepMinutes(ledgerMinutes) + OTHER_STEPS_MINUTES;
}

function timeLimitEdits(): Edit[] {
  const { short, ledger, longestLedger } = SOAK_MINUTES;
  return [
    [
      /# It fits GitHub's free plan.*\n.*\n/,
      `# A check may wait long for a broken cluster, so a night can take ${jobMinutes(ledger)} minutes. GitHub's free plan\n` +
        '# for private repositories has 2,000 a month. It keeps 7 artifacts of up to 60 MB.\n',
    ],
    [
      'Each soak may shrink its failures for 10 more minutes.',
      "Each soak's last seed has time for the longest waits of its checks.",
    ],
    ['220 || 60', `${jobMinutes(longestLedger)} || ${jobMinutes(ledger)}`],
    ['timeout-minutes: 23', `timeout-minutes: ${stepMinutes(short)}`],
    ['193 || 33', `${stepMinutes(longestLedger)} || ${stepMinutes(ledger)}`],
  ];
}

type Edit = readonly [pattern: string | RegExp, replacement: string];

export function localWorkflow(template: string): string {
  return edited(template, [
    [
      '10 min of short runs, then 20 min of six-hour ledger runs',
      '10 min of the memory search and other cases, then 20 min of the ledger, on real servers',
    ],
    ...timeLimitEdits(),
    ['      NIGHT: ', `      TIDB_VERSION: ${TIDB_VERSION}\n$&`],
    ['      - run: npm ci\n', `$&${INSTALL_STEPS}`],
    [/ {6}# New seeds hide[^#]*(?= {6}# A seed is unknown)/, ''],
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
      'target: local           # real PD, TiKV and TiDB; sim: the simulated cluster',
    ],
    [/^expected-findings:$/m, `$&\n  - ${KNOWN_DEFECTS}`],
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
