import { count, counted } from '../../../base/counted.ts';
import { clock } from '../../../base/virtual-time.ts';
import type { RunningSeed } from '../../../reports/model/soak-page.ts';
import { describeViolation, type RunActivity } from '../../run/progress.ts';
import type { RunSoFar } from '../../worker/task.ts';

export interface WatchedSeed extends RunningSeed {
  readonly activity?: RunActivity;
}

/** A seed in progress, for the terminal and the page. `run` is absent until the worker reports. */
export function describeSeed(seed: string, part = 0, run?: RunSoFar): WatchedSeed {
  if (run === undefined) return { seed, part, position: 'starting', breaches: '', violations: [] };
  const { spilled, cancelled, panicked } = run.breaches;
  return {
    seed,
    part,
    position: positionOf(part, run),
    breaches: `${count(spilled)} spilled, ${count(cancelled)} cancelled, ${counted(panicked, 'panic')}`,
    violations: run.violations.map(describeViolation),
    activity: { ...run.activity, ...(run.comparing && { position: run.comparing }) },
  };
}

function positionOf(part: number, { phase, runTimeUs, comparing }: RunSoFar): string {
  if (comparing !== undefined) return comparing;
  if (phase !== 'safety') return 'healing and checking';
  return `${clock(part * runTimeUs)} of ${clock(runTimeUs)} ${Math.floor(part * 100)} %`;
}
