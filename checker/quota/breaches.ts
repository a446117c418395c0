import { NO_SPACE } from '../contract/errors.ts';
import { isSessionPanic } from './quota.ts';
import {
  type Episode,
  episodesOf,
  isBreach,
  nameOf,
  type QuotaEvidence,
} from './quota-evidence.ts';

/** A statement that exceeded a memory limit. Times in µs. */
export interface QuotaBreach {
  readonly fromUs: number;
  readonly untilUs: number;
  /** `other`: it was only throttled or logged, a fault ended it, or its spill was not visible. */
  readonly outcome: 'spilled' | 'cancelled' | 'panicked' | 'other';
  /** Whether it wrote to disk, whatever its outcome; absent if that was not visible. */
  readonly hasSpilled?: boolean;
}

export type BreachesByOutcome = Readonly<Record<QuotaBreach['outcome'], number>>;

/** The breaches of a simulated run. A statement that spilled and was then cancelled counts once. */
export function breachesIn(evidence: QuotaEvidence): QuotaBreach[] {
  const panicked = new Set(evidence.panics.filter(isSessionPanic).map(nameOf));
  const breaches = episodesOf(evidence).statements.filter(isBreach);
  return breaches.map((statement) => ({
    fromUs: statement.beganUs,
    untilUs: statement.endedUs,
    outcome: panicked.has(nameOf(statement)) ? 'panicked' : outcomeOf(statement),
    hasSpilled: statement.maxDisk > 0,
  }));
}

/** The number of breaches with each outcome, added to earlier counts. */
export function countByOutcome(
  breaches: readonly QuotaBreach[],
  earlier: BreachesByOutcome = { spilled: 0, cancelled: 0, panicked: 0, other: 0 },
): BreachesByOutcome {
  const counts = { ...earlier };
  for (const { outcome } of breaches) counts[outcome]++;
  return counts;
}

function outcomeOf({ cancel, picked, errorText, maxDisk }: Episode): QuotaBreach['outcome'] {
  if (errorText === undefined) return maxDisk > 0 ? 'spilled' : 'other';
  return cancel !== undefined || picked || NO_SPACE.has(errorText) ? 'cancelled' : 'other';
}
