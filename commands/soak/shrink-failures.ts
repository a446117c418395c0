import { join } from 'node:path';
import { messageOf } from '../../checker/errors/error-message.ts';
import type { FailureGroup } from '../../reports/model/failure-group.ts';
import { oneLine } from '../../reports/terminal/terminal.ts';
import type { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { RunFolder } from '../../runner/store/run-folder.ts';
import { readShrinkReport } from '../../runner/store/shrunk-files.ts';
import { shrink } from '../shrink/shrink.ts';

/** Wall time per failure. */
const BUDGET_MS = 60_000;
/** A log must not be silent for a minute. */
const REMINDER_MS = 40_000;
/** No more than this many are shrunk, and none after the time of that many. */
const FAILURES_MAX = 10;

/** The failures of a soak, and the workers that shrink them. */
export interface ShrinkFailures {
  readonly folder: SoakFolder;
  /** In the order of the report, so that new ones are not left out. */
  readonly failures: readonly FailureGroup[];
  /** Wall time since the last seed, which went into replays. */
  readonly spentMs: number;
  readonly jobs: number;
  readonly stop: AbortSignal;
  readonly say: (text: string) => void;
}

/**
 * Shrinks the smallest run of each failure, unless an earlier session did, and returns by signature
 * why some were not shrunk. Never rejects: the failures are reported even if shrinking fails.
 */
export async function shrinkFailures(request: ShrinkFailures): Promise<Map<string, string>> {
  const reasons = new Map<string, string>();
  const lastStartMs = performance.now() + (FAILURES_MAX - 1) * BUDGET_MS - request.spentMs;
  const { folder, jobs, stop, say } = request;
  for (const { seeds, check, runDir, signature } of shrinkable(request)) {
    const [seed] = seeds;
    const path = join(folder.path, runDir);
    if (stop.aborted || readShrinkReport(path) !== undefined) continue;
    if (performance.now() > lastStartMs) {
      reasons.set(signature, 'the time for shrinking was over');
      continue;
    }
    say(`shrinking seed ${seed} (${oneLine(check)}) for at most ${BUDGET_MS / 1000} s`);
    const limits = { budgetMs: BUDGET_MS, jobs, stop };
    const reminder = setInterval(() => say(`still shrinking seed ${seed}`), REMINDER_MS);
    try {
      await shrink({ ...limits, folder: new RunFolder(path), smaller() {}, warn: say });
    } catch (error) {
      say(`seed ${seed} was not shrunk: ${messageOf(error)}`);
      reasons.set(signature, messageOf(error));
    } finally {
      clearInterval(reminder);
    }
  }
  return reasons;
}

function shrinkable({ failures }: ShrinkFailures): FailureGroup[] {
  return failures
    .filter(({ outcome }) => outcome === 'invalid' || outcome === 'no-progress')
    .filter(({ runDir, notShrunk }) => runDir !== '' && notShrunk === undefined)
    .slice(0, FAILURES_MAX);
}
