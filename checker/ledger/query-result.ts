import type { ExecutionRecord } from '../contract/execution.ts';
import type { ReaderQueryValue } from './ledger-ops.ts';

/** The operator that holds the rows in each kind of query of the readers and the probe. */
const OPERATOR_OF: Readonly<Record<string, string>> = {
  sort: 'Sort',
  join: 'HashJoin',
  aggregate: 'HashAgg',
  distinct: 'HashAgg',
};

/** The digest of a long result is its row count followed by a hash. */
export function withoutHash(digest: string): string {
  return digest === '' ? 'no row' : digest.replace(/^(\d+ rows), .*/, '$1');
}

/** The two results of a query as the judge takes them, so that they get the search's signature. */
export function comparisonOf(value: ReaderQueryValue): ExecutionRecord {
  const { kind, quota, answer = '', unlimited = '', mismatch } = value;
  // The aggregation above the join returns its one row whatever the join does.
  const operator = kind === 'join' && answer === '' ? 'HashAgg' : OPERATOR_OF[kind];
  const losesRows = operatorRows(kind, answer) < operatorRows(kind, unlimited);
  return {
    sql: mismatch?.statement.sql ?? '',
    quotaBytes: quota ?? 0,
    ending: 'completed',
    result: answer === unlimited ? 'same' : 'different',
    difference: `${withoutHash(answer)} instead of ${withoutHash(unlimited)}`,
    ...(operator && { attribution: { operators: [operator], losesRows } }),
  };
}

/** A sort returns its rows. The other queries count those of their operator in the first value. */
function operatorRows(kind: string, digest: string): number {
  if (kind === 'sort' && digest.startsWith('(')) return digest.split(') (').length;
  return Number(/\d+/.exec(digest)?.[0] ?? 0);
}
