/** The ways in which a new session can read at a timestamp. */
import { asOf } from '../statements/stale-read.ts';

export interface ReadWay {
  /** The statements before the query. */
  readonly before: readonly string[];
  /** The clause after the query's table. */
  readonly asOf?: string;
  /** The timestamp that it asks for; absent if TiDB takes a new one. */
  readonly ts?: bigint;
}

export const AT_PRESENT: readonly ReadWay[] = [
  // A point get then takes no timestamp, and treats locks differently.
  { before: [] },
  { before: ['BEGIN PESSIMISTIC'] },
  { before: ['BEGIN OPTIMISTIC'] },
  { before: ['START TRANSACTION WITH CAUSAL CONSISTENCY ONLY'] },
  // TiDB gives this level a snapshot too, by other code.
  {
    before: [
      "SET tidb_skip_isolation_level_check = 1, transaction_isolation = 'SERIALIZABLE'",
      'BEGIN PESSIMISTIC',
    ],
  },
];

export function snapshotsAt(ts: bigint): ReadWay[] {
  const set = `SET tidb_snapshot = '${ts}'`;
  return [[set], [set, 'BEGIN OPTIMISTIC'], ['BEGIN PESSIMISTIC', set]].map((before) => ({
    before,
    ts,
  }));
}

/** @param ts without a logical part, which AS OF would drop */
export function staleReadsAt(ts: bigint): ReadWay[] {
  const clause = asOf(ts);
  const set = `SET TRANSACTION READ ONLY ${clause}`;
  return [
    { before: [], asOf: clause, ts },
    { before: ['SET autocommit = 0'], asOf: clause, ts },
    { before: [`START TRANSACTION READ ONLY ${clause}`], ts },
    { before: [set], ts },
    { before: [set, 'BEGIN'], ts },
  ];
}
