/** How a statement can need less memory, by its kind and by the operator that held the most. */

import { atLeast } from '../../base/releases.ts';
import { firstWordOf, kindOf, verbOf } from '../../base/sql-text/kind.ts';
import { codeTokensOf, functionAt, mentions } from '../../base/sql-text/tokens.ts';
import type { Operator } from './operators.ts';

interface Advised {
  /** Empty if it is unknown. */
  readonly sql: string;
  /** The largest first; empty if the plan is unknown. */
  readonly operators: readonly Operator[];
  readonly version?: string | undefined;
  readonly isInTransaction?: boolean;
}

export const SMALLER_BATCHES = 'smaller batches: fewer rows in each statement and each transaction';

const OF_OPERATORS: readonly (readonly [id: RegExp, advice: string])[] = [
  [
    /^HashAgg/,
    'an index on the grouped columns, with the hint STREAM_AGG(), which holds one group',
  ],
  [/^(?:Sort|TopN)/, 'an index in the order of the sort, which then holds no rows'],
  [/^HashJoin/, 'an index on the join key, with the hint INL_JOIN(), which builds no hash table'],
  [/^Index\w*Join/, 'a lower tidb_index_join_batch_size'],
  [/^(?:\w+Reader|IndexLookUp|IndexMerge)_/, 'a lower tidb_distsql_scan_concurrency'],
];
const WRITERS = ['Insert', 'Update', 'Delete', 'LoadData'];

export function statementAdvice(advised: Advised): string[] {
  const { id = '' } = advised.operators[0] ?? {};
  const ofOperator = OF_OPERATORS.find(([pattern]) => pattern.test(id))?.[1];
  return [
    ...(isWrite(advised.sql) || WRITERS.some((name) => id.startsWith(name))
      ? [batches(advised)]
      : []),
    ...(ofOperator === undefined ? [] : [ofOperator]),
  ];
}

function isWrite(sql: string): boolean {
  return ['write', 'commit'].includes(kindOf(sql)) || firstWordOf(sql) === 'load';
}

/** BATCH refuses some of these, and would apply the others to each batch alone. */
const ACROSS_ROWS = [
  'group by',
  'distinct',
  'over',
  'union',
  'except',
  'intersect',
  'order by',
  'limit',
];
const AGGREGATES = ['count', 'sum', 'avg', 'min', 'max', 'group_concat'];

/** Source of what BATCH accepts: TiDB `session/nontransactional.go`. */
function batches({ sql, version, isInTransaction }: Advised): string {
  if (firstWordOf(sql) === 'batch') return 'smaller batches: a lower LIMIT after BATCH';
  const [verb, tokens] = [verbOf(sql), codeTokensOf(sql)];
  const readsRows = verb === 'delete' || verb === 'update' || mentions(tokens, 'select');
  if (!readsRows) return SMALLER_BATCHES;
  const isAcrossRows =
    mentions(tokens, ...ACROSS_ROWS) ||
    tokens.some((_, at) => AGGREGATES.includes(functionAt(tokens, at) ?? ''));
  const hasBatch = atLeast(version, verb === 'delete' ? [6, 1] : [6, 5]);
  if (isAcrossRows || !hasBatch || firstWordOf(sql) === 'with')
    return 'batches: one transaction for each range of a key, chosen so that it divides no group of rows';
  const column =
    verb === 'update' ? 'an indexed column that it does not change' : 'an indexed column';
  const where = isInTransaction ? ', outside the transaction' : '';
  return `batches, each of which commits alone${where}: BATCH ON id LIMIT 2000 ${verb.toUpperCase()} …, with ${column} for id`;
}
