import type { OpWith } from '../history.ts';
import { LEDGER_F, type ProbeValue, type ReaderQueryValue } from './ledger-ops.ts';

/**
 * A summary of the queries that the readers and the quota probe ran with and without a quota. Only
 * those with two different results are kept.
 */
export class QueryLog {
  compared = 0;
  /** Compared results of the readers. */
  comparedByReaders = 0;
  /** Compared results of the probe that were spilled to disk. */
  spilled = 0;
  readonly different: OpWith<ReaderQueryValue>[] = [];
  latestOfReaders: OpWith<ReaderQueryValue> | undefined = undefined;

  add(op: OpWith<ProbeValue>): void {
    const { f, outcome, value } = op;
    if (f === LEDGER_F.reading) this.latestOfReaders = op;
    if (outcome !== 'ok' || value?.answer === undefined || value.unlimited === undefined) return;
    this.compared++;
    if (f === LEDGER_F.reading) this.comparedByReaders++;
    if ((value.diskBytes ?? 0) > 0) this.spilled++;
    if (value.answer !== value.unlimited) this.different.push(op);
  }
}
