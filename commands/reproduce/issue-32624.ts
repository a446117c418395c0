import type { MemoryLineKind } from '../../reports/model/reproduction.ts';
import { SECOND_US } from '../../runner/settings/duration.ts';
import type { Settings } from '../../runner/settings/settings.ts';

/**
 * TiDB issue 32624, "session panic due to Out Of Memory Quota": how it was run, and what its log
 * said. Nothing in the cluster knows of this; a reproduction is compared with it.
 */

/** The run of the issue: `tipocket case:ledger` with its flags. */
export const ISSUE_RUN = {
  runTimeUs: 6 * 3600 * SECOND_US,
  tikv: 4,
  nemeses: [
    'random_kill',
    'kill_tikv_1node_5min',
    'shuffle-leader-scheduler',
    'shuffle-region-scheduler',
    'random-merge-scheduler',
    'subcritical_skews',
  ],
} as const satisfies Settings;

/** The statement's end in the issue's log: kinds of lines in order, and their figures. */
export const ISSUE_LOG: readonly (readonly [kind: MemoryLineKind, detail: string])[] = [
  ['destroy-token', '14 … 2 of 15 left'],
  ['delegate', ''],
  ['spill-rows', 'at 1.03 × quota'],
  ['cop-process', 'comes by chance'],
  ['expensive', 'mem_max 1.29 GB'],
  ['panic', 'Out Of Memory Quota![conn_id=921]'],
  ['failed', ''],
];

export interface Column {
  readonly title: string;
  readonly settings: Settings;
  /** How it must end for the issue to count as reproduced. */
  readonly expected: 'invalid' | 'valid';
}

/**
 * The version with the bug; today's memory control on the same table; today's version as it ships,
 * whose records lie in order of the accounts.
 */
export const COLUMNS: readonly Column[] = [
  {
    title: 'v5.5.0-nightly',
    settings: { profile: 'v5.5.0-nightly', primaryKey: 'nonclustered', onPanic: 'finish' },
    expected: 'invalid',
  },
  {
    title: 'v8.5.0, the same table',
    settings: { profile: 'v8.5.0', primaryKey: 'nonclustered' },
    expected: 'valid',
  },
  { title: 'v8.5.0 as it ships', settings: { profile: 'v8.5.0' }, expected: 'valid' },
];
