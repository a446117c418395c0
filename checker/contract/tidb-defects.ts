/**
 * The defects of TiDB that Wavetank has found. The table of `docs/3-reference/tidb-defects.md` is
 * generated from this list, and `known-defects.ts` marks the findings that match it.
 * That page also says how the versions were established.
 */

import { type AffectedReleases, QUOTA_PANIC } from '../../base/releases.ts';
import type { Circumstance } from './execution.ts';
import type { KnownDefect } from './finding.ts';
import type { Protocol } from './scenario.ts';

export interface TidbDefect extends KnownDefect, AffectedReleases {
  /** Without the trigger that a signature may end in. */
  readonly signatures: readonly [string, ...string[]];
  /** The triggers that may follow, in the order of a signature. */
  readonly triggers?: readonly string[];
  /** Its script in `examples/tidb-defects/`. */
  readonly script?: string;
  /** Present if nobody has looked for a public report. */
  readonly isNotSearched?: true;
  /** The operator that does not close its input. Only the plan tells such leaks apart. */
  readonly leavesInputOpen?: string;
  readonly needs?: DefectNeeds;
}

/** What a finding must show besides the signature, which other defects may share. */
export interface DefectNeeds {
  readonly sql?: RegExp;
  readonly plan?: RegExp;
  readonly observed?: RegExp;
  readonly stack?: RegExp;
  readonly protocol?: Protocol;
  readonly circumstance?: Circumstance;
  /** Absent: the storage may be full or not. */
  readonly hasFullStorage?: boolean;
  /** Whether KILL or a time limit stops the statement; absent: either. */
  readonly isKilled?: boolean;
}

export const LOST_BY_SPILL = /\b(?:STD|STDDEV\w*|VAR_POP|VAR_SAMP|VARIANCE|APPROX_\w+)\b/i;

/** A plan does not say which side is the outer one, so only a hint rules that out. */
const MAY_PROBE_OUTER_SIDE =
  /^(?!SELECT \/\*\+ HASH_JOIN_BUILD\(t\)(?!.* JOIN .* JOIN ).* (?:t LEFT|u RIGHT) JOIN )/;

/** A sort in TiDB, and a second operator there that holds rows. */
const SORT_BESIDE_HOLDER =
  /^(?=[\s\S]*Sort\S* +\S+ +root)(?:[\s\S]*?(?:Sort|TopN|HashAgg|Join|CTE_|Apply)\S* +\S+ +root){2}/;

export const CORRUPTING_UPSERT: TidbDefect = {
  signatures: ['worker panic: types.MyDecimal.Round'],
  description:
    'While a column is added or rewritten, INSERT … SELECT … ON DUPLICATE KEY UPDATE assigns the wrong columns of the query. It writes wrong values, or panics on a DECIMAL (v8.5.3, with `schema_changes`).',
  corruptsData: true,
  needs: {
    sql: /^INSERT\b.*\bSELECT\b.*\bON DUPLICATE KEY UPDATE\b/,
    observed: /\bwiden-column\b/,
  },
};

export const TIDB_DEFECTS: readonly TidbDefect[] = [
  {
    signatures: [
      'wrong result: missing rows in HashAgg',
      'worker panic: aggregate.parallelHashAggSpillHelper.processRow',
    ],
    description:
      'Variances and APPROX_… functions return no rows once a parallel aggregation spills. After another function they panic.',
    triggers: ['variance', 'APPROX'],
    script: 'stddev-no-rows.sql',
    issue: 70596,
    remark: 'for APPROX_PERCENTILE',
    since: 'v8.0.0',
    needs: { sql: LOST_BY_SPILL, circumstance: 'possible spill' },
  },
  {
    signatures: [
      'wrong result: missing rows in HashJoin or CTE',
      'wrong result: missing rows in CTE',
    ],
    description:
      'A join of a shared CTE loses rows, without an error, when the temporary storage is full.',
    triggers: ['full storage'],
    script: 'cte-loses-rows.sql',
    since: 'v5.1.0',
    needs: { plan: /CTEFullScan/, hasFullStorage: true, circumstance: 'possible spill' },
  },
  {
    signatures: [
      'wrong result: missing rows in MergeJoin',
      'worker panic: chunk.Chunk.AppendPartialRow',
    ],
    description:
      'A merge join ignores that its spill failed when the temporary storage is full, and loses rows or dereferences nil.',
    triggers: ['full storage'],
    needs: { plan: /MergeJoin/, hasFullStorage: true, circumstance: 'possible spill' },
  },
  {
    signatures: ['wrong result: missing rows in HashJoin'],
    description:
      'Once the optimized hash join has spilled all partitions, an outer join that probes with its outer side loses the rows with a NULL key or a false filter (v8.5.3).',
    triggers: ['full storage', 'KILL', 'slow reader', 'server limit'],
    isNotSearched: true,
    since: 'v8.4.0',
    needs: {
      sql: MAY_PROBE_OUTER_SIDE,
      plan: /HashJoin.*outer join/,
      circumstance: 'partitioned join spill',
    },
  },
  {
    signatures: ['wrong result: plans disagree in HashJoin'],
    description:
      'NOT IN returns a row twice if its subquery has a condition on only that row, which is false. It needs no quota (v8.5.3).',
    isNotSearched: true,
    needs: { plan: /Null-aware anti.*left cond:/ },
  },
  {
    signatures: ['wrong result: different rows in HashAgg'],
    description: 'JSON_OBJECTAGG of a binary column returns other values once it spills (master).',
    triggers: ['JSON'],
    isNotSearched: true,
    since: 'v8.0.0',
    needs: {
      sql: /\bJSON_OBJECTAGG\([^()]*\braw\)/i,
      hasFullStorage: false,
      circumstance: 'possible spill',
    },
  },
  {
    signatures: ['dead server: session.session.SetMemoryFootprintChangeHook'],
    description:
      'KILL QUERY crashes the server if the transaction of its session, such as a locking read, is then rolled back.',
    script: 'kill-crashes-server.sql',
    issue: 63956,
    since: 'v7.6.0',
    fixedIn: ['v8.5.5'],
    needs: { observed: /executor:1317/ },
  },
  {
    signatures: ['session panic: untyped cancellation'],
    description:
      'A statement that exceeds its quota ends in the bare panic "Out Of Memory Quota!".',
    issue: 32624,
    ...QUOTA_PANIC,
  },
  {
    signatures: ['session panic: session.session.SetMemoryFootprintChangeHook'],
    description:
      'A cancelled or killed locking read or write panics when its write buffer reports its size, as in its rollback, and loses its connection.',
    script: 'lock-then-breach.sql',
    issue: 63052,
    remark: 'it has the same frames',
    since: 'v7.6.0',
    needs: { observed: /executor:(?:8175|1317)/ },
  },
  {
    signatures: ['session panic: session.appendNewJob'],
    description:
      'A non-transactional statement (BATCH ON … DELETE) that exceeds its quota while it is divided into batches loses its connection (v8.5.3).',
    script: 'batch-delete.sql',
    isNotSearched: true,
    since: 'v7.6.0',
    needs: { observed: /executor:8175/ },
  },
  {
    signatures: ['session panic: executor.PrepareExec.Next'],
    description:
      'A statement that exceeds its quota while it is prepared by the binary protocol, such as an UPDATE with a join after other writes, loses its connection (v8.5.3).',
    isNotSearched: true,
    since: 'v7.6.0',
    needs: { observed: /executor:8175/, protocol: 'prepared' },
  },
  {
    signatures: ['session panic: executor.recordSet.NewChunk'],
    description:
      'KILL QUERY closes a result set before its first chunk, and the session then dereferences nil (v8.5.3).',
    issue: 64618,
    // Pull request 69383, of June 2026.
    fixedIn: ['v9.0.0'],
    needs: { observed: /nil pointer/, stack: /\(\*tidbResultSet\)\.NewChunk/ },
  },
  {
    signatures: ['session panic: chunk.DataInDiskByRows.Add'],
    description:
      'A cursor that fills the temporary storage loses its connection. Before v8.5.2 it also leaves its files.',
    script: 'cursor-full-storage.sql',
    issue: 59963,
    remark: 'for the files',
    since: 'v7.6.0',
    needs: {
      observed: /Out Of Quota For Local Temporary Space/,
      hasFullStorage: true,
      protocol: 'cursor',
    },
  },
  {
    signatures: [
      'session panic: core.PlanBuilder.replaceGroupingFunc',
      'worker panic: core.PlanBuilder.replaceGroupingFunc',
    ],
    description:
      'The planner dereferences nil for NOT EXISTS over a derived table with ROLLUP, under any quota.',
    isNotSearched: true,
    since: 'v7.2.0',
    needs: { sql: /^(?=.*\bNOT EXISTS\b).*\bROLLUP\b/is, observed: /nil pointer/ },
  },
  {
    signatures: ['worker panic: logicalop.LogicalSelection.windowIsTopN'],
    description:
      'With `tidb_opt_derive_topn`, the planner dereferences nil for a filter on ROW_NUMBER.',
    script: 'derived-topn-nil.sql',
    isNotSearched: true,
    since: 'v7.0.0',
    needs: { observed: /nil pointer/, sql: /\bROW_NUMBER\b/i },
  },
  {
    signatures: ['worker panic: ddl.worker.runReorgJob'],
    description:
      'A change of partitions dereferences nil if it cannot read the state of its backfill, as after a change of the DDL owner (v8.5.3 on TiKV, with `schema_changes`).',
    isNotSearched: true,
    since: 'v7.0.0',
    needs: { observed: /nil pointer/, stack: /doPartitionReorgWork/ },
  },
  {
    signatures: ['worker panic: meta.splitRangeInt64Max'],
    description: 'With a single CPU, the queue of automatic ANALYZE divides by zero (v8.5.3).',
    issue: 64450,
    since: 'v8.5.2',
    fixedIn: ['v9.0.0'],
    needs: { observed: /integer divide by zero/ },
  },
  {
    signatures: ['inconsistency: missing column'],
    description:
      'While MODIFY COLUMN rewrites a NOT NULL column, UPDATE and DELETE fail with "Data is corrupted" (v8.5.3 on TiKV, with `schema_changes`).',
    issue: 62531,
    // The release notes list the fix under issue 60264.
    fixedIn: ['v8.5.4'],
    needs: { sql: /^(?:UPDATE|DELETE)\b/, observed: /\bwiden-column\b/ },
  },
  CORRUPTING_UPSERT,
  {
    signatures: ['statements.responses: REPLACE/1062/change-partitions'],
    description:
      'While partitions change, REPLACE fails with a duplicate entry once the row is in both layouts. An optimistic transaction fails at its COMMIT (v8.5.3, with `schema_changes`).',
    since: 'v7.0.0',
  },
  {
    signatures: ['hang: sortexec.SortExec.Close'],
    description: 'A cancelled parallel sort hangs.',
    script: 'sort-hangs.sql',
    issue: 59655,
    since: 'v8.1.0',
    fixedIn: ['v8.5.2'],
    needs: { hasFullStorage: false, circumstance: 'cancellation' },
  },
  {
    signatures: ['hang: sortexec.SortExec.Close'],
    description:
      'A parallel sort that is closed during its spill waits for a worker whose rows nobody reads (from the source; not observed).',
    issue: 65672,
    since: 'v8.5.2',
    fixedIn: ['v9.0.0'],
    needs: { stack: /\[chan send\]:\n.*\(\*parallelSortSpillHelper\)\.spillImpl\.func/ },
  },
  {
    signatures: ['hang: aggregate.HashAggExec.Close'],
    description: 'An aggregation hangs in its spill when the temporary storage is full.',
    script: 'aggregation-hangs.sql',
    issue: 57546,
    remark: 'it is similar',
    since: 'v8.0.0',
    needs: { hasFullStorage: true, circumstance: 'possible spill' },
  },
  {
    signatures: ['hang: aggregate.HashAggExec.Close'],
    description:
      'An aggregation hangs if the workers of its spill fail more often than its result channel can hold, as when they spill a NULL of a JSON aggregate (v8.5.3; the cause is from the source).',
    since: 'v8.0.0',
    needs: { stack: /\[chan send\]:\n(?:.+\n)*?.*\(\*HashAggExec\)\.spill\.func/ },
  },
  {
    signatures: ['hang: executor.ShuffleExec.Next', 'hang: executor.shuffleReceiver.Next'],
    description: 'A parallel window in a correlated subquery hangs, under any quota.',
    script: 'window-in-subquery-hangs.sql',
    isNotSearched: true,
    needs: { plan: /Apply[\s\S]*Shuffle/ },
  },
  {
    signatures: ['hang: executor.PipelinedWindowExec.Next'],
    description:
      'A window in a correlated subquery loops forever if LIMIT has ended its previous evaluation early, under any quota (v8.5.3).',
    script: 'window-below-limit-hangs.sql',
    isNotSearched: true,
    needs: { plan: /Apply[\s\S]*Limit[\s\S]*Window/ },
  },
  {
    signatures: ['worker panic: aggregate.StreamAggExec.Close'],
    description:
      'A stream aggregation that is cancelled while it opens closes its input twice, so a sort, join, union or projection below it panics.',
    script: 'input-closed-twice.sql',
    issue: 37932,
    remark: 'for the older hash join',
    needs: { observed: /close of closed channel/, circumstance: 'cancellation' },
  },
  {
    signatures: ['worker panic: executor.ProjectionExec.Close'],
    description:
      'A projection that is cancelled while a recursive CTE or Apply opens it again is closed twice, and leaves its input open (v8.5.3).',
    isNotSearched: true,
    needs: {
      observed: /close of closed channel/,
      stack: /cteProducer\)\.closeProducer|ApplyExec\)\.fetchAllInners/,
      circumstance: 'cancellation',
    },
  },
  {
    signatures: ['worker panic: chunk.RowContainer.Close'],
    description:
      'A merge join that is cancelled while it opens panics when it is closed (master of February 2026).',
    isNotSearched: true,
    needs: { observed: /nil pointer dereference/, stack: /MergeJoinTable\)\.finish/ },
  },
  {
    signatures: ['worker panic: serialization.SerializeInterface'],
    description: 'JSON aggregates panic when they spill a NULL.',
    script: 'json-aggregate-null.sql',
    since: 'v8.0.0',
    needs: { sql: /\bJSON_\w+AGG\b/i, observed: /unexpected interface type/ },
  },
  {
    signatures: ['worker panic: serialization.SerializeBytesBuffer'],
    description: 'GROUP_CONCAT dereferences nil when it spills a group without a value.',
    script: 'group-concat-null.sql',
    issue: 61749,
    since: 'v8.0.0',
    fixedIn: ['v8.5.3'],
    needs: { sql: /\bGROUP_CONCAT\b/i, observed: /nil pointer/ },
  },
  {
    signatures: ['worker panic: chunk.DataInDiskByChunks.GetChunk'],
    description: 'TopN reads an empty spill file when the temporary storage is full.',
    script: 'topn-empty-file.sql',
    isNotSearched: true,
    since: 'v8.2.0',
    needs: { plan: /TopN/, observed: /with length 0/, hasFullStorage: true },
  },
  {
    signatures: ['worker panic: chunk.Column.GetBytes'],
    description: 'JSON_OBJECTAGG reads back an incomplete spill.',
    isNotSearched: true,
    since: 'v8.0.0',
    needs: { sql: /\bJSON_OBJECTAGG\b/i, circumstance: 'possible spill' },
  },
  {
    signatures: ['leak: goroutines in HashAgg'],
    description: 'A cancelled aggregation leaves the goroutines and files of its input.',
    script: 'aggregation-leaks.sql',
    leavesInputOpen: 'HashAgg',
    issue: 58004,
    fixedIn: ['v7.5.7', 'v8.5.1'],
    needs: { circumstance: 'cancellation' },
  },
  {
    signatures: ['leak: goroutines in TopN'],
    description: 'A cancelled TopN leaves the goroutines of its input.',
    script: 'topn-leaks.sql',
    leavesInputOpen: 'TopN',
    needs: { circumstance: 'cancellation' },
  },
  {
    signatures: ['leak: temporary files in Sort', 'leak: temporary files in TopN'],
    description: 'Sort and TopN leave files when the temporary storage is full.',
    script: 'sort-leaks-files.sql',
    issue: 63216,
    since: 'v8.0.0',
    fixedIn: ['v8.5.4'],
    needs: { hasFullStorage: true },
  },
  {
    signatures: ['leak: temporary files in TopN'],
    description: 'A TopN that is cancelled during a spill leaves the file that it writes (v8.5.3).',
    isNotSearched: true,
    since: 'v8.2.0',
    needs: { circumstance: 'cancellation' },
  },
  {
    signatures: ['leak: temporary files in Sort'],
    description:
      'A parallel sort that LIMIT closes during a spill leaves the file that it writes (v8.5.3; the cause is from the source).',
    isNotSearched: true,
    since: 'v8.0.0',
    needs: { plan: /Limit[\s\S]*Shuffle[\s\S]*Sort/, circumstance: 'possible spill' },
  },
  {
    signatures: ['excess memory: not cancelled in HashJoin'],
    description:
      'The optimized hash join counts up to 1,024 rows of each worker and partition only later, so wide rows are far above the quota before they spill (v8.5.3).',
    isNotSearched: true,
    since: 'v8.4.0',
    needs: { circumstance: 'partitioned join spill' },
  },
  {
    signatures: ['excess memory: not cancelled in TopN'],
    description:
      'A TopN that is due to spill passes no breach on, so others in its statement grow far above the quota (v8.5.3).',
    isNotSearched: true,
    since: 'v8.2.0',
    needs: { plan: /TopN\S* +\S+ +root[\s\S]*TopN\S* +\S+ +root/ },
  },
  {
    signatures: [
      'excess memory: not cancelled in Sort',
      'excess memory: not cancelled in RowContainer',
    ],
    description:
      'A parallel sort that holds a tenth of the quota answers every breach with a request to spill, even if it will never spill again. So others in its statement grow far above the quota (v8.5.3; the cause is from the source).',
    since: 'v8.0.0',
    needs: { plan: SORT_BESIDE_HOLDER },
  },
  {
    signatures: ['excess memory: untracked in Window'],
    description: 'A window keeps its partition outside the quota.',
    script: 'window-untracked.sql',
    issue: 70629,
  },
  {
    signatures: ['excess memory: untracked in Batch_Point_Get'],
    description: 'A batch point get keeps its rows outside the quota (master).',
    issue: 69526,
  },
  {
    signatures: ['excess memory: not cancelled in Cursor'],
    description:
      'A statement that is read through a cursor completes far above its quota (master).',
  },
  {
    signatures: ['wrong error: 1105 context canceled'],
    description: 'KILL or a time limit gives error 1105 instead of 1317 or 3024.',
    script: 'context-canceled.sql',
    issue: 68097,
    needs: { isKilled: true },
  },
  {
    signatures: ['wrong error: 1105 context canceled'],
    description:
      'An index hash join or index merge join that exceeds its quota can give error 1105 instead of 8175 (v8.5.3 on TiKV).',
    isNotSearched: true,
    needs: { plan: /Index(?:Hash|Merge)Join/, isKilled: false, circumstance: 'memory limit' },
  },
  {
    signatures: [
      'wrong error: 1105 indexHashJoinInnerWorker.doJoinUnordered failed',
      'wrong error: 1105 indexHashJoinInnerWorker.doJoinInOrder failed',
    ],
    description:
      'A worker of a cancelled index hash join that waits for a free chunk replaces the error of the cancellation with its own (v8.5.3; the cause is from the source).',
    issue: 23897,
    remark: 'it has the same message',
    needs: { plan: /IndexHashJoin/, circumstance: 'cancellation' },
  },
  {
    signatures: ['wrong error: 8133 on consistent data'],
    description:
      'A locking point get that has lost the lock of its index key reports a row that was deleted meanwhile as an inconsistency (v8.5.3 on TiKV).',
    isNotSearched: true,
    needs: {
      stack: /\(\*PointGetExecutor\)\.Next[\s\S]*\(\*ExecStmt\)\.handlePessimistic/,
      circumstance: 'lost lock',
    },
  },
  {
    signatures: ['wrong error: killing the query closed its connection'],
    description: 'KILL QUERY closes the connection if the statement has just ended.',
    script: 'kill-closes-connection.sql',
    issue: 57840,
    // The release notes list the fix under issue 65447.
    fixedIn: ['v8.5.6'],
    needs: { observed: /after the KILL/ },
  },
  {
    signatures: ['wrong error: 1317 Query execution was interrupted'],
    description:
      'A memory limit is reported as KILL if the statement is waiting for a slow coprocessor response.',
    isNotSearched: true,
    needs: { isKilled: false, circumstance: 'memory limit' },
  },
];
