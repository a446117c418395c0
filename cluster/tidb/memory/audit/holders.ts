/** Everything that tracks memory, with what it holds. The audit recomputes each. */
export const HOLDERS = {
  responses: 'its pending and decoded responses',
  lookup: 'its handles and records',
  container: 'its rows in memory',
  file: 'its spill file',
  'join-table': 'its hash table',
  'join-batch': 'its batch of outer and inner rows',
  'semi-join': 'the rows of its build side',
  'set-difference': 'its distinct rows',
  subquery: 'the result of a subquery',
  sort: 'its rows to sort',
  'top-n': 'its top rows',
  'hash-groups': 'its groups',
  'projected-chunks': 'the chunks of its workers',
  'stream-group': 'its open group',
  'dml-input': 'its input rows',
  'write-buffer': "the transaction's write buffer",
} as const;

export type Holder = keyof typeof HOLDERS;

/** Memory that TiDB holds without tracking it, so the simulation does not track it either. */
export const EXEMPTIONS = {
  'window-partition': 'the partitions of a Window',
  'shuffle-queue': 'the queues of a Shuffle',
  'locked-keys': 'the keys of a SelectLock',
  'point-rows': 'the rows of a point get',
  'own-changes': 'the rows of a UnionScan',
  'system-table': 'the rows of a system table',
  'lookup-map': 'the hash table of an index join',
  'distinct-cte': 'the hash table of a CTE with UNION DISTINCT',
} as const;

export type Exemption = keyof typeof EXEMPTIONS;

/** One kind of memory that an operator keeps from one chunk to the next. */
export type Holding = Holder | Exemption;
