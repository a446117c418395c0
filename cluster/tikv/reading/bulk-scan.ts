/**
 * # The fast path
 *
 * The ledger's verification aggregates a whole table and joins the result with the same table,
 * again and again, while the table only grows. The fast path avoids redoing the work for old rows.
 * It saves real CPU time only: results, tracked bytes and virtual costs equal those of a plain
 * scan, and so does the trace hash (`cluster/fast-path.test.ts`).
 *
 * **In the store.** It applies to one long range of a table whose key is a single integer, such as
 * a hidden row id, because such a table mostly grows at its end. When a request groups the range by
 * a string with COUNT, MIN or MAX, the visible rows are copied into contiguous arrays, a *flat
 * copy*, which all stores share (`flat-copies.ts`). A scan still walks the leaves of its own
 * replica (`flat-reading.ts`). Each leaf remembers where its rows are in the copy, and Lock records
 * do not invalidate that. Any other leaf is compared with the copy value by value, so a corrupt
 * replica still returns corrupt rows. New rows are appended in place. Plain scans return zero-copy
 * views of the copy, and an aggregation merges only the new rows into its previous result. After an
 * update or a delete it starts from scratch.
 *
 * **In the response.** A column whose array the store will return again says so in its field
 * `shared` (`shared/columns/shared-array.ts`). That field is all that the two sides agree on.
 *
 * **In TiDB.** Operators cache in `shared` what they derive from the rows:
 *
 * - their size in bytes (`tidb/memory/chunk-bytes.ts`);
 * - the final worker of each group (`group-key.ts` and `hash/partial-groups.ts` in
 *   `tidb/executor/aggregate/`);
 * - the rows that are below the maximum of their group, which a join skips until a maximum
 *   decreases (`tidb/executor/join/unique-table.ts`).
 *
 * **The switch** is `ClusterOptions.fastPath`. When it is false, the stores get no `FlatCopies`, so
 * every request is a plain scan and no response refers to a copy.
 */
import { share } from '../../shared/columns/column-view.ts';
import { type Bound, prefixEnd } from '../../shared/key.ts';
import type { Engine } from '../columns/engine.ts';
import type { Leaf } from '../columns/leaf.ts';
import type { CopRequest, KeyRange } from '../request.ts';
import { BATCH_ROWS, type BulkGrouping, type ScannedRows } from './cop-program.ts';
import type { FlatCopies } from './flat-copies.ts';
import { FlatReading } from './flat-reading.ts';

/** Ranges with fewer records are not worth a copy. */
const LONG_RANGE = 4096;

/** Visits the leaves of the range until `visit` returns false. */
type Walk = (visit: (leaf: Leaf, from: number, to: number) => boolean) => void;

/** Serves a request from a flat copy. Returns undefined if the request needs the plain scan. */
export function bulkScan(
  engine: Engine,
  copies: FlatCopies,
  request: CopRequest,
  start: Bound,
  end: Bound,
): ScannedRows | undefined {
  const { ranges, program, columns } = request;
  if (ranges.length > 1 || request.descending || request.limit !== undefined) return undefined;
  const range = ranges[0] as KeyRange;
  // Rows with an id are appended. With other keys, inserts change leaves all over the range.
  if (range.space.keyKinds.length > 1 || range.space.keyKinds[0] !== 'int') return undefined;
  const grouping = program?.bulk?.(engine.strings);
  if (program !== undefined && grouping === undefined) return undefined;
  // Only an aggregation saves enough to justify a new copy.
  if (grouping === undefined && copies.at(range) === undefined) return undefined;
  const tree = engine.tree(range.space);
  if (tree.countRecords(start, end, LONG_RANGE) < LONG_RANGE) return undefined;
  const positions = copies.positions(range.space, columns, grouping !== undefined);
  if (positions === undefined) return undefined;
  const reading = new FlatReading(copies, engine.strings, range, request.readTs, positions);
  const walk: Walk = (visit) => tree.eachLeaf(start, end, visit);
  return grouping ? groupsOf(reading, walk, request, grouping) : rowsOf(reading, walk, request);
}

function rowsOf(reading: FlatReading, walk: Walk, request: CopRequest): ScannedRows {
  const { pageSize = Number.POSITIVE_INFINITY } = request;
  let resumeAt: string | undefined;
  walk((leaf, from, to) => {
    const last = reading.nthVisible(leaf, from, to, pageSize - reading.rows);
    reading.take(leaf, from, last === undefined ? to : last + 1);
    if (last !== undefined) resumeAt = prefixEnd(leaf.keyAt(last));
    return last === undefined;
  });
  if (request.pageSize === undefined) reading.keep();
  const { columns, rows } = reading.gathered(request.columns);
  const counts = { work: 0, processedKeys: rows, totalKeys: reading.records };
  return { columns, rows, warnings: [], summaries: [], resumeAt, ...counts };
}

function groupsOf(
  reading: FlatReading,
  walk: Walk,
  request: CopRequest,
  grouping: BulkGrouping,
): ScannedRows | undefined {
  // No batches are made, but EXPLAIN ANALYZE reports how many there would have been.
  const batchRows = Math.min(BATCH_ROWS, request.pageSize ?? BATCH_ROWS);
  let batched = 0;
  let iterations = 1;
  walk((leaf, from, to) => {
    reading.take(leaf, from, to);
    if (reading.rows - batched < batchRows) return true;
    batched = reading.rows;
    iterations++;
    return true;
  });
  if (reading.rows === 0) return undefined;
  if (reading.rows > batched) iterations++;
  const copy = reading.keep();
  const name = `${grouping.name} of ${request.columns}`;
  const known = copy?.aggregation?.name === name ? copy.aggregation : undefined;
  const groups = grouping.groups(known?.added ?? reading.gathered(request.columns), known?.groups);
  if (copy !== undefined) {
    for (const column of groups.columns) share(column, 'aggregation');
    copy.aggregation = { name, groups, added: reading.noRows(request.columns) };
  }
  const { columns, rows } = groups;
  const summaries = [
    { rows: reading.rows, iterations },
    { rows, iterations: 1 },
  ];
  const counts = { work: reading.rows, processedKeys: reading.rows, totalKeys: reading.records };
  return { columns, rows, warnings: [], summaries, resumeAt: undefined, ...counts };
}
