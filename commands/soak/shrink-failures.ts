import { join } from 'node:path';
import { oneLine } from '../../reports/text/terminal.ts';
import type { SoakFolder } from '../../runner/soak/soak-folder.ts';
import type { FailureGroup } from '../../runner/soak/soak-report.ts';
import { RunFolder } from '../../runner/store/run-folder.ts';
import { readShrinkReport } from '../../runner/store/shrunk-files.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';
import { shrink } from '../shrink/shrink.ts';

/** Wall time per failure, and the number of failures to shrink: ten minutes in total at most. */
const BUDGET_MS = 60_000;
const FAILURES_MAX = 10;

/** The failures of a soak, and the workers that shrink them. */
export interface ShrinkFailures {
  readonly folder: SoakFolder;
  /** In the order of the report, so that new ones are not left out. */
  readonly failures: readonly FailureGroup[];
  readonly jobs: number;
  readonly program: WorkerProgram;
  readonly stop: AbortSignal;
  readonly say: (text: string) => void;
}

/**
 * Shrinks the smallest run of each failure, unless an earlier session did, and returns how many it
 * shrank. Never rejects: the failures are reported even if shrinking fails.
 */
export async function shrinkFailures(request: ShrinkFailures): Promise<number> {
  let shrunk = 0;
  const { folder, jobs, program, stop, say } = request;
  for (const { seeds, check, runDir } of shrinkable(request)) {
    const [seed] = seeds;
    const path = join(folder.path, runDir);
    if (stop.aborted || readShrinkReport(path) !== undefined) continue;
    say(`shrinking seed ${seed} (${oneLine(check)}) for at most ${BUDGET_MS / 1000} s`);
    const limits = { budgetMs: BUDGET_MS, jobs, program, stop };
    try {
      await shrink({ ...limits, folder: new RunFolder(path), smaller() {}, warn: say });
      shrunk++;
    } catch (error) {
      say(`seed ${seed} was not shrunk: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
  return shrunk;
}

function shrinkable({ failures }: ShrinkFailures): FailureGroup[] {
  return failures
    .filter(({ outcome, runDir }) => {
      return (outcome === 'invalid' || outcome === 'no-progress') && runDir !== '';
    })
    .slice(0, FAILURES_MAX);
}
