import { join } from 'node:path';
import pLimit from 'p-limit';
import type {
  ColumnResult,
  MemoryLineKind,
  Reproduction,
} from '../../reports/model/reproduction.ts';
import { labelOfKind } from '../../runner/report/memory-line-kinds.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { replayCommand } from '../../runner/settings/replay-command.ts';
import { keepStderr, runInWorker } from '../../runner/worker/run-in-worker.ts';
import { WorkerPool } from '../../runner/worker/worker-pool.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';
import type { ScenarioColumn } from './issue-32624.ts';
import { comparedWithIssue, missingKinds } from './issue-log.ts';
import { runsOf } from './memory-lines.ts';
import type { ReproductionScenario } from './scenario.ts';
import { reportOf } from './write-reproduction.ts';

/**
 * `wavetank reproduce 32624`: runs the issue's scenario on the affected version and on a fixed one,
 * with the same seed, in worker processes. Then compares the log of the first panic with the log in
 * the issue, line by line.
 */

/** Time that a stopped worker gets to check and save its run; wall ms. */
const GRACE_MS = 30_000;

/** The runs to make, and where to save them. */
export interface ReproduceRequest {
  readonly issue: string;
  readonly seed: string;
  readonly scenario: ReproductionScenario;
  readonly jobs: number;
  readonly timeoutMs: number;
  /** Folder of all runs. */
  readonly out: string;
  readonly program: WorkerProgram;
  readonly stop: AbortSignal;
  /** Called when a column has finished. */
  readonly done: (column: ColumnResult) => void;
  /** Called with the progress of a column: 0 to 0.99, until it is `done`. */
  readonly reached?: (title: string, part: number) => void;
}

/** Runs every column. A failed worker is reported in its column. */
export async function reproduce(request: ReproduceRequest): Promise<Reproduction> {
  const limit = pLimit(request.jobs);
  const pool = new WorkerPool(request.program);
  const columns = await Promise.all(
    request.scenario.columns.map((column) =>
      limit(async () => {
        const result = await runColumn(request, column, pool);
        request.done(result);
        return result;
      }),
    ),
  ).finally(() => pool.close());
  const { quick, columns: planned } = request.scenario;
  const differences = [
    ...columns.flatMap(unexpected),
    ...columns.filter((_, i) => planned[i]?.mustDegrade).flatMap(missingActions),
  ];
  const [first] = columns as [ColumnResult, ...ColumnResult[]];
  const missing = missingKinds(first.lines);
  const interrupted = request.stop.aborted && columns.some(({ summary }) => summary === undefined);
  if (missing.length > 0 && !interrupted)
    differences.push(
      `${first.title}: its log lacks the line "${labelOfKind(missing[0] as MemoryLineKind)}"`,
    );
  const reproduced = differences.length === 0;
  const issueLog = comparedWithIssue(first.lines);
  const { seed, issue } = request;
  const schema = 'wavetank.reproduce/1';
  return {
    schema,
    issue,
    seed,
    issueLog,
    columns,
    reproduced,
    differences,
    ...(quick && { quick }),
    ...(interrupted ? { interrupted } : {}),
  };
}

async function runColumn(
  request: ReproduceRequest,
  column: ScenarioColumn,
  pool: WorkerPool,
): Promise<ColumnResult> {
  const { seed, out, timeoutMs, stop } = request;
  const settings = { ...request.scenario.settings, ...column.settings, seed };
  const options = resolveOptions('ledger', settings, () => seed);
  const { title, expected } = column;
  const common = { title, expected, command: replayCommand(options, '') };
  if (stop.aborted) return { ...common, trouble: 'not started', lines: [] };
  // The final reads and checks are still to come, and take minutes at full size.
  const reached = (part: number): void => request.reached?.(title, Math.min(part, 0.99));
  const limits = { timeoutMs, graceMs: GRACE_MS, stop, reached };
  reached(0);
  const end = await runInWorker(pool, options, out, limits);
  if (end.kind === 'verdict') {
    const { summary } = end;
    const logs = reportOf(summary)?.memory?.worst?.logs ?? [];
    return { ...common, summary, trouble: '', lines: runsOf(logs.map(({ line }) => line)) };
  }
  if (end.kind === 'stopped') return { ...common, trouble: 'interrupted', lines: [] };
  keepStderr(out, end.stderr);
  const more = end.stderr === '' ? '' : ` (see ${join(out, 'worker.log')})`;
  return { ...common, trouble: end.cause + more, lines: [] };
}

/** The error with which fixed versions cancel a statement that exceeds its quota. */
const TYPED_CANCEL = /\b8175 Your query has been cancelled/;

function unexpected({ title, expected, summary, trouble }: ColumnResult): string[] {
  if (summary === undefined) return [`${title}: ${trouble}`];
  if (summary.verdict === expected) return [];
  // Far over its quota, a verification is cancelled as on a real server, and its session survives.
  const cancelled = summary.verdict === 'unknown' && TYPED_CANCEL.test(summary.cause);
  if (expected === 'valid' && cancelled) return [];
  const cause = summary.cause === '' ? '' : ` (${summary.cause})`;
  return [`${title}: ${summary.verdict}, expected ${expected}${cause}`];
}

function missingActions({ title, summary }: ColumnResult): string[] {
  if (summary === undefined) return [];
  const actions = Object.keys(summary.memory?.actions ?? {});
  return ['spill', 'cancel']
    .filter((wanted) => !actions.some((action) => action.endsWith(wanted)))
    .map((wanted) => `${title}: no statement had to ${wanted}`);
}
