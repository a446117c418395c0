/** What has happened to an execution, in the terms of the descriptions of known defects. */
import { ER } from '../../base/error-codes.ts';
import { codeOf, isOutOfSpace } from '../errors/errors.ts';
import {
  type Circumstance,
  type ExecutionRecord,
  hasResult,
  isBreaching,
  wroteToDisk,
} from './execution.ts';
import { triggerOf } from './triggers.ts';

/** The share of its quota from which an aggregation spills. Source: TiDB `util/memory`. */
const SOFT_LIMIT = 0.8;

const APPLIES: Readonly<Record<Circumstance, (record: ExecutionRecord) => boolean>> = {
  'memory limit': (record) =>
    isBreaching(record) ||
    record.wasKilledByLimit === true ||
    record.scenario?.event === 'server limit',
  'possible spill': mayHaveSpilled,
  // The older hash join logs its spill as that of a row container.
  'partitioned join spill': ({ spilledBy = [] }) => spilledBy.includes('HashJoin'),
  cancellation: wasCancelled,
  'full storage': ({ error = '' }) => isOutOfSpace(error),
  'lost lock': ({ mayHaveLostLock }) => mayHaveLostLock === true,
};

export function circumstancesOf(record: ExecutionRecord): readonly Circumstance[] {
  const all = Object.keys(APPLIES) as Circumstance[];
  return record.circumstances ?? all.filter((name) => APPLIES[name](record));
}

/** A spill of no bytes shows only in the log, so only a low peak rules one out. */
function mayHaveSpilled(record: ExecutionRecord): boolean {
  const { memoryBytes = Infinity, quotaBytes } = record;
  return (
    wroteToDisk(record) ||
    (quotaBytes === 0 ? memoryBytes === Infinity : memoryBytes >= SOFT_LIMIT * quotaBytes)
  );
}

/** By a memory limit or a kill, which a statement that is overdue gets too. */
function wasCancelled(record: ExecutionRecord): boolean {
  const { ending, event, error = '' } = record;
  if (triggerOf(event) === 'KILL' || event === 'disconnect') return true;
  // The signal may stop only a worker, while the statement completes without it.
  if (record.wasKilledByLimit) return true;
  if (hasResult(record) || isOutOfSpace(error)) return false;
  const isOverdue = ending === 'hung' || ending === 'timed out';
  return isOverdue || isBreaching(record) || codeOf(error) === ER.QUERY_INTERRUPTED;
}
