/** Labels a wrong victim of the server limit, which has no script, by repeating its probe. */
import type { Label } from '../../../rules/label.ts';
import type { FindingRepeater } from '../findings/repeater.ts';
import { decisionOf, labelOfScript, nextSide, recursOnBuildAlone } from './evidence.ts';
import type { Sides } from './sides.ts';

/** A probe takes seconds, and a defect that it shows hardly depends on timing. */
const MOST = { probes: 25, passesOnBuild: 3 };

export type ProbeRepeater = Pick<FindingRepeater, 'begin' | 'probeVictim'>;

export async function labelByProbe(
  sides: Sides<ProbeRepeater>,
  stopping: () => boolean,
): Promise<Label> {
  const rates = { build: { failed: 0, of: 0 }, base: { failed: 0, of: 0 } };
  const isOpen = (): boolean =>
    decisionOf(rates, 1) === undefined &&
    !recursOnBuildAlone(rates) &&
    rates.build.of - rates.build.failed < MOST.passesOnBuild;
  for (let probes = 0; probes < MOST.probes && isOpen() && !stopping(); probes++) {
    const side = nextSide(rates);
    // The state of a single process must not decide.
    if (side === 'build') sides.build.begin();
    const record = await sides[side].probeVictim();
    if (record === undefined) continue;
    rates[side].of++;
    if (record.sparedBytes !== undefined) rates[side].failed++;
  }
  return labelOfScript(rates, 1);
}
