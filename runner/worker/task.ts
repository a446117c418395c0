import type { RunSummary } from '../../reports/model/run-report.ts';
import type { ReplayAnswer } from '../run/replay.ts';
import type { Branch, TrialAnswer } from '../run/trial.ts';
import type { RunOptions } from '../settings/options.ts';

/** Task of a worker process. Plain JSON. */
export type WorkerTask =
  /** Run this, and keep it in a folder below `out`; `isBrief`: nobody will read its report. */
  | { readonly run: RunOptions; readonly out: string; readonly isBrief?: boolean }
  /** Repeat the run in this folder, and compare the traces. */
  | { readonly replay: string }
  /** See whether this fails, and keep nothing. */
  | { readonly trial: RunOptions; readonly branch?: Branch };

/** Answer of a worker: a summary to `run`, a comparison to `replay`, the failures to `trial`. */
export type WorkerAnswer = RunSummary | ReplayAnswer | TrialAnswer;

/** Messages to a worker: one task at a time; to end that before its time; to end the process. */
export type ToWorker = { readonly task: WorkerTask } | 'stop' | 'leave';

/** Message from a worker while it runs something, and when its task has ended. */
export type FromWorker = Reached | Answered | Unwritable;

/** Part of the virtual time with faults that is over: 0 to 1. */
export interface Reached {
  readonly reached: number;
}

interface Answered {
  readonly answer: WorkerAnswer;
  /** Resident memory of the process after the task. */
  readonly residentBytes: number;
}

/** The store could not be written, which says nothing about the run. */
export interface Unwritable {
  readonly kind: 'unwritable';
  readonly path: string;
  readonly why: string;
}

export function isRunSummary(answer: WorkerAnswer): answer is RunSummary {
  return answer.schema === 'wavetank.run/1';
}
