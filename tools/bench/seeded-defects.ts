import { span } from '../../base/virtual-time.ts';
import { BUGS } from '../../cluster/shared/bugs.ts';
import { type TrialAnswer, trial } from '../../runner/run/trial.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import type { RunState } from '../../runner/simulation/simulation.ts';
import type { Figures } from './figures.ts';

/** No workload or nemesis was tuned on this seed. */
const SEED = '770004';

/** Runs the default ledger with each seeded defect alone, and prints a line for each. */
export async function defectsInDefaultHour(): Promise<Figures> {
  const control = await untilViolation([]);
  if (control.verdict !== 'valid') throw new Error(`without a defect it is ${control.verdict}`);
  const defects = Object.keys(BUGS);
  let found = 0;
  for (const defect of defects) {
    const { verdict, failures, endUs } = await untilViolation([defect]);
    const { rule = '', check = '' } = failures[0] ?? {};
    if (verdict === 'invalid') found++;
    console.error(`${defect}: ${verdict} after ${span(endUs)} ${rule || check}`.trimEnd());
  }
  return { 'seeded defects': defects.length, found };
}

async function untilViolation(bugs: string[]): Promise<TrialAnswer & { readonly endUs: number }> {
  let hasViolation = false;
  let endUs = 0;
  const step = ({ violations, nowUs }: RunState): void => {
    hasViolation = violations.length > 0;
    endUs = nowUs;
  };
  const options = resolveOptions('ledger', { bugs }, () => SEED);
  return { ...(await trial(options, () => hasViolation, undefined, step)), endUs };
}
