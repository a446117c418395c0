import { NO_SPACE, quotaEnding } from '../errors/errors.ts';
import { isVerification } from '../ledger/ledger-ops.ts';
import { isSessionPanic } from './quota.ts';
import { type Episode, type Episodes, isBreach, nameOf } from './quota-evidence.ts';

/** A statement that exceeded a memory limit. Times in µs. */
export interface QuotaBreach {
  readonly fromUs: number;
  readonly untilUs: number;
  /**
   * `interrupted`: a fault, a KILL or another error ended it. `completed`: it succeeded without a
   * visible spill, as when it was only throttled or logged.
   */
  readonly outcome: 'spilled' | 'cancelled' | 'panicked' | 'interrupted' | 'completed';
  /** The ledger's verification has grown into its own quota; any other breach was provoked. */
  readonly isOfVerification: boolean;
  /** Whether it wrote to disk, whatever its outcome; absent if that was not visible. */
  readonly hasSpilled?: boolean;
  /** Whether TiDB has throttled its table readers; absent if that was not visible. */
  readonly wasThrottled?: boolean;
}

export type BreachesByOutcome = Readonly<Record<QuotaBreach['outcome'], number>>;

/** The breaches of a simulated run. A statement that spilled and was then cancelled counts once. */
export function breachesIn({ panics, statements }: Episodes): QuotaBreach[] {
  const panicked = new Set(panics.filter(isSessionPanic).map(nameOf));
  return statements.filter(isBreach).map((statement) => ({
    fromUs: statement.beganUs,
    untilUs: statement.endedUs,
    outcome: panicked.has(nameOf(statement)) ? 'panicked' : outcomeOf(statement),
    hasSpilled: statement.maxDisk > 0,
    wasThrottled: statement.steps.some(({ action }) => action === 'rate-limit'),
    isOfVerification: isVerification(statement.sql) && reachedOwnQuota(statement),
  }));
}

/** The number of breaches with each outcome, added to earlier counts. */
export function countByOutcome(
  breaches: readonly QuotaBreach[],
  earlier: BreachesByOutcome = {
    spilled: 0,
    cancelled: 0,
    panicked: 0,
    interrupted: 0,
    completed: 0,
  },
): BreachesByOutcome {
  const counts = { ...earlier };
  for (const { outcome } of breaches) counts[outcome]++;
  return counts;
}

/** The server memory limit may also act on a statement that is far below its quota. */
function reachedOwnQuota({ steps, quota, maxConsumed }: Episode): boolean {
  return steps.some(({ forServer }) => !forServer) || (quota > 0 && maxConsumed >= quota);
}

function outcomeOf({
  cancel,
  picked,
  errorCode = 0,
  errorText,
  maxDisk,
}: Episode): QuotaBreach['outcome'] {
  if (errorText === undefined) return maxDisk > 0 ? 'spilled' : 'completed';
  if (quotaEnding(`${errorCode} ${errorText}`, false) === 'panicked') return 'panicked';
  return cancel !== undefined || picked || NO_SPACE.has(errorText) ? 'cancelled' : 'interrupted';
}
