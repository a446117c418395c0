import type { Column } from '../../shared/columns/column.ts';
import { hasNull } from '../../shared/columns/column-nulls.ts';
import { type Bound, prefixEnd } from '../../shared/key.ts';
import type { Engine } from '../columns/engine.ts';
import type { PickedRows } from '../columns/settled-rows.ts';
import type { CopRequest, KeyRange } from '../request.ts';
import { BATCH_ROWS, type ScannedRows } from './cop-program.ts';
import { FlatReading } from './flat-rows.ts';
import { GatheredRows } from './gathered-rows.ts';

/** Ranges with fewer records are not worth a copy. */
const LONG_RANGE = 4096;

/**
 * Answers a request for one long range without handing its rows to the program batch by batch:
 * they are lent from a copy (`flat-rows.ts`), and only those that are new are aggregated. Batches
 * and pages are counted as the plain scan would make them, and the result is the same in every
 * field. Undefined: the request needs the plain scan.
 */
export function bulkScan(
  engine: Engine,
  request: CopRequest,
  start: Bound,
  end: Bound,
): ScannedRows | undefined {
  const { ranges, descending, readTs, pageSize = Number.POSITIVE_INFINITY } = request;
  const rule =
    ranges.length > 1 || descending ? undefined : request.program?.bulk?.(engine.strings);
  if (rule === undefined) return undefined;
  const range = ranges[0] as KeyRange;
  const tree = engine.tree(range.space);
  if (tree.countRecords(start, end, LONG_RANGE) < LONG_RANGE) return undefined;
  const reading = new FlatReading(engine.strings, range, readTs, request.columns);
  const filters = 'notNull' in rule;
  const paged = filters && request.pageSize !== undefined;
  const batchRows = Math.min(BATCH_ROWS, pageSize);
  let [totalKeys, batched, iterations] = [0, 0, 1];
  let resumeAt: string | undefined;
  tree.eachLeaf(start, end, (leaf, from, to) => {
    reading.take(leaf, from, to);
    totalKeys += to - from;
    if (reading.rows - batched < batchRows) return true;
    batched = reading.rows;
    iterations++;
    if (paged && batched >= pageSize) resumeAt = prefixEnd(leaf.keyAt(to - 1));
    return resumeAt === undefined;
  });
  const scanned = reading.rows;
  if (scanned === 0) return undefined;
  if (scanned > batched) iterations++;
  const copy = paged ? undefined : reading.kept();
  const copied = copy && request.columns.map((at) => copy.columns[at] as Column);
  let result: PickedRows = { columns: copied ?? reading.gathered(request.columns), rows: scanned };
  if (!filters) {
    const name = `${rule.name} of ${request.columns}`;
    const known = copy?.known?.name === name ? copy.known : undefined;
    if (known?.added.rows === 0) result = known.groups;
    else result = rule.groups(known?.added ?? result, known?.groups);
    const added = new GatheredRows(range.space, request.columns, engine.strings);
    if (copy !== undefined) copy.known = { name, groups: result, added };
  } else if (rule.notNull.some((at) => hasNull(result.columns[at] as Column, scanned))) {
    return undefined;
  }
  const { columns, rows } = result;
  const summaries = [
    { rows: scanned, iterations },
    { rows, iterations: filters ? iterations : 1 },
  ];
  const counts = { work: scanned, processedKeys: scanned, totalKeys };
  return { columns, rows, warnings: [], summaries, resumeAt, ...counts };
}
