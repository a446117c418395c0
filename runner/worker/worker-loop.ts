import { performance } from 'node:perf_hooks';
import { UsageError } from '../../base/usage-error.ts';
import { loadExtension } from '../../extensions.ts';
import { Interrupted } from '../phases/interrupted.ts';
import { optimiseLate } from '../run/compiler.ts';
import type { KeptCluster } from '../run/open-run.ts';
import { activityOf, type Progress, SILENT } from '../run/progress.ts';
import { replay, replayAnswer } from '../run/replay.ts';
import { run } from '../run/run.ts';
import type { NodeRunRequest } from '../run/run-writer.ts';
import { trial } from '../run/trial.ts';
import { targetOf } from '../settings/target.ts';
import { RunFolder } from '../store/run-folder.ts';
import { StoreError } from '../store/store-error.ts';
import { endWithParent } from './end-with-parent.ts';
import type {
  FinishReason,
  FromWorker,
  RunSoFar,
  ToWorker,
  WorkerAnswer,
  WorkerTask,
} from './task.ts';

/** Time to check and save the run after the parent has died; wall ms. */
const GRACE_MS = 10_000;

/**
 * Signals that a terminal, `timeout` or a service manager sends to the whole process group. Workers
 * ignore them: the parent also receives them, and stops its workers over IPC.
 */
const GROUP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Interval between progress messages; wall ms. */
const PROGRESS_MS = 500;

/**
 * The child side of `worker-process.ts`: runs tasks until the IPC channel closes. A run in progress
 * is then interrupted, checked and saved. An error terminates the process, because leftover state
 * could affect the next seed.
 */
export function workForParent(): void {
  let stopping = false;
  let finishing: FinishReason | undefined;
  let tasks = 0;
  let jobs = 1;
  let isIdle = true;
  let kept: KeptCluster | undefined;
  const keeper = async (): Promise<KeptCluster> => {
    kept ??= (await loadExtension('serverRuns')).keepCluster();
    return kept;
  };
  const work = async (task: WorkerTask): Promise<void> => {
    stopping = false;
    finishing = undefined;
    isIdle = false;
    if (++tasks === 2) optimiseLate();
    const message = await perform(task, {
      stopping: () => stopping || !process.connected,
      finishing: () => finishing,
      jobs: () => jobs,
      keeper,
    });
    isIdle = true;
    if (process.connected) process.send?.(message);
    else await kept?.close();
  };
  endWithParent(GRACE_MS);
  process.on('disconnect', () => isIdle && kept?.close());
  for (const signal of GROUP_SIGNALS) process.on(signal, () => {});
  process.on('message', (message: ToWorker) => {
    if (message === 'stop') stopping = true;
    else if (message === 'leave') process.disconnect();
    else if (typeof message === 'string') finishing = message;
    else if ('jobs' in message) jobs = message.jobs;
    else void work(message.task);
  });
}

/** The parent's requests to end the current task, and the cluster of the previous one. */
interface Requests extends Required<Pick<NodeRunRequest, 'stopping' | 'finishing' | 'jobs'>> {
  keeper(): Promise<KeptCluster>;
}

async function perform(task: WorkerTask, requests: Requests): Promise<FromWorker> {
  try {
    const answer = await runTask(task, requests);
    return { answer, residentBytes: process.memoryUsage.rss() };
  } catch (error) {
    if (error instanceof Interrupted) return { kind: 'stopped' };
    if (error instanceof UsageError) return { kind: 'refused', message: error.message };
    if (!(error instanceof StoreError)) throw error;
    return { kind: 'unwritable', path: error.path, why: error.why };
  }
}

async function runTask(task: WorkerTask, requests: Requests): Promise<WorkerAnswer> {
  if ('run' in task) {
    const { run: options, out, reporting } = task;
    const { keeper, ...ending } = requests;
    const servers = targetOf(options).isSimulated ? {} : { keeper: await keeper() };
    const progress = progressToParent();
    const how = { progress, ...ending, isUnattended: true, ...reporting };
    return (await run({ options, out, ...how, ...servers })).summary;
  }
  const stopping = (): boolean => requests.stopping() || requests.finishing() !== undefined;
  if ('trial' in task) return trial(task.trial, stopping, task.branch, progressToParent().update);
  return replayAnswer(await replay(new RunFolder(task.replay), SILENT, stopping), stopping());
}

/** A new violation is sent at once. */
function progressToParent(): Progress {
  let sent = { ms: 0, violations: 0 };
  let run: RunSoFar | undefined;
  return {
    ...SILENT,
    update(state) {
      const { safety, nowUs, phase, violations } = state;
      const ms = performance.now();
      const isDue = ms - sent.ms >= PROGRESS_MS || violations.length > sent.violations;
      if (safety === undefined || !isDue || !process.connected) return;
      sent = { ms, violations: violations.length };
      const runTimeUs = Math.max(1, safety.untilUs - safety.fromUs);
      const reached = Math.min(1, (nowUs - safety.fromUs) / runTimeUs);
      run = { phase, runTimeUs, breaches: state.breaches, violations, activity: activityOf(state) };
      process.send?.({ reached, run } satisfies FromWorker);
    },
    comparing(step) {
      if (run === undefined || !process.connected) return;
      process.send?.({ reached: 1, run: { ...run, comparing: step } } satisfies FromWorker);
    },
  };
}
