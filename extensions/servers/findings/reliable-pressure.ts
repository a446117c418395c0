/** Chooses the quota of a script, and the time of its event, by trying several. */
import { AMPLE_QUOTA_BYTES } from '../../../cases/memory/execute/ample-quota.ts';
import type { Rate } from '../../../checker/contract/finding.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { appliedQuotaBytes } from '../../../checker/contract/scenario-sql.ts';
import type { Repeated } from './repeater.ts';
import type { Baseline } from './script-runner.ts';

/** The executions by which two variants are compared. */
const TRIES = 6;

/** A spill begins just below the need, and hangs and leaks mostly far below it. */
const SHARES_OF_NEED = [0.9, 0.75, 0.6, 0.45, 0.3, 0.15, 0.05];
const FACTORS_OF_QUOTA = [0.7, 1.4];
const SHARES_OF_TIME = [0.1, 0.3, 0.5, 0.7, 0.9];

/** A script with the outcome of its executions. */
export interface TriedScript extends Repeated {
  readonly baseline: Baseline;
}

type Execute = (baseline: Baseline, isEnough: (rate: Rate) => boolean) => Promise<TriedScript>;

export function shareOf({ rate }: Repeated): number {
  return rate.failed / Math.max(1, rate.of);
}

/**
 * The variant that fails most often. It is the script itself unless another is better.
 *
 * @param streak a variant that fails this often without a miss ends the comparison
 */
export async function mostReliable(
  baseline: Baseline,
  execute: Execute,
  streak: number,
): Promise<TriedScript> {
  const isSure = ({ failed, of }: Rate): boolean => failed === of && of >= streak;
  const isDone = (rate: Rate): boolean => isSure(rate) || rate.of >= TRIES;
  let best = await execute(baseline, (rate) => isDone(rate) || (rate.of >= 2 && rate.failed === 0));
  if (isSure(best.rate)) return best;
  const failing: Baseline[] = [];
  for (const variant of variantsOf(baseline)) {
    const tried = await execute(variant, ({ of }) => of > 0);
    if (tried.rate.failed > 0) failing.push(variant);
  }
  // The middle of the failing range is the most likely to fail on another machine too.
  while (failing.length > 0 && !isSure(best.rate)) {
    const [variant] = failing.splice(failing.length >> 1, 1) as [Baseline];
    const cannotWin = ({ failed, of }: Rate): boolean => failed + TRIES - of <= best.rate.failed;
    const tried = await execute(variant, (rate) => isDone(rate) || cannotWin(rate));
    if (isSure(tried.rate) || tried.rate.failed > best.rate.failed) best = tried;
  }
  return best;
}

/** In the order of their quotas, and then of their times. */
function variantsOf(baseline: Baseline): Baseline[] {
  const { scenario, needBytes, tookUs } = baseline;
  const quotas = [
    ...SHARES_OF_NEED.map((share) => share * needBytes),
    ...FACTORS_OF_QUOTA.map((factor) => factor * scenario.quotaBytes),
  ];
  const others = [...new Set(quotas.map(rounded))]
    .filter((bytes) => bytes !== scenario.quotaBytes && bytes < AMPLE_QUOTA_BYTES)
    .sort((a, b) => a - b);
  const times = isTimed(scenario) ? SHARES_OF_TIME.map((share) => (share * tookUs) / 1000) : [];
  return [
    ...others.map((quotaBytes) => withPressure(baseline, { quotaBytes })),
    ...[...new Set(times.map(rounded))].map((eventAt) => withPressure(baseline, { eventAt })),
  ];
}

/**
 * A smaller statement needs less memory and time, so its limits are first scaled with those.
 *
 * @param current the script whose limits the candidate has
 */
export function scaledVariants(candidate: Baseline, current: Baseline): Baseline[] {
  const { scenario } = candidate;
  const { quotaBytes, eventAt = 1 } = scenario;
  const ofNeed = candidate.needBytes / current.needBytes;
  const ofTime = candidate.tookUs / current.tookUs;
  const scaled = {
    ...(Math.abs(ofNeed - 1) >= 0.1 &&
      quotaBytes < AMPLE_QUOTA_BYTES && { quotaBytes: rounded(quotaBytes * ofNeed) }),
    ...(isTimed(scenario) && ofTime < 0.7 && { eventAt: rounded(eventAt * ofTime) }),
  };
  if (Object.keys(scaled).length === 0) return [candidate];
  return [withPressure(candidate, scaled), candidate];
}

function withPressure(baseline: Baseline, pressure: Partial<Scenario>): Baseline {
  const asked = { ...baseline.scenario, ...pressure };
  return { ...baseline, scenario: { ...asked, quotaBytes: appliedQuotaBytes(asked) } };
}

function isTimed({ event }: Scenario): boolean {
  return event === 'KILL' || event === 'time limit' || event === 'disconnect';
}

/** A positive integer with two significant digits. */
function rounded(value: number): number {
  return Math.max(1, Math.round(Number(value.toPrecision(2))));
}
