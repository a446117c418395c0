import { SECOND_US } from '../../base/time-units.ts';
import type { MemoryLineKind } from '../../reports/model/reproduction.ts';
import { KNOWN_ISSUE } from '../../reports/wording/panics.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';

/**
 * TiDB issue 32624, "session panic due to Out Of Memory Quota": its run and its log. The
 * simulated cluster knows nothing of these; a reproduction is only compared with them.
 */

/** The run of the issue: `tipocket case:ledger` with its flags. */
export const ISSUE_RUN = {
  runTimeUs: 6 * 3600 * SECOND_US,
  tikv: 4,
  // The issue had no such client: only the verification may exceed the quota.
  quotaProbe: 'off',
  nemeses: [
    'random_kill',
    'kill_tikv_1node_5min',
    'shuffle-leader-scheduler',
    'shuffle-region-scheduler',
    'random-merge-scheduler',
    'subcritical_skews',
  ],
} as const satisfies Settings;

/** What to tell someone who has pasted the issue's command, which names no version. */
export function noteOnIssueCommand(options: RunOptions): string | undefined {
  const { nemeses, runTimeUs, profile } = options;
  const isIssueRun =
    options.case === 'ledger' &&
    runTimeUs === ISSUE_RUN.runTimeUs &&
    ISSUE_RUN.nemeses.every((name) => nemeses.includes(name));
  if (!isIssueRun || profile === KNOWN_ISSUE.version) return undefined;
  return (
    `This is the run of ${KNOWN_ISSUE.name}, but on TiDB ${profile}. ` +
    `For the issue's version, add --tidb-version=${KNOWN_ISSUE.version}.`
  );
}

/** Defaults of `--quick`. */
export const QUICK = {
  scaleDenominator: 128,
  runTimeUs: 60 * SECOND_US,
  /** Multiple of the issue's accounts at which spilling no longer keeps v8.5.0 in its quota. */
  accountsFactor: 4.5,
} as const;

/** The last lines of the statement in the issue's log: their kinds in order, and their figures. */
export const ISSUE_LOG: readonly (readonly [kind: MemoryLineKind, detail: string])[] = [
  ['destroy-token', '14 … 2 of 15 left'],
  ['delegate', ''],
  ['spill-rows', 'at 1.03 × quota'],
  ['cop-process', 'optional'],
  ['expensive', 'mem_max 1.29 GB'],
  ['panic', 'Out Of Memory Quota![conn_id=921]'],
  ['failed', ''],
];

export interface ScenarioColumn {
  readonly title: string;
  readonly settings: Settings;
  /** The verdict that is required for the issue to count as reproduced. */
  readonly expected: 'invalid' | 'valid';
  /** Whether the run must also spill and cancel. */
  readonly mustDegrade?: boolean;
}

/**
 * The affected version; the current version with the same table; and the current version with its
 * default clustered table, whose rows are ordered by account.
 */
export const COLUMNS: readonly ScenarioColumn[] = [
  {
    title: 'v5.5.0-nightly',
    settings: { profile: 'v5.5.0-nightly', primaryKey: 'nonclustered', onPanic: 'finish' },
    expected: 'invalid',
  },
  {
    title: 'v8.5.0 with the same table',
    settings: { profile: 'v8.5.0', primaryKey: 'nonclustered' },
    expected: 'valid',
  },
  {
    title: 'v8.5.0 as it ships',
    settings: { profile: 'v8.5.0', primaryKey: 'default' },
    expected: 'valid',
  },
];
