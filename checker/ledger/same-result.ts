import { count } from '../../base/counted.ts';
import { type Message, say } from '../../rules/message.ts';
import type { CheckCollector } from '../check.ts';
import { variantOf } from '../contract/contract-checker.ts';
import { involved } from '../evidence-parts.ts';
import type { LedgerLog } from './ledger-log.ts';
import type { ReaderQueryValue } from './ledger-ops.ts';
import { comparisonOf, withoutHash } from './query-result.ts';

/**
 * A query returns the same rows under a quota as without one, at the same snapshot: throttling and
 * spilling must not change a result.
 */
export function checkSameResult(collector: CheckCollector, log: LedgerLog): number {
  const { compared, comparedByReaders, spilled, different, latestOfReaders: last } = log.queries;
  for (const { index, f, value, completedAtUs } of different) {
    const { kind, quota, answer = '', unlimited = '', mismatch } = value as ReaderQueryValue;
    const under = quota === null ? 'a memory quota' : say`a memory quota of ${{ bytes: quota }}`;
    // Either of its two operators may be at fault.
    const query = kind === 'join' ? 'aggregation over a join' : `${kind} query`;
    const text = say`with ${under} the ${query} returned ${difference(answer, unlimited)}`;
    collector.add(completedAtUs, () => ({
      message: say`${text} (${f} #${index})`,
      ...variantOf(comparisonOf(value as ReaderQueryValue)),
      ops: [index],
      evidence: {
        kind: 'symptom',

        expected: `${withoutHash(unlimited)}, as without a quota`,
        observed: withoutHash(answer),
        transactions: [
          involved({ f, index }, 'ran the query with and without a quota, at one snapshot'),
        ],
        ...mismatch,
      },
    }));
  }
  if (spilled > 0) collector.note = `${spilled} of the results under a lowered quota were spilled`;
  // The readers were requested explicitly, so a run in which none succeeds has missed its purpose.
  if (log.contract.memoryMix !== undefined && comparedByReaders === 0) {
    collector.inconclusive(
      last === undefined
        ? 'the run ended before the first query of a reader'
        : `no query of a reader succeeded; the latest error was: ${last.error ?? ''}`,
    );
  }
  return compared;
}

/** The first value that differs. Of a long result only the row count and a hash are known. */
function difference(actual: string, expected: string): Message {
  if (actual.startsWith('(') !== expected.startsWith('(') || actual === '' || expected === '') {
    return say`${{ value: withoutHash(actual) }} instead of ${{ value: withoutHash(expected) }}`;
  }
  const [rows = actual] = actual.split(',');
  const [expectedRows = expected] = expected.split(',');
  if (!actual.startsWith('(')) {
    const rowsOf = (digest: string) => ({ count: Number.parseInt(digest, 10), unit: 'row' });
    return rows === expectedRows
      ? say`${rowsOf(rows)} that differ from those without it`
      : say`${rowsOf(rows)} instead of ${count(Number.parseInt(expectedRows, 10))}`;
  }
  const found = valuesOf(actual);
  const values = valuesOf(expected);
  const at = found.findIndex((value, i) => value !== values[i]);
  return say`${{ value: found[at] ?? 'fewer values' }} instead of ${{ value: values[at] ?? expected }}`;
}

/** `(7, 'a') (8, 'b')` → `7`, `'a'`, `8`, `'b'`. */
function valuesOf(rows: string): string[] {
  return rows.split(/[(), ]+/).filter((value) => value !== '');
}
