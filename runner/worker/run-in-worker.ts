import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { RunOptions } from '../settings/options.ts';
import { isForeign, reserve } from '../store/claim/own-files.ts';
import { StoreError } from '../store/store-error.ts';
import { findingOnDisk } from './finding-on-disk.ts';
import type { Reporting } from './task.ts';
import type { WorkerPool } from './worker-pool.ts';
import type { TaskEnd, TaskLimits } from './worker-process.ts';

export type RunEnd =
  | { readonly kind: 'verdict'; readonly summary: RunSummary }
  | Exclude<TaskEnd, { readonly kind: 'answered' | 'unwritable' }>;

/**
 * Performs a run in a worker process.
 *
 * 1. An invalid run stays invalid however its worker exits, because the finding is on disk.
 * 2. A reused worker may have crashed because of an earlier task, so the run is repeated in a fresh
 *    process and that result counts.
 *
 * Throws a `StoreError` if the store cannot be written, which is not a result of the run.
 */
export async function runInWorker(
  pool: WorkerPool,
  options: RunOptions,
  out: string,
  limits: TaskLimits,
  reporting: Reporting = {},
): Promise<RunEnd> {
  const task = { run: options, out, reporting };
  const since = new Date().toISOString();
  const attempt = async (alone: boolean): Promise<[RunEnd, warm: boolean]> => {
    const end = await pool.perform(task, limits, alone);
    if (end.kind === 'answered') return [settle(end), end.warm];
    const finding = await findingOnDisk(out, { since, options });
    if (finding !== undefined) return [{ kind: 'verdict', summary: finding.summary }, end.warm];
    if (end.kind === 'unwritable') throw new StoreError(end.path, new Error(end.why));
    return [end, end.warm];
  };
  const [end, warm] = await attempt(false);
  if (!warm || (end.kind !== 'crashed' && end.kind !== 'killed')) return end;
  const [again] = await attempt(true);
  // A run that was cut short may not have reached the point of the crash.
  const isCut = again.kind === 'verdict' && again.summary.endedEarly !== undefined;
  return isCut && again.summary.verdict !== 'invalid' ? end : again;
}

function settle(end: Extract<TaskEnd, { readonly kind: 'answered' }>): RunEnd {
  const { answer, late } = end;
  if (answer.schema !== 'wavetank.run/1')
    throw new Error(`unexpected response to a run: ${answer.schema}`);
  if (!wasInterrupted(answer) || passedUntilInterrupt(answer)) {
    return { kind: 'verdict', summary: answer };
  }
  return late === undefined ? { kind: 'stopped' } : { kind: 'hung', cause: late, stderr: '' };
}

/** Whether a run that was asked to finish passed every check for the time that it covered. */
export function passedUntilInterrupt({ endedEarly, checks, operations }: RunSummary): boolean {
  if (endedEarly?.reason !== 'interrupt' || operations.ok === 0) return false;
  if (checks.some(({ isCutShort }) => isCutShort)) return false;
  return checks.every(({ name, verdict }) => verdict === 'valid' || name === 'run.complete');
}

/** Whether a run was interrupted before it found a violation. */
function wasInterrupted({ verdict, interrupted }: RunSummary): boolean {
  return verdict === 'unknown' && interrupted === true;
}

/** Appends the standard error of a failed worker to `worker.log`. */
export function keepStderr(out: string, stderr: string): void {
  const path = join(out, 'worker.log');
  if (stderr === '' || isForeign(path)) return;
  StoreError.guard(out, () => {
    mkdirSync(out, { recursive: true });
    reserve(path);
    appendFileSync(path, `${stderr}\n`);
  });
}
