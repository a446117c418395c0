import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import { BUGS } from '../../cluster/shared/bugs.ts';
import type { RunState } from '../../runner/phases/input-and-result.ts';
import { type TrialAnswer, trial } from '../../runner/run/trial.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import type { Figures } from './figures.ts';
import { BENCH_SEED, shuffled } from './shuffled.ts';

/** Found defects that run again with a late start; each first needs two healthy hours. */
const SAMPLED = 20;
const LATE: Settings = { runTimeUs: 3 * 3600 * SECOND_US };

/**
 * Runs the default hour with each seeded defect alone, and then a random sample of those that it
 * found, beginning in the third hour. Prints a line for each run.
 */
export async function defectsInDefaultLedger(): Promise<Figures> {
  const defects = Object.keys(BUGS);
  const found = await foundAmong(defects, {});
  const sample = shuffled(found, 'late-defects')
    .slice(0, SAMPLED)
    .map((defect) => `${defect}@2h`);
  const foundLate = await foundAmong(sample, LATE);
  return {
    'seeded defects': defects.length,
    found: found.length,
    'begun in the third hour': sample.length,
    'found in the third hour': foundLate.length,
  };
}

async function foundAmong(defects: readonly string[], settings: Settings): Promise<string[]> {
  const control = await untilViolation(settings);
  if (control.verdict !== 'valid') throw new Error(`without a defect it is ${control.verdict}`);
  const found: string[] = [];
  for (const defect of defects) {
    const { verdict, failures, endUs } = await untilViolation({ ...settings, bugs: [defect] });
    const { rule = '', check = '' } = failures[0] ?? {};
    if (verdict === 'invalid') found.push(defect);
    console.error(`${defect}: ${verdict} after ${span(endUs)} ${rule || check}`.trimEnd());
  }
  return found;
}

async function untilViolation(
  settings: Settings,
): Promise<TrialAnswer & { readonly endUs: number }> {
  let hasViolation = false;
  let endUs = 0;
  const step = ({ violations, nowUs }: RunState): void => {
    hasViolation = violations.length > 0;
    endUs = nowUs;
  };
  const options = resolveOptions('ledger', settings, () => BENCH_SEED);
  return { ...(await trial(options, () => hasViolation, undefined, step)), endUs };
}
