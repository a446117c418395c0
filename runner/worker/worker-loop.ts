import { performance } from 'node:perf_hooks';
import { type Progress, SILENT } from '../run/progress.ts';
import { replay, replayAnswer } from '../run/replay.ts';
import { run } from '../run/run.ts';
import { trial } from '../run/trial.ts';
import { RunFolder } from '../store/run-folder.ts';
import { StoreError } from '../store/store-error.ts';
import { endWithParent } from './end-with-parent.ts';
import type { FromWorker, ToWorker, WorkerAnswer, WorkerTask } from './task.ts';

/** Time to check and save the run after the parent has died; wall ms. */
const GRACE_MS = 10_000;

/**
 * Signals that a terminal, `timeout` or a service manager sends to a whole group of processes. The
 * parent gets them too, and tells its workers by the channel how to react.
 */
const SIGNALS_OF_THE_GROUP = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Wall time between two words about how far a run is, ms. */
const TELL_MS = 500;

/**
 * The worker's side of `worker-process.ts`: takes tasks from the channel to its parent until that
 * is closed, by the parent or by its death. A run under way then ends as if interrupted, and is
 * judged and written. An error ends the process: its leftovers would affect the next seed.
 */
export function workForParent(): void {
  let stopping = false;
  const work = async (task: WorkerTask): Promise<void> => {
    stopping = false;
    const message = await perform(task, () => stopping || !process.connected);
    if (process.connected) process.send?.(message);
  };
  endWithParent(GRACE_MS);
  for (const signal of SIGNALS_OF_THE_GROUP) process.on(signal, () => {});
  process.on('message', (message: ToWorker) => {
    if (message === 'stop') stopping = true;
    else if (message === 'leave') process.disconnect();
    else void work(message.task);
  });
}

async function perform(task: WorkerTask, stopping: () => boolean): Promise<FromWorker> {
  try {
    const answer = await answerTo(task, stopping);
    return { answer, residentBytes: process.memoryUsage.rss() };
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    return { kind: 'unwritable', path: error.path, why: error.why };
  }
}

async function answerTo(task: WorkerTask, stopping: () => boolean): Promise<WorkerAnswer> {
  if ('run' in task) {
    const { run: options, out, isBrief = false } = task;
    const how = { progress: toldToParent(), stopping, isBrief, isUnattended: true };
    return (await run({ options, out, ...how })).summary;
  }
  if ('trial' in task) return trial(task.trial, stopping, task.branch);
  return replayAnswer(await replay(new RunFolder(task.replay), SILENT, stopping), stopping());
}

function toldToParent(): Progress {
  let toldMs = 0;
  return {
    ...SILENT,
    update({ safety, nowUs }) {
      const ms = performance.now();
      if (safety === undefined || ms - toldMs < TELL_MS || !process.connected) return;
      toldMs = ms;
      const part = (nowUs - safety.fromUs) / Math.max(1, safety.untilUs - safety.fromUs);
      process.send?.({ reached: Math.min(1, part) });
    },
  };
}
