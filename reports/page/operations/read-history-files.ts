import { count } from '../../../base/counted.ts';
import type { Op } from '../../../checker/history.ts';
import { shortened } from '../../drawing/operations/excerpt.ts';

/** More would exhaust the memory of a browser's tab. */
const OPERATIONS_MAX = 1_000_000;
/** A run writes segments of 64 MiB. */
const FILE_BYTES_MAX = 128 * 2 ** 20;

/** The operations of the history files that a reader has picked. Rejects with what is wrong. */
export async function readHistoryFiles(files: readonly File[]): Promise<Op[]> {
  const operations = new Map<number, Op>();
  for (const file of files) {
    const notHistory = new Error(`${file.name} is not a history file; pick history-000.ndjson`);
    if (file.size > FILE_BYTES_MAX) throw notHistory;
    const text = await textOf(file).catch(() => Promise.reject(notHistory));
    // A kill may have torn the last line, which then has no line break.
    const lines = text.split('\n').slice(0, -1);
    if (lines.length === 0) throw notHistory;
    if (operations.size + lines.length > OPERATIONS_MAX)
      throw new Error(`these files have over ${count(OPERATIONS_MAX)} operations; pick fewer`);
    for (const line of lines.filter((one) => one.trim() !== '')) {
      const op = operationIn(line);
      if (op === undefined) throw notHistory;
      operations.set(op.index, shortened(op));
    }
  }
  return [...operations.values()].sort((a, b) => a.index - b.index);
}

function textOf(file: File): Promise<string> {
  if (!file.name.endsWith('.gz')) return file.text();
  return new Response(file.stream().pipeThrough(new DecompressionStream('gzip'))).text();
}

function operationIn(line: string): Op | undefined {
  try {
    const op = JSON.parse(line) as Op;
    const numbers = [op.index, op.process, op.invokedAtUs, op.completedAtUs];
    return numbers.every(Number.isFinite) && typeof op.f === 'string' ? op : undefined;
  } catch {
    return undefined;
  }
}
