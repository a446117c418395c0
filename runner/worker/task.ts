import type { EarlyEndReason, RunSummary } from '../../reports/model/run-summary.ts';
import type { RunState } from '../phases/input-and-result.ts';
import type { RunActivity } from '../run/progress.ts';
import type { ReplayAnswer } from '../run/replay.ts';
import type { NodeRunRequest } from '../run/run-writer.ts';
import type { Branch, TrialAnswer } from '../run/trial.ts';
import type { RunOptions } from '../settings/options.ts';

/** How much of its report a run writes. */
export type Reporting = Pick<NodeRunRequest, 'isBrief' | 'discardsValid'>;

/** Task of a worker process. Plain JSON. */
export type WorkerTask =
  /** Run and save in a subfolder of `out`. */
  | { readonly run: RunOptions; readonly out: string; readonly reporting: Reporting }
  /** Replay the run in this folder and compare the traces. */
  | { readonly replay: string }
  /** Run in memory and report the failures. */
  | { readonly trial: RunOptions; readonly branch?: Branch };

/** A worker's response: a summary for `run`, a comparison for `replay`, failures for `trial`. */
export type WorkerAnswer = RunSummary | ReplayAnswer | TrialAnswer;

/** Messages to a worker: start a task (one at a time), finish it early, interrupt it, or exit. */
export type ToWorker =
  | { readonly task: WorkerTask }
  | { readonly jobs: number }
  | FinishReason
  | 'stop'
  | 'leave';

/** Why a run should end its workload now, and then heal and check. Other tasks just stop. */
export type FinishReason = Extract<EarlyEndReason, 'wall-time' | 'interrupt'>;

/** Messages from a worker: progress during a task, and its result. */
export type FromWorker = TaskProgress | Answered | Unwritable | Refused | Stopped;

export interface TaskProgress {
  /** Completed fraction of the safety phase, 0 to 1. */
  readonly reached: number;
  readonly run?: RunSoFar;
}

/** The findings of a run in progress. */
export interface RunSoFar extends Pick<RunState, 'phase' | 'breaches' | 'violations'> {
  /** Planned length of the safety phase. */
  readonly runTimeUs: number;
  readonly activity: RunActivity;
  /** The latest step of the comparison with a base, which follows the checks and takes minutes. */
  readonly comparing?: string;
}

interface Answered {
  readonly answer: WorkerAnswer;
  /** Resident memory of the process after the task. */
  readonly residentBytes: number;
}

/** The store could not be written, which is not a result of the run. */
export interface Unwritable {
  readonly kind: 'unwritable';
  readonly path: string;
  readonly why: string;
}

/** The run could not begin, for example because its servers did not start. */
export interface Refused {
  readonly kind: 'refused';
  /** What is wrong, and what to do. */
  readonly message: string;
}

/** An interrupt has ended the task without a result, for example while its servers started. */
export interface Stopped {
  readonly kind: 'stopped';
}
