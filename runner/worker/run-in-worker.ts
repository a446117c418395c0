import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { RunSummary } from '../../reports/model/run-report.ts';
import type { RunOptions } from '../settings/options.ts';
import { StoreError } from '../store/store-error.ts';
import { findingOnDisk } from './finding-on-disk.ts';
import { isRunSummary } from './task.ts';
import type { WorkerPool } from './worker-pool.ts';
import type { TaskEnd, TaskLimits } from './worker-process.ts';

export type RunEnd =
  | { readonly kind: 'judged'; readonly summary: RunSummary }
  | Exclude<TaskEnd, { readonly kind: 'answered' | 'unwritable' }>;

/**
 * Runs in a worker process, and concludes from its end how the run ended:
 *
 * 1. A run that was found invalid stays so, however its worker ended: the finding is on disk.
 * 2. A worker that died may have died of an earlier task: the run is repeated in a process of its
 *    own, and the second result counts.
 *
 * Throws a `StoreError` when the store cannot be written, which says nothing about the run.
 */
export async function runInWorker(
  pool: WorkerPool,
  options: RunOptions,
  out: string,
  limits: TaskLimits,
): Promise<RunEnd> {
  const { isBrief = false } = limits;
  const task = { run: options, out, isBrief };
  const since = new Date().toISOString();
  const attempt = async (alone: boolean): Promise<[RunEnd, warm: boolean]> => {
    const end = await pool.perform(task, limits, alone);
    if (end.kind === 'answered') return [settle(end, limits), end.warm];
    const finding = await findingOnDisk(out, { since, options });
    if (finding !== undefined) return [{ kind: 'judged', summary: finding.summary }, end.warm];
    if (end.kind === 'unwritable') throw new StoreError(end.path, new Error(end.why));
    return [end, end.warm];
  };
  const [end, warm] = await attempt(false);
  if (!warm || (end.kind !== 'crashed' && end.kind !== 'killed')) return end;
  const [again] = await attempt(true);
  return again;
}

function settle(end: Extract<TaskEnd, { readonly kind: 'answered' }>, limits: TaskLimits): RunEnd {
  const { answer, late } = end;
  if (!isRunSummary(answer)) throw new Error(`a run was answered by ${answer.schema}`);
  if (!wasInterrupted(answer)) return { kind: 'judged', summary: answer };
  if (limits.stop.aborted && !late) return { kind: 'stopped' };
  const cause = `no result within ${limits.timeoutMs / 1000} s of wall time`;
  return { kind: 'hung', cause, stderr: '' };
}

/** Whether a run was ended before its time, and found nothing wrong up to then. */
function wasInterrupted({ verdict, checks }: RunSummary): boolean {
  if (verdict !== 'unknown') return false;
  return checks.some(
    ({ name, cause }) => name === 'run.complete' && cause.startsWith('interrupted'),
  );
}

/** Adds the standard error of a worker that failed to `worker.log` in a folder. */
export function keepStderr(out: string, stderr: string): void {
  if (stderr === '') return;
  StoreError.guard(out, () => {
    mkdirSync(out, { recursive: true });
    appendFileSync(join(out, 'worker.log'), `${stderr}\n`);
  });
}
