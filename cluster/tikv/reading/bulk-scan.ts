import { type Bound, prefixEnd } from '../../shared/key.ts';
import type { Engine } from '../columns/engine.ts';
import type { Leaf } from '../columns/leaf.ts';
import type { CopRequest, KeyRange } from '../request.ts';
import { BATCH_ROWS, type BulkGrouping, type ScannedRows } from './cop-program.ts';
import { FlatReading, flatCopiesOf } from './flat-rows.ts';

/** Ranges with fewer records are not worth a copy. */
const LONG_RANGE = 4096;

/** Visits the leaves of the range until the answer is false. */
type Walk = (visit: (leaf: Leaf, from: number, to: number) => boolean) => void;

/**
 * Answers a request for one long range from a copy of its rows (`flat-rows.ts`): they are lent, or
 * only those that are new are aggregated. The result is that of the plain scan in every field.
 * Undefined: the request needs the plain scan.
 */
export function bulkScan(
  engine: Engine,
  request: CopRequest,
  start: Bound,
  end: Bound,
): ScannedRows | undefined {
  const { ranges, program, columns } = request;
  if (ranges.length > 1 || request.descending || request.limit !== undefined) return undefined;
  const range = ranges[0] as KeyRange;
  // Rows with an id come at the end. Others change leaves all over, and a copy would only cost.
  if (range.space.keyKinds.length > 1 || range.space.keyKinds[0] !== 'int') return undefined;
  const grouping = program?.bulk?.(engine.strings);
  if (program !== undefined && grouping === undefined) return undefined;
  const copies = flatCopiesOf(engine.strings);
  // Only an aggregation gains enough to begin a copy.
  if (grouping === undefined && copies.at(range) === undefined) return undefined;
  const tree = engine.tree(range.space);
  if (tree.countRecords(start, end, LONG_RANGE) < LONG_RANGE) return undefined;
  const positions = copies.positions(range.space, columns, grouping !== undefined);
  if (positions === undefined) return undefined;
  const reading = new FlatReading(engine.strings, range, request.readTs, positions);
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
  // No batches are made, but EXPLAIN ANALYZE tells how many there would have been.
  const batchRows = Math.min(BATCH_ROWS, request.pageSize ?? BATCH_ROWS);
  let [batched, iterations] = [0, 1];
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
  const known = copy?.known?.name === name ? copy.known : undefined;
  const groups = grouping.groups(known?.added ?? reading.gathered(request.columns), known?.groups);
  if (copy !== undefined) copy.known = { name, groups, added: reading.noRows(request.columns) };
  const { columns, rows } = groups;
  const summaries = [
    { rows: reading.rows, iterations },
    { rows, iterations: 1 },
  ];
  const counts = { work: reading.rows, processedKeys: reading.rows, totalKeys: reading.records };
  return { columns, rows, warnings: [], summaries, resumeAt: undefined, ...counts };
}
